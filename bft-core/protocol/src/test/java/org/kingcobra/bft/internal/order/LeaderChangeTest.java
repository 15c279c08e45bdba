package org.kingcobra.bft.internal.order;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;
import static org.kingcobra.bft.internal.order.TestReplica.ONE;
import static org.kingcobra.bft.internal.order.TestReplica.TWO;
import static org.kingcobra.bft.internal.order.TestReplica.certificate;
import static org.kingcobra.bft.internal.order.TestReplica.emptyStopData;
import static org.kingcobra.bft.internal.order.TestReplica.find;
import static org.kingcobra.bft.internal.order.TestReplica.propose;
import static org.kingcobra.bft.internal.order.TestReplica.sent;
import static org.kingcobra.bft.internal.order.TestReplica.stop;
import static org.kingcobra.bft.internal.order.TestReplica.stopData;
import static org.kingcobra.bft.internal.order.TestReplica.vote;
import static org.kingcobra.bft.internal.order.TestReplica.voteMessage;

import com.google.protobuf.ByteString;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.Test;
import org.kingcobra.bft.internal.message.Batch;
import org.kingcobra.bft.internal.message.Certificate;
import org.kingcobra.bft.internal.message.Evidence;
import org.kingcobra.bft.internal.message.LogRecord;
import org.kingcobra.bft.internal.message.Message;
import org.kingcobra.bft.internal.message.Message.SignedStopData;
import org.kingcobra.bft.internal.message.MessageCodec;
import org.kingcobra.bft.internal.message.SignedKind;
import org.kingcobra.bft.internal.message.Slot;
import org.kingcobra.bft.internal.message.StopDataBody;
import org.kingcobra.bft.internal.message.Vote;
import org.kingcobra.bft.model.Digest;

/** Leader changes from regency 0 to regency 1, which replica 1 leads, and beyond. The leader timeout is 1,000 us. */
class LeaderChangeTest {

    private static Message.Sync sync(long regency, SignedStopData... proofs) {
        return TestReplica.sync(new Slot(0, regency, 0), List.of(proofs));
    }

    private static Message.Sync sync(long regency, StopDataBody body) {
        return sync(regency, stopData(0, regency, body), stopData(1, regency, body), stopData(3, regency, body));
    }

    private static StopDataBody locked(Certificate... known) {
        return new StopDataBody(Optional.empty(), List.of(), List.of(known));
    }

    @Test
    void aReplicaThatTimesOutAsksForAnotherLeaderAndRepeatsThat() {
        TestReplica node = TestReplica.of(2);
        node.submit("operation");
        assertTrue(sent(node.waitUntil(101)).contains("Status"), "tells that it is busy first");
        assertFalse(sent(node.waitUntil(1_000)).contains("Suspect"));
        List<String> late = sent(node.waitUntil(1_001));
        assertTrue(late.contains("Suspect") && !late.contains("STOP 1.0"), late::toString);
        assertTrue(sent(node.peersSuspect(1, 3)).contains("STOP 1.0"));
        assertFalse(sent(node.tickAt(9_001)).contains("STOP 1.0"), "once is enough");
        assertTrue(node.replica.toString().contains("regency 0, stopped 1, executed 0, stable 0, waiting 1"));
        node.now = 9_100;
        assertTrue(sent(node.receive(3, TestReplica.status(0, true, 0, 0, 0))).contains("STOP 1.0 >3"));
    }

    @Test
    void anEnvelopeIsForwardedToTheLeaderEarlyAndAgainAfterHalfATimeout() {
        TestReplica node = TestReplica.of(2);
        node.submit("operation");
        assertTrue(sent(node.waitUntil(100)).contains("Forward >0"));
        assertFalse(sent(node.waitUntil(562)).contains("Forward >0"));
        assertTrue(sent(node.waitUntil(563)).contains("Forward >0"));
        assertFalse(sent(node.waitUntil(601)).contains("Forward >0"));
        TestReplica leader = TestReplica.of(0);
        leader.submit("operation");
        assertFalse(sent(leader.tickAt(501)).toString().contains("Forward"));
    }

