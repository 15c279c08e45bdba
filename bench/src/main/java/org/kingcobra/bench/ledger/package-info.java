/**
 * Generates random coin transfers for the ledger's benchmarks.
 *
 * <p>Start reading at {@link UnreplicatedLedger}, which runs the ledger without a group to measure execution alone.
 * {@link RandomTransfers} generates the transfers, and {@link CoinHolders} provides the clients that send them to a
 * real group. This package is not a library API.
 */
@NullMarked
package org.kingcobra.bench.ledger;

import org.jspecify.annotations.NullMarked;
