package org.kingcobra.bft.internal.order;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertSame;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;
import static org.kingcobra.bft.internal.order.TestReplica.ONE;
import static org.kingcobra.bft.internal.order.TestReplica.SETTINGS;
import static org.kingcobra.bft.internal.order.TestReplica.TWO;
import static org.kingcobra.bft.internal.order.TestReplica.certificate;
import static org.kingcobra.bft.internal.order.TestReplica.vote;

import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.Test;
import org.kingcobra.bft.internal.message.Batch;
import org.kingcobra.bft.internal.message.Certificate;
import org.kingcobra.bft.internal.message.SignedKind;
import org.kingcobra.bft.internal.message.Vote;
import org.kingcobra.bft.model.Invariants.BrokenInvariantError;

/** The consensus instances of a replica. They refuse calls that only a bug in the replica would make. */
class ConsensusLogTest {
    private static final Certificate DECISION = certificate(SignedKind.ACCEPT, 0, 1, ONE);
    private static final Certificate LOCK = certificate(SignedKind.WRITE, 0, 1, ONE);

    private static void isABug(Runnable action) {
        assertThrows(BrokenInvariantError.class, action::run);
    }

    @Test
    void aSequenceHasOneProposalARegency() {
        ConsensusInstance instance = new ConsensusInstance(1);
        instance.propose(ConsensusInstance.Proposal.byLeader(vote(0, SignedKind.PROPOSE, 0, 1, ONE)));
        isABug(() -> instance.propose(ConsensusInstance.Proposal.byLeader(vote(0, SignedKind.PROPOSE, 0, 1, TWO))));
        instance.propose(ConsensusInstance.Proposal.bySync(2, Optional.of(LOCK)));
        assertEquals(Optional.of(LOCK), instance.chosen());
        assertTrue(instance.proposal(0).isEmpty());
        assertTrue(instance.proposal(2).orElseThrow().isBySync());
        isABug(() -> instance.propose(ConsensusInstance.Proposal.bySync(1, Optional.empty())));
        assertEquals(
                Batch.EMPTY.digest(),
                ConsensusInstance.Proposal.bySync(3, Optional.empty()).digest());
    }

    @Test
    void aSequenceIsDecidedOnce() {
        ConsensusInstance instance = new ConsensusInstance(1);
        assertTrue(instance.decidedBatch().isEmpty());
        instance.decide(DECISION);
        assertTrue(instance.isDecided());
        assertTrue(instance.decidedBatch().isEmpty(), "its batch is not here");
        Certificate later = certificate(SignedKind.ACCEPT, 1, 1, ONE);
        instance.decide(later);
        assertSame(DECISION, instance.decision().orElseThrow());
        isABug(() -> instance.decide(certificate(SignedKind.ACCEPT, 1, 1, TWO)));
        instance.hold(ONE);
        assertEquals(Optional.of(ONE), instance.decidedBatch());
    }

    @Test
    void batchesAreNeededUnderAProposalALockOrADecision() {
        ConsensusInstance instance = new ConsensusInstance(1);
        assertFalse(instance.needs(ONE.digest()));
        assertEquals(Optional.of(Batch.EMPTY), instance.batch(Batch.EMPTY.digest()));
        instance.propose(ConsensusInstance.Proposal.byLeader(vote(0, SignedKind.PROPOSE, 0, 1, ONE)));
        assertTrue(instance.needs(ONE.digest()));
        assertFalse(instance.needs(TWO.digest()));
        ConsensusInstance locked = new ConsensusInstance(1);
        locked.recallAccept(vote(1, SignedKind.ACCEPT, 0, 1, ONE), LOCK);
        assertTrue(locked.needs(ONE.digest()));
        assertFalse(locked.needs(TWO.digest()));
        ConsensusInstance decided = new ConsensusInstance(1);
        decided.decide(DECISION);
        assertTrue(decided.needs(ONE.digest()));
        assertFalse(decided.needs(TWO.digest()));
    }

    @Test
    void aReplicaVotesOnceARegencyAndRemembersTheTimeOfItsFirstVote() {
        ConsensusInstance instance = new ConsensusInstance(1);
        assertFalse(instance.isVotedOn());
        instance.wroteAt(vote(1, SignedKind.WRITE, 0, 1, ONE), 70);
        assertTrue(instance.isVotedOn());
        isABug(() -> instance.wroteAt(vote(1, SignedKind.WRITE, 0, 1, TWO), 80));
        instance.wroteAt(vote(1, SignedKind.WRITE, 1, 1, TWO), 90);
        assertEquals(70, instance.votedMicros());
        assertTrue(instance.hasWrittenIn(0));
        assertTrue(instance.hasWrittenIn(1));
        assertFalse(instance.hasWrittenIn(2));
        instance.acceptedAt(vote(1, SignedKind.ACCEPT, 1, 1, ONE), LOCK, 95);
        isABug(() -> instance.acceptedAt(vote(1, SignedKind.ACCEPT, 0, 1, ONE), LOCK, 95));
        isABug(() -> instance.acceptedAt(vote(1, SignedKind.ACCEPT, 2, 1, TWO), LOCK, 95));
        assertFalse(instance.hasAcceptedIn(2));
    }

