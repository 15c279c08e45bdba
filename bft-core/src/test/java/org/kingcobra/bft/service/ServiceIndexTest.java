package org.kingcobra.bft.service;

import static com.google.common.base.Preconditions.checkState;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.time.Duration;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.BiConsumer;
import java.util.stream.IntStream;
import java.util.stream.LongStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.function.Executable;
import org.kingcobra.bft.Answer.Done;
import org.kingcobra.bft.Command;
import org.kingcobra.bft.CoreStatus;
import org.kingcobra.bft.Mount;
import org.kingcobra.bft.Query;
import org.kingcobra.bft.RefusedException;
import org.kingcobra.bft.Request;
import org.kingcobra.bft.internal.execution.BatchExecutor;
import org.kingcobra.bft.internal.request.NamedRequest;
import org.kingcobra.bft.internal.storage.store.RunMap;
import org.kingcobra.bft.testing.ServiceHarness;
import org.kingcobra.testing.ShareOfTries;

/** Indexes and migrations, from the first version on and across upgrades. */
class ServiceIndexTest {
    enum Refusal {
        TAKEN
    }

    record Invoice(String number, long amount) {}

    record Put(long id, Invoice invoice) implements Command<Done> {}

    record Fill(long from, long to) implements Command<Done> {}

    record Raise(long below) implements Command<Done> {}

    record Numbers() implements Query<List<String>> {}

    record WithNumber(String number) implements Query<List<Long>> {}

    record Label(Optional<String> number) {
        static Label of(Invoice invoice) {
            return new Label(Optional.of(invoice.number()).filter(text -> !text.isEmpty()));
        }
    }

    record Pair(long amount, Label label) {}

    record Clear() implements Command<Done> {}

    record Amount(long id) implements Query<Long> {}

    record WithAmount(long amount) implements Query<List<Long>> {}

    record RemoveSoon(long amount) implements Command<Done> {}

    /** A backfill of this many entries takes several clock readings. */
    private static final long MANY = 5_000;

    private ServiceHarness harness = ServiceHarness.with();

    private static Invoice inCents(Invoice old) {
        return new Invoice(old.number(), 100 * old.amount());
    }

    private static Mount release(BiConsumer<Definition, ServiceMap<Long, Invoice>> additions) {
        return Services.mount(1, "invoices", service -> {
            ServiceMap<Long, Invoice> invoices = service.map("invoices", Long.class, Invoice.class);
            service.action(Put.class, (put, call) -> invoices.put(put.id(), put.invoice()));
            service.action(
                    Fill.class,
                    (fill, call) -> LongStream.range(fill.from(), fill.to())
                            .forEach(id -> invoices.put(id, new Invoice("n" + id, id))));
            service.action(Clear.class, (clear, call) -> invoices.clear());
            service.query(
                    Amount.class,
                    query -> invoices.get(query.id()).orElseThrow().amount());
            additions.accept(service, invoices);
            return invoices;
        });
    }

    private static ServiceIndex<Long, Long, Invoice> byAmount(Definition service, ServiceMap<Long, Invoice> invoices) {
        ServiceIndex<Long, Long, Invoice> index = service.index(invoices, "amount", Long.class, Invoice::amount);
        service.query(
                WithAmount.class, query -> index.withKey(query.amount()).keys().toList());
        service.action(RemoveSoon.class, (remove, call) -> call.afterRunningTime(Duration.ZERO, remove));
        service.timer(
                RemoveSoon.class,
                (remove, call) -> index.withKey(remove.amount()).clear());
        return index;
    }

    private void fillFirstVersion(Mount mount) {
        harness = ServiceHarness.with(mount);
        harness.switchTo(1, 1);
        call(new Fill(0, MANY / 2));
        call(new Fill(MANY / 2, MANY + 1));
    }

    private void upgrade(BiConsumer<Definition, ServiceMap<Long, Invoice>> additions) {
        fillFirstVersion(release(additions));
        harness.switchTo(1, 2);
    }

    private <R> R call(Request<R> request) {
        return harness.client("alice").call(request);
    }

    private void readClockOnce() {
        harness.advanceTo(harness.agreedTimeMicros() + 1);
    }

    private void settle() {
        harness.advance(Duration.ofMinutes(1));
    }

    private void assertRefused(Enum<?> reason, Request<?> request) {
        RefusedException refusal = assertThrows(RefusedException.class, () -> call(request));
        assertTrue(refusal.is(reason), refusal.toString());
    }

