package org.kingcobra.bft.internal.runtime;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertInstanceOf;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import com.google.protobuf.ByteString;
import com.google.protobuf.InvalidProtocolBufferException;
import io.micrometer.core.instrument.simple.SimpleMeterRegistry;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Test;
import org.kingcobra.bft.ClientOptions;
import org.kingcobra.bft.CoreStatus;
import org.kingcobra.bft.Identities;
import org.kingcobra.bft.IndeterminateOutcomeException;
import org.kingcobra.bft.Reply;
import org.kingcobra.bft.admin.Describe;
import org.kingcobra.bft.internal.execution.session.SessionCodec;
import org.kingcobra.bft.internal.message.ReadMark;
import org.kingcobra.bft.internal.message.ReadResponse;
import org.kingcobra.bft.internal.node.client.ReplicaNotice;
import org.kingcobra.bft.internal.node.client.Replies;
import org.kingcobra.bft.internal.request.CoreRequests;
import org.kingcobra.bft.internal.request.Envelope;
import org.kingcobra.bft.internal.request.NamedRequest;
import org.kingcobra.bft.internal.request.SignedReplies;
import org.kingcobra.bft.internal.request.SpentEnvelope;
import org.kingcobra.bft.internal.runtime.HeapShares.MemoryBudget;
import org.kingcobra.bft.internal.util.wire.Attestation;
import org.kingcobra.bft.internal.util.wire.CoreCommandProto;
import org.kingcobra.bft.internal.util.wire.SignedReply;
import org.kingcobra.bft.membership.ReplicaKey;
import org.kingcobra.bft.metrics.FaultMeters;
import org.kingcobra.bft.model.Digest;
import org.kingcobra.bft.model.Identity;
import org.kingcobra.bft.model.Limits;
import org.kingcobra.bft.status.ReplicaFault;

/** An answer counts only in a form that would convict its signer if it were false. */
class GroupClientAnswersTest {
    private static final Identity ALICE = Identities.wellKnown("alice");

    private final FakeGroup group = new FakeGroup();
    private GroupClient client = open(ClientOptions.DEFAULT.withEveryAnswerVerified());
    private long number;

    private GroupClient open(ClientOptions options) {
        return group.client(options, ALICE, new MemoryBudget(64 << 20));
    }

    private Envelope lastEnvelope() {
        return group.envelopes().get(group.submitted.size() - 1);
    }

    private CompletableFuture<Reply> submit() {
        CompletableFuture<Reply> reply = client.submit(1, ByteString.EMPTY);
        number = lastEnvelope().firstOperation();
        return reply;
    }

    private void answer(long batch, Reply result, int... replicas) {
        for (int replica : replicas) {
            client.receive(replica, Replies.signed(replica, batch, Replies.reply(ALICE.id(), number, result)));
        }
    }

    private void answer(long batch, String result, int... replicas) {
        answer(batch, Reply.done(result), replicas);
    }

    private void spent(boolean hasExpired, int... replicas) {
        for (int replica : replicas) {
            client.notice(replica, new ReplicaNotice.Spent(new SpentEnvelope(client.instance(), number, hasExpired)));
        }
    }

    private void pass(long millis) {
        var _ = client.onTimer(System.nanoTime() + TimeUnit.MILLISECONDS.toNanos(millis));
    }

    private List<CoreCommandProto> coreCommands() throws InvalidProtocolBufferException {
        List<CoreCommandProto> commands = new ArrayList<>();
        for (Envelope envelope : group.envelopes().stream().distinct().toList()) {
            for (var operation : envelope.operations()) {
                if (operation.service() == CoreRequests.TAG) {
                    commands.add(CoreCommandProto.parseFrom(operation.payload()));
                }
            }
        }
        return commands;
    }

    private List<Integer> accused() throws InvalidProtocolBufferException {
        List<Integer> replicas = new ArrayList<>();
        for (CoreCommandProto command : coreCommands()) {
            replicas.add(SignedReplies.attestationOf(
                            SignedReply.parseFrom(command.getAccuse().getReply()))
                    .getReplica());
        }
        return replicas.stream().sorted().toList();
    }