    @Test
    void anAcceptAloneIsAVoteToo() {
        ConsensusInstance instance = new ConsensusInstance(1);
        instance.recallAccept(vote(1, SignedKind.ACCEPT, 0, 1, ONE), LOCK);
        assertTrue(instance.isVotedOn());
        instance.wroteAt(vote(1, SignedKind.WRITE, 1, 1, TWO), 90);
        assertEquals(0, instance.votedMicros());
        ConsensusInstance another = new ConsensusInstance(1);
        another.acceptedAt(vote(1, SignedKind.ACCEPT, 0, 1, ONE), LOCK, 80);
        another.wroteAt(vote(1, SignedKind.WRITE, 1, 1, TWO), 90);
        assertEquals(80, another.votedMicros(), "or its leader would have been late all the time");
    }

    @Test
    void theLatestLoggedVoteCounts() {
        ConsensusInstance instance = new ConsensusInstance(1);
        Vote late = vote(1, SignedKind.WRITE, 3, 1, TWO);
        instance.recallWrite(late);
        instance.recallWrite(vote(1, SignedKind.WRITE, 2, 1, ONE));
        assertEquals(Optional.of(late), instance.ownWrite());
        assertEquals(List.of(late), instance.writes.of(1));
        Vote accept = vote(1, SignedKind.ACCEPT, 3, 1, ONE);
        instance.recallAccept(accept, LOCK);
        instance.recallAccept(vote(1, SignedKind.ACCEPT, 2, 1, ONE), certificate(SignedKind.WRITE, 2, 1, ONE));
        assertEquals(Optional.of(accept), instance.ownAccept());
        assertEquals(List.of(accept), instance.accepts.of(1));
        assertEquals(Optional.of(LOCK), instance.lock());
    }

    @Test
    void aNewMembershipDropsPeersVotesAndOwnVotesOfEarlierMemberships() {
        ConsensusInstance instance = new ConsensusInstance(1);
        instance.propose(ConsensusInstance.Proposal.byLeader(vote(0, SignedKind.PROPOSE, 0, 1, ONE)));
        instance.recallWrite(vote(1, SignedKind.WRITE, 0, 1, ONE));
        instance.recallAccept(vote(1, SignedKind.ACCEPT, 0, 1, ONE), LOCK);
        instance.writes.add(vote(2, SignedKind.WRITE, 0, 1, ONE));
        instance.accepts.add(vote(2, SignedKind.ACCEPT, 0, 1, ONE));
        instance.reset(0);
        assertTrue(instance.proposal().isEmpty());
        assertTrue(instance.ownWrite().isPresent() && instance.ownAccept().isPresent());
        assertTrue(instance.lock().isPresent());
        assertTrue(instance.writes.of(1).size() == 1 && instance.accepts.of(1).size() == 1);
        assertTrue(instance.writes.of(2).isEmpty() && instance.accepts.of(2).isEmpty());
        instance.reset(1);
        assertFalse(instance.isVotedOn());
        assertTrue(instance.lock().isEmpty());
        assertTrue(instance.writes.of(1).isEmpty() && instance.accepts.of(1).isEmpty());
    }

    @Test
    void sequencesAreDeliveredAndExecutedConsecutively() {
        ConsensusLog instances = new ConsensusLog(SETTINGS, Optional.empty());
        isABug(() -> instances.deliver(2));
        isABug(() -> instances.execute(1));
        instances.deliver(1);
        isABug(() -> instances.deliver(1));
        instances.execute(1);
        isABug(() -> instances.execute(1));
        assertEquals(1, instances.delivered());
        instances.deliver(2);
        isABug(() -> instances.execute(3));
    }

    @Test
    void theWindowBeginsAfterTheExecutedSequenceAndLiesWithinTheLog() {
        ConsensusLog instances = new ConsensusLog(SETTINGS, Optional.of(TestReplica.checkpoint(4, ONE.digest())));
        assertEquals(4, instances.executed());
        assertFalse(instances.isOpen(4));
        assertTrue(instances.isOpen(5));
        assertTrue(instances.isOpen(14));
        assertFalse(instances.isOpen(15));
        assertFalse(instances.isInWindow(4));
        assertTrue(instances.isInWindow(5));
        assertTrue(instances.isInWindow(6));
        assertFalse(instances.isInWindow(7));
        isABug(() -> instances.at(4));
        isABug(() -> instances.at(15));
        assertTrue(instances.remembered(4).isEmpty());
        assertTrue(instances.remembered(20).isPresent(), "voted for before the state was set back");
    }

