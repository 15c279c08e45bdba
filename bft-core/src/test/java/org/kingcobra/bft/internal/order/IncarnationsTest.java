package org.kingcobra.bft.internal.order;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;
import static org.kingcobra.bft.internal.order.TestReplica.ONE;
import static org.kingcobra.bft.internal.order.TestReplica.TWO;
import static org.kingcobra.bft.internal.order.TestReplica.cast;
import static org.kingcobra.bft.internal.order.TestReplica.certificate;
import static org.kingcobra.bft.internal.order.TestReplica.count;
import static org.kingcobra.bft.internal.order.TestReplica.propose;
import static org.kingcobra.bft.internal.order.TestReplica.said;
import static org.kingcobra.bft.internal.order.TestReplica.stop;
import static org.kingcobra.bft.internal.order.TestReplica.stopData;
import static org.kingcobra.bft.internal.order.TestReplica.vote;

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

/** Restarts with memory and without, leaders, and memberships that follow on each other. */
class IncarnationsTest {
    private static final Digest NONCE = Digest.hasher().add(7).digest();
    private static final Digest STATE = Digest.hasher().add(1).digest();
    private static final Roster GENESIS = Roster.genesis(4);

    private static Incarnation remembering(LogRecord... records) {
        return new Incarnation(Digest.ZERO, GENESIS, Optional.empty(), Optional.empty(), List.of(records));
    }

    @Test
    void aLeaderProposesWhatWaitsWithinTheWindow() {
        TestReplica leader = TestReplica.of(0);
        List<Effect> first = leader.submit("a");
        assertEquals(List.of("PROPOSE 0.1", "WRITE 0.1"), said(first));
        assertEquals(2, count(first, Effect.Append.class), "that it leads, and its WRITE");
        assertEquals(List.of("PROPOSE 0.2", "WRITE 0.2"), said(leader.submit("b")));
        assertEquals(List.of(), said(leader.submit("c")), "the window is full");
        leader.hear(
                2,
                new Message.Decided(
                        certificate(SignedKind.ACCEPT, 0, 1, TestReplica.batch("a")), TestReplica.batch("a")));
        assertEquals(List.of("PROPOSE 0.3", "WRITE 0.3"), said(leader.executes(1)));
        assertEquals(List.of(), said(leader.submit("refused")));
    }

    @Test
    void aLeaderGoesRoundWhatIsDecidedAlready() {
        TestReplica leader = TestReplica.of(0);
        leader.hear(2, new Message.Decided(certificate(SignedKind.ACCEPT, 0, 1, ONE), ONE));
        assertEquals(List.of("PROPOSE 0.2", "WRITE 0.2"), said(leader.submit("a")));
    }

    @Test
    void whoLedBeforeItsRestartStepsDown() {
        TestReplica leader = TestReplica.of(0, remembering(new LogRecord.Led(new Slot(0, 0, 0))));
        List<String> said = said(leader.submit("a"));
        assertEquals(List.of("STOP 1.0"), said);
        TestReplica other = TestReplica.of(1, remembering(new LogRecord.Led(new Slot(0, 0, 0))));
        assertEquals(List.of(), said(other.submit("a")));
    }

    @Test
    void whoLedARegencyBeforeItsRestartSyncsItNoMore() {
        TestReplica leader = TestReplica.of(1, remembering(new LogRecord.Led(new Slot(0, 1, 0))));
        assertEquals(List.of("STOP 2.0"), said(leader.tickAt(1)).subList(0, 1));
        for (int from : new int[] {0, 2, 3}) {
            assertEquals(
                    List.of(),
                    said(leader.hear(from, new Message.StopData(stopData(from, 1, TestReplica.knowsNothing())))));
        }
    }

    @Test
    void whoVotedBeforeItsRestartVotesForNothingElse() {
        TestReplica scene =
                TestReplica.of(1, remembering(new LogRecord.Wrote(vote(1, SignedKind.WRITE, 0, 1, ONE), ONE)));
        assertEquals(List.of(), said(scene.hear(0, propose(0, 1, TWO))));
        scene.hear(0, cast(0, SignedKind.WRITE, 0, 1, ONE));
        assertEquals(List.of("ACCEPT 0.1"), said(scene.hearAndWait(2, cast(2, SignedKind.WRITE, 0, 1, ONE))));
    }

