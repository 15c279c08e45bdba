package org.kingcobra.bft.internal.node.client;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;
import static org.kingcobra.bft.internal.node.client.Replies.forged;
import static org.kingcobra.bft.internal.node.client.Replies.signed;

import com.google.protobuf.ByteString;
import java.lang.management.ManagementFactory;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.Test;
import org.kingcobra.bft.CoreStatus;
import org.kingcobra.bft.Identities;
import org.kingcobra.bft.Reply;
import org.kingcobra.bft.internal.node.client.ReplyCollector.Contradictions;
import org.kingcobra.bft.internal.util.wire.EnvelopeReply;
import org.kingcobra.bft.internal.util.wire.Leaf;
import org.kingcobra.bft.internal.util.wire.OperationResult;
import org.kingcobra.bft.internal.util.wire.SignedReply;
import org.kingcobra.bft.membership.Configuration;
import org.kingcobra.bft.status.ReplicaFault;

class ReplyCollectorTest {
    private static final ByteString TRUTH = ByteString.copyFromUtf8("truth");
    private static final ByteString FALSE_RESULT = ByteString.copyFromUtf8("lie");

    private final ReplyCollector replies = new ReplyCollector(
            () -> Configuration.first(Replies.GENESIS.replicas()), Replies::verify, replica -> false);

    @Test
    void equalAnswersOfFPlusOneReplicasAreAcceptedOnce() {
        assertFalse(replies.add(0, signed(0, 1, TRUTH)));
        assertTrue(replies.add(1, signed(1, 1, TRUTH)));
        assertFalse(replies.add(2, signed(2, 1, TRUTH)));
        assertEquals(Optional.of(TRUTH), replies.accepted());
    }

    /**
     * An envelope with large results is answered in many batches, and each answer is compared with the accepted one.
     */
    @Test
    void theSearchForContradictionsCopiesNoLargeResult() {
        ByteString large = leaf(OperationResult.newBuilder().setResult(ByteString.copyFrom(new byte[1 << 20])));
        ByteString ahead = leaf(OperationResult.newBuilder().setStatus(CoreStatus.AHEAD.code()));
        for (int sequence = 1; sequence <= 8; sequence++) {
            for (int replica = 0; replica < 3 + sequence % 2; replica++) {
                replies.add(replica, signed(replica, sequence, sequence < 8 ? ahead : large));
            }
        }
        assertEquals(Optional.of(large), replies.accepted());
        assertEquals(List.of(), replies.contradictions());
        var threads = (com.sun.management.ThreadMXBean) ManagementFactory.getThreadMXBean();
        long before = threads.getCurrentThreadAllocatedBytes();

        assertEquals(List.of(), replies.contradictions());

        long bytes = threads.getCurrentThreadAllocatedBytes() - before;
        assertTrue(bytes < 4L * large.size(), "allocated " + bytes);
    }

    private static ByteString leaf(OperationResult.Builder result) {
        return Leaf.newBuilder()
                .setReply(EnvelopeReply.newBuilder().addResults(result))
                .build()
                .toByteString();
    }

    @Test
    void oneReplicaCountsOnceHoweverOftenItAnswers() {
        assertFalse(replies.add(0, signed(0, 1, FALSE_RESULT)));
        assertFalse(replies.add(0, signed(0, 1, FALSE_RESULT)));
        assertFalse(replies.add(0, signed(0, 2, FALSE_RESULT)));
        assertEquals(Optional.empty(), replies.accepted());
    }

    @Test
    void aReplicaCannotSpeakForAnother() {
        assertFalse(replies.add(0, signed(0, 1, FALSE_RESULT)));
        assertFalse(replies.add(1, signed(0, 1, FALSE_RESULT)));
        assertFalse(replies.add(1, forged(1, 1, FALSE_RESULT)));
        assertEquals(Optional.empty(), replies.accepted());
    }

    @Test
    void aForgedAnswerDoesNotKeepAGenuineOneOfTheSameReplicaOut() {
        replies.add(0, forged(0, 1, TRUTH));
        assertFalse(replies.add(1, signed(1, 1, TRUTH)));
        assertTrue(replies.add(0, signed(0, 1, TRUTH)));
    }

    @Test
    void aForgedAnswerHidesNoGenuineOneThatSaysTheSame() {
        replies.add(0, forged(0, 1, TRUTH));
        replies.add(0, signed(0, 1, TRUTH));
        assertTrue(replies.add(1, signed(1, 1, TRUTH)));
    }

    @Test
    void aFalseAnswerIsFoundAlthoughItsSenderFirstSentItUnsigned() {
        replies.add(3, forged(3, 1, FALSE_RESULT));
        replies.add(3, signed(3, 1, FALSE_RESULT));
        replies.add(0, signed(0, 1, TRUTH));
        replies.add(1, signed(1, 1, TRUTH));
        assertEquals(
                List.of(3),
                replies.contradictions().stream()
                        .map(found -> found.refuted().replica())
                        .toList());
    }

