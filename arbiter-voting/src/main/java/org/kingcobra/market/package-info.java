/**
 * A replicated market in which clients that do not trust each other buy and sell services.
 *
 * <p>A seller publishes a {@link ServiceOffer}, and a buyer places a {@link PurchaseOrder}. The ledger holds the price
 * in escrow, and refunds it unless the seller replies. The market also provides publish-subscribe topics, work queues
 * and a suggestion box.
 *
 * <p>Clients start with {@link org.kingcobra.market.typed.TypedMarket} to trade Java records, or with
 * {@link MarketClient} to trade raw bytes. Replicas mount {@link MarketService}, which is deterministic: it uses no
 * local clock, threads, randomness or files. See {@code docs/how-to/use-the-market.md}.
 */
@NullMarked
@Namespace("market")
package org.kingcobra.market;

import org.jspecify.annotations.NullMarked;
import org.kingcobra.bft.schema.Namespace;