    private List<String> faults() {
        return client.faults().stream()
                .map(fault -> fault.replica() + " " + fault.kind())
                .distinct()
                .toList();
    }

    private static SignedReply inOtherHistory(int replica, ByteString leaf) {
        Attestation.Builder batch = Attestation.newBuilder()
                .setGroup(Replies.GENESIS.groupId().bytes())
                .setHistory(Digest.ZERO.bytes())
                .setReplica(replica)
                .setSequence(1)
                .setChainHead(Digest.ZERO.bytes());
        return SignedReplies.alone(Replies.REPLICAS.get(replica), batch, leaf);
    }

    @Test
    void onlyAReplicasOwnClientExpectsAnswersToItsEarlierIncarnation() {
        FaultLog own = new FaultLog(Replies.REPLICAS.get(0).id(), group, fault -> {});
        ReplicaKey first = group.configurations().lastHolder(0).orElseThrow();
        ReplicaFault unasked = new ReplicaFault(ReplicaFault.Kind.ANSWERED_SOMETHING_ELSE, first, ByteString.EMPTY);
        ReplicaFault unsigned = new ReplicaFault(ReplicaFault.Kind.UNSIGNED_ANSWER, first, ByteString.EMPTY);

        assertTrue(own.mayAnswerEarlierIncarnation(unasked));
        assertFalse(own.mayAnswerEarlierIncarnation(unsigned));
        assertFalse(new FaultLog(ALICE.id(), group, fault -> {}).mayAnswerEarlierIncarnation(unasked));
    }

    @Test
    void answersOfAnotherHistoryAndUnsignedOnesAreIgnoredAndCountedAsSuspicions() {
        SimpleMeterRegistry meters = new SimpleMeterRegistry();
        new FaultMeters(client).bindTo(meters);
        CompletableFuture<Reply> reply = submit();
        ByteString leaf = Replies.reply(ALICE.id(), number, "false");

        client.receive(2, inOtherHistory(2, leaf));
        client.receive(3, inOtherHistory(3, leaf));
        client.receive(3, Replies.forged(3, 1, leaf));
        answer(1, "false", 2);

        assertFalse(reply.isDone());
        assertEquals(List.of("2 ANSWERED_SOMETHING_ELSE", "3 ANSWERED_SOMETHING_ELSE", "3 UNSIGNED_ANSWER"), faults());
        assertEquals(3, meters.get("kingcobra.client.suspicions").gauge().value());
        assertEquals(0, meters.get("kingcobra.client.faults").gauge().value());

        for (int i = 0; i < 2 * FaultLog.FAULTS_OF_A_KIND_MAX; i++) {
            client.receive(2, inOtherHistory(2, leaf));
        }
        assertEquals(
                3 + 2 * FaultLog.FAULTS_OF_A_KIND_MAX,
                meters.get("kingcobra.client.wrong.answers").functionCounter().count());
    }

    @Test
    void anAnswerOfNoBatchIsIgnoredAndProvesItsSignerFaulty() throws InvalidProtocolBufferException {
        CompletableFuture<Reply> reply = submit();
        answer(0, "false", 2, 3);
        assertFalse(reply.isDone());
        assertEquals(List.of("2 SIGNED_NONSENSE", "3 SIGNED_NONSENSE"), faults());
        assertEquals(List.of(2, 3), accused());
    }

    @Test
    void anAnswerOfABatchBeforeTheRequestIsIgnored() {
        group.fresh = Limits.operationMax(100) + 1;
        CompletableFuture<Reply> reply = submit();
        answer(100, "false", 2, 3);
        assertFalse(reply.isDone());

        group.fresh = Limits.operationMax(200) + 1;
        CompletableFuture<Reply> next = submit(); // Its number follows that of the first, which is in flight.
        answer(200, "false", 2, 3);
        assertFalse(next.isDone());
        answer(201, "true", 0, 1);
        assertEquals("true", next.join().text());
    }