    @Test
    void theLogBeginsAfterItsCheckpoint() {
        ConsensusLog instances = new ConsensusLog(SETTINGS, Optional.empty());
        instances.at(1);
        instances.at(5);
        isABug(() -> instances.stabilize(TestReplica.checkpoint(0, ONE.digest())));
        instances.stabilize(TestReplica.checkpoint(4, ONE.digest()));
        assertTrue(instances.find(1).isEmpty());
        assertTrue(instances.find(5).isPresent());
        assertEquals(1, instances.after(4).size());
        assertEquals(0, instances.after(5).size());
        instances.restore(TestReplica.checkpoint(8, ONE.digest()));
        assertEquals(8, instances.executed());
        assertEquals(8, instances.delivered());
        isABug(() -> instances.stabilize(TestReplica.checkpoint(4, ONE.digest())));
    }

    @Test
    void aBoxKeepsOfEachReplicaTheVoteOfItsHighestRegency() {
        VoteCollector box = new VoteCollector();
        Vote first = vote(2, SignedKind.WRITE, 1, 1, ONE);
        Vote other = vote(2, SignedKind.WRITE, 1, 1, TWO);
        assertTrue(box.isNew(first, 2));
        assertEquals(Optional.empty(), box.add(first, 2));
        assertFalse(box.isNew(first, 2));
        assertTrue(box.isNew(other, 2));
        assertEquals(Optional.of(first), box.add(other, 2));
        assertEquals(List.of(first), box.of(2));
        Vote old = vote(2, SignedKind.WRITE, 0, 1, TWO);
        assertFalse(box.isNew(old, 2));
        assertEquals(Optional.empty(), box.add(old, 2));
        assertEquals(List.of(first), box.of(2));
        Vote late = vote(2, SignedKind.WRITE, 2, 1, TWO);
        assertTrue(box.isNew(late, 2));
        box.add(late, 2);
        assertEquals(List.of(late), box.of(2));
        box.remove(2);
        assertEquals(List.of(), box.of(2));
    }

    @Test
    void aVoteInARegencyFarAwayHidesNoContradictionInThisOne() {
        VoteCollector box = new VoteCollector();
        Vote absurd = vote(2, SignedKind.WRITE, 1_000_000, 1, ONE);
        Vote first = vote(2, SignedKind.WRITE, 1, 1, ONE);
        Vote other = vote(2, SignedKind.WRITE, 1, 1, TWO);
        box.add(absurd, 1);
        assertTrue(box.isNew(first, 1));
        box.add(first, 1);
        assertEquals(List.of(first, absurd), box.of(2));
        assertEquals(Optional.of(first), box.add(other, 1));
    }

    @Test
    void votesOfARegencyThatOthersReachedFirstCountWhenThisReplicaGetsThere() {
        VoteCollector box = new VoteCollector();
        for (int replica = 0; replica < 3; replica++) {
            box.add(vote(replica, SignedKind.WRITE, 1, 1, ONE), 1);
            box.add(vote(replica, SignedKind.WRITE, 2, 1, TWO), 1);
        }
        assertEquals(ONE.digest(), box.certificateIn(1, 3).orElseThrow().digest());
        assertEquals(TWO.digest(), box.certificateIn(2, 3).orElseThrow().digest());
        box.add(vote(3, SignedKind.WRITE, 2, 1, TWO), 2);
        assertEquals(TWO.digest(), box.certificateIn(2, 3).orElseThrow().digest());
    }

    @Test
    void aQuorumIsOfOneSlotAndOneValue() {
        VoteCollector box = new VoteCollector();
        box.add(vote(0, SignedKind.WRITE, 1, 1, ONE));
        box.add(vote(1, SignedKind.WRITE, 1, 1, TWO));
        box.add(vote(2, SignedKind.WRITE, 0, 1, ONE));
        box.add(vote(3, SignedKind.WRITE, 1, 1, ONE));
        assertEquals(Optional.empty(), box.anyCertificate(3));
        box.add(vote(2, SignedKind.WRITE, 1, 1, ONE));
        assertEquals(Optional.of(certificate(SignedKind.WRITE, 1, 1, ONE)), box.anyCertificate(3));
        assertEquals(Optional.empty(), box.anyCertificate(4));
        box.clear();
        assertEquals(List.of(), box.of(0));
    }
}
