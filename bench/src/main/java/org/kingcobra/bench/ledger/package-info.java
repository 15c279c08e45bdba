/**
 * Generates random coin transfers for the ledger's benchmarks.
 *
 * <p>Start reading at {@link Wallets}, which keeps the coins moving.
 * {@link RandomTransfers} generates the transfers, and {@link CoinHolders} provides the clients that send them to a
 * real group. This package is not a library API.
 */
@NullMarked
package org.kingcobra.bench.ledger;

import org.jspecify.annotations.NullMarked;