    @Test
    void anAnswerIsIgnoredLongBeforeTheGroupForgetsItsBatch() {
        CompletableFuture<Reply> reply = submit();
        answer(1, "false", 2);
        group.fresh = Limits.operationMax(Limits.JUDGED_BATCHES / 2 + 1) + 1;
        answer(1, "false", 3);
        answer(2, "false", 3);
        assertFalse(reply.isDone());
        assertEquals(List.of(), faults());
    }

    @Test
    void anAnswerThatIsLargerThanAnyTrueOneIsNotKept() {
        CompletableFuture<Reply> reply = submit();
        answer(1, Reply.done(ByteString.copyFrom(new byte[6 << 20])), 2, 3);
        assertFalse(reply.isDone());
    }

    @Test
    void twoSidesOfEqualSizeAreBothSubmittedAndNeitherIsProvedFaulty() throws InvalidProtocolBufferException {
        var _ = submit();
        answer(1, "false", 2, 3);
        answer(1, "true", 0, 1);
        assertEquals(List.of(0, 1, 2, 3), accused());
        assertEquals(List.of("0 DISPUTED", "1 DISPUTED", "2 DISPUTED", "3 DISPUTED"), faults());
    }

    @Test
    void theBelievedSideIsSubmittedIfItDoesNotBecomeAQuorumInTime() throws InvalidProtocolBufferException {
        var _ = submit();
        answer(1_000, "false", 2, 3);
        answer(1, "true", 0);
        assertEquals(List.of(0), accused());
        pass(500);
        assertEquals(List.of(0, 2, 3), accused());
    }

    @Test
    void aQuorumIsNotSubmittedAndProvesTheDissenterFaulty() throws InvalidProtocolBufferException {
        var _ = submit();
        answer(1, "false", 3);
        answer(1, "true", 0, 1, 2);
        pass(500);
        assertEquals(List.of(3), accused());
        assertEquals(List.of("3 CONTRADICTS_ITS_BATCH", "3 DISPUTED"), faults());
    }

    @Test
    void anAnswerThatNoQuorumConfirmsIsSubmittedWithoutADispute() throws InvalidProtocolBufferException {
        var unused = submit();
        answer(1, "true", 0, 1, 2);
        unused = submit();
        answer(2, "never ordered", 2, 3);
        pass(1_100);
        assertEquals(List.of(2, 3), accused());

        number = lastEnvelope().firstOperation();
        for (int replica : List.of(0, 1)) {
            client.receive(replica, Replies.signed(replica, 3, Replies.reply(ALICE.id(), number, "1", "2")));
        }
        pass(5_000);
        assertEquals(List.of(2, 3), accused(), "the answer to an accusation leads to no further one");
    }

    @Test
    void aTrueAnswerThatWasSubmittedDoesNotShieldTheNextFalseOne() throws InvalidProtocolBufferException {
        var unused = submit();
        answer(1, "false", 3);
        answer(1, "true", 0, 2);
        pass(500);
        assertEquals(List.of(0, 2, 3), accused());

        unused = submit();
        answer(2, "false", 2, 3);
        answer(2, "true", 0, 1);
        assertEquals(2, accused().stream().filter(replica -> replica == 2).count());
    }

    @Test
    void aFalseClaimThatTheResultIsForgottenIsSubmittedToo() throws InvalidProtocolBufferException {
        var _ = submit();
        answer(2, Reply.ended(CoreStatus.RESULT_FORGOTTEN, ByteString.EMPTY), 2, 3);
        answer(1, "true", 0, 1);
        assertEquals(List.of(0, 1, 2, 3), accused());
    }

    @Test
    void aClientThatVerifiesEveryAnswerOrdersEachReadButThatOfTheSchema() throws InvalidProtocolBufferException {
        var unused = client.submitRead(1, ByteString.EMPTY);
        assertEquals(List.of(), group.reads);
        assertTrue(coreCommands().get(0).hasRead());

        unused = client.submitRead(NamedRequest.TAG, NamedRequest.payloadOf(new Describe(0)));
        assertEquals(4, group.reads.size());
    }

