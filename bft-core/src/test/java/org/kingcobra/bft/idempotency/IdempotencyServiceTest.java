package org.kingcobra.bft.idempotency;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import com.google.protobuf.ByteString;
import java.util.List;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;
import org.kingcobra.bft.Answer;
import org.kingcobra.bft.Command;
import org.kingcobra.bft.CoreStatus;
import org.kingcobra.bft.Mount;
import org.kingcobra.bft.NamedRequest;
import org.kingcobra.bft.Reply;
import org.kingcobra.bft.idempotency.IdempotencyService.ExecuteOnce;
import org.kingcobra.bft.idempotency.IdempotencyService.Outcome;
import org.kingcobra.bft.idempotency.IdempotencyService.PermitIds;
import org.kingcobra.bft.idempotency.IdempotencyService.RecordRefusal;
import org.kingcobra.bft.idempotency.IdempotencyService.RevokeIds;
import org.kingcobra.bft.model.Digest;
import org.kingcobra.bft.model.Identity;
import org.kingcobra.bft.state.Codec;
import org.kingcobra.bft.state.ReplicatedCell;
import org.kingcobra.bft.testing.ServiceHarness;

class IdempotencyServiceTest {
    private static final Identity AUTHORITY = ServiceHarness.identity("authority");
    private static final Identity ALICE = ServiceHarness.identity("alice");
    private static final Identity BOB = ServiceHarness.identity("bob");

    private ServiceHarness group = group(2);

    /** A counter that appends the payload to its answer, and refuses "no" after counting it. */
    private static ServiceHarness group(int ids) {
        Mount counter = new Mount(1, "counter", space -> {
            ReplicatedCell<Long> count = space.cell("count", Codec.LONG, 0L);
            return (command, context) -> {
                count.set(count.get() + 1);
                String text = command.payload().toStringUtf8();
                return text.equals("no") ? Reply.malformed("no") : Reply.done(count.get() + text);
            };
        });
        return ServiceHarness.with(counter, IdempotencyService.mount(AUTHORITY.id(), List.of(ALICE.id()), ids));
    }

    private static IdempotencyKey key(String id) {
        return new IdempotencyKey(id, Digest.ZERO, 0);
    }

    private <R> Answer<R> send(Identity signer, Command<R> command) {
        return group.client(signer).submit(command).join();
    }

    private Answer<Outcome> count(Identity signer, IdempotencyKey key, String text) {
        return send(signer, new ExecuteOnce(key, "note", 1, ByteString.copyFromUtf8(text)));
    }

    private String counted(IdempotencyKey key) {
        return count(ALICE, key, "").orThrow().reply().text();
    }

    private static RecordRefusal refusal(String id, String note) {
        return new RecordRefusal(key(id), note, Reply.refused(CoreStatus.REFUSED));
    }

    private static void assertRefused(IdempotencyStatus reason, Answer<?> answer) {
        assertEquals(reason.name(), answer.status().name());
    }

    @Test
    void aRepeatedIdGetsTheFirstOutcomeAlsoAfterAStateTransfer() {
        Outcome first = count(ALICE, key("a"), "").orThrow();
        group = group.restoredCopy();
        assertEquals(first.reply(), count(ALICE, key("a"), "x").orThrow().reply());
        assertEquals("note", send(ALICE, refusal("a", "late")).orThrow().note());
        assertRefused(
                IdempotencyStatus.ID_USED_FOR_ANOTHER_REQUEST,
                count(ALICE, new IdempotencyKey("a", Digest.of(ByteString.EMPTY), 0), ""));
        assertEquals("2", counted(key("b")));
    }

    @Test
    void aRefusalLeavesNoTraceUntilItIsRecorded() {
        assertFalse(count(ALICE, key("a"), "no").orThrow().isRecorded());
        assertEquals("why", send(ALICE, refusal("a", "why")).orThrow().note());
        assertEquals("why", count(ALICE, key("a"), "").orThrow().note());
        assertEquals("1", counted(key("b")));
    }

    @Test
    void aLongResultIsReturnedOnceAndNotKept() {
        Outcome first = count(ALICE, key("a"), "x".repeat(300)).orThrow();
        assertEquals(301, first.reply().result().size());
        Outcome repeat = count(ALICE, key("a"), "").orThrow();
        assertEquals(new Outcome(repeat.operation(), "note", Reply.DONE, true, true), repeat);
    }

