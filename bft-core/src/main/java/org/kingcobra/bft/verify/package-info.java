/** Offline checks of what clients and replicas have signed, for services and auditors. Open {@code OfflineVerifier}. */
@NullMarked
package org.kingcobra.bft.verify;

import org.jspecify.annotations.NullMarked;
