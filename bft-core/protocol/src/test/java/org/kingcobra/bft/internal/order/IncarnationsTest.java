package org.kingcobra.bft.internal.order;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;
import static org.kingcobra.bft.internal.order.TestReplica.ONE;
import static org.kingcobra.bft.internal.order.TestReplica.TWO;
import static org.kingcobra.bft.internal.order.TestReplica.afterRejoin;
import static org.kingcobra.bft.internal.order.TestReplica.certificate;
import static org.kingcobra.bft.internal.order.TestReplica.count;
import static org.kingcobra.bft.internal.order.TestReplica.propose;
import static org.kingcobra.bft.internal.order.TestReplica.sent;
import static org.kingcobra.bft.internal.order.TestReplica.stop;
import static org.kingcobra.bft.internal.order.TestReplica.stopData;
import static org.kingcobra.bft.internal.order.TestReplica.vote;
import static org.kingcobra.bft.internal.order.TestReplica.voteMessage;

import com.google.protobuf.ByteString;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.Test;
import org.kingcobra.bft.internal.message.Batch;
import org.kingcobra.bft.internal.message.Certificate;
import org.kingcobra.bft.internal.message.Incarnation;
import org.kingcobra.bft.internal.message.LogRecord;
import org.kingcobra.bft.internal.message.Membership;
import org.kingcobra.bft.internal.message.Message;
import org.kingcobra.bft.internal.message.Message.SignedStopData;
import org.kingcobra.bft.internal.message.MessageCodec;
import org.kingcobra.bft.internal.message.ReadMark;
import org.kingcobra.bft.internal.message.Roster;
import org.kingcobra.bft.internal.message.SignedKind;
import org.kingcobra.bft.internal.message.Slot;
import org.kingcobra.bft.internal.message.StopDataBody;
import org.kingcobra.bft.internal.message.Vote;
import org.kingcobra.bft.internal.order.OrderingReplica.Replica;
import org.kingcobra.bft.model.Digest;
import org.kingcobra.bft.model.Invariants.BrokenInvariantError;

/** Restarts with and without a log, leaders, and successive memberships. */
class IncarnationsTest {
    private static final Digest NONCE = Digest.hasher().add(7).digest();
    private static final Digest STATE = Digest.hasher().add(1).digest();
    private static final Roster GENESIS = Roster.genesis(4);

    private static Incarnation remembering(LogRecord... records) {
        return new Incarnation(Digest.ZERO, GENESIS, Optional.empty(), Optional.empty(), List.of(records));
    }

    @Test
    void aLeaderProposesPendingEnvelopesWithinTheWindow() {
        TestReplica leader = TestReplica.of(0);
        List<Effect> first = leader.submit("a");
        assertEquals(List.of("PROPOSE 0.1", "WRITE 0.1"), sent(first));
        assertEquals(2, count(first, Effect.Append.class), "that it leads, and its WRITE");
        assertEquals(List.of("PROPOSE 0.2", "WRITE 0.2"), sent(leader.submit("b")));
        assertEquals(List.of(), sent(leader.submit("c")), "the window is full");
        leader.receive(
                2,
                new Message.Decided(
                        certificate(SignedKind.ACCEPT, 0, 1, TestReplica.batch("a")), TestReplica.batch("a")));
        assertEquals(List.of("PROPOSE 0.3", "WRITE 0.3"), sent(leader.executes(1)));
        assertEquals(List.of(), sent(leader.submit("refused")));
    }

    @Test
    void aLeaderSkipsSequencesThatAreAlreadyDecided() {
        TestReplica leader = TestReplica.of(0);
        leader.receive(2, new Message.Decided(certificate(SignedKind.ACCEPT, 0, 1, ONE), ONE));
        assertEquals(List.of("PROPOSE 0.2", "WRITE 0.2"), sent(leader.submit("a")));
    }

