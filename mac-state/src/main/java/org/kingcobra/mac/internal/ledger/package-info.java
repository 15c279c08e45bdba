/**
 * The ledger's data structures: coins by serial number, participants by number, and append-only logs with Merkle proofs.
 * They contain no rule about money. This package is not API. Start with {@code RecordLog}.
 */
@NullMarked
package org.kingcobra.mac.internal.ledger;

import org.jspecify.annotations.NullMarked;