    private static void assertFails(String text, Executable action) {
        String message = assertThrows(RuntimeException.class, action).toString();
        assertTrue(message.contains(text), message);
    }

    @Test
    @Tag("scaled")
    void aLaterIndexIsBuiltInStepsWhileTheMapChangesAndTheReplicaRestarts() {
        upgrade((service, invoices) -> byAmount(service.since(2), invoices));
        readClockOnce();
        assertRefused(CoreStatus.INDEX_NOT_READY, new WithAmount(7));
        call(new Put(1, new Invoice("passed", 7)));
        call(new Put(MANY, new Invoice("ahead", 7)));
        harness = harness.restoredCopy();
        settle();
        assertEquals(List.of(1L, 7L, MANY), call(new WithAmount(7)));
        for (long amount = 8; amount < MANY; amount += MANY / ShareOfTries.of((int) MANY)) {
            assertEquals(List.of(amount), call(new WithAmount(amount)));
        }
        assertEquals(List.of(), call(new WithAmount(1)));
    }

    @Test
    void aNewGroupNeverWaitsForAnIndex() {
        harness = ServiceHarness.with(release((service, invoices) -> byAmount(service.since(2), invoices)));
        assertEquals(List.of(), call(new WithAmount(1)));
        call(new Fill(0, 3));
        assertEquals(List.of(1L), call(new WithAmount(1)));
    }

    @Test
    void aTimerThatNeedsAnUnfinishedIndexFiresAgain() {
        upgrade((service, invoices) -> byAmount(service.since(2), invoices));
        call(new RemoveSoon(7));
        settle();
        assertEquals(List.of(), call(new WithAmount(7)));
    }

    @Test
    void aUniqueIndexAdmitsNoNewKeyBeforeItIsBuiltAndKeepsOlderDuplicates() {
        fillFirstVersion(release(
                (service, invoices) -> byAmount(service.since(2), invoices).unique(Refusal.TAKEN)));
        call(new Put(1, new Invoice("twin", 2)));
        harness.switchTo(1, 2);
        Put duplicate = new Put(-1, new Invoice("late", MANY));
        assertRefused(CoreStatus.INDEX_NOT_READY, duplicate);
        call(new Put(MANY, new Invoice("renamed", MANY)));
        settle();
        assertRefused(Refusal.TAKEN, duplicate);
        call(new Put(1, new Invoice("renamed twin", 2)));
        assertEquals(List.of(1L, 2L), call(new WithAmount(2)));
    }

    @Test
    void aMigrationShowsAtOnceAndConvertsEachValueOnce() {
        AtomicInteger conversions = new AtomicInteger();
        upgrade((service, invoices) -> service.since(2).migrate(invoices, old -> {
            conversions.incrementAndGet();
            return inCents(old);
        }));
        assertEquals(100 * MANY, call(new Amount(MANY)));
        call(new Put(MANY - 1, new Invoice("in cents", 250)));
        readClockOnce();
        assertTrue(conversions.get() > 100 && conversions.get() < MANY / 2, conversions.toString());
        harness = harness.restoredCopy();
        settle();
        conversions.set(0);
        assertEquals(
                List.of(100L, 250L, 100 * MANY),
                List.of(call(new Amount(1)), call(new Amount(MANY - 1)), call(new Amount(MANY))));
        assertEquals(0, conversions.get());
    }

    @Test
    void aSecondMigrationMayBeginBeforeTheFirstHasEnded() {
        upgrade((service, invoices) -> {
            var index = byAmount(service, invoices);
            service.since(2).migrate(invoices, ServiceIndexTest::inCents, index);
            service.since(3).migrate(invoices, old -> new Invoice(old.number(), old.amount() + 1), index);
        });
        readClockOnce();
        harness.switchTo(1, 3);
        assertRefused(CoreStatus.INDEX_NOT_READY, new WithAmount(101));
        settle();
        assertEquals(List.of(1L), call(new WithAmount(101)));
        assertEquals(List.of(MANY), call(new WithAmount(100 * MANY + 1)));
    }

    @Test
    void anIndexStaysInUseDuringAMigrationThatLeavesItsKeys() {
        upgrade((service, invoices) -> {
            byAmount(service, invoices);
            service.since(2).migrate(invoices, old -> new Invoice("X" + old.number(), old.amount()));
        });
        assertEquals(List.of(7L), call(new WithAmount(7)));
    }

