package org.kingcobra.bft.idempotency;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import com.google.protobuf.ByteString;
import java.time.Duration;
import java.time.temporal.ChronoUnit;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.kingcobra.bft.CoreStatus;
import org.kingcobra.bft.GroupConfig;
import org.kingcobra.bft.Mount;
import org.kingcobra.bft.Reply;
import org.kingcobra.bft.idempotency.IdempotencyService.ExecuteOnce;
import org.kingcobra.bft.idempotency.IdempotencyService.Outcome;
import org.kingcobra.bft.idempotency.IdempotencyService.Recall;
import org.kingcobra.bft.idempotency.IdempotencyService.Withdraw;
import org.kingcobra.bft.internal.codec.Codec;
import org.kingcobra.bft.internal.execution.CoreCommands;
import org.kingcobra.bft.internal.execution.untyped.Mounts;
import org.kingcobra.bft.internal.execution.untyped.Service;
import org.kingcobra.bft.internal.request.CoreRequests;
import org.kingcobra.bft.internal.request.NamedRequest;
import org.kingcobra.bft.internal.storage.state.ReplicatedCell;
import org.kingcobra.bft.model.Identity;
import org.kingcobra.bft.model.Limits;
import org.kingcobra.bft.testing.ServiceHarness;

class IdempotencyServiceTest {
    private static final Identity ALICE = ServiceHarness.identity("alice");
    private static final Identity BOB = ServiceHarness.identity("bob");
    private static final Duration RETENTION = Duration.ofMinutes(10);
    private static final Duration STEP = Duration.ofSeconds(10);
    private static final long BUDGET_BYTES = 30_000;

    /** It counts, and appends the payload to its answer. */
    private static final Mount COUNTER = Mounts.of(1, "counter", space -> {
        ReplicatedCell<Long> count = space.cell("count", Codec.LONG, 0L);
        return (command, context) -> {
            count.set(count.get() + 1);
            return Reply.done(count.get() + command.payload().toStringUtf8());
        };
    });

    private ServiceHarness group = ServiceHarness.with(COUNTER, IdempotencyService.mount(RETENTION, BUDGET_BYTES));
    private int others;

    private static ExecuteOnce count(String id, String text) {
        return new ExecuteOnce(id, 1, ByteString.copyFromUtf8(text));
    }

    private Outcome send(Identity signer, ExecuteOnce command) {
        return RequestIds.execute(group.client(signer), command);
    }

    private String counted(String id) {
        return send(ALICE, count(id, "")).reply().orThrow().text();
    }

    /** Sends new ids until one is refused, and returns how many were not. */
    private int fill(Identity signer) {
        for (int added = 0; added < 1_000; added++) {
            Outcome outcome = send(signer, count("other-" + others++, ""));
            if (!outcome.isFinal()) {
                assertRefused(IdempotencyStatus.NO_ROOM_FOR_IDS, outcome);
                return added;
            }
        }
        throw new AssertionError("the budget has no end");
    }

    private void run(Duration time) {
        for (long i = 0; i < time.dividedBy(STEP); i++) {
            group.advance(STEP);
        }
    }

    /** Sends a command for each id, and again those that a batch has left out. */
    private void flood(int ids, String text) {
        List<ByteString> waiting = new ArrayList<>(IntStream.range(0, ids)
                .mapToObj(i -> NamedRequest.payloadOf(count("other-" + others++, text)))
                .toList());
        while (!waiting.isEmpty()) {
            List<ByteString> part = waiting.subList(0, Math.min(waiting.size(), 1_024));
            List<Boolean> areFinal = group.executeTogether(ALICE, NamedRequest.TAG, part).stream()
                    .takeWhile(reply -> !reply.is(CoreStatus.AHEAD))
                    .map(reply -> NamedRequest.answer(count("any", ""), reply)
                            .orThrow()
                            .isFinal())
                    .toList();
            assertEquals(Set.of(true), Set.copyOf(areFinal));
            part.subList(0, areFinal.size()).clear();
        }
    }

