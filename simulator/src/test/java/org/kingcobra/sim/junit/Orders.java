package org.kingcobra.sim.junit;

import static com.google.common.base.Preconditions.checkState;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.math.BigDecimal;
import java.math.RoundingMode;
import java.time.Duration;
import java.time.LocalDate;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import org.kingcobra.bft.Command;
import org.kingcobra.bft.DeterminismExemption;
import org.kingcobra.bft.Query;
import org.kingcobra.bft.model.ClientId;
import org.kingcobra.bft.service.Definition;
import org.kingcobra.bft.service.ServiceCell;
import org.kingcobra.bft.service.ServiceMap;
import org.kingcobra.bft.service.TimerId;
import org.kingcobra.sim.service.ServiceSim;

/** A shop in which a test plants one ordinary bug. */
public final class Orders {
    public enum Bug {
        NONE,
        REFUNDS_TWICE,
        ANYBODY_PAYS,
        KEEPS_THE_TIMER,
        NEVER_EXPIRES,
        COUNTS_IN_A_FIELD,
        CACHES_STATICALLY,
        LOSES_A_CENT,
        ASSUMES_EQUAL_MONTHS,
        OVERFLOWS,
        FORGETS_A_WRITE_OFF,
        CHANGES_WITHOUT_A_VERSION,
        BREAKS_IN_VERSION_2
    }

    record Order(long id, ClientId buyer, int units, TimerId timer, boolean paid) {}

    record Open(String note, int units) implements Command<Order> {}

    record Pay(long orderId) implements Command<Long> {}

    record Refund(long order) implements Command<Long> {}

    record WriteOff(long id) implements Command<Long> {}

    record Split(BigDecimal amount) implements Query<List<BigDecimal>> {}

    record NextDue(LocalDate day) implements Query<LocalDate> {}

    record Expiry(long order) {}

    enum Refusal {
        NO
    }

    private static final class Cache {
        static final Map<String, Integer> UNITS = new TreeMap<>();
    }

    private final Bug bug;
    private final ServiceMap<Long, Order> orders;
    private final ServiceCell<Long> till;
    private long lastId;

    Orders(Definition service, Bug bug) {
        this.bug = bug;
        orders = service.map("orders", Long.class, Order.class);
        till = service.cell("till", Long.class, 0L);
        service.command(Open.class, (open, call) -> {
            call.require(open.units() > 0, Refusal.NO);
            long id = bug == Bug.COUNTS_IN_A_FIELD ? countInAField() : 1_000 + 7 * call.nextId();
            int units = bug == Bug.CACHES_STATICALLY ? cachedUnits(open) : open.units();
            Order order = new Order(
                    id, call.client(), units, call.afterRunningTime(Duration.ofHours(1), new Expiry(id)), false);
            orders.put(id, order);
            return order;
        });
        service.command(Pay.class, (pay, call) -> {
            Order order = orders.require(pay.orderId(), Refusal.NO);
            call.require(
                    !order.paid() && (bug == Bug.ANYBODY_PAYS || order.buyer().equals(call.client())), Refusal.NO);
            if (bug != Bug.KEEPS_THE_TIMER) {
                call.cancel(order.timer());
            }
            orders.put(order.id(), new Order(order.id(), order.buyer(), order.units(), order.timer(), true));
            return till.update(old -> old + price(order));
        });
        service.command(Refund.class, (refund, call) -> {
            call.require(orders.require(refund.order(), Refusal.NO).paid(), Refusal.NO);
            Order order = (bug == Bug.REFUNDS_TWICE ? orders.get(refund.order()) : orders.remove(refund.order()))
                    .orElseThrow();
            return till.update(old -> old - price(order));
        });
        service.governed().command(WriteOff.class, (writeOff, call) -> {
            Order order = orders.require(writeOff.id(), Refusal.NO);
            if (bug != Bug.FORGETS_A_WRITE_OFF) {
                call.cancel(order.timer());
            }
            return orders.remove(order.id()).orElseThrow().id();
        });
        service.timer(Expiry.class, (expiry, call) -> {
            if (bug != Bug.NEVER_EXPIRES) {
                checkState(!orders.remove(expiry.order()).map(Order::paid).orElse(true));
            }
        });
        declareQueries(service);
    }

    @DeterminismExemption("the simulator must find this bug by itself")
    private long countInAField() {
        return ++lastId;
    }

    @DeterminismExemption("the simulator must find this bug by itself")
    private static int cachedUnits(Open open) {
        return Cache.UNITS.computeIfAbsent(open.note(), _ -> open.units());
    }

    private void declareQueries(Definition service) {
        service.query(Split.class, split -> {
            BigDecimal half = split.amount().divide(BigDecimal.valueOf(2), 2, RoundingMode.HALF_UP);
            return List.of(half, bug == Bug.LOSES_A_CENT ? half : split.amount().subtract(half));
        });
        service.query(
                NextDue.class,
                due -> due.day()
                        .plusMonths(1)
                        .withDayOfMonth(
                                bug == Bug.ASSUMES_EQUAL_MONTHS ? due.day().getDayOfMonth() : 1));
        if (bug == Bug.BREAKS_IN_VERSION_2) {
            service.since(2).command(Refund.class, (refund, call) -> till.update(old -> -1L));
        }
    }

    private long price(Order order) {
        long price = (bug == Bug.CHANGES_WITHOUT_A_VERSION ? 3L : 2L) * order.units();
        return bug == Bug.OVERFLOWS ? (int) price : price;
    }

    /** The test of this service. */
    public static void describe(Sim sim, Bug bug) {
        ServiceSim<Orders> test = sim.service(service -> new Orders(service, bug))
                .always(shop -> assertTrue(shop.till.get() >= 0, "the till is short"))
                .after(
                        Pay.class,
                        call -> call.answer()
                                .value()
                                .ifPresent(paid -> assertEquals(
                                        call.before()
                                                .service(Orders.class)
                                                .orders
                                                .get(call.request().orderId())
                                                .orElseThrow()
                                                .buyer(),
                                        call.caller().client())))
                .after(
                        Split.class,
                        call -> call.answer()
                                .value()
                                .ifPresent(halves -> assertEquals(
                                        0,
                                        halves.get(0)
                                                .add(halves.get(1))
                                                .compareTo(call.request().amount()))))
                .atEnd(shop -> assertTrue(shop.orders.values().allMatch(Order::paid), "an unpaid order is left"));
        if (bug == Bug.CHANGES_WITHOUT_A_VERSION || bug == Bug.BREAKS_IN_VERSION_2) {
            test.upgradingFrom(service -> new Orders(service, Bug.NONE));
        }
    }
}