    /** The replica has asked for another leader, but the others may have no reason to follow. */
    @Test
    void replicaStillForwardsRequestsAfterItSentStop() {
        TestReplica node = TestReplica.of(2);
        node.submit("operation");
        node.waitUntil(1_001);
        assertTrue(sent(node.peersSuspect(1, 3)).contains("STOP 1.0"));
        node.submit("later operation");

        assertFalse(sent(node.waitUntil(1_002)).contains("Forward >0"));
        assertTrue(sent(node.waitUntil(1_501)).contains("Forward >0"));
    }

    @Test
    void aSpentEnvelopeCausesNoSuspicion() {
        TestReplica node = TestReplica.of(2);
        node.submit("spent operation");
        assertFalse(sent(node.waitUntil(1_001)).contains("Suspect"));
        node.submit("operation");
        assertTrue(sent(node.waitUntil(2_002)).contains("Suspect"));
    }

    @Test
    void aForwardedEnvelopeIsValidatedLikeAClientsRequest() {
        TestReplica leader = TestReplica.of(0);
        assertEquals(List.of(), sent(leader.receive(2, new Message.Forward(ByteString.copyFromUtf8("refused")))));
        assertTrue(sent(leader.receive(2, new Message.Forward(ByteString.copyFromUtf8("operation"))))
                .contains("PROPOSE 0.1"));
    }

    @Test
    void aReplicaJoinsTwoStopsButNotOne() {
        TestReplica node = TestReplica.of(2);
        assertEquals(List.of(), sent(node.receive(3, stop(3, 4))));
        assertEquals(List.of("STOP 3.0"), sent(node.receive(1, stop(1, 3))).subList(0, 1));
    }

    @Test
    void invalidStopsChangeNothing() {
        TestReplica node = TestReplica.of(2);
        Slot one = new Slot(0, 1, 0);
        node.receive(3, stop(3, 1));
        assertEquals(List.of(), sent(node.receive(1, new Message.Stop(vote(1, SignedKind.WRITE, one, Digest.ZERO)))));
        assertEquals(
                List.of(),
                sent(node.receive(1, new Message.Stop(vote(1, SignedKind.STOP, new Slot(0, 1, 1), Digest.ZERO)))));
        assertEquals(
                List.of(),
                sent(node.receive(1, new Message.Stop(vote(1, SignedKind.STOP, new Slot(0, 0, 0), Digest.ZERO)))));
        Vote stolen =
                new Vote(SignedKind.STOP, one, Digest.ZERO, 1, stop(3, 1).vote().signature());
        assertEquals(List.of(), sent(node.receive(1, new Message.Stop(stolen))));
        Vote elsewhere = vote(1, SignedKind.STOP, new Slot(1, 1, 0), Digest.ZERO);
        assertEquals(List.of(), sent(node.receive(1, new Message.Stop(elsewhere))));
    }

    @Test
    void theLeadersOwnStopIsJoinedAtOnce() {
        TestReplica node = TestReplica.of(2);
        assertEquals(List.of("STOP 1.0"), sent(node.receive(0, stop(0, 2))));
    }

    @Test
    void aQuorumOfStopsInstallsTheRegencyAndTriggersStopData() {
        TestReplica node = TestReplica.of(2);
        node.receive(3, stop(3, 1));
        List<String> sent = sent(node.receive(0, stop(0, 1)));
        assertEquals(List.of("STOP 1.0", "StopData >1"), sent);
        assertTrue(node.replica.toString().contains("regency 1 not started, stopped 1"));
        assertTrue(sent(node.receive(1, propose(1, 1, ONE))).isEmpty(), "nothing is voted on before it has started");
        node.now = 500;
        assertTrue(
                sent(node.receive(1, TestReplica.status(1, false, 1, 0, 0))).contains("StopData >1"), "says it again");
    }

    @Test
    void aRegencyThatDoesNotStartIsGivenUp() {
        TestReplica node = TestReplica.of(2);
        node.receive(3, stop(3, 1));
        node.receive(0, stop(0, 1));
        assertTrue(node.replica.nextWakeMicros() <= 1_001);
        assertFalse(sent(node.waitUntil(1_000)).contains("Suspect"));
        assertTrue(sent(node.waitUntil(1_001)).contains("Suspect"));
        assertTrue(sent(node.peersSuspect(0, 3)).contains("STOP 2.0"));
    }

