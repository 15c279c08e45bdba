package org.kingcobra.mac.exchange;

import static com.google.common.base.Preconditions.checkArgument;

import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;
import org.kingcobra.bft.service.Definition;
import org.kingcobra.bft.service.MapRange;
import org.kingcobra.bft.service.ServiceMap;
import org.kingcobra.mac.exchange.LimitOrder.Side;
import org.kingcobra.mac.exchange.LimitOrder.Validity;

/**
 * Limit order books with price-time priority, one per symbol. A trade takes the resting order's price. An order that
 * meets its owner's resting order cancels that one. No book is ever crossed. Each match takes logarithmic time.
 * The books are state of the {@link StockExchange}. Source: Harris, Trading and Exchanges, chapter 6.
 */
public final class OrderBook {
    /**
     * The result of placing an order.
     *
     * @param fills the resting orders that it traded with, each with the traded quantity
     * @param rests whether a remainder is in the book; if not, any remainder was cancelled
     */
    public record Placement(LimitOrder order, List<LimitOrder> fills, boolean rests) {
        public Placement {
            fills = List.copyOf(fills);
        }

        /** The shares that did not trade. */
        public long remainder() {
            return order.quantity()
                    - fills.stream().mapToLong(LimitOrder::quantity).sum();
        }
    }

    /** Settles matches. By default, every match succeeds. */
    interface Clearing {
        /** If false, matching ends and the incoming remainder is cancelled. */
        default boolean mayContinue() {
            return true;
        }

        /** If false, nothing traded, and the resting order is cancelled. */
        default boolean settle(LimitOrder fill) {
            return true;
        }

        /** Matching took this order out of the book without a trade. */
        default void cancelled(LimitOrder resting) {}
    }

    /** The best order of a side sorts first. The rank is an ask's price, or a bid's negated price. */
    private record Priority(String symbol, Side side, long rank, long id) {
        static Priority of(LimitOrder order) {
            return new Priority(
                    order.symbol(), order.side(), order.buys() ? -order.price() : order.price(), order.id());
        }
    }

    private final ServiceMap<Priority, LimitOrder> resting;

    /** Declare this before the service's other maps, from which {@code govern free} could otherwise remove nothing. */
    OrderBook(Definition service) {
        resting = service.map("book", Priority.class, LimitOrder.class);
        // An escrow backs each order, so a former party's orders stay until they expire.
        service.sweepOnly(resting, (order, cancelTimer) -> {});
    }

    /**
     * Matches an order.
     *
     * @throws IllegalArgumentException if it is in the book already
     */
    Placement place(LimitOrder order, Validity validity, Clearing clearing) {
        checkArgument(remainder(order).isEmpty(), "expected a new order, got order %s again", order.id());
        Side opposite = order.side().opposite();
        MapRange<Priority, LimitOrder> crossing = resting.withPrefix(order.symbol(), opposite)
                .upTo(new Priority(order.symbol(), opposite, -Priority.of(order).rank(), Long.MAX_VALUE));
        Optional<LimitOrder> next = crossing.values().findFirst();
        List<LimitOrder> fills = new ArrayList<>();
        long left = order.quantity();
        while (left > 0 && next.isPresent() && clearing.mayContinue()) {
            LimitOrder best = next.get();
            LimitOrder fill = best.withQuantity(Math.min(left, best.quantity()));
            if (!best.owner().equals(order.owner()) && clearing.settle(fill)) {
                fills.add(fill);
                left -= fill.quantity();
                setQuantity(best, best.quantity() - fill.quantity());
            } else {
                setQuantity(best, 0);
                clearing.cancelled(best);
            }
            // A search from the start would pay again for each removed entry that it has passed.
            next = crossing.after(Priority.of(best)).values().findFirst();
        }
        boolean rests = left > 0 && next.isEmpty() && validity == Validity.GOOD_TILL_CANCELED;
        setQuantity(order, rests ? left : 0);
        return new Placement(order, fills, rests);
    }

    /** The part of an order that is still in the book. */
    Optional<LimitOrder> remainder(LimitOrder order) {
        return resting.get(Priority.of(order));
    }

    /** Removes and returns the {@link #remainder}. */
    Optional<LimitOrder> cancel(LimitOrder order) {
        Optional<LimitOrder> remainder = remainder(order);
        setQuantity(order, 0);
        return remainder;
    }

    /** The orders of one side, best first. */
    Stream<LimitOrder> orders(String symbol, Side side) {
        return resting.withPrefix(symbol, side).values();
    }

    /** The orders that follow an order on its side, best first. */
    Stream<LimitOrder> after(LimitOrder last) {
        return resting.withPrefix(last.symbol(), last.side())
                .after(Priority.of(last))
                .values();
    }

    private void setQuantity(LimitOrder order, long quantity) {
        if (quantity == 0) {
            resting.remove(Priority.of(order));
        } else {
            resting.put(Priority.of(order), order.withQuantity(quantity));
        }
    }
}