    @Test
    void aMigrationThatMovesAnUnnamedIndexFailsUntilALaterOneNamesIt() {
        upgrade((service, invoices) -> {
            var index = byAmount(service, invoices);
            service.since(2).migrate(invoices, ServiceIndexTest::inCents);
            service.since(3).migrate(invoices, old -> old, index);
        });
        assertFails("pass that index", () -> call(new WithAmount(7)));
        assertFails("pass that index", this::readClockOnce);
        harness.switchTo(1, 3);
        settle();
        assertEquals(List.of(7L), call(new WithAmount(700)));
    }

    @Test
    void anEntryThatFailsKeepsANewIndexClosedUntilACommandReplacesIt() {
        upgrade((service, invoices) -> {
            invoices.index("number", String.class, Invoice::number).unique(Refusal.TAKEN);
            byAmount(service.since(2), invoices);
            service.since(2).migrate(invoices, old -> {
                RefusedException.unless(old.amount() != 13, Refusal.TAKEN);
                return old;
            });
        });
        harness.expectingFailures();
        settle();
        assertEquals(1, harness.failures().size());
        assertTrue(harness.failures().get(0).during().startsWith("the backfill of invoices at 13"));
        assertRefused(CoreStatus.INDEX_NOT_READY, new WithAmount(13));
        call(new Put(MANY + 1, new Invoice("the older unique index still works", 0)));
        call(new Put(13, new Invoice("n13", 7)));
        settle();
        assertEquals(List.of(MANY), call(new WithAmount(MANY)));
        assertEquals(List.of(7L, 13L), call(new WithAmount(7)));
    }

    /** Version 2 adds an index whose function throws for entry 13, and version 3 fixes that. */
    private void upgradeToAFailingIndex() {
        upgrade((service, invoices) -> {
            var third = service.since(3);
            var index = service.since(2).index(invoices, "amount", Long.class, invoice -> {
                checkState(invoice.amount() != 13 || third.isActive());
                return invoice.amount();
            });
            service.since(2)
                    .query(
                            WithAmount.class,
                            query -> index.withKey(query.amount()).keys().toList());
        });
        harness.expectingFailures();
    }

    @Test
    void anIndexWhoseFunctionThrowsAnswersNothingUntilALaterVersionFixesIt() {
        upgradeToAFailingIndex();
        settle();
        assertRefused(CoreStatus.INDEX_NOT_READY, new WithAmount(13));
        assertEquals(1, harness.failures().size());
        harness.switchTo(1, 3);
        settle();
        assertEquals(List.of(13L), call(new WithAmount(13)));
    }

    @Test
    void anEntryThatIsRepairedDuringTheBackfillDoesNotKeepTheIndexClosed() {
        upgradeToAFailingIndex();
        readClockOnce();
        assertEquals(1, harness.failures().size());
        call(new Put(13, new Invoice("n13", 7)));
        settle();
        assertEquals(List.of(7L, 13L), call(new WithAmount(7)));
    }

    @Test
    void newCodeHasTheStateOfTheOldUntilItsVersionIsActive() {
        Mount newer = release((service, invoices) -> {
            byAmount(service.since(2), invoices).unique(Refusal.TAKEN);
            service.since(2).migrate(invoices, ServiceIndexTest::inCents);
        });
        fillFirstVersion(release((service, invoices) -> {}));
        List<ServiceHarness> both = List.of(harness, harness.restoredCopy(newer));
        for (ServiceHarness each : both) {
            harness = each;
            call(new Put(1, new Invoice("twin", 2)));
            settle();
            assertEquals(2, call(new Amount(1)));
        }
        assertEquals(both.get(0).stateRoots(), both.get(1).stateRoots());
    }

    @Test
    void aReleaseThatChangesIndexesOrMigrationsWithoutAVersionDoesNotStart() {
        upgrade((service, invoices) -> byAmount(service.since(2), invoices));
        Map<String, BiConsumer<Definition, ServiceMap<Long, Invoice>>> careless = Map.of(
                "index invoices.number", (service, invoices) -> invoices.index("number", String.class, Invoice::number),
                "migration 2 of invoices",
                        (service, invoices) -> service.since(2).migrate(invoices, ServiceIndexTest::inCents));
        careless.forEach((name, change) -> assertFails(
                name,
                () -> harness.restoredCopy(
                        release(change.andThen((service, invoices) -> byAmount(service.since(2), invoices))))));
        assertFails(
                "uniqueness of invoices.amount",
                () -> harness.restoredCopy(release((service, invoices) ->
                        byAmount(service.since(2), invoices).unique(Refusal.TAKEN))));
    }

