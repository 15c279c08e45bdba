/**
 * A typed client for the market, which buys and sells Java records instead of raw bytes.
 *
 * <p>Buyer and seller share a {@link RequestSchema}, which defines the types of the order and of the goods. Start with
 * {@link TypedMarket}, which places orders and serves them with a handler. It is asynchronous and thread-safe.
 *
 * <p>A {@link Worker} handles the items of a queue, and a {@link Subscriber} the messages of a topic.
 *
 * <p>This code runs in client processes, so a seller's handler need not be deterministic. See
 * {@code docs/how-to/use-the-market.md}.
 */
@NullMarked
package org.kingcobra.market.typed;

import org.jspecify.annotations.NullMarked;
