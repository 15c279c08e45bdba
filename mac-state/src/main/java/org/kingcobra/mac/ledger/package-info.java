/**
 * The records with which an auditor verifies the ledger's history offline.
 *
 * <p>Start with {@link Hop}, which records one transfer of one coin. {@link HopKind} states why the coin moved, and
 * {@link RecordProof} is a Merkle proof that the ledger contains a record. A {@link org.kingcobra.mac.Trail} and a
 * {@link org.kingcobra.mac.DoubleSpend} proof are built from these values. Verification is deterministic, and requires
 * no connection to the group.
 */
@NullMarked
package org.kingcobra.mac.ledger;

import org.jspecify.annotations.NullMarked;
