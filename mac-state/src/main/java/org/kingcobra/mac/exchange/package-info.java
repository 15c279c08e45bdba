/**
 * A replicated stock exchange, in which consensus determines the time priority of orders.
 *
 * <p>Start with {@link StockExchange}. It matches orders in an {@link OrderBook} with price-time priority, and settles
 * two assets of the ledger against each other atomically. Clients send the {@link ExchangeRequests}, and
 * {@link CapitalizationIndex} computes a stock index.
 *
 * <p>The exchange requires a {@link org.kingcobra.mac.Ledger} in the same group. See
 * {@code docs/explanation/ledger.md#the-stock-exchange}.
 */
@NullMarked
@Namespace("exchange")
package org.kingcobra.mac.exchange;

import org.jspecify.annotations.NullMarked;
import org.kingcobra.bft.schema.Namespace;