    @Test
    void aForgottenIdWithItsTimeNeverExecutesAgain() {
        group.advanceTo(1_000);
        List.of("a", "b", "c").forEach(id -> counted(key(id)));
        assertEquals("2", counted(key("b")));
        assertRefused(IdempotencyStatus.ID_TOO_OLD, count(ALICE, new IdempotencyKey("a", Digest.ZERO, 1_000), ""));
        assertEquals("4", counted(new IdempotencyKey("d", Digest.ZERO, 1_001)));
    }

    @Test
    void onlyPermittedKeysHaveIdsAndEachHasItsOwn() {
        counted(key("a"));
        assertRefused(IdempotencyStatus.IDS_NOT_PERMITTED, count(BOB, key("a"), ""));
        assertRefused(IdempotencyStatus.NOT_THE_ID_AUTHORITY, send(BOB, new PermitIds(BOB.id())));
        send(AUTHORITY, new PermitIds(BOB.id())).orThrow();
        List.of("a", "b", "c").forEach(id -> count(BOB, key(id), "").orThrow());
        assertEquals("1", counted(key("a")));
        assertEquals("5", counted(key("b")));
        for (int i = 2; i < IdempotencyService.KEYS_MAX; i++) {
            send(AUTHORITY, new PermitIds(ServiceHarness.identity("key " + i).id()))
                    .orThrow();
        }
        assertRefused(IdempotencyStatus.TOO_MANY_KEYS_WITH_IDS, send(AUTHORITY, new PermitIds(AUTHORITY.id())));
    }

    @Test
    void aLongHistoryCanBeRevokedAndItsIdsStayDead() {
        group = group(IdempotencyService.IDS_PER_KEY);
        group.advanceTo(1_000);
        for (int from = 0; from < 2_560; from += 512) {
            List<ByteString> commands = IntStream.range(from, from + 512)
                    .mapToObj(i -> NamedRequest.payloadOf(refusal("i" + i, "")))
                    .toList();
            group.executeTogether(ALICE, NamedRequest.TAG, commands).forEach(Reply::orThrow);
        }
        assertFalse(send(AUTHORITY, new RevokeIds(ALICE.id())).orThrow());
        assertRefused(IdempotencyStatus.IDS_NOT_PERMITTED, count(ALICE, key("i1"), ""));
        assertRefused(IdempotencyStatus.HISTORY_PARTLY_DELETED, send(AUTHORITY, new PermitIds(ALICE.id())));
        assertTrue(send(AUTHORITY, new RevokeIds(ALICE.id())).orThrow());
        send(AUTHORITY, new PermitIds(ALICE.id())).orThrow();
        assertRefused(IdempotencyStatus.ID_TOO_OLD, count(ALICE, new IdempotencyKey("i1", Digest.ZERO, 1_000), ""));
    }

    /** A state machine cannot be undone, so the end of a batch's work must never fall between a command and its record. */
    @Test
    void aStateMachineIsNotRunWithoutWorkLeftForTheRecord() {
        AtomicInteger runs = new AtomicInteger();
        group = ServiceHarness.with(
                new Mount(1, "unjournaled", space -> (command, context) -> {
                    runs.incrementAndGet();
                    return Reply.DONE;
                }),
                IdempotencyService.mount(AUTHORITY.id(), List.of(ALICE.id())));
        List<ByteString> commands = IntStream.range(0, 4_096)
                .mapToObj(i -> NamedRequest.payloadOf(new ExecuteOnce(key("i" + i), "", 1, ByteString.EMPTY)))
                .toList();
        long done = group.executeTogether(ALICE, NamedRequest.TAG, commands).stream()
                .filter(Reply::isDone)
                .count();

        assertTrue(done < commands.size(), "expected more work than one batch allows");
        assertEquals(done, runs.get());
    }

    @Test
    void nestedAndMalformedCommandsAreRefused() {
        ExecuteOnce nested = new ExecuteOnce(key("a"), "", NamedRequest.TAG, NamedRequest.payloadOf(refusal("a", "")));
        assertEquals("NESTED_ID", send(ALICE, nested).orThrow().reply().statusName());
        for (ByteString bad : List.of(ByteString.EMPTY, ByteString.copyFromUtf8("?"))) {
            ByteString payload = new NamedRequest("idempotency.ExecuteOnce", bad).encode();
            assertEquals(
                    "MALFORMED_COMMAND",
                    group.execute(ALICE, NamedRequest.TAG, payload).statusName());
        }
        assertThrows(IllegalArgumentException.class, () -> refusal("a", "x".repeat(257)));
    }
}
