/**
 * The {@code ledger} workload, which tests every kind of ledger request against a simple reference model.
 *
 * <p>{@link LedgerWorkload} sends random requests from arbitrary keys, with limits so small that a short run reaches
 * them. Start reading at {@code LedgerModel}, which judges the ledger's answers, events, balances and coins after
 * each operation.
 *
 * <p>The code runs on the single thread of a simulation, and takes all randomness from its seed. This package is not a
 * library API.
 */
@NullMarked
package org.kingcobra.workload.ledger;

import org.jspecify.annotations.NullMarked;
