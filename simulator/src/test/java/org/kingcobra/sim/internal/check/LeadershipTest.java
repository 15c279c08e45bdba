package org.kingcobra.sim.internal.check;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import com.google.protobuf.ByteString;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.Test;
import org.kingcobra.bft.internal.execution.CoreCommands;
import org.kingcobra.bft.internal.message.Incarnation;
import org.kingcobra.bft.internal.message.LogRecord;
import org.kingcobra.bft.internal.message.Message;
import org.kingcobra.bft.internal.message.Roster;
import org.kingcobra.bft.internal.message.SignedKind;
import org.kingcobra.bft.internal.message.Slot;
import org.kingcobra.bft.internal.message.Vote;
import org.kingcobra.bft.internal.order.Validation.Verdict;
import org.kingcobra.bft.internal.request.CoreRequests;
import org.kingcobra.bft.internal.request.EnvelopeSigner;
import org.kingcobra.bft.internal.request.RequestedOperation;
import org.kingcobra.bft.model.Digest;
import org.kingcobra.sim.check.Violation;
import org.kingcobra.sim.internal.event.SimEvent.Judged;
import org.kingcobra.sim.internal.event.SimEvent.RequestArrived;
import org.kingcobra.sim.internal.event.SimEvent.Started;

/**
 * Tests {@code voters-are-consistent} and {@code no-needless-leader-change}: the voters' common rules, and leaders that
 * are replaced without a reason. Replica 0 leads first.
 */
class LeadershipTest {
    private static final long TIMEOUT = CheckFixture.SETTINGS.leaderTimeoutMicros();

    private final CheckFixture fixture = new CheckFixture();

    private void expect(String... whats) {
        List<Violation> violations = fixture.checks.violations();
        assertEquals(whats.length, violations.size(), violations.toString());
        for (int i = 0; i < whats.length; i++) {
            assertTrue(violations.get(i).toString().contains(whats[i]), violations.toString());
        }
    }

    private void stop(int replicaId, long regency) {
        Vote vote = fixture.membership.sign(
                replicaId, fixture.replicas.get(replicaId), SignedKind.STOP, new Slot(0, regency, 0), Digest.ZERO);
        fixture.sent(fixture.nowMicros, replicaId, new Message.Stop(vote));
    }

    /** The replica sends SUSPECT for the leader before this regency. */
    private void suspect(int replicaId, long regency) {
        fixture.sent(fixture.nowMicros, replicaId, new Message.Suspect(0, regency - 1));
    }

    @Test
    void aStopNeedsAQuorumOfSuspicionsHoweverLateTheLeaderIs() {
        fixture.checks.on(new RequestArrived(fixture.nowMicros, 1, fixture.signed(fixture.alice, 1, 1)));
        fixture.nowMicros += TIMEOUT;
        suspect(1, 1);
        stop(1, 1);
        expect("replica 1 leaves replica 0");
    }

    private void write(int replicaId, Slot slot) {
        Vote vote = fixture.membership
                .numbered(slot.membership())
                .sign(replicaId, fixture.replicas.get(replicaId), SignedKind.WRITE, slot, Digest.ZERO);
        fixture.sent(fixture.nowMicros, replicaId, new Message.VoteMessage(vote));
    }

    private void judge(int replicaId, Verdict verdict) {
        fixture.checks.on(new Judged(fixture.nowMicros, replicaId, 3, Digest.ZERO, verdict));
    }

    @Test
    void aLeaderThatLetsAnEnvelopeWaitMayBeLeft() {
        fixture.checks.on(new RequestArrived(fixture.nowMicros, 1, fixture.signed(fixture.alice, 1, 1)));
        fixture.nowMicros += TIMEOUT;
        suspect(1, 1);
        expect();
    }

    @Test
    void aLeaderIsLeftTooSoon() {
        fixture.checks.on(new RequestArrived(fixture.nowMicros, 1, fixture.signed(fixture.alice, 1, 1)));
        fixture.nowMicros += TIMEOUT / 2;
        suspect(1, 1);
        expect("no-needless-leader-change at " + TIMEOUT / 2 + " us, node 1: replica 1 suspects the leader");
    }

    @Test
    void anEnvelopeThatWasExecutedInTimeIsNoReason() {
        ByteString envelope = fixture.signed(fixture.alice, 1, 1);
        fixture.checks.on(new RequestArrived(fixture.nowMicros, 1, envelope));
        fixture.spent = true;
        fixture.execute(1, envelope);
        fixture.checks.on(new RequestArrived(fixture.nowMicros, 1, envelope)); // again, as clients do
        fixture.nowMicros += 2 * TIMEOUT;
        suspect(1, 1);
        expect("no-needless-leader-change");
    }

