package org.kingcobra.mac.exchange;

import static com.google.common.base.Preconditions.checkArgument;

import java.util.List;
import org.kingcobra.bft.Answer.Done;
import org.kingcobra.bft.Command;
import org.kingcobra.bft.Query;
import org.kingcobra.mac.exchange.LimitOrder.Side;
import org.kingcobra.mac.exchange.LimitOrder.Validity;
import org.kingcobra.mac.exchange.OrderBook.Placement;

/** The commands, queries and events of the {@link StockExchange}. Prices are in ticks. */
public final class ExchangeRequests {
    private ExchangeRequests() {}

    /** Lists an existing asset as a stock. Only the authority may. */
    public record ListStock(Stock stock) implements Command<Done> {}

    /**
     * Places an order. If it trades, its answer is also published
     * about its symbol, without the owners. It pays or delivers out of the client's balance, with change.
     */
    public record PlaceOrder(String symbol, Side side, long price, long quantity, Validity validity)
            implements Command<Placement> {
        /**
         * Checks the values.
         *
         * @throws IllegalArgumentException unless price and quantity are positive
         */
        public PlaceOrder {
            checkArgument(
                    price > 0 && quantity > 0,
                    "expected a positive price and quantity, got %s and %s",
                    price,
                    quantity);
        }
    }

    /** Cancels a resting order of the client, and frees its coins or shares. */
    public record CancelOrder(long id) implements Command<Done> {}

    /** Asks for a stock with its last price. */
    public record StockOf(String symbol) implements Query<Stock> {}

    /** Asks for up to {@link StockExchange#PAGE_ORDERS} resting orders, best first, after the first {@code skip}. */
    public record OrdersOf(String symbol, Side side, int skip) implements Query<List<LimitOrder>> {
        /**
         * Checks the values.
         *
         * @throws IllegalArgumentException if {@code skip} is negative
         */
        public OrdersOf {
            checkArgument(skip >= 0, "expected a skip of at least 0, got %s", skip);
        }
    }

    /**
     * Asks for the next page of a side. Unlike skipping, this costs the same at any depth of the book.
     *
     * @param last the last order of the previous page, which need not rest any more
     */
    public record OrdersAfter(LimitOrder last) implements Query<List<LimitOrder>> {}

    /**
     * The untraded part of a resting order left the book.
     *
     * @param reason "cancelled", "expired", "self-trade", "displaced", or the ledger's status for coins that cannot move
     */
    public record Cancellation(LimitOrder remainder, String reason) {}
}
