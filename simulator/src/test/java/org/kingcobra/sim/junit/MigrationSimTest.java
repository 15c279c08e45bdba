package org.kingcobra.sim.junit;

import static com.google.common.base.Preconditions.checkArgument;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.util.Map;
import java.util.stream.LongStream;
import org.junit.jupiter.api.Tag;
import org.kingcobra.bft.Answer.Done;
import org.kingcobra.bft.Command;
import org.kingcobra.bft.service.Definition;
import org.kingcobra.bft.service.ServiceIndex;
import org.kingcobra.bft.service.ServiceMap;

/** A service with a checked type gains a migration and an index, while its replicas are upgraded under faults. */
@Tag("full")
class MigrationSimTest {
    record Money(String currency, long amount) {
        Money {
            checkArgument(currency.matches("[A-Z]{3}"), "expected a currency code");
        }
    }

    record Bill(long id, Money money) implements Command<Done> {}

    static final class Bills {
        final Definition service;
        final ServiceMap<Long, Money> bills;

        Bills(Definition service) {
            this.service = service;
            bills = service.map("bills", Long.class, Money.class);
            bills.index("currency", String.class, Money::currency);
            LongStream.range(0, 12).forEach(id -> bills.put(id, new Money("EUR", 7)));
            service.action(Bill.class, (bill, call) -> bills.put(bill.id(), bill.money()));
        }
    }

    static final class BillsInCents {
        final Bills old;
        final ServiceIndex<Long, Long, Money> byAmount;

        BillsInCents(Definition service) {
            old = new Bills(service);
            byAmount = service.since(2).index(old.bills, "amount", Long.class, Money::amount);
            service.since(2).action(Bill.class, (bill, call) -> old.bills.put(bill.id(), inCents(bill.money())));
            service.since(2).migrate(old.bills, money -> {
                service.spend(200_000); // The backfill then takes several clock readings.
                return inCents(money);
            });
        }

        private static Money inCents(Money money) {
            return new Money(money.currency(), 100 * money.amount());
        }
    }

    @SimTest(sequences = 20, schedules = 10)
    void everyAmountIsConvertedOnceAndIndexed(Sim sim) {
        sim.values(Money.class, new Money("EUR", 7), new Money("USD", 7))
                .service(BillsInCents::new)
                .upgradingFrom(Bills::new)
                .always(service -> {
                    long amount = service.old.service.since(2).isActive() ? 700 : 7;
                    assertTrue(service.old.bills.values().allMatch(money -> money.amount() == amount));
                    if (service.byAmount.isReady()) {
                        assertEquals(
                                service.old.bills.keys().toList(),
                                service.byAmount.values().map(Map.Entry::getKey).toList());
                    }
                });
    }
}