    @Test
    void answersAgreeAlthoughACopyOfTheEnvelopeWasOrderedElsewhere() {
        replies.add(0, signed(0, 1, TRUTH));
        assertTrue(replies.add(1, signed(1, 2, TRUTH)));
    }

    @Test
    void aReplicaThatFPlusOneContradictAtTheSameSequenceIsSuspectedUntilAQuorumProvesIt() {
        SignedReply evidence = signed(3, 1, FALSE_RESULT);
        replies.add(3, evidence);
        List<SignedReply> others = List.of(signed(0, 1, TRUTH), signed(1, 1, TRUTH));
        replies.add(0, others.get(0));
        replies.add(1, others.get(1));
        Contradictions.Found found = replies.contradictions().get(0);
        assertEquals(ReplicaFault.Kind.DISPUTED, found.kind());
        assertEquals(3, found.refuted().replica());
        assertEquals(evidence, found.refuted().reply());
        assertEquals(others, found.others());
        assertEquals(List.of(), replies.contradictions());
        replies.add(2, signed(2, 1, TRUTH));
        assertEquals(
                ReplicaFault.Kind.CONTRADICTS_ITS_BATCH,
                replies.contradictions().get(0).kind());
        assertEquals(List.of(), replies.contradictions());
    }

    @Test
    void aReplicaKeepsTheMemoryOfOneLargeAnswerBesideTheBelievedOne() {
        SignedReply believed = signed(3, 1, FALSE_RESULT);
        replies.add(3, believed);
        replies.add(2, signed(2, 1, FALSE_RESULT));
        for (int i = 0; i < 2 * ReceivedAnswers.ANSWERS_PER_REPLICA_MAX; i++) {
            replies.add(3, forged(3, 2 + i, ByteString.copyFrom(new byte[i < 12 ? i : 3 << 20])));
        }
        assertTrue(replies.bytes() < ReceivedAnswers.ANSWER_BYTES_MAX, "keeps " + replies.bytes());

        replies.add(0, signed(0, 1, TRUTH));
        assertTrue(replies.disputes().get(0).believed().stream()
                .anyMatch(answer -> answer.reply().equals(believed)));
    }

    @Test
    void aLateFalseAnswerIsNamedToo() {
        replies.add(0, signed(0, 1, TRUTH));
        replies.add(1, signed(1, 1, TRUTH));
        assertEquals(List.of(), replies.contradictions());
        replies.add(2, signed(2, 1, FALSE_RESULT));
        assertEquals(2, replies.contradictions().get(0).refuted().replica());
    }

    @Test
    void aForgedFalseAnswerConvictsNobody() {
        replies.add(3, forged(3, 1, FALSE_RESULT));
        replies.add(0, signed(0, 1, TRUTH));
        replies.add(1, signed(1, 1, TRUTH));
        assertEquals(List.of(), replies.contradictions());
    }

    @Test
    void anotherAnswerAtAnInventedSequenceLeavesOutABatchThatOthersSigned() {
        for (long invented : List.of(2L, 9L)) {
            ReplyCollector collector = new ReplyCollector(
                    () -> Configuration.first(Replies.GENESIS.replicas()), Replies::verify, replica -> false);
            collector.add(3, signed(3, invented, FALSE_RESULT));
            collector.add(0, signed(0, 5, TRUTH));
            collector.add(1, signed(1, 5, TRUTH));
            Contradictions.Found found = collector.contradictions().get(0);
            assertEquals(ReplicaFault.Kind.LEFT_OUT_A_BATCH, found.kind());
            assertEquals(3, found.refuted().replica());
            assertEquals(List.of(), collector.contradictions());
        }
    }

    @Test
    void aReplicaThatMissedAPartialAnswerIsNotAccusedForALaterOne() {
        Reply first = Reply.done("first");
        Reply second = Reply.done("second");
        ByteString notFitting = answer(first, Reply.refused(CoreStatus.AHEAD));
        ByteString whole = answer(first, second);
        ByteString forgotten = answer(Reply.ended(CoreStatus.RESULT_FORGOTTEN, ByteString.EMPTY), second);
        ByteString expired = answer(Reply.refused(CoreStatus.EXPIRED), second);
        ByteString falseAnswer = answer(Reply.done("false"), second);
        for (ByteString accepted : List.of(notFitting, whole, forgotten, expired)) {
            for (ByteString told : List.of(notFitting, whole, forgotten, expired, falseAnswer)) {
                for (long elsewhere : List.of(2L, 9L)) {
                    ReplyCollector collector = new ReplyCollector(
                            () -> Configuration.first(Replies.GENESIS.replicas()), Replies::verify, replica -> false);
                    collector.add(3, signed(3, elsewhere, told));
                    collector.add(0, signed(0, 5, accepted));
                    collector.add(1, signed(1, 5, accepted));
                    boolean isFalse =
                            told.equals(falseAnswer) && (accepted.equals(notFitting) || accepted.equals(whole));
                    assertEquals(isFalse ? 1 : 0, collector.contradictions().size());
                }
            }
        }
    }