    private static TestReplica newLeader() {
        TestReplica node = TestReplica.of(1);
        node.receive(3, stop(3, 1));
        node.receive(2, stop(2, 1));
        return node;
    }

    @Test
    void theNewLeaderSendsSyncOnAQuorumOfStopData() {
        TestReplica node = newLeader();
        assertEquals(List.of(), sent(node.receive(2, new Message.StopData(stopData(2, 1, emptyStopData())))));
        assertEquals(List.of(), sent(node.receive(2, new Message.StopData(stopData(2, 1, emptyStopData())))));
        assertEquals(
                List.of(),
                sent(node.receive(3, new Message.StopData(stopData(3, 2, emptyStopData())))),
                "another regency");
        SignedStopData good = stopData(3, 1, emptyStopData());
        SignedStopData swapped =
                new SignedStopData(good.vote(), MessageCodec.encode(locked()).concat(ByteString.copyFromUtf8("x")));
        assertEquals(List.of(), sent(node.receive(3, new Message.StopData(swapped))));
        StopDataBody false1 =
                new StopDataBody(Optional.empty(), List.of(certificate(SignedKind.ACCEPT, 0, 2, ONE)), List.of());
        assertEquals(List.of(), sent(node.receive(3, new Message.StopData(stopData(3, 1, false1)))));
        assertEquals(
                List.of(),
                sent(node.receive(3, new Message.StopData(good))),
                "the sender of a false one is not read again");
        List<Effect> effects = node.receive(0, new Message.StopData(stopData(0, 1, emptyStopData())));
        assertEquals(List.of("Sync"), sent(effects));
        assertTrue(find(effects, Effect.Append.class).orElseThrow().entry() instanceof LogRecord.Led);
        assertEquals(List.of(), sent(node.receive(3, new Message.StopData(good))), "it has begun");
        assertEquals(List.of("PROPOSE 1.1", "WRITE 1.1"), sent(node.submit("operation")));
    }

    @Test
    void onlyTheNewLeaderCollectsStopData() {
        TestReplica node = TestReplica.of(2);
        node.receive(3, stop(3, 1));
        node.receive(0, stop(0, 1));
        for (int from : new int[] {0, 1, 3}) {
            assertEquals(List.of(), sent(node.receive(from, new Message.StopData(stopData(from, 1, emptyStopData())))));
        }
    }

    @Test
    void theChoiceOfASyncIsVotedOnInTheNewRegency() {
        TestReplica node = TestReplica.of(2);
        node.receive(0, propose(0, 1, ONE));
        Certificate lock = certificate(SignedKind.WRITE, 0, 1, ONE);
        assertEquals(List.of("WRITE 1.1"), sent(node.receive(1, sync(1, locked(lock)))));
        assertTrue(sent(node.receive(1, propose(1, 1, TWO))).isEmpty(), "the leader has no say there");
        node.receive(0, voteMessage(0, SignedKind.WRITE, 1, 1, ONE));
        assertEquals(List.of("ACCEPT 1.1"), sent(node.receiveAndWait(3, voteMessage(3, SignedKind.WRITE, 1, 1, ONE))));
        assertEquals(List.of("WRITE 1.2"), sent(node.receive(1, propose(1, 2, TWO))), "behind the choice it has");
    }

    @Test
    void theBatchOfAChoiceIsFetchedFromItsSigners() {
        TestReplica node = TestReplica.of(2);
        Certificate lock = certificate(SignedKind.WRITE, new Slot(0, 0, 1), ONE.digest(), 0, 1, 3);
        assertEquals(
                List.of("FetchBatch >0", "FetchBatch >1", "FetchBatch >3"),
                sent(node.receive(1, sync(1, locked(lock)))));

        List<String> asked = sent(node.tickAt(200));
        assertEquals(List.of("Status", "FetchBatch >0", "FetchBatch >1", "FetchBatch >3"), asked);
        assertEquals(List.of(), sent(node.receive(3, new Message.FoundBatch(1, TWO))));
        assertEquals(List.of(), sent(node.receive(3, new Message.FoundBatch(2, ONE))));
        assertEquals(List.of("WRITE 1.1"), sent(node.receive(3, new Message.FoundBatch(1, ONE))));
    }

