package org.kingcobra.bft.service;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Consumer;
import org.junit.jupiter.api.Test;
import org.kingcobra.bft.Answer.Done;
import org.kingcobra.bft.Command;
import org.kingcobra.bft.Mount;
import org.kingcobra.bft.Query;
import org.kingcobra.bft.schema.Since;
import org.kingcobra.bft.testing.ServiceHarness;

class MigrationCheckTest {
    record InvoiceId(long number) {}

    record Price(long amount) {}

    record Invoice(InvoiceId id, Price price) {}

    sealed interface Notice {}

    record Due(Invoice invoice) implements Notice {}

    record Bundle(Map<String, List<Invoice>> invoices) {}

    record Reminder(InvoiceId id, @Since(2) Optional<Invoice> copy) {}

    record Issue(Invoice invoice) implements Command<Done> {}

    record Withdraw() implements Command<Optional<Invoice>> {}

    record Show() implements Query<Invoice> {}

    private static final Invoice INVOICE = new Invoice(new InvoiceId(1), new Price(40));

    private long collected;

    private static Invoice inCents(Invoice old) {
        return new Invoice(old.id(), new Price(100 * old.price().amount()));
    }

    private Mount billing(Consumer<Definition> additions, String... kept) {
        return Services.mount(1, "billing", service -> {
            ServiceMap<InvoiceId, Invoice> invoices = service.map("invoices", InvoiceId.class, Invoice.class);
            service.since(2).migrate(invoices, MigrationCheckTest::inCents);
            service.since(2).keepOldValues(invoices, kept);
            service.timer(
                    Reminder.class,
                    (due, call) -> collected =
                            invoices.get(due.id()).orElseThrow().price().amount());
            service.action(Issue.class, (issue, call) -> {
                invoices.put(issue.invoice().id(), issue.invoice());
                call.afterRunningTime(
                        Duration.ofMinutes(1), new Reminder(issue.invoice().id(), Optional.empty()));
            });
            additions.accept(service);
            return invoices;
        });
    }

    private void assertRejected(String place, Consumer<Definition> copy) {
        String message = assertThrows(IllegalArgumentException.class, () -> billing(copy, "timer Other"))
                .toString();
        assertTrue(message.contains(" in \"" + place + "\", so"), message);
        assertEquals(2, billing(copy, place).newestVersion());
    }

    @Test
    void aMigrationIsRejectedWithThePlaceThatItCannotConvert() {
        record Approve(Invoice invoice) implements Command<Done> {}
        assertRejected("timer Due", service -> service.timer(Due.class, (due, call) -> {}));
        assertRejected("timer Price", service -> service.timer(Price.class, (price, call) -> {}));
        assertRejected("cell last", service -> service.cell("last", Invoice.class, INVOICE));
        assertRejected("map bundles", service -> service.map("bundles", Long.class, Bundle.class));
        assertRejected("keys of map seen", service -> service.map("seen", Invoice.class, Long.class));
        assertRejected(
                "answer of Withdraw", service -> service.command(Withdraw.class, (it, call) -> Optional.empty()));
        assertRejected("proposal Approve", service -> service.governed().action(Approve.class, (it, call) -> {}));
        assertRejected("event Notice", service -> service.event(Notice.class));
    }

    @Test
    void placesWithoutOldCopiesAreAcceptedAndATimerReadsTheConvertedEntry() {
        ServiceHarness harness = ServiceHarness.with(billing(service -> {
            service.query(Show.class, show -> INVOICE);
            service.since(2).event(Due.class);
            service.since(2).timer(Due.class, (due, call) -> {});
            service.since(2).migrate(service.map("paid", Long.class, Invoice.class), MigrationCheckTest::inCents);
        }));
        harness.switchTo(1, 1);
        harness.client("clerk").call(new Issue(INVOICE));
        harness.switchTo(1, 2);
        harness.advance(Duration.ofMinutes(2));
        assertEquals(4_000, collected);
    }
}
