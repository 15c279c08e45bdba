package org.kingcobra.bft.internal.order;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;
import static org.kingcobra.bft.internal.order.TestReplica.MEMBERSHIP;
import static org.kingcobra.bft.internal.order.TestReplica.ONE;
import static org.kingcobra.bft.internal.order.TestReplica.TWO;
import static org.kingcobra.bft.internal.order.TestReplica.vote;

import com.google.protobuf.ByteString;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;
import org.kingcobra.bft.internal.message.Batch;
import org.kingcobra.bft.internal.message.Evidence;
import org.kingcobra.bft.internal.message.Evidence.Equivocation;
import org.kingcobra.bft.internal.message.Evidence.ForgedEnvelope;
import org.kingcobra.bft.internal.message.Message;
import org.kingcobra.bft.internal.message.MessageCodec;
import org.kingcobra.bft.internal.message.SignedKind;
import org.kingcobra.bft.internal.message.Vote;

class EvidenceTest {
    private static final Batch FORGED = TestReplica.batch("true", "forged");

    @ParameterizedTest
    @EnumSource(SignedKind.class)
    void onlyKindsThatAreSignedOnceASlotCanProveEquivocation(SignedKind kind) {
        boolean isOnce = kind == SignedKind.PROPOSE || kind == SignedKind.WRITE || kind == SignedKind.ACCEPT;
        Equivocation twice = new Equivocation(vote(2, kind, 0, 1, ONE), vote(2, kind, 0, 1, TWO));
        assertEquals(isOnce, twice.isSigned(MEMBERSHIP));
        assertEquals(2, twice.accused());
    }

    @Test
    void twoVotesThatDoNotContradictEachOtherProveNothing() {
        Vote first = vote(2, SignedKind.WRITE, 0, 1, ONE);
        assertFalse(new Equivocation(first, first).isSigned(MEMBERSHIP));
        assertFalse(new Equivocation(first, vote(2, SignedKind.ACCEPT, 0, 1, TWO)).isSigned(MEMBERSHIP));
        assertFalse(new Equivocation(first, vote(2, SignedKind.WRITE, 1, 1, TWO)).isSigned(MEMBERSHIP));
        assertFalse(new Equivocation(first, vote(2, SignedKind.WRITE, 0, 2, TWO)).isSigned(MEMBERSHIP));
        assertFalse(new Equivocation(first, vote(1, SignedKind.WRITE, 0, 1, TWO)).isSigned(MEMBERSHIP));
    }

    @Test
    void aVoteWithAnotherReplicasSignatureProvesNothing() {
        Vote first = vote(2, SignedKind.WRITE, 0, 1, ONE);
        Vote second = vote(2, SignedKind.WRITE, 0, 1, TWO);
        assertFalse(new Equivocation(first, by(second, 1)).isSigned(MEMBERSHIP));
        assertFalse(new Equivocation(by(first, 1), second).isSigned(MEMBERSHIP));
        assertTrue(new Equivocation(first, second).isSigned(MEMBERSHIP.numbered(7)), "of whichever membership");
    }

    /** The vote with another replica's signature. */
    private static Vote by(Vote vote, int forger) {
        Vote forged = vote(forger, vote.kind(), vote.slot(), vote.digest());
        return new Vote(vote.kind(), vote.slot(), vote.digest(), vote.replica(), forged.signature());
    }

    /** Replica 1, for which a quorum has written the first batch. */
    private static TestReplica certified() {
        TestReplica node = TestReplica.of(1);
        node.receive(0, TestReplica.propose(0, 1, ONE));
        node.receive(0, TestReplica.voteMessage(0, SignedKind.WRITE, 0, 1, ONE));
        assertEquals(
                List.of("ACCEPT 0.1"),
                TestReplica.sent(node.receiveAndWait(2, TestReplica.voteMessage(2, SignedKind.WRITE, 0, 1, ONE))));
        return node;
    }

    private static long reports(TestReplica node, int from, Vote vote) {
        return TestReplica.count(node.receive(from, new Message.VoteMessage(vote)), Effect.Report.class);
    }

    @Test
    void aSurplusVoteStillConvictsItsSignerOfEquivocation() {
        Vote unneeded = vote(3, SignedKind.WRITE, 0, 1, ONE);
        Vote other = vote(3, SignedKind.WRITE, 0, 1, TWO);
        TestReplica node = certified();
        assertEquals(0, reports(node, 3, unneeded));
        assertEquals(1, reports(node, 3, other));
        node = certified();
        assertEquals(0, reports(node, 3, other));
        assertEquals(1, reports(node, 3, unneeded), "in whichever order");
    }

    @Test
    void anUnverifiedVoteConvictsNoReplicaThatHasNotSignedIt() {
        Vote other = vote(3, SignedKind.WRITE, 0, 1, TWO);
        TestReplica node = certified();
        assertEquals(0, reports(node, 3, by(vote(3, SignedKind.WRITE, 0, 1, ONE), 2)));
        assertEquals(0, reports(node, 3, other));
        node = certified();
        assertEquals(0, reports(node, 3, vote(3, SignedKind.WRITE, 0, 1, ONE)));
        assertEquals(0, reports(node, 2, by(vote(3, SignedKind.WRITE, 0, 1, ONE), 2)));
        assertEquals(1, reports(node, 3, other), "and nobody else hides what it has signed");
    }

    @Test
    void aForgedEnvelopeMustBeInTheProposedBatch() {
        Vote proposal = vote(0, SignedKind.PROPOSE, 0, 1, FORGED);
        assertTrue(new ForgedEnvelope(proposal, FORGED, 1).isSigned(MEMBERSHIP));
        assertTrue(new ForgedEnvelope(proposal, FORGED, 0).isSigned(MEMBERSHIP.numbered(3)));
        assertEquals(0, new ForgedEnvelope(proposal, FORGED, 1).accused());
        assertFalse(new ForgedEnvelope(proposal, FORGED, -1).isSigned(MEMBERSHIP));
        assertFalse(new ForgedEnvelope(proposal, FORGED, 2).isSigned(MEMBERSHIP));
        assertFalse(new ForgedEnvelope(proposal, ONE, 0).isSigned(MEMBERSHIP));
        assertFalse(new ForgedEnvelope(vote(0, SignedKind.WRITE, 0, 1, FORGED), FORGED, 1).isSigned(MEMBERSHIP));
        assertFalse(new ForgedEnvelope(by(proposal, 2), FORGED, 1).isSigned(MEMBERSHIP));
    }

    @Test
    void evidenceSurvivesEncodingAndDecoding() {
        Vote proposal = vote(0, SignedKind.PROPOSE, 0, 1, FORGED);
        Vote first = vote(2, SignedKind.WRITE, 0, 1, ONE);
        for (Evidence evidence : List.of(
                new ForgedEnvelope(proposal, FORGED, 1),
                new Equivocation(first, vote(2, SignedKind.WRITE, 0, 1, TWO)))) {
            assertEquals(Optional.of(evidence), MessageCodec.decodeEvidence(MessageCodec.encode(evidence)));
        }
        assertEquals(Optional.empty(), MessageCodec.decodeEvidence(ByteString.EMPTY));
        assertEquals(Optional.empty(), MessageCodec.decodeEvidence(ByteString.copyFromUtf8("no evidence")));
    }
}
