/**
 * Defines the binary layout of the ledger's logs, which the ledger and the offline verifiers must agree on.
 *
 * <p>Start reading at {@link HopFields}, which lists the fields of one coin transfer. {@link PackedBlock} compresses a
 * block of such records. Merkle proofs hash these bytes, so changing the layout invalidates existing proofs. This
 * package is internal and may change in any release.
 */
@NullMarked
package org.kingcobra.mac.internal.format;

import org.jspecify.annotations.NullMarked;
