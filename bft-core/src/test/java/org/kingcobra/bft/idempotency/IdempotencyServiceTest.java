package org.kingcobra.bft.idempotency;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;

import com.google.protobuf.ByteString;
import java.util.List;
import java.util.Optional;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;
import org.kingcobra.bft.Mount;
import org.kingcobra.bft.Reply;
import org.kingcobra.bft.idempotency.IdempotencyKey.Earlier;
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

    private Reply send(Identity who, ByteString command) {
        return group.execute(who, IdempotencyService.TAG, command);
    }

    private Reply count(Identity who, IdempotencyKey key, String text) {
        return send(who, key.command(1, ByteString.copyFromUtf8(text), "note"));
    }

    @Test
    void aRepeatedIdGetsTheFirstOutcomeAlsoAfterAStateTransfer() {
        Reply first = count(ALICE, key("a"), "");
        group = group.restoredCopy();
        assertEquals(
                Optional.of(new Earlier("note", Optional.of(first), false)), Earlier.in(count(ALICE, key("a"), "x")));
        assertEquals("ALREADY_ANSWERED", send(ALICE, key("a").refusal("late")).statusName());
        assertEquals(
                "ID_USED_FOR_ANOTHER_REQUEST",
                count(ALICE, new IdempotencyKey("a", Digest.of(ByteString.EMPTY), 0), "")
                        .statusName());
        assertEquals("2", count(ALICE, key("b"), "").text());
    }

    @Test
    void aRefusalLeavesNoTraceUntilItIsRecorded() {
        assertFalse(count(ALICE, key("a"), "no").effective());
        send(ALICE, key("a").refusal("why")).orThrow();
        assertEquals(Optional.of(new Earlier("why", Optional.empty(), false)), Earlier.in(count(ALICE, key("a"), "")));
        assertEquals("1", count(ALICE, key("b"), "").text());
    }

    @Test
    void aLongResultIsReturnedOnceAndNotKept() {
        assertEquals(301, count(ALICE, key("a"), "x".repeat(300)).result().size());
        assertEquals(
                Optional.of(new Earlier("note", Optional.of(Reply.DONE), true)),
                Earlier.in(count(ALICE, key("a"), "")));
    }

    @Test
    void aForgottenIdWithItsTimeNeverExecutesAgain() {
        group.advanceTo(1_000);
        List.of("a", "b", "c").forEach(id -> count(ALICE, key(id), "").orThrow());
        assertEquals("ALREADY_ANSWERED", count(ALICE, key("b"), "").statusName());
        assertEquals(
                "ID_TOO_OLD",
                count(ALICE, new IdempotencyKey("a", Digest.ZERO, 1_000), "").statusName());
        assertEquals(
                "4",
                count(ALICE, new IdempotencyKey("d", Digest.ZERO, 1_001), "").text());
    }

    @Test
    void onlyPermittedKeysHaveIdsAndEachHasItsOwn() {
        count(ALICE, key("a"), "");
        assertEquals("IDS_NOT_PERMITTED", count(BOB, key("a"), "").statusName());
        assertEquals(
                "NOT_THE_ID_AUTHORITY",
                send(BOB, IdempotencyService.permit(BOB.id())).statusName());
        send(AUTHORITY, IdempotencyService.permit(BOB.id())).orThrow();
        List.of("a", "b", "c").forEach(id -> count(BOB, key(id), "").orThrow());
        assertEquals("ALREADY_ANSWERED", count(ALICE, key("a"), "").statusName());
        for (int i = 2; i < IdempotencyService.KEYS_MAX; i++) {
            send(
                            AUTHORITY,
                            IdempotencyService.permit(
                                    ServiceHarness.identity("key " + i).id()))
                    .orThrow();
        }
        assertEquals(
                "TOO_MANY_KEYS_WITH_IDS",
                send(AUTHORITY, IdempotencyService.permit(AUTHORITY.id())).statusName());
    }

    @Test
    void aLongHistoryCanBeRevokedAndItsIdsStayDead() {
        group = group(IdempotencyService.IDS_PER_KEY);
        group.advanceTo(1_000);
        for (int from = 0; from < 4_608; from += 512) {
            List<ByteString> commands = IntStream.range(from, from + 512)
                    .mapToObj(i -> key("i" + i).refusal(""))
                    .toList();
            group.executeTogether(ALICE, IdempotencyService.TAG, commands).forEach(Reply::orThrow);
        }
        assertEquals(
                "HISTORY_PARTLY_DELETED",
                send(AUTHORITY, IdempotencyService.revoke(ALICE.id())).statusName());
        assertEquals("IDS_NOT_PERMITTED", count(ALICE, key("i1"), "").statusName());
        assertEquals(
                "HISTORY_PARTLY_DELETED",
                send(AUTHORITY, IdempotencyService.permit(ALICE.id())).statusName());
        send(AUTHORITY, IdempotencyService.revoke(ALICE.id())).orThrow();
        send(AUTHORITY, IdempotencyService.permit(ALICE.id())).orThrow();
        assertEquals(
                "ID_TOO_OLD",
                count(ALICE, new IdempotencyKey("i1", Digest.ZERO, 1_000), "").statusName());
    }

    @Test
    void nestedAndMalformedCommandsAreRefused() {
        assertEquals(
                "UNKNOWN_SERVICE",
                send(ALICE, key("a").command(IdempotencyService.TAG, key("b").refusal(""), ""))
                        .statusName());
        for (ByteString bad :
                List.of(ByteString.EMPTY, ByteString.copyFromUtf8("?"), key("a").refusal("x".repeat(257)))) {
            assertEquals("MALFORMED_COMMAND", send(ALICE, bad).statusName());
        }
    }
}
