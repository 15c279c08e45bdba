package org.kingcobra.sim.internal.check;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;
import static org.kingcobra.sim.check.InvariantId.VOTES_ARE_KEPT;

import com.google.protobuf.ByteString;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.Test;
import org.kingcobra.bft.internal.message.Batch;
import org.kingcobra.bft.internal.message.Certificate;
import org.kingcobra.bft.internal.message.Incarnation;
import org.kingcobra.bft.internal.message.LogRecord;
import org.kingcobra.bft.internal.message.Message;
import org.kingcobra.bft.internal.message.Roster;
import org.kingcobra.bft.internal.message.SignedKind;
import org.kingcobra.bft.internal.message.Slot;
import org.kingcobra.bft.internal.message.Vote;
import org.kingcobra.bft.model.Digest;
import org.kingcobra.sim.check.Violation;
import org.kingcobra.sim.internal.event.SimEvent.RequestArrived;
import org.kingcobra.sim.internal.event.SimEvent.Started;

/** Tests {@code votes-are-kept}, with hand-written votes of four replicas, of which the last is faulty. */
class VoteSafetyCheckTest {
    private final CheckFixture fixture = new CheckFixture();

    private Vote vote(int replicaId, SignedKind kind, long regency, long sequence, String value) {
        Digest digest = Digest.of(ByteString.copyFromUtf8(value));
        return fixture.membership.sign(
                replicaId, fixture.replicas.get(replicaId), kind, new Slot(0, regency, sequence), digest);
    }

    private Vote write(int replicaId, long regency, String value) {
        return vote(replicaId, SignedKind.WRITE, regency, 1, value);
    }

    private Vote accept(int replicaId, long regency, String value) {
        return vote(replicaId, SignedKind.ACCEPT, regency, 1, value);
    }

    private void say(Vote... votes) {
        for (Vote vote : votes) {
            fixture.sent(fixture.nowMicros, vote.replica(), new Message.VoteMessage(vote));
        }
    }

    /** Sends a STOP for which the replica has a reason. */
    private void stop(int replicaId, long regency) {
        fixture.checks.on(new RequestArrived(fixture.nowMicros, replicaId, fixture.secretly(fixture.alice, 1, 1)));
        fixture.nowMicros += CheckFixture.SETTINGS.leaderTimeoutMicros();
        int peer = (replicaId + 2) % CheckFixture.FAULTY; // With the faulty replica, the suspicions make a quorum.
        fixture.sent(fixture.nowMicros, peer, new Message.Ping(0));
        fixture.sent(fixture.nowMicros, peer, new Message.Suspect(0, regency - 1));
        Vote vote = vote(replicaId, SignedKind.STOP, regency, 0, "");
        fixture.sent(fixture.nowMicros, replicaId, new Message.Stop(vote));
    }

    private void propose(int replicaId, long regency, long sequence) {
        Vote vote = vote(replicaId, SignedKind.PROPOSE, regency, sequence, "a");
        fixture.sent(fixture.nowMicros, replicaId, new Message.Propose(vote, Batch.EMPTY));
    }

    private void begin(int replicaId, LogRecord... records) {
        Incarnation incarnation =
                new Incarnation(Digest.ZERO, Roster.genesis(4), Optional.empty(), Optional.empty(), List.of(records));
        fixture.checks.on(new Started(fixture.nowMicros, replicaId, incarnation));
    }

    /** Starts a new incarnation, which knows of its amnesia. */
    private void beginAnew(int replicaId) {
        Incarnation incarnation = new Incarnation(
                Digest.of(ByteString.EMPTY), Roster.genesis(4), Optional.empty(), Optional.empty(), List.of());
        fixture.checks.on(new Started(fixture.nowMicros, replicaId, incarnation));
    }

    private void checkpoint(int replicaId, long sequence) {
        Vote vote = vote(replicaId, SignedKind.CHECKPOINT, 0, sequence, "state");
        fixture.sent(fixture.nowMicros, replicaId, new Message.Checkpoint(vote));
    }

