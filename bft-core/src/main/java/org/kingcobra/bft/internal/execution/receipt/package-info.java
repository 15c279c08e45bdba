/**
 * The data formats of receipts, which prove to a third party that a group executed a command. The results of a batch
 * form a Merkle tree (RFC 9162). A receipt combines an inclusion proof with a signature of the root (RFC 9942). Start
 * with {@link org.kingcobra.bft.internal.execution.receipt.CoseReceipt}.
 *
 * <p>The code is deterministic, and does not depend on the executor.
 */
@NullMarked
package org.kingcobra.bft.internal.execution.receipt;

import org.jspecify.annotations.NullMarked;