    @Test
    void aGapInTheChoiceIsTheEmptyBatch() {
        TestReplica node = TestReplica.of(2);
        Certificate second = certificate(SignedKind.WRITE, 0, 2, ONE);
        assertEquals(
                List.of("WRITE 1.1", "FetchBatch >0", "FetchBatch >3"), sent(node.receive(1, sync(1, locked(second)))));
    }

    @Test
    void aDecisionInASyncIsAdopted() {
        TestReplica node = TestReplica.of(2);
        node.receive(0, propose(0, 1, ONE));
        List<Effect> effects = node.receive(1, sync(1, locked(certificate(SignedKind.ACCEPT, 0, 1, ONE))));
        assertTrue(find(effects, Effect.Deliver.class).isPresent());
    }

    @Test
    void theExecutedDecisionsOfAStopDataAreAdopted() {
        TestReplica node = TestReplica.of(2);
        node.receive(0, propose(0, 1, ONE));
        StopDataBody body =
                new StopDataBody(Optional.empty(), List.of(certificate(SignedKind.ACCEPT, 0, 1, ONE)), List.of());
        assertTrue(find(node.receive(1, sync(1, body)), Effect.Deliver.class).isPresent());
    }

    /** Leaders change every few seconds, so a replaying replica would otherwise fetch states for ever. */
    @Test
    void aLaterCheckpointInASyncStartsNoStateTransfer() {
        TestReplica node = TestReplica.of(2);
        StopDataBody body =
                new StopDataBody(Optional.of(TestReplica.checkpoint(4, ONE.digest())), List.of(), List.of());
        assertTrue(find(node.receive(1, sync(1, body)), Effect.Behind.class).isEmpty());
    }

    @Test
    void aSyncNeedsAllButFSendersOnceEach() {
        StopDataBody nothing = emptyStopData();
        SignedStopData zero = stopData(0, 1, nothing);
        SignedStopData one = stopData(1, 1, nothing);
        SignedStopData three = stopData(3, 1, nothing);
        refuses(sync(1, zero, one));
        refuses(sync(1, zero, one, one));
        refuses(sync(1, zero, one, three, three));
        refuses(sync(2, zero, one, three));
        refuses(TestReplica.sync(new Slot(0, 1, 1), List.of(zero, one, three)));
        refuses(TestReplica.sync(new Slot(1, 1, 0), List.of(zero, one, three)));
        Message.Sync signed = sync(1, zero, one, three);
        refuses(new Message.Sync(
                TestReplica.vote(
                        3, SignedKind.SYNC, signed.slot(), signed.vote().digest()),
                signed.proofs()));
        refuses(new Message.Sync(signed.vote(), List.of(zero, three, one)));
        SignedStopData stolen = new SignedStopData(
                new Vote(
                        one.vote().kind(),
                        one.vote().slot(),
                        one.vote().digest(),
                        1,
                        zero.vote().signature()),
                one.body());
        refuses(sync(1, zero, stolen, three));
        TestReplica node = TestReplica.of(2);
        node.receive(1, sync(1, zero, one, three));
        assertTrue(node.replica.toString().contains("regency 1, stopped 0"), node.replica.toString());
    }

    private static void refuses(Message.Sync sync) {
        TestReplica node = TestReplica.of(2);
        assertEquals(List.of(), sent(node.receive(1, sync)));
        assertTrue(node.replica.toString().contains("regency 0,"), node.replica.toString());
    }

    @Test
    void aSyncBelowTheStoppedRegencyIsIgnored() {
        TestReplica node = TestReplica.of(2);
        node.receive(3, stop(3, 2));
        node.receive(1, stop(1, 2));
        node.receive(1, sync(1, emptyStopData()));
        assertTrue(node.replica.toString().contains("regency 2 not started"), node.replica.toString());
        node.receive(1, sync(3, emptyStopData()));
        assertTrue(node.replica.toString().contains("regency 3, stopped 2"), node.replica.toString());
        node.receive(1, sync(2, emptyStopData()));
        node.receive(1, sync(3, locked(certificate(SignedKind.WRITE, 0, 1, Batch.EMPTY))));
        assertTrue(node.replica.toString().contains("regency 3, stopped 2"), node.replica.toString());
    }