    @Test
    void aRestartedLeaderStepsDown() {
        TestReplica leader = TestReplica.of(0, remembering(new LogRecord.Led(new Slot(0, 0, 0))));
        List<String> sent = sent(leader.submit("a"));
        assertEquals(List.of("STOP 1.0"), sent);
        TestReplica other = TestReplica.of(1, remembering(new LogRecord.Led(new Slot(0, 0, 0))));
        assertEquals(List.of(), sent(other.submit("a")));
    }

    @Test
    void aRestartedLeaderSendsNoSecondSyncForItsRegency() {
        TestReplica leader = TestReplica.of(1, remembering(new LogRecord.Led(new Slot(0, 1, 0))));
        assertEquals(List.of("STOP 2.0"), sent(leader.tickAt(1)).subList(0, 1));
        for (int from : new int[] {0, 2, 3}) {
            assertEquals(
                    List.of(),
                    sent(leader.receive(from, new Message.StopData(stopData(from, 1, TestReplica.emptyStopData())))));
        }
    }

    @Test
    void aRestartedReplicaDoesNotContradictItsVotes() {
        TestReplica node =
                TestReplica.of(1, remembering(new LogRecord.Wrote(vote(1, SignedKind.WRITE, 0, 1, ONE), ONE)));
        assertEquals(List.of(), sent(node.receive(0, propose(0, 1, TWO))));
        node.receive(0, voteMessage(0, SignedKind.WRITE, 0, 1, ONE));
        assertEquals(List.of("ACCEPT 0.1"), sent(node.receiveAndWait(2, voteMessage(2, SignedKind.WRITE, 0, 1, ONE))));
    }

    @Test
    void aRestartedReplicaAwaitsTheSequencesThatItVotedOn() {
        TestReplica node =
                TestReplica.of(1, remembering(new LogRecord.Wrote(vote(1, SignedKind.WRITE, 0, 1, ONE), ONE)));
        assertFalse(sent(node.tickAt(1)).contains("Suspect"));
        assertFalse(sent(node.waitUntil(1_000)).contains("Suspect"));
        assertTrue(sent(node.waitUntil(1_001)).contains("Suspect"));
    }

    @Test
    void aRestartedReplicaKeepsThePromiseOfItsStop() {
        TestReplica node =
                TestReplica.of(2, remembering(new LogRecord.Stopped(stop(2, 1).vote())));
        assertEquals(List.of(), sent(node.receive(0, propose(0, 1, ONE))));
    }

    @Test
    void aLoggedDecisionIsDeliveredAgainAndNotLoggedAgain() {
        Certificate decision = certificate(SignedKind.ACCEPT, 0, 1, ONE);
        TestReplica node = TestReplica.of(1, remembering(new LogRecord.Decided(decision, ONE)));
        List<Effect> effects = node.tickAt(1);
        assertEquals(1, count(effects, Effect.Deliver.class));
        assertEquals(0, count(effects, Effect.Append.class));
    }

    @Test
    void logRecordsUpToTheCheckpointAreIgnored() {
        Certificate old = certificate(SignedKind.ACCEPT, 0, 3, ONE);
        Incarnation incarnation = new Incarnation(
                Digest.ZERO,
                GENESIS,
                Optional.empty(),
                Optional.of(TestReplica.checkpoint(4, STATE)),
                List.of(
                        new LogRecord.Decided(old, ONE),
                        new LogRecord.Wrote(vote(1, SignedKind.WRITE, 0, 4, ONE), ONE),
                        new LogRecord.Accepted(
                                vote(1, SignedKind.ACCEPT, 0, 4, ONE), certificate(SignedKind.WRITE, 0, 4, ONE))));
        TestReplica node = TestReplica.of(1, incarnation);
        assertEquals(4, node.replica.executed());
        assertEquals(0, count(node.tickAt(1), Effect.Deliver.class));
        assertTrue(node.replica.toString().contains("stable 4"));
    }

