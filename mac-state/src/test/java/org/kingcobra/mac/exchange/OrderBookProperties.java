package org.kingcobra.mac.exchange;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import com.google.protobuf.ByteString;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Optional;
import java.util.Random;
import net.jqwik.api.ForAll;
import net.jqwik.api.Property;
import org.kingcobra.bft.Answer.Done;
import org.kingcobra.bft.Command;
import org.kingcobra.bft.model.ClientId;
import org.kingcobra.bft.service.Services;
import org.kingcobra.bft.testing.ServiceHarness;
import org.kingcobra.mac.exchange.LimitOrder.Side;
import org.kingcobra.mac.exchange.LimitOrder.Validity;
import org.kingcobra.mac.exchange.OrderBook.Placement;

class OrderBookProperties {
    /** Trades one share at a time, and scans all orders in order of arrival for each. */
    static Placement bruteForce(List<LimitOrder> book, LimitOrder order, Validity validity) {
        List<LimitOrder> fills = new ArrayList<>();
        int sign = order.buys() ? 1 : -1;
        long left = order.quantity();
        while (left > 0) {
            LimitOrder best = book.stream()
                    .filter(other -> other.symbol().equals(order.symbol())
                            && other.side() != order.side()
                            && sign * other.price() <= sign * order.price())
                    .reduce((a, b) -> sign * b.price() < sign * a.price() ? b : a)
                    .orElse(null);
            if (best == null) {
                break;
            }
            boolean isOwn = best.owner().equals(order.owner());
            if (isOwn || best.quantity() == 1) {
                book.remove(best);
            } else {
                book.set(book.indexOf(best), best.withQuantity(best.quantity() - 1));
            }
            if (!isOwn) {
                fills.add(best.withQuantity(1));
                left--;
            }
        }
        boolean rests = left > 0 && validity == Validity.GOOD_TILL_CANCELED;
        if (rests) {
            book.add(order.withQuantity(left));
        }
        return new Placement(
                order,
                fills.stream()
                        .distinct()
                        .map(fill -> fill.withQuantity(Collections.frequency(fills, fill)))
                        .toList(),
                rests);
    }

    record Trade(long seed) implements Command<Done> {}

    @Property(tries = 60)
    void matchingEqualsBruteForceAndNeverLeavesACrossedBook(@ForAll long seed) {
        ServiceHarness harness = ServiceHarness.with(Services.mount("book", service -> {
            OrderBook book = new OrderBook(service);
            service.action(Trade.class, (trade, call) -> compareWithBruteForce(book, new Random(trade.seed())));
            return book;
        }));
        harness.client("trader").call(new Trade(seed));
    }

    private static void compareWithBruteForce(OrderBook book, Random random) {
        List<LimitOrder> model = new ArrayList<>();
        for (int id = 1; id <= 60; id++) {
            ClientId owner = new ClientId(
                    ByteString.copyFromUtf8(Integer.toString(random.nextInt(4)).repeat(32)));
            LimitOrder order = new LimitOrder(
                    id,
                    owner,
                    "S" + random.nextInt(2),
                    random.nextBoolean() ? Side.BUY : Side.SELL,
                    1L + random.nextInt(4),
                    1L + random.nextInt(5));
            Validity validity = random.nextInt(5) == 0 ? Validity.IMMEDIATE_OR_CANCEL : Validity.GOOD_TILL_CANCELED;
            assertEquals(bruteForce(model, order, validity), book.place(order, validity, new OrderBook.Clearing() {}));
            if (!model.isEmpty() && random.nextInt(6) == 0) {
                LimitOrder gone = model.remove(random.nextInt(model.size()));
                assertEquals(Optional.of(gone), book.cancel(gone));
            }
            book.orders(order.symbol(), Side.BUY)
                    .forEach(bid -> book.orders(order.symbol(), Side.SELL)
                            .forEach(ask -> assertTrue(bid.price() < ask.price())));
        }
    }
}