    /** The new leader may be the only replica that has voted there, and it waits for that sequence's decision. */
    @Test
    void aNewLeaderFillsTheSequencesThatItVotedOnDespiteAnEmptyPool() {
        TestReplica leader = TestReplica.of(1);
        leader.receive(0, propose(0, 2, ONE));
        leader.receive(3, stop(3, 1));
        leader.receive(0, stop(0, 1));
        leader.receive(3, new Message.StopData(stopData(3, 1, emptyStopData())));
        List<Effect> started = leader.receive(2, new Message.StopData(stopData(2, 1, emptyStopData())));
        List<String> sent = sent(started);
        assertTrue(sent.containsAll(List.of("PROPOSE 1.1", "PROPOSE 1.2")), sent.toString());
        assertFalse(sent.contains("PROPOSE 1.3"), sent.toString());
    }

    @Test
    void theSyncIsResentToLaggingPeers() {
        TestReplica node = TestReplica.of(2);
        node.receive(1, sync(1, emptyStopData()));
        node.now = 500;
        assertTrue(sent(node.receive(3, TestReplica.status(0, true, 0, 0, 0))).contains("Sync >3"));
        assertTrue(sent(node.receive(0, TestReplica.status(1, false, 1, 0, 0))).contains("Sync >0"));
        assertFalse(sent(node.receive(1, TestReplica.status(1, true, 1, 0, 0))).contains("Sync >1"));
    }

    @Test
    void anInvalidProposalCostsTheLeaderItsRegencyAndAForgedOneConvictsIt() {
        TestReplica node = TestReplica.of(2);
        List<Effect> invalid = node.receive(0, propose(0, 1, TestReplica.batch("invalid")));
        assertEquals(List.of("STOP 1.0"), sent(invalid));
        assertTrue(find(invalid, Effect.Report.class).isEmpty());
        TestReplica other = TestReplica.of(2);
        List<Effect> forged = other.receive(0, propose(0, 1, TestReplica.batch("x", "forged")));
        Evidence evidence = find(forged, Effect.Report.class).orElseThrow().evidence();
        assertTrue(evidence.isSigned(TestReplica.MEMBERSHIP));
        assertEquals(1, ((Evidence.ForgedEnvelope) evidence).index());
    }

    @Test
    void aStopDataHoldsItsSendersLock() {
        TestReplica node = TestReplica.of(2);
        node.receive(0, propose(0, 1, ONE));
        node.receive(0, voteMessage(0, SignedKind.WRITE, 0, 1, ONE));
        node.receiveAndWait(3, voteMessage(3, SignedKind.WRITE, 0, 1, ONE));
        node.decides(2, TWO);
        node.receive(3, stop(3, 1));
        StopDataBody shown = shown(node.receive(0, stop(0, 1)));
        assertEquals(0, shown.executedSequence());
        assertEquals(
                List.of(SignedKind.WRITE, SignedKind.ACCEPT),
                shown.undecided().stream().map(Certificate::kind).toList());
        assertTrue(shown.provesPast(
                        TestReplica.MEMBERSHIP,
                        TestReplica.SETTINGS.window(),
                        TestReplica.SETTINGS.logLength(),
                        known -> false)
                && shown.provesBeyond(0, TestReplica.MEMBERSHIP));
    }

    @Test
    void aStopDataProvesTheLastWindowOfExecutedSequences() {
        TestReplica node = TestReplica.of(2);
        node.executesUpTo(3, ONE.digest());
        node.receive(3, stop(3, 1));
        StopDataBody shown = shown(node.receive(0, stop(0, 1)));
        assertEquals(
                List.of(2L, 3L),
                shown.executed().stream().map(Certificate::sequence).toList());
        assertEquals(List.of(), shown.undecided());
    }

    private static StopDataBody shown(List<Effect> effects) {
        return effects.stream()
                .filter(Effect.Send.class::isInstance)
                .map(effect -> ((Effect.Send) effect).message())
                .filter(Message.StopData.class::isInstance)
                .map(message -> ((Message.StopData) message).data().body())
                .findFirst()
                .flatMap(MessageCodec::decodeStopData)
                .orElseThrow();
    }
}
