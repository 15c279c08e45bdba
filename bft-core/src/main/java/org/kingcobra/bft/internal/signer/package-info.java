/** Keys that stay outside the process. */
@NullMarked
package org.kingcobra.bft.internal.signer;

import org.jspecify.annotations.NullMarked;