    @Test
    void anAmnesiacReplicaOnlyFetches() {
        TestReplica node = TestReplica.of(1, Incarnation.amnesiac(4, NONCE));
        assertFalse(node.replica.takesPart());
        assertEquals(Optional.empty(), node.replica.readMark());
        assertEquals(List.of(), sent(node.receive(0, propose(0, 1, ONE))));
        assertEquals(List.of(), sent(node.receive(3, stop(3, 1))));
        assertEquals(List.of(), sent(node.receive(0, stop(0, 1))));
        assertEquals(List.of("Status"), sent(node.tickAt(100)));
        assertEquals(0, count(node.tickAt(200), Effect.Rejoin.class), "it does not know yet how far others are");
        node.handle(new Event.UpToDate());
        assertEquals(1, count(node.tickAt(300), Effect.Rejoin.class));
        assertEquals(List.of(), sent(node.receive(2, TestReplica.status(0, true, 0, 0, 0))), "answers nobody");
        node.executesUpTo(4, STATE);
        assertTrue(node.replica.toString().contains("executed 4"));
    }

    @Test
    void aMembershipEndsWhereTheNextBeginsAndItsRestIsFilled() {
        Roster next = afterRejoin(GENESIS, 3, NONCE, 3);
        TestReplica leader = TestReplica.of(0);
        leader.receive(2, new Message.Decided(certificate(SignedKind.ACCEPT, 0, 1, ONE), ONE));
        List<Effect> effects = leader.handle(new Event.Executed(1, Optional.of(next), List.of()));
        assertEquals(List.of("PROPOSE 0.2", "WRITE 0.2"), sent(effects), "an empty batch, and nothing beyond");
        leader.receive(2, new Message.Decided(certificate(SignedKind.ACCEPT, 0, 2, Batch.EMPTY), Batch.EMPTY));
        leader.executes(2);
        assertEquals(Optional.of(new ReadMark(1, 2, 2)), leader.replica.readMark());
        assertTrue(leader.replica.takesPart());
        assertEquals(List.of("PROPOSE 0.3", "WRITE 0.3"), sent(leader.submit("a")), "its term goes on");
    }

    @Test
    void aReplicaAwaitsTheLastSequencesOfAMembership() {
        TestReplica node = TestReplica.of(1);
        node.decides(1, ONE);
        node.handle(new Event.Executed(1, Optional.of(afterRejoin(GENESIS, 3, NONCE, 3)), List.of()));

        assertFalse(sent(node.waitUntil(1_000)).contains("Suspect"));
        assertTrue(sent(node.waitUntil(1_001)).contains("Suspect"));
    }

    @Test
    void aProposalForASequenceOfAnotherMembershipIsIgnored() {
        TestReplica node = TestReplica.of(2);
        node.receive(0, TestReplica.stop(0, 1));
        node.receive(3, TestReplica.stop(3, 1));
        List<SignedStopData> proofs = List.of(
                stopData(0, 1, TestReplica.emptyStopData()),
                stopData(1, 1, TestReplica.emptyStopData()),
                stopData(3, 1, TestReplica.emptyStopData()));
        node.receive(1, TestReplica.sync(new Slot(0, 1, 0), proofs));
        assertEquals(List.of("WRITE 1.1"), sent(node.receive(1, propose(1, 1, ONE))));
        node.decides(1, ONE);
        node.handle(new Event.Executed(1, Optional.of(afterRejoin(GENESIS, 3, NONCE, 3)), List.of()));
        node.decides(2, TWO);
        node.executes(2);
        assertEquals(new Slot(1, 0, 0), node.replica.regency());
        Vote late = vote(1, SignedKind.PROPOSE, new Slot(1, 0, 1), TWO.digest());
        assertEquals(List.of(), sent(node.receive(1, new Message.Propose(late, TWO))));
    }