    @Test
    void anIndexIsChargedToTheOwnerOfEachEntryAndRefunded() {
        harness = ServiceHarness.with(release((service, invoices) -> {
            service.capacity(2 * 10 * 64);
            byAmount(service.since(2), invoices);
        }));
        harness.switchTo(1, 1);
        call(new Fill(1, 11));
        harness.switchTo(1, 2);
        settle();
        assertFalse(call(new WithAmount(10)).isEmpty());
        call(new Clear());
        call(new Fill(1, 6));
        assertRefused(CoreStatus.STORAGE_QUOTA_EXHAUSTED, new Fill(6, 7));
    }

    @Test
    void mistakesInDeclarationsAndFunctionsAreNamed() {
        assertFails(
                "declare the index first",
                () -> release((service, invoices) -> {
                    invoices.put(1L, new Invoice("first", 1));
                    byAmount(service, invoices);
                }));
        assertFails(
                "service.since",
                () -> release((service, invoices) -> service.migrate(invoices, ServiceIndexTest::inCents)));
        harness = ServiceHarness.with(
                release((service, invoices) -> invoices.index("size", Integer.class, invoice -> invoices.size())));
        call(new Fill(0, 1));
        assertFails("compute the key from the value alone", () -> call(new Clear()));
    }

    @Test
    void anEntryThatCostsMoreThanOneCommandDoesNotBlockTheBackfill() {
        harness = ServiceHarness.with(release((service, invoices) -> {
            byAmount(service.since(2), invoices).unique(Refusal.TAKEN);
            service.since(2).migrate(invoices, ServiceIndexTest::inCents);
        }));
        harness.switchTo(1, 1);
        call(new Put(1, new Invoice("n".repeat(3_000_000), 1)));
        call(new Fill(2, 3));
        harness.switchTo(1, 2);
        settle();
        assertEquals(List.of(2L), call(new WithAmount(200)));
    }

    @Test
    void aRefusedWritePaysForTheStoredIndexKey() {
        harness = ServiceHarness.with(release((service, invoices) -> service.since(2)
                .index(invoices, "number", String.class, Invoice::number)
                .unique(Refusal.TAKEN)));
        harness.switchTo(1, 1);
        call(new Put(1, new Invoice("n".repeat(500_000), 1)));
        call(new Put(2, new Invoice("taken", 1)));
        harness.switchTo(1, 2);
        settle();
        assertRefused(Refusal.TAKEN, new Put(3, new Invoice("n".repeat(500_000), 1)));
        var flood = Collections.nCopies(100, NamedRequest.payloadOf(new Put(1, new Invoice("taken", 1))));
        long executed = harness.executeTogether(ServiceHarness.identity("bob"), NamedRequest.TAG, flood).stream()
                .filter(reply -> reply.is(Refusal.TAKEN))
                .count();
        assertTrue(executed > 0 && executed < 20, executed + " were executed in one batch");
    }

    @Test
    void aStreamMeetsAnEntryOnceAlthoughItsLoopMovesItForward() {
        harness = ServiceHarness.with(release((service, invoices) -> {
            var index = byAmount(service, invoices);
            service.action(
                    Raise.class,
                    (raise, call) -> index.before(raise.below())
                            .entries()
                            .forEach(each -> invoices.put(
                                    each.getValue().getKey(), new Invoice("raised", each.getKey() * 11 / 10))));
        }));
        LongStream.of(1, 2, 3).forEach(id -> call(new Put(id, new Invoice("", 1_000 * id))));
        call(new Raise(2_500));
        assertEquals(
                List.of(1_100L, 2_200L, 3_000L),
                LongStream.of(1, 2, 3).mapToObj(id -> call(new Amount(id))).toList());
    }

    private long storedBytes() {
        return harness.unwrap(BatchExecutor.class).state().mapUsage().stream()
                .flatMap(List::stream)
                .mapToLong(RunMap.RangeUsage::liveBytes)
                .sum();
    }