    private static void assertRefused(Enum<?> reason, Outcome outcome) {
        assertEquals(reason.name(), outcome.reply().statusName());
        assertFalse(outcome.reply().effective());
    }

    @Test
    void aRepeatGetsTheFirstOutcomeWithItsBatchAndTimeAlsoAfterAStateTransfer() {
        group.advanceTo(1_000);
        Outcome first = send(ALICE, count("a", "x"));
        assertEquals(new Outcome(Reply.done("1x"), true, group.sequence(), 1_000), first);
        group.advanceTo(2_000);
        group = group.restoredCopy();
        assertEquals(first, send(ALICE, count("a", "x")));
        assertEquals("2", counted("b"));
    }

    @Test
    void anOutcomeBelongsToTheServiceThePayloadAndTheNoteThatRan() {
        counted("a");
        for (ExecuteOnce other : List.of(
                count("a", "x"),
                new ExecuteOnce("a", 2, ByteString.EMPTY),
                new ExecuteOnce("a", NamedRequest.TAG, NamedRequest.payloadOf(new Withdraw())),
                new ExecuteOnce("a", 1, ByteString.EMPTY, "a note", 0))) {
            assertRefused(IdempotencyStatus.ID_USED_FOR_ANOTHER_REQUEST, send(ALICE, other));
        }
    }

    @Test
    void everyKeyHasIdsOfItsOwn() {
        ExecuteOnce noted = new ExecuteOnce("a", 1, ByteString.EMPTY, "a note", 0);
        assertEquals("1", send(ALICE, noted).reply().text());
        assertEquals(Optional.of(noted), group.client(ALICE).call(new Recall("a")));
        assertEquals(Optional.empty(), group.client(BOB).call(new Recall("a")));
        assertEquals("2", send(BOB, noted).reply().text());
    }

    @Test
    @Tag("full")
    void anIdOutlastsAnyNumberOfOthers() {
        group = ServiceHarness.with(COUNTER, IdempotencyService.mount());
        counted("a");
        flood(17_000, "");
        assertEquals("1", counted("a"));
    }

    /** A sixteenth of the default budget meets a sixteenth of 1,500 commands a second, with answers of 48 bytes. */
    @Test
    @Tag("full")
    void oneKeySustainsTheFullRateOfAGroupAndNoIdIsDroppedEarly() {
        group = ServiceHarness.with(COUNTER, IdempotencyService.mount(RETENTION, (512L << 20) / 16));
        String text = "x".repeat(43);
        List<Outcome> firsts = new ArrayList<>();
        for (int step = 0; step < 150; step++) {
            firsts.add(send(ALICE, count("step-" + step, text)));
            flood(1_500 * 10 / 16, text);
            int oldest = Math.max(0, step - 60);
            assertEquals(firsts.get(oldest), send(ALICE, count("step-" + oldest, text)));
            group.advance(STEP);
        }
        assertRefused(IdempotencyStatus.ID_TOO_OLD, send(ALICE, count("step-0", text)));
    }

    @Test
    void aFullShareRefusesNewIdsUntilOldOnesHaveExpired() {
        run(RETENTION.multipliedBy(3)); // An outcome holds its batch and its time, which are shorter at first.
        counted("a");
        int added = fill(ALICE);
        run(RETENTION.plus(Limits.ENVELOPE_LIFETIME_MICROS, ChronoUnit.MICROS));
        assertRefused(IdempotencyStatus.NO_ROOM_FOR_IDS, send(ALICE, count("b", "")));
        assertEquals("1", counted("a"));

        run(STEP.multipliedBy(2));
        assertEquals(String.valueOf(added + 2), counted("b"));
        assertEquals(added, fill(ALICE), 8);
    }

    @Test
    void aGreedyKeyLeavesRoomForOthers() {
        int first = fill(ALICE);
        assertEquals(first / 3.0, fill(BOB), 2);
    }