    @Test
    void aFalseUnorderedReadIsASuspicionOnlyBesideAnswersFromTheSameState() {
        client = open(ClientOptions.DEFAULT);
        CompletableFuture<Reply> reply = client.submitRead(1, ByteString.EMPTY);
        read(3, 5, "false");
        read(2, 6, "newer");
        read(0, 5, "true");
        read(1, 5, "true");
        assertEquals("true", reply.join().text());
        assertEquals(List.of("3 FALSE_READ"), faults());
    }

    @Test
    void aFalseReadIsReportedOnceAndItsReplicaIsAccusedIfItSignsTheSame() throws InvalidProtocolBufferException {
        client = open(ClientOptions.DEFAULT);
        for (int i = 0; i < 3; i++) {
            var _ = client.submitRead(1, ByteString.copyFromUtf8("balance"));
            read(3, 5, "false");
            read(0, 5, "true");
            read(1, 5, "true");
        }
        pass(10);

        assertEquals(2, coreCommands().size());
        assertEquals("balance", coreCommands().get(0).getRead().getQuery().toStringUtf8());
        assertEquals(Replies.REPLICAS.get(3).id().key(), coreCommands().get(1).getReportFalseRead());

        number = lastEnvelope().firstOperation();
        for (int replica = 0; replica < 4; replica++) {
            Reply result = Reply.done(replica == 3 ? "false" : "true");
            client.receive(replica, Replies.signed(replica, 6, Replies.reply(ALICE.id(), number, result, Reply.DONE)));
        }
        pass(10);

        assertEquals(List.of("3 CONTRADICTS_ITS_BATCH", "3 FALSE_READ"), faults());
        assertTrue(coreCommands().get(2).hasAccuse());
    }

    private void read(int replica, long executed, String result) {
        ReadResponse response =
                ReadResponse.of(new ReadMark(0, 5, executed), SessionCodec.encodeRead(Reply.done(result)));
        client.notice(replica, new ReplicaNotice.ReadReply(group.reads.getLast().number(), response));
    }

    @Test
    void aLostAnswerIsRecalledOnceBetweenTwoRetriesIfFPlusOneReplicasCallItSpent()
            throws InvalidProtocolBufferException {
        CompletableFuture<Reply> reply = submit();
        spent(false, 3, 3);
        assertEquals(List.of(), coreCommands());

        spent(false, 0, 1, 2);
        assertEquals(List.of(CoreCommandProto.parseFrom(CoreRequests.recall(number, 1))), coreCommands());
        assertEquals(number, lastEnvelope().floor(), "the group must keep the result");

        pass(1_500);
        spent(false, 0, 1);
        assertEquals(2, coreCommands().size());
        answer(9, "true", 0, 1);
        assertEquals("true", reply.join().text());
    }

    @Test
    void aFullWindowLeavesANumberForARecall() throws InvalidProtocolBufferException {
        client = open(
                ClientOptions.DEFAULT.withEnvelopesInFlight(4).withEnvelopeOperations(Limits.ENVELOPE_OPERATIONS_MAX));
        var unused = submit();
        for (int i = 0; i < 2 * Limits.WINDOW_OPERATIONS; i++) {
            unused = client.submit(1, ByteString.EMPTY);
        }
        spent(false, 0, 1);
        assertTrue(coreCommands().get(0).hasRecall());
    }

    @Test
    void itTakesAQuorumToEndAnOperationAsExpired() throws InvalidProtocolBufferException {
        CompletableFuture<Reply> reply = submit();
        spent(true, 2, 3);
        assertFalse(reply.isDone());
        spent(true, 0);
        assertTrue(reply.isDone());
        assertInstanceOf(
                IndeterminateOutcomeException.class,
                assertThrows(CompletionException.class, reply::join).getCause());
        assertEquals(List.of(), coreCommands());
    }
}
