package org.kingcobra.bft.internal.node.replica;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import com.google.protobuf.ByteString;
import java.util.List;
import java.util.Set;
import java.util.stream.LongStream;
import org.junit.jupiter.api.Test;
import org.kingcobra.bft.internal.message.Message;
import org.kingcobra.bft.internal.message.SignedKind;
import org.kingcobra.bft.internal.message.Slot;
import org.kingcobra.bft.internal.message.Vote;
import org.kingcobra.bft.internal.node.replica.SplitDetector.ChainHead;
import org.kingcobra.bft.model.Digest;
import org.kingcobra.bft.model.GroupSize;

class SplitDetectorTest {
    private static final List<Integer> VOTERS = List.of(0, 1, 2, 7);
    private static final GroupSize SIZE = new GroupSize(VOTERS.size());
    private static final Digest OWN = Digest.hasher().add(1).digest();
    private static final Digest OTHER = Digest.hasher().add(2).digest();

    private final SplitDetector detector = new SplitDetector(0);

    private static Message.Checkpoint checkpoint(int voter, long sequence, Digest state) {
        return new Message.Checkpoint(
                new Vote(SignedKind.CHECKPOINT, new Slot(0, 0, sequence), state, voter, ByteString.EMPTY));
    }

    private boolean isSplit() {
        return detector.check(VOTERS, SIZE);
    }

    private void splitAt(long sequence) {
        detector.onExecuted(sequence, OWN);
        List.of(1, 2).forEach(peer -> detector.onHead(peer, new ChainHead(sequence, OTHER)));
        assertTrue(isSplit());
    }

    @Test
    void onlyMoreThanFVotersWithAnotherHeadAreASplit() {
        detector.onExecuted(5, OWN);
        detector.onHead(1, new ChainHead(5, OTHER));
        detector.onHead(9, new ChainHead(5, OTHER));
        assertFalse(isSplit());
        detector.onHead(2, new ChainHead(5, OTHER));
        assertTrue(isSplit());
        assertFalse(detector.check(List.of(0, 1, 7), SIZE));
    }

    @Test
    void aHeadThatCannotBeComparedLeavesTheLastVerdict() {
        detector.onExecuted(5, OWN);
        for (long sequence : new long[] {0, -1, 6, 5 + SplitDetector.HEADS_KEPT, Long.MIN_VALUE}) {
            List.of(1, 2).forEach(peer -> detector.onHead(peer, new ChainHead(sequence, OTHER)));
            assertFalse(isSplit());
        }
        splitAt(5);
        detector.onHead(1, new ChainHead(6, OWN));
        assertTrue(isSplit());
        detector.onExecuted(6, OWN);
        assertFalse(isSplit());
    }

    @Test
    void aReplacedStateEndsASplit() {
        splitAt(5);
        detector.onStateReplaced();
        assertFalse(isSplit());
        assertEquals(0, detector.lastHead().sequence());
    }

    @Test
    void theClaimsOfAForgottenPeerDoNotCount() {
        splitAt(5);
        detector.forget(2);
        assertFalse(isSplit());
    }

    @Test
    void theTraceKeepsTheHeadsOfTheMomentWhenVotersBeganToDiffer() {
        splitAt(5);
        LongStream.rangeClosed(6, 2L * SplitDetector.HEADS_KEPT).forEach(next -> detector.onExecuted(next, OWN));
        assertTrue(isSplit());
        assertEquals(OWN.prefix(), detector.trace().heads().get(5L));
    }

    @Test
    void otherStatesAreASplitWhileTheyKeepACheckpointFromAQuorum() {
        detector.onOwnCheckpoint(checkpoint(0, 8, OWN));
        detector.onCheckpoint(1, checkpoint(1, 8, OTHER));
        detector.onCheckpoint(2, checkpoint(2, 16, OTHER));
        assertFalse(isSplit());
        assertTrue(detector.check(List.of(0, 1, 2), SIZE));
        detector.onCheckpoint(2, checkpoint(2, 8, OTHER));
        assertTrue(isSplit());
        detector.onStable(8);
        assertFalse(isSplit());
    }

    @Test
    void onlyTheNewestCheckpointsAreKept() {
        LongStream.rangeClosed(1, 5).forEach(number -> detector.onOwnCheckpoint(checkpoint(0, 8 * number, OWN)));
        assertEquals(Set.of(24L, 32L, 40L), detector.trace().states().keySet());
    }

    @Test
    void oneDifferingVoterDisputesTheResultsUntilAQuorumSharesThem() {
        detector.onExecuted(5, OWN);
        detector.onHead(1, new ChainHead(5, OWN));
        assertFalse(detector.isDisputed(VOTERS));
        detector.onHead(2, new ChainHead(5, OTHER));
        assertTrue(detector.isDisputed(VOTERS));
        detector.onHead(7, new ChainHead(5, OWN));
        assertFalse(detector.isDisputed(VOTERS));
    }
}
