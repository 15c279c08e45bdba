package org.kingcobra.bft.internal.runtime;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import com.google.protobuf.ByteString;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.TimeUnit;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import org.kingcobra.bft.ClientOptions;
import org.kingcobra.bft.Identities;
import org.kingcobra.bft.Reply;
import org.kingcobra.bft.internal.execution.session.SessionCodec;
import org.kingcobra.bft.internal.message.ReadMark;
import org.kingcobra.bft.internal.message.ReadResponse;
import org.kingcobra.bft.internal.node.client.ReplicaNotice;
import org.kingcobra.bft.internal.node.client.Replies;
import org.kingcobra.bft.internal.request.CoreRequests;
import org.kingcobra.bft.internal.runtime.HeapShares.MemoryBudget;
import org.kingcobra.bft.internal.util.wire.SignedReply;
import org.kingcobra.bft.model.Identity;

/** BUSY and unordered reads, against replicas that the test plays. */
class GroupClientNoticesTest {
    private static final Identity ALICE = Identities.wellKnown("alice");
    private static final ByteString QUERY = ByteString.copyFromUtf8("?");

    private final FakeGroup group = new FakeGroup();
    private GroupClient client = open(ClientOptions.DEFAULT);

    private GroupClient open(ClientOptions options) {
        return group.client(
                options.withEnvelopesInFlight(4)
                        .withEnvelopeOperations(1)
                        .withRetryInterval(Duration.ofMinutes(10))
                        .withTimeout(Duration.ofMinutes(10)),
                ALICE,
                new MemoryBudget(1 << 20));
    }

    private List<CompletableFuture<Reply>> submit(int count) {
        return Stream.generate(() -> client.submit(1, QUERY)).limit(count).toList();
    }

    private void busy(int replica, long operation) {
        client.notice(replica, new ReplicaNotice.Busy(client.instance(), operation, "full"));
    }

    private void answer(long operation) {
        for (int replica = 0; replica < 2; replica++) {
            client.receive(
                    replica, Replies.signed(replica, operation, Replies.reply(ALICE.id(), operation, "ordered")));
        }
    }

    private void answerRead(int replica, long accepted, long executed, String result) {
        ReadResponse answer =
                ReadResponse.of(new ReadMark(0, accepted, executed), SessionCodec.encodeRead(Reply.done(result)));
        client.notice(replica, new ReplicaNotice.ReadReply(group.reads.get(0).number(), answer));
    }

    private void runTimers() {
        while (!group.timers.isEmpty()) {
            group.timers.remove(0).run();
        }
    }

    @Test
    void oneFaultyReplicasBusySlowsNothingAndCostsOneResend() {
        submit(8);
        IntStream.range(0, 100).forEach(again -> busy(3, 1));
        runTimers();
        assertEquals(List.of(3), group.resentTo);
        assertFalse(client.isGroupOverloaded());
        answer(1);
        assertEquals(5, group.submitted.size());
    }

    @Test
    void busyFromTwoReplicasHalvesTheWindowOnceAndAnswersWidenItAgain() {
        submit(12);
        for (int operation = 1; operation <= 2; operation++) {
            busy(0, operation);
            busy(1, operation);
        }
        assertTrue(client.isGroupOverloaded());
        answer(1);
        answer(2);
        assertEquals(4, group.submitted.size());
        assertFalse(client.isGroupOverloaded());
        answer(3);
        answer(4);
        assertEquals(4 + 3, group.submitted.size(), "two answers widen a window of two by one");
        runTimers();
        assertEquals(List.of(), group.resentTo);
    }

    @Test
    void aTimeoutUnderOverloadSaysSo() {
        CompletableFuture<Reply> reply = submit(1).get(0);
        busy(0, 1);
        busy(1, 1);
        client.onTimer(System.nanoTime() + TimeUnit.HOURS.toNanos(1));
        assertTrue(assertThrows(CompletionException.class, () -> reply.getNow(Reply.DONE))
                .toString()
                .contains("the group is overloaded"));
    }

    @Test
    void aFaultyAndALaggingReplicaCannotServeAStaleRead() {
        CompletableFuture<Reply> reply = client.submitRead(1, QUERY);
        answerRead(0, 4, 4, "old");
        answerRead(1, 4, 4, "old");
        answerRead(2, 5, 5, "new");
        assertFalse(reply.isDone());
        assertEquals(5, group.reads.get(group.reads.size() - 1).minimum());
        answerRead(1, 5, 5, "new");
        assertEquals("new", reply.getNow(Reply.DONE).text());
        assertEquals(0, group.submitted.size());
    }

    @ParameterizedTest
    @ValueSource(ints = {2, 3, 4})
    void aReadWithoutAgreementIsOrdered(int answers) {
        CompletableFuture<Reply> reply = client.submitRead(1, QUERY);
        IntStream.range(0, answers).forEach(replica -> answerRead(replica, 5, 5, "state " + replica));
        runTimers();
        assertEquals(
                CoreRequests.read(1, QUERY),
                group.envelopes().get(0).operations().get(0).payload());
        answer(1);
        assertEquals("ordered", reply.getNow(Reply.DONE).text());
    }

    @Test
    void aSlowReadIsNotOrderedEvenIfAFaultyReplicaAnswersAtOnce() {
        CompletableFuture<Reply> reply = client.submitRead(1, QUERY);
        answerRead(3, 5, 5, "false");
        IntStream.range(0, 100).forEach(second -> group.timers.remove(0).run());
        answerRead(0, 5, 5, "true");
        assertEquals(0, group.submitted.size()); // The next answer outvotes replica 3, and so leads to a challenge.
        answerRead(1, 5, 5, "true");
        assertEquals("true", reply.getNow(Reply.DONE).text());
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void aReadIsOrderedIfReplicasDeclineItButNotIfTheyDeferIt(boolean declines) {
        var _ = client.submitRead(1, QUERY);
        ReadMark mark = new ReadMark(0, 6, 5);
        ReadResponse answer = declines ? ReadResponse.declined(mark) : ReadResponse.markOnly(mark);
        IntStream.range(0, 4)
                .forEach(replica -> client.notice(
                        replica, new ReplicaNotice.ReadReply(group.reads.get(0).number(), answer)));
        runTimers();
        assertEquals(declines ? 1 : 0, group.submitted.size());
        assertEquals(List.of(), client.faults());
    }

    @Test
    void closingFailsAReadInFlight() {
        CompletableFuture<Reply> reply = client.submitRead(1, QUERY);
        client.close();
        assertTrue(reply.isCompletedExceptionally());
    }

    @Test
    void aBatchSignatureIsCheckedOnceAndCoversNoOtherLeaf() {
        client = open(ClientOptions.DEFAULT.withEveryAnswerVerified());
        List<CompletableFuture<Reply>> replies = submit(3);
        ByteString[] leaves = {Replies.reply(ALICE.id(), 1, "a"), Replies.reply(ALICE.id(), 2, "b")};
        for (int replica = 0; replica < 2; replica++) {
            SignedReply first = Replies.signed(replica, 1, 0, leaves);
            client.receive(replica, first);
            client.receive(replica, Replies.signed(replica, 1, 1, leaves));
            client.receive(
                    replica,
                    first.toBuilder().setLeaf(Replies.reply(ALICE.id(), 3, "c")).build());
        }
        assertEquals(
                List.of(true, true, false),
                replies.stream().map(CompletableFuture::isDone).toList());
        assertEquals(2, group.signatureChecks);
    }
}