    @Test
    void whatWasVotedOnBeforeTheRestartIsWaitedFor() {
        TestReplica scene =
                TestReplica.of(1, remembering(new LogRecord.Wrote(vote(1, SignedKind.WRITE, 0, 1, ONE), ONE)));
        assertFalse(said(scene.tickAt(1)).contains("Suspect"));
        assertFalse(said(scene.waitUntil(1_000)).contains("Suspect"));
        assertTrue(said(scene.waitUntil(1_001)).contains("Suspect"));
    }

    @Test
    void whoPromisedBeforeItsRestartKeepsItsPromise() {
        TestReplica scene =
                TestReplica.of(2, remembering(new LogRecord.Stopped(stop(2, 1).vote())));
        assertEquals(List.of(), said(scene.hear(0, propose(0, 1, ONE))));
    }

    @Test
    void aDecisionOfTheLogIsDeliveredAgainAndNotWrittenAgain() {
        Certificate decision = certificate(SignedKind.ACCEPT, 0, 1, ONE);
        TestReplica scene = TestReplica.of(1, remembering(new LogRecord.Decided(decision, ONE)));
        List<Effect> effects = scene.tickAt(1);
        assertEquals(1, count(effects, Effect.Deliver.class));
        assertEquals(0, count(effects, Effect.Append.class));
    }

    @Test
    void theStateCoversWhatIsOlder() {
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
        TestReplica scene = TestReplica.of(1, incarnation);
        assertEquals(4, scene.replica.executed());
        assertEquals(0, count(scene.tickAt(1), Effect.Deliver.class));
        assertTrue(scene.replica.toString().contains("stable 4"));
    }

    @Test
    void anIncarnationWithoutMemoryOnlyAsks() {
        TestReplica scene = TestReplica.of(1, Incarnation.amnesiac(4, NONCE));
        assertFalse(scene.replica.takesPart());
        assertEquals(Optional.empty(), scene.replica.readMark());
        assertEquals(List.of(), said(scene.hear(0, propose(0, 1, ONE))));
        assertEquals(List.of(), said(scene.hear(3, stop(3, 1))));
        assertEquals(List.of(), said(scene.hear(0, stop(0, 1))));
        assertEquals(List.of("Status"), said(scene.tickAt(100)));
        assertEquals(0, count(scene.tickAt(200), Effect.Rejoin.class), "it does not know yet how far others are");
        scene.happens(new Event.UpToDate());
        assertEquals(1, count(scene.tickAt(300), Effect.Rejoin.class));
        assertEquals(List.of(), said(scene.hear(2, TestReplica.status(0, true, 0, 0, 0))), "answers nobody");
        scene.goesTo(4, STATE);
        assertTrue(scene.replica.toString().contains("executed 4"));
    }

    @Test
    void aMembershipEndsWhereTheNextBeginsAndItsRestIsFilled() {
        Roster next = GENESIS.replaced(3, NONCE, 3);
        TestReplica leader = TestReplica.of(0);
        leader.hear(2, new Message.Decided(certificate(SignedKind.ACCEPT, 0, 1, ONE), ONE));
        List<Effect> effects = leader.happens(new Event.Executed(1, Optional.of(next), List.of()));
        assertEquals(List.of("PROPOSE 0.2", "WRITE 0.2"), said(effects), "an empty batch, and nothing beyond");
        leader.hear(2, new Message.Decided(certificate(SignedKind.ACCEPT, 0, 2, Batch.EMPTY), Batch.EMPTY));
        leader.executes(2);
        assertEquals(Optional.of(new ReadMark(1, 2, 2)), leader.replica.readMark());
        assertTrue(leader.replica.takesPart());
        assertEquals(List.of("PROPOSE 0.3", "WRITE 0.3"), said(leader.submit("a")), "its term goes on");
    }

    @Test
    void theRestOfAMembershipIsWaitedFor() {
        TestReplica scene = TestReplica.of(1);
        scene.decides(1, ONE);
        scene.happens(new Event.Executed(1, Optional.of(GENESIS.replaced(3, NONCE, 3)), List.of()));

        assertFalse(said(scene.waitUntil(1_000)).contains("Suspect"));
        assertTrue(said(scene.waitUntil(1_001)).contains("Suspect"));
    }