    /** A batch holds one clock reading of each replica, so a backlog of them would delay all other envelopes. */
    @Test
    void fewEnvelopesOfAReplicasKeyMayBePending() {
        OrderSettings settings = OrderSettings.DEFAULT
                .withWindow(2, 4)
                .withBatchesUpTo(3, 100)
                .withPendingEnvelopesMax(100)
                .withTimersMicros(1_000, 100, 200);
        OrderingReplica replica = new OrderingReplica(
                new Replica(TestReplica.MEMBERSHIP, 1, TestReplica.KEYS.get(1)),
                settings,
                new TestReplica.Trust(),
                Incarnation.first(4));
        for (int i = 0; i < 50; i++) {
            replica.submit(ByteString.copyFromUtf8("reading " + i), 1);
        }
        assertEquals(RequestAdmission.OWN_OF_REPLICA_MAX, replica.pendingEnvelopes());
    }

    /** All followers forward a late envelope, and verifying a signature is expensive. */
    @Test
    void aPendingEnvelopeIsNotVerifiedAgain() {
        List<ByteString> verified = new ArrayList<>();
        Validation validation = new TestReplica.Trust() {
            @Override
            public Applicant admits(ByteString envelope, Digest digest) {
                verified.add(envelope);
                return super.admits(envelope, digest);
            }
        };
        OrderingReplica replica = new OrderingReplica(
                new Replica(TestReplica.MEMBERSHIP, 1, TestReplica.KEYS.get(1)),
                TestReplica.SETTINGS,
                validation,
                Incarnation.first(4));
        ByteString late = ByteString.copyFromUtf8("late");
        for (int from : new int[] {0, 2, 3}) {
            replica.step(new Event.Received(from, new Message.Forward(late)), 1);
        }
        assertEquals(List.of(late), verified);
    }

    @Test
    void promisesInMembershipsBeforeAStableCheckpointAreForgotten() {
        RegencyHistory past = new RegencyHistory();
        for (long membership = 0; membership < 10; membership++) {
            past.add(new LogRecord.Led(new Slot(membership, 3, 0)));
        }
        past.forgetBefore(8);
        assertEquals(0, past.regency(7));
        assertFalse(past.hasLed(7, 0));
        assertEquals(3, past.regency(8));
        assertTrue(past.hasLed(9, 3));
    }

    @Test
    void noReplicaVotesBeyondTheEndOfItsMembership() {
        TestReplica node = TestReplica.of(1);
        node.decides(1, ONE);
        node.handle(new Event.Executed(1, Optional.of(afterRejoin(GENESIS, 3, NONCE, 3)), List.of()));
        assertEquals(List.of("WRITE 0.2"), sent(node.receive(0, propose(0, 2, Batch.EMPTY))));
        assertEquals(List.of(), sent(node.receive(0, propose(0, 3, ONE))));
    }

    /** The previous incarnation may have signed none of them. No replica could then vote beyond the end of the log. */
    @Test
    void aNewMemberSignsTheUnstableCheckpointsOfEarlierMemberships() {
        TestReplica young = TestReplica.of(1, Incarnation.amnesiac(4, NONCE));
        young.executesUpTo(3, STATE);
        young.decides(4, ONE);
        young.decides(5, TWO);
        Roster next = afterRejoin(GENESIS, 1, NONCE, 6);
        young.handle(new Event.Executed(4, Optional.of(next), List.of()));
        young.handle(new Event.Reached(4, STATE));
        assertEquals(List.of("CHECKPOINT 0.4"), sent(young.executes(5)));
        young.receive(2, new Message.Checkpoint(vote(2, SignedKind.CHECKPOINT, new Slot(0, 0, 4), STATE)));
        List<Effect> third =
                young.receive(3, new Message.Checkpoint(vote(3, SignedKind.CHECKPOINT, new Slot(0, 0, 4), STATE)));
        assertEquals(1, count(third, Effect.Stable.class));
    }

    @Test
    void aReplacedIncarnationTakesNoPartAndItsSuccessorDoes() {
        Roster next = afterRejoin(GENESIS, 1, NONCE, 3);
        TestReplica old = TestReplica.of(1);
        TestReplica young = TestReplica.of(1, Incarnation.amnesiac(4, NONCE));
        for (TestReplica node : List.of(old, young)) {
            node.decides(1, ONE);
            node.handle(new Event.Executed(1, Optional.of(next), List.of()));
            node.decides(2, TWO);
            assertEquals(node == old, node.replica.takesPart());
            node.executes(2);
            assertEquals(node == young, node.replica.takesPart());
        }
        assertEquals(0, count(young.tickAt(500), Effect.Rejoin.class));
    }