    private LogRecord decided(long sequence) {
        List<Vote> votes = List.of(
                vote(0, SignedKind.ACCEPT, 0, sequence, "a"),
                vote(1, SignedKind.ACCEPT, 0, sequence, "a"),
                vote(2, SignedKind.ACCEPT, 0, sequence, "a"));
        return new LogRecord.Decided(Certificate.of(votes), Batch.EMPTY);
    }

    private void expectOnly(String what) {
        // Two votes for one slot are also evidence against an honest replica, which another check reports.
        List<Violation> violations = fixture.checks.violations().stream()
                .filter(found -> !found.what().contains("has signed two different WRITEs"))
                .toList();
        assertEquals(1, violations.size(), violations.toString());
        assertEquals(VOTES_ARE_KEPT, violations.get(0).invariant());
        assertTrue(violations.get(0).what().contains(what), violations.toString());
    }

    private void expectNothing() {
        assertEquals(List.of(), fixture.checks.violations());
    }

    @Test
    void aRoundOfVotesBreaksNothingAndMayBeRepeated() {
        say(write(0, 0, "a"), write(1, 0, "a"), write(2, 0, "a"), accept(0, 0, "a"), write(0, 0, "a"));
        expectNothing();
    }

    @Test
    void nobodyWritesTwoValues() {
        say(write(0, 0, "a"), write(0, 0, "b"));
        expectOnly("has said something else there before");
    }

    @Test
    void theVotesOfFaultyReplicasAreNotJudged() {
        say(write(CheckFixture.FAULTY, 0, "a"), write(CheckFixture.FAULTY, 0, "b"));
        stop(CheckFixture.FAULTY, 1);
        say(accept(CheckFixture.FAULTY, 0, "c"));
        expectNothing();
    }

    @Test
    void aReplicaThatKnowsOfItsAmnesiaIsBoundByTheVotesOfAllItsRuns() {
        fixture.amnesiac.add(0);
        say(write(0, 0, "a"));
        beginAnew(0);
        say(write(0, 0, "b"));
        expectOnly("has said something else there before");
    }

    @Test
    void aReplicaThatSignedACheckpointMustKeepTheDecisionsBeforeIt() {
        checkpoint(0, 2);
        begin(0, decided(1), decided(2));
        checkpoint(1, 2);
        fixture.amnesiac.add(1);
        beginAnew(1);
        checkpoint(CheckFixture.FAULTY, 2);
        begin(CheckFixture.FAULTY);
        expectNothing();
        checkpoint(0, 4);
        begin(0, decided(1), decided(2), decided(4));
        expectOnly("it has signed the checkpoint at 4 and has the decisions only up to 2");
    }

    @Test
    void aReplicaWhoseDiskLostAnEarlierRunIsBoundByTheVotesOfThisOne() {
        fixture.amnesiac.add(0);
        fixture.deceived.add(0);
        say(write(0, 0, "a"));
        begin(0);
        say(write(0, 0, "b"), vote(0, SignedKind.WRITE, 0, 2, "a"));
        expectNothing();
        say(vote(0, SignedKind.WRITE, 0, 2, "b"));
        expectOnly("has said something else there before");
    }

    @Test
    void anAmnesiacReplicaStillNeedsAQuorumToAccept() {
        fixture.amnesiac.add(0);
        say(write(0, 0, "a"), accept(0, 0, "a"));
        expectOnly("knows of no quorum of WRITEs for that value");
    }

    @Test
    void anAcceptRestsOnAQuorumThatMayIncludeFaultyReplicas() {
        say(write(0, 0, "a"), write(1, 0, "a"), accept(0, 0, "a"));
        expectNothing();
        say(write(0, 1, "a"), accept(0, 1, "a"));
        expectOnly("knows of no quorum of WRITEs for that value");
    }

    @Test
    void nobodyVotesInARegencyThatItHasStopped() {
        stop(0, 1);
        say(write(0, 0, "a"));
        expectOnly("has asked for a later regency before");
    }

    @Test
    void aVoteOfBeforeMayBeRepeatedInARegencyThatWasStopped() {
        say(write(0, 0, "a"));
        stop(0, 1);
        begin(
                0,
                new LogRecord.Wrote(write(0, 0, "a"), Batch.EMPTY),
                new LogRecord.Wrote(later(), Batch.EMPTY),
                stopped(0, 1));
        say(write(0, 0, "a"), later());
        expectNothing();
    }