    private static ByteString answer(Reply... operations) {
        return Replies.reply(Replies.GENESIS.replicas().get(0), 1, operations);
    }

    @Test
    void aForgedAnswerAtAnotherSequenceAccusesNobody() {
        replies.add(3, forged(3, 2, FALSE_RESULT));
        replies.add(0, signed(0, 1, TRUTH));
        replies.add(1, signed(1, 1, TRUTH));
        assertEquals(List.of(), replies.contradictions());
    }

    @Test
    void aReplicaAheadOfTheOthersIsNotAccusedOfTheSecondOrderingThatTheyHaveNotReached() {
        replies.add(0, signed(0, 1, TRUTH));
        replies.add(0, signed(0, 7, FALSE_RESULT));
        replies.add(1, signed(1, 1, TRUTH));
        replies.add(2, signed(2, 1, TRUTH));
        assertEquals(List.of(), replies.contradictions());
    }

    @Test
    void aLaggingReplicaIsNotAccusedOfTheFirstOrderingThatAllHaveReported() {
        for (int replica : List.of(0, 1)) {
            replies.add(replica, signed(replica, 1, FALSE_RESULT));
            replies.add(replica, signed(replica, 7, TRUTH));
        }
        replies.add(3, signed(3, 1, FALSE_RESULT));
        assertEquals(List.of(), replies.contradictions());
    }

    @Test
    void twoAnswersFromOneBatchAreNoContradiction() {
        replies.add(0, signed(0, 1, 0, TRUTH, FALSE_RESULT));
        replies.add(1, signed(1, 1, 0, TRUTH, FALSE_RESULT));
        replies.add(2, signed(2, 1, 1, TRUTH, FALSE_RESULT));
        assertEquals(List.of(), replies.contradictions());
    }

    @Test
    void aFaultyReplicaCannotFrameOthersWithATrueResultAtAFalseSequence() {
        ByteString expired = ByteString.copyFromUtf8("expired");
        replies.add(3, signed(3, 7, TRUTH)); // It was executed at 1. At 7 a copy of the envelope was refused.
        assertTrue(replies.add(0, signed(0, 1, TRUTH)));
        replies.add(0, signed(0, 7, expired));
        assertEquals(List.of(), replies.contradictions());
        replies.add(1, signed(1, 7, expired));
        assertEquals(3, replies.contradictions().get(0).refuted().replica());
    }

    @Test
    void fourDifferentAnswersAreHopelessAndThreeAreNot() {
        for (int replica = 0; replica < 4; replica++) {
            assertFalse(replies.isHopeless());
            replies.add(replica, signed(replica, 1, ByteString.copyFromUtf8("answer " + replica)));
        }
        assertTrue(replies.isHopeless());
    }

    @Test
    void answersThatALinkHasDamagedAreNoReasonToGiveUp() {
        replies.add(0, signed(0, 1, TRUTH));
        for (int replica = 1; replica < 4; replica++) {
            replies.add(replica, forged(replica, 1, ByteString.copyFromUtf8("damaged " + replica)));
        }
        assertFalse(replies.isHopeless());
        assertTrue(replies.add(1, signed(1, 1, TRUTH)));
    }

    /**
     * A correct replica does so if an envelope's results are spread over several batches. Its last answer is complete.
     */
    @Test
    void onlyTheLastAnswersCountIfAReplicaKeepsChangingThem() {
        replies.add(0, signed(0, 1, FALSE_RESULT));
        for (int i = 1; i < ReceivedAnswers.ANSWERS_PER_REPLICA_MAX; i++) {
            replies.add(0, signed(0, i, ByteString.copyFromUtf8("answer " + i)));
        }
        replies.add(0, signed(0, 9, TRUTH));
        assertFalse(replies.add(1, signed(1, 1, FALSE_RESULT)), "the first answer is forgotten");
        assertTrue(replies.add(1, signed(1, 9, TRUTH)));
    }

    @Test
    void aReplicaWithAPartialAnswerIsStillAwaited() {
        Reply notFitting = Reply.refused(CoreStatus.AHEAD);
        for (int replica = 0; replica < 4; replica++) {
            ByteString partly =
                    Replies.reply(Identities.generate().id(), 1, Reply.done("answer " + replica), notFitting);
            replies.add(replica, signed(replica, 1, partly));
        }
        assertFalse(replies.isHopeless());
    }

    @Test
    void anAttestationThatDoesNotDecodeIsNoAnswer() {
        SignedReply junk = signed(0, 1, TRUTH).toBuilder()
                .setAttestation(ByteString.copyFromUtf8("\u0001\u0002\u0003"))
                .build();
        assertFalse(replies.add(0, junk));
        assertFalse(replies.isHopeless());
    }
}