    /** The callers whose answers an outage has swallowed repeat their commands when it ends. */
    @Test
    void aLeapOfAgreedTimeExpiresNoId() {
        fill(ALICE);
        group.advanceTo(group.agreedTimeMicros() + Duration.ofDays(30).toNanos() / 1_000);
        run(RETENTION);
        assertEquals(0, fill(ALICE));
        assertEquals("1", counted("other-0"));
    }

    @Test
    void aFewIdsAreKeptBeyondTheirTime() {
        counted("a");
        run(RETENTION.multipliedBy(3));
        counted("b");
        assertEquals("1", counted("a"));
    }

    @Test
    void anExpiredIdWithItsTimeNeverExecutesAgain() {
        group.advanceTo(1_000);
        counted("a");
        fill(ALICE);
        run(RETENTION.multipliedBy(3));
        counted("b");
        assertRefused(IdempotencyStatus.ID_TOO_OLD, send(ALICE, new ExecuteOnce("a", 1, ByteString.EMPTY, "", 1_000)));
        assertTrue(send(ALICE, new ExecuteOnce("c", 1, ByteString.EMPTY, "", group.agreedTimeMicros()))
                .isFinal());
    }

    /** A state machine cannot be undone, so the end of a batch's work must never fall between a command and its record. */
    @Test
    void theEndOfABatchSeparatesNoStateMachineFromItsRecord() {
        AtomicInteger runs = new AtomicInteger();
        group = unjournaled((command, context) -> Reply.done("run " + runs.incrementAndGet()));
        List<ByteString> commands = IntStream.range(0, 4_096)
                .mapToObj(i -> NamedRequest.payloadOf(count("i" + i, "x".repeat(900))))
                .toList();
        long done = group.executeTogether(ALICE, NamedRequest.TAG, commands).stream()
                .filter(Reply::isDone)
                .count();

        assertTrue(done < commands.size(), "expected more work than one batch allows");
        assertEquals(done, runs.get());
    }

    @ParameterizedTest
    @CsvSource({"throws, SERVICE_FAILED", "answers too much, RESULT_TOO_LARGE"})
    void aStateMachineThatFailsRunsOnce(String how, CoreStatus status) {
        AtomicInteger runs = new AtomicInteger();
        group = unjournaled((command, context) -> {
            runs.incrementAndGet();
            if (how.equals("throws")) {
                throw new IllegalStateException("a bug");
            }
            return Reply.done("x".repeat(Limits.RESULT_BYTES_MAX));
        });
        Outcome first = send(ALICE, count("a", ""));
        assertTrue(first.reply().effective() && first.reply().is(status), first::toString);
        assertEquals(first, send(ALICE, count("a", "")));
        assertEquals(1, runs.get());
    }

    private static ServiceHarness unjournaled(Service service) {
        Mount mount = Mounts.of(1, "unjournaled", space -> {
            space.whole("state", () -> ByteString.EMPTY, state -> {});
            return service;
        });
        return ServiceHarness.with(mount, IdempotencyService.mount()).expectingFailures();
    }

    @Test
    void nestedAndMalformedCommandsAreRefused() {
        ExecuteOnce nested = new ExecuteOnce("a", NamedRequest.TAG, NamedRequest.payloadOf(count("a", "")));
        assertRefused(IdempotencyStatus.NESTED_ID, send(ALICE, nested));
        for (ByteString bad : List.of(ByteString.EMPTY, ByteString.copyFromUtf8("?"))) {
            ByteString payload = new NamedRequest("idempotency.ExecuteOnce", bad).encode();
            assertEquals(
                    "MALFORMED_COMMAND",
                    group.execute(ALICE, NamedRequest.TAG, payload).statusName());
        }
        assertThrows(IllegalArgumentException.class, () -> IdempotencyService.mount(Duration.ZERO));
    }

    @Test
    void aGroupsSettingsCanNameTheBudget() {
        int expected = fill(ALICE);
        group = ServiceHarness.with(
                COUNTER, IdempotencyService.mount(Map.of(IdempotencyService.BUDGET_SETTING, "" + 2 * BUDGET_BYTES)));
        assertEquals(2 * expected, fill(ALICE), 8);
    }