    private LogRecord stopped(int replicaId, long regency) {
        return new LogRecord.Stopped(vote(replicaId, SignedKind.STOP, regency, 0, ""));
    }

    @Test
    void aLogHoldsTheHighestStop() {
        stop(0, 1);
        stop(0, 2);
        begin(0, stopped(0, 1));
        expectOnly("its STOP in Slot[membership=0, regency=2, sequence=0] is not in its log");
    }

    private Vote later() {
        return vote(0, SignedKind.WRITE, 0, 2, "not said before it crashed");
    }

    @Test
    void everySentVoteIsInTheLog() {
        say(write(0, 0, "a"), write(1, 0, "a"), accept(0, 0, "a"));
        begin(0, new LogRecord.Wrote(write(0, 0, "a"), Batch.EMPTY));
        expectOnly("its ACCEPT in Slot[membership=0, regency=0, sequence=1] is not in its log");
    }

    @Test
    void aReplicaWithAnIntactDiskBeginsNoNewIncarnation() {
        begin(0);
        expectNothing();
        beginAnew(0);
        expectOnly("it takes itself for amnesiac, and its disk has kept everything");
    }

    @Test
    void anUnsyncedVoteThatAKilledReplicaFindsBindsItOnlyOnceItIsSent() {
        fixture.disks.get(0).append("log-1", ByteString.copyFromUtf8("not synced"));
        fixture.disks.get(0).keepAll();
        begin(
                0,
                new LogRecord.Wrote(write(0, 0, "a"), Batch.EMPTY),
                new LogRecord.Wrote(write(0, 1, "a"), Batch.EMPTY));
        stop(0, 2);
        say(write(0, 1, "a"));
        fixture.disks.get(0).crash();
        begin(0, new LogRecord.Wrote(write(0, 1, "a"), Batch.EMPTY), stopped(0, 2));
        expectNothing();
        say(write(0, 1, "b"));
        expectOnly("has said something else there before");
    }

    @Test
    void aVoteBelowTheCheckpointNeedsNoRecord() {
        say(write(0, 0, "a"));
        Certificate checkpoint = Certificate.of(List.of(vote(1, SignedKind.CHECKPOINT, 0, 1, "state")));
        Incarnation incarnation =
                new Incarnation(Digest.ZERO, Roster.genesis(4), Optional.empty(), Optional.of(checkpoint), List.of());
        fixture.checks.on(new Started(fixture.nowMicros, 0, incarnation));
        expectNothing();
    }

    @Test
    void theVotesOfAnEarlierIncarnationNeedNoRecordInTheNext() {
        say(write(0, 0, "a"));
        Incarnation next = Incarnation.amnesiac(4, Digest.hasher().add(1).digest());
        fixture.amnesiac.add(0);
        fixture.checks.on(new Started(fixture.nowMicros, 0, next));
        fixture.checks.on(new Started(fixture.nowMicros, 0, next));
        expectNothing();
        say(vote(0, SignedKind.WRITE, 0, 2, "in the next incarnation"));
        fixture.checks.on(new Started(fixture.nowMicros, 0, next));
        expectOnly("its WRITE in Slot[membership=0, regency=0, sequence=2] is not in its log");
    }

    @Test
    void nobodyLeadsARegencyAgain() {
        propose(0, 0, 1);
        begin(0, new LogRecord.Led(new Slot(0, 0, 0)));
        propose(0, 0, 1);
        expectNothing();
        propose(0, 0, 2);
        expectOnly("has led that regency before it restarted");
    }

    @Test
    void nobodyWritesAgainstWhatMayBeDecided() {
        say(write(0, 0, "a"), write(1, 0, "a"), write(2, 0, "a"), accept(0, 0, "a"));
        say(write(2, 1, "b")); // one correct replica alone cannot have decided with a faulty replica
        expectNothing();
        say(accept(1, 0, "a"));
        expectOnly("another value may have been decided in regency 0");
    }
}