    @Test
    void aLongIndexKeyIsStoredCutAndReadWhole() {
        harness = ServiceHarness.with(release((service, invoices) -> {
            var index = service.since(2).index(invoices, "number", String.class, Invoice::number);
            service.query(Numbers.class, query -> index.keys().sorted().toList());
            service.query(
                    WithNumber.class,
                    query -> index.withKey(query.number()).keys().toList());
        }));
        harness.switchTo(1, 1);
        List<String> numbers = IntStream.of(-1, 0, 31, 50_000)
                .mapToObj(more -> "n".repeat(ServiceMap.KEY_BYTES_MAX + more))
                .toList();
        numbers.forEach(number -> call(new Put(number.length(), new Invoice(number, 1))));
        long before = storedBytes();
        harness.switchTo(1, 2);
        settle();
        assertTrue(storedBytes() - before < 5L * ServiceMap.KEY_BYTES_MAX);
        assertEquals(numbers, call(new Numbers()));
        numbers.forEach(number -> assertEquals(List.of((long) number.length()), call(new WithNumber(number))));
        call(new Clear());
        assertEquals(List.of(), call(new Numbers()));
    }

    @Test
    void anEmptyOptionalIsNoDuplicateAndWaitsForNoBuild() {
        harness = ServiceHarness.with(release((service, invoices) -> {
            var labels = service.since(2)
                    .index(invoices, "label", Label.class, Label::of)
                    .unique(Refusal.TAKEN);
            var pairs = invoices.index("pair", Pair.class, each -> new Pair(each.amount(), Label.of(each)))
                    .unique(Refusal.TAKEN);
            service.query(
                    Numbers.class,
                    query -> labels.keys()
                            .map(label -> label.number().orElse(""))
                            .toList());
            service.query(
                    WithAmount.class,
                    query -> pairs.withPrefix(query.amount())
                            .values()
                            .map(Map.Entry::getKey)
                            .toList());
        }));
        harness.switchTo(1, 1);
        call(new Put(1, new Invoice("", 7)));
        harness.switchTo(1, 2);
        call(new Put(2, new Invoice("", 7)));
        settle();
        call(new Put(3, new Invoice("a", 7)));
        assertRefused(Refusal.TAKEN, new Put(2, new Invoice("a", 8)));
        assertEquals(List.of("a"), call(new Numbers()));
        assertEquals(List.of(1L, 2L, 3L), call(new WithAmount(7)));
    }

    @Test
    void aValueThatAUniqueIndexRejectsBlocksOnlyItselfAndTheNextVersionTriesItAgain() {
        harness = ServiceHarness.with(release((service, invoices) -> {
                    var index = service.since(2)
                            .index(invoices, "amount", Long.class, each -> {
                                RefusedException.unless(
                                        each.amount() > 0 || service.since(3).isActive(), Refusal.TAKEN);
                                return each.amount();
                            })
                            .unique(Refusal.TAKEN);
                    service.since(3)
                            .query(
                                    WithAmount.class,
                                    query -> index.from(query.amount()).keys().toList());
                }))
                .expectingFailures();
        harness.switchTo(1, 1);
        call(new Fill(-1, 2));
        harness.switchTo(1, 2);
        settle();
        call(new Fill(2, 3));
        call(new Put(0, new Invoice("mended", 3)));
        harness = harness.restoredCopy();
        harness.switchTo(1, 3);
        settle();
        assertEquals(List.of(-1L, 1L, 2L, 3L), call(new WithAmount(-1)));
    }

    @Test
    void aMigrationStoresNoValueThatNoCommandCouldRemove() {
        harness = ServiceHarness.with(release((service, invoices) ->
                service.since(2).migrate(invoices, old -> new Invoice("n".repeat(9 << 20), 1))));
        harness.switchTo(1, 1);
        call(new Fill(0, 1));
        harness.switchTo(1, 2);
        assertFails("too large for a command", this::settle);
        assertTrue(storedBytes() < 1_000);
    }

    @Test
    void aDroppedIndexRefusesNothingAndFreesItsBytes() {
        harness = ServiceHarness.with(release((service, invoices) ->
                service.since(3).dropIndex(byAmount(service.since(2), invoices).unique(Refusal.TAKEN))));
        harness.switchTo(1, 1);
        call(new Fill(1, 9));
        long withoutIndex = storedBytes();
        harness.switchTo(1, 2);
        settle();
        Put twin = new Put(1, new Invoice("n1", 2));
        assertRefused(Refusal.TAKEN, twin);
        harness.switchTo(1, 3);
        call(twin);
        settle();
        assertEquals(withoutIndex, storedBytes());
        assertFails("has dropped the index", () -> call(new WithAmount(2)));
    }
}
