package org.kingcobra.mac.exchange;

import static com.google.common.base.Preconditions.checkArgument;

import java.util.ArrayList;
import java.util.Collections;
import java.util.Comparator;
import java.util.List;
import java.util.NavigableMap;
import java.util.Optional;
import java.util.TreeMap;
import java.util.function.BiConsumer;
import java.util.function.Consumer;
import org.kingcobra.bft.schema.RecordCodec;
import org.kingcobra.bft.state.ReplicatedMap;
import org.kingcobra.bft.state.StateSpace;
import org.kingcobra.mac.exchange.LimitOrder.Side;
import org.kingcobra.mac.exchange.LimitOrder.Validity;

/**
 * Limit order books with price-time priority, one per symbol. A trade takes the resting order's price. An order that
 * meets its owner's resting order cancels that one. No book is ever crossed. Each match takes logarithmic time.
 * Not thread-safe. Source: Harris, Trading and Exchanges, chapter 6.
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

    /** The rank is an ask's price, or a bid's negated price. */
    private record Priority(String symbol, Side side, long rank, long id) implements Comparable<Priority> {
        static final Comparator<Priority> BEST_FIRST = Comparator.comparing(Priority::symbol)
                .thenComparing(Priority::side)
                .thenComparingLong(Priority::rank)
                .thenComparingLong(Priority::id);

        static Priority of(LimitOrder order) {
            return new Priority(
                    order.symbol(), order.side(), order.buys() ? -order.price() : order.price(), order.id());
        }

        @Override
        public int compareTo(Priority other) {
            return BEST_FIRST.compare(this, other);
        }
    }

    private final NavigableMap<Priority, LimitOrder> resting;
    private final BiConsumer<Priority, LimitOrder> put;
    private final Consumer<Priority> remove;

    /** Creates empty books in memory, without money or limits. */
    public OrderBook() {
        resting = new TreeMap<>();
        put = resting::put;
        remove = resting::remove;
    }

    OrderBook(StateSpace space) {
        ReplicatedMap<Priority, LimitOrder> orders =
                space.map("book", RecordCodec.of(Priority.class), RecordCodec.of(LimitOrder.class));
        resting = orders.view();
        put = orders::put;
        remove = orders::remove;
    }

    /**
     * Matches an order.
     *
     * @throws IllegalArgumentException if it is in the book already
     */
    public Placement place(LimitOrder order, Validity validity) {
        return place(order, validity, new Clearing() {});
    }

    Placement place(LimitOrder order, Validity validity, Clearing clearing) {
        checkArgument(remainder(order).isEmpty(), "expected a new order, got order %s again", order.id());
        NavigableMap<Priority, LimitOrder> crossing = upTo(
                order.symbol(), order.side().opposite(), -Priority.of(order).rank());
        List<LimitOrder> fills = new ArrayList<>();
        long left = order.quantity();
        while (left > 0 && !crossing.isEmpty() && clearing.mayContinue()) {
            LimitOrder best = crossing.firstEntry().getValue();
            LimitOrder fill = best.withQuantity(Math.min(left, best.quantity()));
            if (!best.owner().equals(order.owner()) && clearing.settle(fill)) {
                fills.add(fill);
                left -= fill.quantity();
                setQuantity(best, best.quantity() - fill.quantity());
            } else {
                setQuantity(best, 0);
                clearing.cancelled(best);
            }
        }
        boolean rests = left > 0 && crossing.isEmpty() && validity == Validity.GOOD_TILL_CANCELLED;
        setQuantity(order, rests ? left : 0);
        return new Placement(order, fills, rests);
    }

    /** The part of an order that is still in the book. */
    public Optional<LimitOrder> remainder(LimitOrder order) {
        return Optional.ofNullable(resting.get(Priority.of(order)));
    }

    /** Removes and returns the {@link #remainder}. */
    public Optional<LimitOrder> cancel(LimitOrder order) {
        Optional<LimitOrder> remainder = remainder(order);
        setQuantity(order, 0);
        return remainder;
    }

    /** A live view of one side, best order first. */
    public Iterable<LimitOrder> orders(String symbol, Side side) {
        return Collections.unmodifiableCollection(
                upTo(symbol, side, Long.MAX_VALUE).values());
    }

    private NavigableMap<Priority, LimitOrder> upTo(String symbol, Side side, long rank) {
        return resting.subMap(
                new Priority(symbol, side, Long.MIN_VALUE, 0),
                true,
                new Priority(symbol, side, rank, Long.MAX_VALUE),
                true);
    }

    private void setQuantity(LimitOrder order, long quantity) {
        if (quantity == 0) {
            remove.accept(Priority.of(order));
        } else {
            put.accept(Priority.of(order), order.withQuantity(quantity));
        }
    }
}