    @Test
    void whatALeaderProposesWhereAnotherMembershipHasDecidedIsIgnored() {
        TestReplica scene = TestReplica.of(2);
        scene.hear(0, TestReplica.stop(0, 1));
        scene.hear(3, TestReplica.stop(3, 1));
        List<SignedStopData> proofs = List.of(
                stopData(0, 1, TestReplica.knowsNothing()),
                stopData(1, 1, TestReplica.knowsNothing()),
                stopData(3, 1, TestReplica.knowsNothing()));
        scene.hear(1, TestReplica.sync(new Slot(0, 1, 0), proofs));
        assertEquals(List.of("WRITE 1.1"), said(scene.hear(1, propose(1, 1, ONE))));
        scene.decides(1, ONE);
        scene.happens(new Event.Executed(1, Optional.of(GENESIS.replaced(3, NONCE, 3)), List.of()));
        scene.decides(2, TWO);
        scene.executes(2);
        assertEquals(new Slot(1, 0, 0), scene.replica.regency());
        Vote late = vote(1, SignedKind.PROPOSE, new Slot(1, 0, 1), TWO.digest());
        assertEquals(List.of(), said(scene.hear(1, new Message.Propose(late, TWO))));
    }

    /** A batch holds one clock reading of each replica, so they would hold up everybody else's. */
    @Test
    void ofAReplicasOwnEnvelopesFewWait() {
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
        assertEquals(Admitting.OWN_OF_REPLICA_MAX, replica.pendingEnvelopes());
    }