    private Reply set(String name, long value) {
        return group.execute(
                ServiceHarness.identity("replica 0"),
                CoreRequests.TAG,
                CoreCommands.changeSetting(name, Long.toString(value)));
    }

    @Test
    void aChangedBudgetAdmitsMoreOrFewerIdsAndDropsNone() {
        counted("first");
        int admitted = fill(ALICE);
        set(IdempotencyService.BUDGET_SETTING, 2 * BUDGET_BYTES).orThrow();
        assertEquals(admitted, fill(ALICE), 8);
        set(IdempotencyService.BUDGET_SETTING, 1).orThrow();
        assertEquals(0, fill(BOB));
        assertEquals("1", counted("first"));
        assertEquals(
                "the service rejects this value: use a whole number from 1 to 315360000",
                set(IdempotencyService.RETENTION_SETTING, 0).explanation());
    }

    @Test
    void anIdKeepsItsRetentionAndDoesNotDelayTheExpiryOfLaterOnes() {
        set(IdempotencyService.RETENTION_SETTING, Duration.ofHours(2).toSeconds())
                .orThrow();
        counted("long");
        set(IdempotencyService.RETENTION_SETTING, RETENTION.toSeconds()).orThrow();
        counted("short");
        fill(ALICE);
        set(IdempotencyService.RETENTION_SETTING, Duration.ofDays(1).toSeconds())
                .orThrow();
        group = group.restoredCopy();

        group.advance(Duration.ofHours(1));
        counted("drops-the-expired-ids");
        assertEquals("1", counted("long"));
        assertRefused(IdempotencyStatus.ID_TOO_OLD, send(ALICE, count("short", "")));

        fill(ALICE);
        group.advance(Duration.ofHours(2));
        fill(BOB);
        ExecuteOnce repeat = new ExecuteOnce("long", 1, ByteString.EMPTY, "", 1);
        assertTrue(group.client(ALICE).submit(repeat).join().is(IdempotencyStatus.ID_TOO_OLD));
    }

    @Test
    void anExpiredIdStaysTooOldWhenAnEarlierOneWithALongerRetentionExpires() {
        set(IdempotencyService.RETENTION_SETTING, Duration.ofHours(2).toSeconds())
                .orThrow();
        counted("long");
        group.advance(RETENTION);
        set(IdempotencyService.RETENTION_SETTING, RETENTION.toSeconds()).orThrow();
        ExecuteOnce later = new ExecuteOnce("short", 1, ByteString.EMPTY, "", group.agreedTimeMicros());
        send(ALICE, later).reply().orThrow();
        set(IdempotencyService.RETENTION_SETTING, Duration.ofDays(1).toSeconds())
                .orThrow();
        flood(40, ""); // A few ids would not age.
        group.advance(Duration.ofHours(3));
        flood(2, ""); // Each drops one cohort.

        assertRefused(IdempotencyStatus.ID_TOO_OLD, send(ALICE, count("long", "")));
        assertRefused(IdempotencyStatus.ID_TOO_OLD, send(ALICE, later));
    }

    @Test
    void byDefaultAnIdHoldsForADayAtTheDocumentedRate() {
        Duration day = Duration.ofHours(24);
        long budgetBytes = ((long) GroupConfig.Rules.defaults().storedMebibytesMax() << 20) / 2;
        // The budget of one second must hold that second's ids.
        group = ServiceHarness.with(
                COUNTER,
                IdempotencyService.mount(
                        IdempotencyService.DEFAULT_RETENTION, budgetBytes / day.toSeconds() * 60 / 62));
        group.advance(Duration.ofDays(20_000));
        counted("a");
        flood(450, "x".repeat(45));
        for (int minute = 0; minute < day.toMinutes(); minute += 12) {
            group.advance(Duration.ofMinutes(12));
        }
        fill(ALICE);
        assertEquals("1", counted("a"));
    }
}