    @Test
    void aVoteWithoutADecisionIsAReason() {
        write(1, new Slot(0, 0, 1));
        fixture.nowMicros += TIMEOUT;
        suspect(1, 1);
        expect();
    }

    @Test
    void aReplicaThatJoinsOthersNeedsNoReason() {
        fixture.checks.on(new RequestArrived(fixture.nowMicros, 1, fixture.signed(fixture.alice, 1, 1)));
        fixture.nowMicros += TIMEOUT;
        suspect(1, 1);
        suspect(2, 1);
        stop(1, 1);
        stop(2, 1); // The last replica is faulty, and may have asked for anything.
        expect();
    }

    @Test
    void aLeaderThatStepsDownIsLeft() {
        stop(0, 1);
        stop(1, 1);
        expect();
    }

    @Test
    void aFaultyLeaderMayBeLeftAtAnyTime() {
        fixture.checks.on(new RequestArrived(fixture.nowMicros, 1, fixture.signed(fixture.alice, 1, 1)));
        fixture.nowMicros += TIMEOUT;
        suspect(1, CheckFixture.FAULTY);
        suspect(2, CheckFixture.FAULTY);
        stop(1, CheckFixture.FAULTY);
        fixture.nowMicros += 1;
        stop(1, CheckFixture.FAULTY + 1);
        expect();
    }

    @Test
    void aStopThatAnEarlierRunLoggedMayBeSentAtOnce() {
        Vote vote =
                fixture.membership.sign(1, fixture.replicas.get(1), SignedKind.STOP, new Slot(0, 1, 0), Digest.ZERO);
        List<LogRecord> records = List.of(new LogRecord.Stopped(vote));
        fixture.checks.on(new Started(
                0, 1, new Incarnation(Digest.ZERO, Roster.genesis(4), Optional.empty(), Optional.empty(), records)));
        stop(1, 1);
        expect();
    }

    @Test
    void aStopFromBeforeACrashCountsThoughTheDiskHasLostIt() {
        stop(0, 1); // the leader itself
        Vote earlier =
                fixture.membership.sign(0, fixture.replicas.get(0), SignedKind.STOP, new Slot(0, 0, 0), Digest.ZERO);
        List<LogRecord> records = List.of(new LogRecord.Stopped(earlier));
        fixture.checks.on(new Started(
                0, 0, new Incarnation(Digest.ZERO, Roster.genesis(4), Optional.empty(), Optional.empty(), records)));
        stop(1, 1);
        expect("is not in its log"); // Only the lost record is reported, and not the follower's STOP.
    }

    @Test
    void aMessageThatAFailingDiskHasHeldUpMayBeSentLate() {
        fixture.disks.get(1).setFailing(true);
        fixture.disks.get(1).append("log-1", ByteString.copyFromUtf8("a record"));
        suspect(1, 1);
        expect();
    }

    @Test
    void aRegencyThatDoesNotStartIsLeftAfterATimeout() {
        fixture.checks.on(new RequestArrived(fixture.nowMicros, 1, fixture.signed(fixture.alice, 1, 1)));
        fixture.nowMicros += TIMEOUT;
        suspect(1, 1);
        suspect(2, 1);
        stop(1, 1);
        fixture.execute(1, fixture.secretly(fixture.alice, 1, 1));
        fixture.spent = true;
        fixture.nowMicros += 3 * TIMEOUT;
        suspect(1, 3);
        expect();
    }

    @Test
    void aBatchHasOneVerdictAtASequence() {
        judge(0, Verdict.VALID);
        judge(1, Verdict.VALID);
        judge(CheckFixture.FAULTY, Verdict.INVALID);
        expect();
        judge(2, Verdict.INVALID);
        expect(
                "voters-are-consistent at 0 us, node 2, sequence 3: replica 2 takes a batch for INVALID, and replica 0 for VALID");
    }

    @Test
    void aMembershipDecidesFromAWindowAfterItsOrderOn() {
        ByteString rejoin = new EnvelopeSigner(fixture.genesis.groupId(), fixture.replicas.get(2))
                .sign(
                        1,
                        1,
                        List.of(new RequestedOperation(CoreRequests.TAG, CoreCommands.rejoin(Digest.ZERO.bytes()))));
        fixture.apply(1, rejoin);
        fixture.execute(1); // It is the first batch that the checks see.
        long first = 2L + CheckFixture.SETTINGS.window();
        write(1, new Slot(0, 0, first - 1));
        write(1, new Slot(1, 0, first));
        expect();
        write(1, new Slot(1, 0, first - 1));
        write(1, new Slot(0, 0, first));
        expect("signs WRITE in membership 1, which decides from " + first, "signs WRITE in membership 0");
    }
}
