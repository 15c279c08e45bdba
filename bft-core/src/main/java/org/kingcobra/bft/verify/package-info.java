/**
 * Offline checks of what clients and replicas have signed, for services and auditors. Open {@code ProofFile} for files, and {@code OfflineVerifier} for single messages.
 */
@NullMarked
package org.kingcobra.bft.verify;

import org.jspecify.annotations.NullMarked;