    @Test
    void membershipsAreConsecutive() {
        TestReplica node = TestReplica.of(1);
        node.decides(1, ONE);
        Roster skipping = afterRejoin(afterRejoin(GENESIS, 1, NONCE, 3), 2, NONCE, 5);
        assertThrows(
                BrokenInvariantError.class, () -> node.handle(new Event.Executed(1, Optional.of(skipping), List.of())));
    }

    @Test
    void aRestoredStateBringsItsMembership() {
        Roster next = afterRejoin(GENESIS, 3, NONCE, 3);
        TestReplica node = TestReplica.of(0);
        node.handle(new Event.Restored(TestReplica.checkpoint(4, STATE), next, Optional.empty()));
        assertEquals(Optional.of(new ReadMark(1, 4, 4)), node.replica.readMark());
        Slot slot = new Slot(1, 0, 5);
        Message.Propose proposal = new Message.Propose(vote(0, SignedKind.PROPOSE, slot, ONE.digest()), ONE);
        assertEquals(List.of("PROPOSE 0.5", "WRITE 0.5"), sent(node.submit("a")));
        assertEquals(List.of("STOP 1.0"), sent(node.receive(2, proposal))); // Another process has its key.
    }

    /** The rule is that of a restart (rule 10), although the replica began this run in another regency. */
    @Test
    void aReplicaStepsDownIfARestoredStateLeadsToARegencyThatItLedBefore() {
        TestReplica node = TestReplica.of(1, remembering(new LogRecord.Led(new Slot(1, 1, 0))));
        assertEquals(List.of(), sent(node.tickAt(1)), "another leads here");
        Event given = new Event.Restored(
                TestReplica.checkpoint(4, STATE), afterRejoin(GENESIS, 3, NONCE, 3), Optional.empty());
        assertEquals(List.of("Status", "STOP 2.0"), sent(node.handle(given)));
    }

    @Test
    void equalStepsGiveEqualEffects() {
        for (int me = 0; me < 4; me++) {
            TestReplica first = TestReplica.of(me);
            TestReplica second = TestReplica.of(me);
            assertEquals(first.submit("a"), second.submit("a"));
            assertEquals(first.receive(0, propose(0, 1, ONE)), second.receive(0, propose(0, 1, ONE)));
            assertEquals(first.replica.nextWakeMicros(), second.replica.nextWakeMicros());
        }
    }

    @Test
    void decisionsOfALaterMembershipDoNotBlockALeaderChange() {
        TestReplica node = TestReplica.of(2);
        Membership next = TestReplica.MEMBERSHIP.numbered(1);
        Certificate later = Certificate.of(List.of(0, 1, 3).stream()
                .map(replicaId -> next.sign(
                        replicaId, TestReplica.KEYS.get(replicaId), SignedKind.ACCEPT, new Slot(1, 0, 5), ONE.digest()))
                .toList());
        node.receive(0, new Message.Decided(later, ONE));
        node.receive(0, stop(0, 1));
        List<Effect> effects = node.receive(1, stop(1, 1));
        StopDataBody reported = effects.stream()
                .filter(effect -> effect instanceof Effect.Send send && send.message() instanceof Message.StopData)
                .map(effect -> ((Message.StopData) ((Effect.Send) effect).message()).data())
                .flatMap(data -> MessageCodec.decodeStopData(data.body()).stream())
                .findFirst()
                .orElseThrow();
        assertTrue(
                reported.provesPast(
                        TestReplica.MEMBERSHIP,
                        TestReplica.SETTINGS.window(),
                        TestReplica.SETTINGS.logLength(),
                        known -> false),
                reported::toString);
        assertTrue(reported.provesBeyond(0, TestReplica.MEMBERSHIP), reported::toString);
    }
}