    /** All others forward what is late, and a signature is dear. */
    @Test
    void anEnvelopeThatWaitsIsNotVerifiedAgain() {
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
    void whatWasPromisedInMembershipsBeforeAStableCheckpointIsForgotten() {
        PastVotes past = new PastVotes();
        for (long membership = 0; membership < 10; membership++) {
            past.led(new LogRecord.Led(new Slot(membership, 3, 0)));
        }
        past.forgetBefore(8);
        assertEquals(0, past.regency(7));
        assertFalse(past.hasLed(7, 0));
        assertEquals(3, past.regency(8));
        assertTrue(past.hasLed(9, 3));
    }

    @Test
    void nobodyVotesUnderSeatsThatEnd() {
        TestReplica scene = TestReplica.of(1);
        scene.decides(1, ONE);
        scene.happens(new Event.Executed(1, Optional.of(GENESIS.replaced(3, NONCE, 3)), List.of()));
        assertEquals(List.of("WRITE 0.2"), said(scene.hear(0, propose(0, 2, Batch.EMPTY))));
        assertEquals(List.of(), said(scene.hear(0, propose(0, 3, ONE))));
    }

    /** Whoever had the seat before may have signed none of them, and then nobody could vote beyond the end of the log. */
    @Test
    void whoIsSeatedSignsTheCheckpointsOfMembershipsBeforeThatAreNotStable() {
        TestReplica young = TestReplica.of(1, Incarnation.amnesiac(4, NONCE));
        young.goesTo(3, STATE);
        young.decides(4, ONE);
        young.decides(5, TWO);
        Roster next = GENESIS.replaced(1, NONCE, 6);
        young.happens(new Event.Executed(4, Optional.of(next), List.of()));
        young.happens(new Event.Reached(4, STATE));
        assertEquals(List.of("CHECKPOINT 0.4"), said(young.executes(5)));
        young.hear(2, new Message.Checkpoint(vote(2, SignedKind.CHECKPOINT, new Slot(0, 0, 4), STATE)));
        List<Effect> third =
                young.hear(3, new Message.Checkpoint(vote(3, SignedKind.CHECKPOINT, new Slot(0, 0, 4), STATE)));
        assertEquals(1, count(third, Effect.Stable.class));
    }

    @Test
    void whoIsReplacedTakesNoPartAndWhoIsSeatedDoes() {
        Roster next = GENESIS.replaced(1, NONCE, 3);
        TestReplica old = TestReplica.of(1);
        TestReplica young = TestReplica.of(1, Incarnation.amnesiac(4, NONCE));
        for (TestReplica scene : List.of(old, young)) {
            scene.decides(1, ONE);
            scene.happens(new Event.Executed(1, Optional.of(next), List.of()));
            scene.decides(2, TWO);
            assertEquals(scene == old, scene.replica.takesPart());
            scene.executes(2);
            assertEquals(scene == young, scene.replica.takesPart());
        }
        assertEquals(0, count(young.tickAt(500), Effect.Rejoin.class));
    }

    @Test
    void oneMembershipFollowsOnTheOther() {
        TestReplica scene = TestReplica.of(1);
        scene.decides(1, ONE);
        Roster skipping = GENESIS.replaced(1, NONCE, 3).replaced(2, NONCE, 5);
        assertThrows(
                BrokenInvariantError.class,
                () -> scene.happens(new Event.Executed(1, Optional.of(skipping), List.of())));
    }

    @Test
    void aRestoredStateBringsItsMembership() {
        Roster next = GENESIS.replaced(3, NONCE, 3);
        TestReplica scene = TestReplica.of(0);
        scene.happens(new Event.Restored(TestReplica.checkpoint(4, STATE), next, Optional.empty()));
        assertEquals(Optional.of(new ReadMark(1, 4, 4)), scene.replica.readMark());
        Slot slot = new Slot(1, 0, 5);
        Message.Propose proposal = new Message.Propose(vote(0, SignedKind.PROPOSE, slot, ONE.digest()), ONE);
        assertEquals(List.of("PROPOSE 0.5", "WRITE 0.5"), said(scene.submit("a")));
        assertEquals(List.of("STOP 1.0"), said(scene.hear(2, proposal))); // somebody has its key
    }

    /** As after a restart (rule 10), although it was elsewhere when this run began. */
    @Test
    void whoComesByAStateIntoARegencyThatItLedBeforeStepsDownAtOnce() {
        TestReplica scene = TestReplica.of(1, remembering(new LogRecord.Led(new Slot(1, 1, 0))));
        assertEquals(List.of(), said(scene.tickAt(1)), "another leads here");
        Event given =
                new Event.Restored(TestReplica.checkpoint(4, STATE), GENESIS.replaced(3, NONCE, 3), Optional.empty());
        assertEquals(List.of("Status", "STOP 2.0"), said(scene.happens(given)));
    }

    @Test
    void equalStepsGiveEqualEffects() {
        for (int me = 0; me < 4; me++) {
            TestReplica first = TestReplica.of(me);
            TestReplica second = TestReplica.of(me);
            assertEquals(first.submit("a"), second.submit("a"));
            assertEquals(first.hear(0, propose(0, 1, ONE)), second.hear(0, propose(0, 1, ONE)));
            assertEquals(first.replica.nextWakeMicros(), second.replica.nextWakeMicros());
        }
    }

    @Test
    void whoHearsOfDecisionsOfAMembershipToComeCanStillLeaveItsLeader() {
        TestReplica scene = TestReplica.of(2);
        Membership next = TestReplica.MEMBERSHIP.numbered(1);
        Certificate later = Certificate.of(List.of(0, 1, 3).stream()
                .map(replicaId -> next.sign(
                        replicaId, TestReplica.KEYS.get(replicaId), SignedKind.ACCEPT, new Slot(1, 0, 5), ONE.digest()))
                .toList());
        scene.hear(0, new Message.Decided(later, ONE));
        scene.hear(0, stop(0, 1));
        List<Effect> effects = scene.hear(1, stop(1, 1));
        StopDataBody told = effects.stream()
                .filter(effect -> effect instanceof Effect.Send send && send.message() instanceof Message.StopData)
                .map(effect -> ((Message.StopData) ((Effect.Send) effect).message()).data())
                .flatMap(data -> MessageCodec.decodeStopData(data.body()).stream())
                .findFirst()
                .orElseThrow();
        assertTrue(
                told.provesPast(
                        TestReplica.MEMBERSHIP,
                        TestReplica.SETTINGS.window(),
                        TestReplica.SETTINGS.logLength(),
                        known -> false),
                told::toString);
        assertTrue(told.provesBeyond(0, TestReplica.MEMBERSHIP), told::toString);
    }
}
