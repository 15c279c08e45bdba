package org.kingcobra.bft.internal.order;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;
import static org.kingcobra.bft.internal.order.TestReplica.MEMBERSHIP;
import static org.kingcobra.bft.internal.order.TestReplica.ONE;
import static org.kingcobra.bft.internal.order.TestReplica.TWO;
import static org.kingcobra.bft.internal.order.TestReplica.afterRejoin;
import static org.kingcobra.bft.internal.order.TestReplica.batch;
import static org.kingcobra.bft.internal.order.TestReplica.sent;
import static org.kingcobra.bft.internal.order.TestReplica.vote;

import com.google.protobuf.ByteString;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.TreeMap;
import java.util.stream.IntStream;
import java.util.stream.LongStream;
import org.junit.jupiter.api.Test;
import org.kingcobra.bft.internal.message.Batch;
import org.kingcobra.bft.internal.message.Certificate;
import org.kingcobra.bft.internal.message.Incarnation;
import org.kingcobra.bft.internal.message.Membership;
import org.kingcobra.bft.internal.message.Message;
import org.kingcobra.bft.internal.message.Message.SignedStopData;
import org.kingcobra.bft.internal.message.MessageCodec;
import org.kingcobra.bft.internal.message.Refusal;
import org.kingcobra.bft.internal.message.Roster;
import org.kingcobra.bft.internal.message.SignedKind;
import org.kingcobra.bft.internal.message.Slot;
import org.kingcobra.bft.internal.message.StopDataBody;
import org.kingcobra.bft.model.Digest;

/** Rule 22 at one replica. The leader timeout is 1,000 us, so a leader has 500 us to hand over. */
class LeaderTermTest {
    private static final long TERM = 3_000;
    private static final OrderSettings SETTINGS =
            TestReplica.SETTINGS.withWindow(2, 64).withTermMicros(TERM);
    private static final Roster GENESIS = Roster.genesis(4);
    private static final Roster REJOINED = afterRejoin(GENESIS, 0, TWO.digest(), 3);

    private static TestReplica replica(int me) {
        return new TestReplica(me, Incarnation.first(4), SETTINGS);
    }

    private static List<Effect> executeNext(TestReplica node) {
        long sequence = node.replica.executed() + 1;
        return execute(node, batch("of " + sequence));
    }

    private static List<Effect> execute(TestReplica node, Batch batch) {
        long sequence = node.replica.executed() + 1;
        Slot slot = node.replica.regency().at(sequence);
        node.receive(
                0,
                new Message.Decided(TestReplica.certificate(SignedKind.ACCEPT, slot, batch.digest(), 0, 1, 2), batch));
        return node.executes(sequence);
    }

    private static Message.Sync sync(Slot slot, StopDataBody body) {
        ByteString bytes = MessageCodec.encode(body);
        return TestReplica.sync(
                slot,
                IntStream.range(0, 3)
                        .mapToObj(from ->
                                new SignedStopData(vote(from, SignedKind.STOP_DATA, slot, Digest.of(bytes)), bytes))
                        .toList());
    }

    private static void start(TestReplica node, long membership, long regency) {
        node.receive(0, sync(new Slot(membership, regency, 0), TestReplica.emptyStopData()));
    }

    /** Executes a change at sequence 1, and the last batch of the old membership. */
    private static List<Effect> changeTo(TestReplica node, Roster next) {
        node.decides(1, ONE);
        node.handle(new Event.Executed(1, Optional.of(next), List.of()));
        return execute(node, Batch.EMPTY);
    }

    private static boolean suspects(List<Effect> effects) {
        return sent(effects).contains("Suspect");
    }

    @Test
    void aLeaderHandsOverOnceItsOpenSequencesAreExecuted() {
        TestReplica leader = replica(0);
        executeNext(leader);
        leader.now += TERM;
        assertEquals(List.of("PROPOSE 0.2", "WRITE 0.2"), sent(leader.submit("a")));
        assertEquals(List.of("PROPOSE 0.3", "WRITE 0.3"), sent(leader.submit("b")));
        leader.submit("c");
        assertEquals(List.of(), sent(execute(leader, batch("a"))), "it proposes no more, and waits for sequence 3");
        assertEquals(List.of("STOP 1.0"), sent(execute(leader, batch("b"))));
    }

    @Test
    void aLeaderServesItsWholeTerm() {
        TestReplica leader = replica(0);
        executeNext(leader);
        leader.now += TERM - 1;
        assertEquals(List.of(), sent(executeNext(leader)));
    }

    @Test
    void aTermLastsAtLeastTheLeaderTimeout() {
        TestReplica leader = new TestReplica(0, Incarnation.first(4), SETTINGS.withTermMicros(10));
        executeNext(leader);
        leader.now += 999;
        assertEquals(List.of(), sent(executeNext(leader)));
        leader.now++;
        assertEquals(List.of("STOP 1.0"), sent(executeNext(leader)));
    }

    @Test
    void anIdleGroupStaysQuietAndItsLeaderServesTheNextRequest() {
        for (int me : List.of(0, 2)) {
            TestReplica node = replica(me);
            executeNext(node);
            assertEquals(
                    List.of("Status"),
                    sent(node.waitUntil(5 * TERM)).stream().distinct().toList());
            node.submit("a");
            assertFalse(suspects(node.waitUntil(5 * TERM + 499)));
            assertFalse(suspects(execute(node, batch("a"))));
        }
    }

    @Test
    void aFollowerEndsTheTermOfALeaderThatKeepsProposing() {
        TestReplica follower = replica(3);
        follower.now = 100;
        start(follower, 0, 1);
        follower.now = 100 + TERM;
        assertFalse(suspects(executeNext(follower)));
        follower.now += 499;
        assertFalse(suspects(executeNext(follower)));
        follower.now++;
        assertTrue(suspects(executeNext(follower)));
        assertTrue(sent(follower.peersSuspect(0, 2)).contains("STOP 2.0"));
    }

    @Test
    void aFollowerEndsTheTermOfALeaderThatStallsAndKeepsItsTimeout() {
        TestReplica follower = replica(3);
        executeNext(follower);
        follower.now = TERM;
        follower.submit("a");
        assertFalse(suspects(follower.waitUntil(TERM + 500)));
        assertTrue(suspects(follower.waitUntil(TERM + 501)));
        follower.peersSuspect(1, 2);
        follower.receive(1, TestReplica.stop(1, 1));
        follower.receive(2, TestReplica.stop(2, 1));
        assertEquals(List.of(1L, 0L), counts(follower));
        assertFalse(suspects(follower.waitUntil(TERM + 1_500)));
        assertTrue(suspects(follower.waitUntil(TERM + 1_501)), "the next leader has one timeout, and not two");
    }

    private static List<Long> counts(TestReplica node) {
        return List.of(node.replica.completedTerms(), node.replica.replacedLeaders());
    }

    @Test
    void aFailedLeaderCountsAsReplacedAndItsLaterTurnsDoNotCount() {
        TestReplica follower = replica(3);
        executeNext(follower);
        follower.handle(new Event.Unlinked(0));
        follower.tickAt(2);
        start(follower, 0, 1);
        assertEquals(List.of(0L, 1L), counts(follower));
        follower.receive(1, TestReplica.stop(1, 4));
        follower.receive(2, TestReplica.stop(2, 4));
        assertTrue(suspects(follower.tickAt(3)), "at once, since its link is closed");
        start(follower, 0, 5);
        assertEquals(List.of(1L, 1L), counts(follower));
    }

    @Test
    void aRejoinKeepsTheLeaderAndTheClockOfItsTerm() {
        TestReplica follower = replica(3);
        start(follower, 0, 5);
        follower.now += TERM - 10;
        List<Effect> effects = changeTo(follower, REJOINED);
        assertTrue(effects.contains(new Effect.Broadcast(new Message.Suspect(1, 4))), effects::toString);
        assertEquals(1, follower.replica.leader());
        follower.receive(1, new Message.Suspect(1, 4));
        assertEquals(List.of("STOP 5.0"), sent(follower.receive(2, new Message.Suspect(1, 4))));
        start(follower, 1, 5);
        assertEquals(List.of(0L, 0L), counts(follower));
        follower.now += 10;
        executeNext(follower);
        follower.now += 500;
        assertTrue(suspects(executeNext(follower)));
    }

    /** Otherwise a leader could renew its term at one follower after the other. */
    @Test
    void aLeaderGetsNoNewTermByAStopToOneFollowerAndARejoin() {
        TestReplica follower = replica(3);
        start(follower, 0, 5);
        follower.now += TERM - 10;
        follower.receive(1, TestReplica.stop(1, 6));
        changeTo(follower, REJOINED);
        start(follower, 1, 5);
        follower.now += 10;
        executeNext(follower);
        follower.now += 500;
        assertTrue(suspects(executeNext(follower)));
    }

    @Test
    void theFirstVoterCannotUseTheRegencyThatIsPassedOver() {
        TestReplica follower = replica(3);
        start(follower, 0, 2);
        changeTo(follower, REJOINED);
        Message propose = new Message.Propose(vote(0, SignedKind.PROPOSE, new Slot(1, 0, 3), TWO.digest()), TWO);
        assertEquals(List.of(), sent(follower.receive(0, propose)));
        Message stop = new Message.Stop(vote(0, SignedKind.STOP, new Slot(1, 1, 0), Digest.ZERO));
        assertEquals(List.of(), sent(follower.receive(0, stop)));
    }

    @Test
    void aReplicaThatCarriesARegencyAloneVotesAgainAfterOneTimeout() {
        TestReplica follower = replica(3);
        start(follower, 0, 2);
        changeTo(follower, REJOINED);
        follower.receive(0, new Message.Propose(vote(0, SignedKind.PROPOSE, new Slot(1, 0, 3), TWO.digest()), TWO));
        List<String> sent = sent(follower.waitUntil(1_200));
        assertTrue(
                sent.contains("WRITE 0.3") && sent.stream().noneMatch(words -> words.startsWith("STOP")),
                sent::toString);
        assertEquals(0, follower.replica.leader());
    }

    /** Replica 0 has sent STOP for the carried regency, and replica 2 is silent. So no lower regency can start. */
    @Test
    void aReplicaReturnsToAForgottenRegencyForWhichAPeerWaits() {
        TestReplica follower = replica(3);
        start(follower, 0, 1_000);
        changeTo(follower, REJOINED);
        follower.waitUntil(1_200);
        follower.receive(0, stopAfterRejoin(0, 1_000));
        assertEquals(
                List.of(false, false, true, true, true, true, false, false, true),
                LongStream.rangeClosed(1, 9)
                        .mapToObj(regency -> wants(1_000, follower.receive(1, stopAfterRejoin(1, regency))))
                        .toList(),
                "f+1 leaders in a row get their turn in between");
        assertTrue(sent(follower.receive(1, new Message.Suspect(1, 999))).contains("STOP 1000.0"));
    }

    private static Message stopAfterRejoin(int from, long regency) {
        return new Message.Stop(vote(from, SignedKind.STOP, new Slot(1, regency, 0), Digest.ZERO));
    }

    private static boolean wants(long regency, List<Effect> effects) {
        return effects.contains(new Effect.Broadcast(new Message.Suspect(1, regency - 1)));
    }

    @Test
    void aReplicaWithoutACarriedRegencyFollowsTheHighestThatACorrectOneWants() {
        TestReplica follower = replica(3);
        assertEquals(List.of(), sent(follower.receive(0, new Message.Suspect(0, Long.MAX_VALUE))));
        assertEquals(List.of("Suspect", "STOP 6.0"), sent(follower.receive(1, new Message.Suspect(0, 5))));
    }

    @Test
    void aChangeOfTheEligibleVotersMovesTheLeadAtMostToTheNextOne() {
        List<Membership> all = new ArrayList<>(List.of(MEMBERSHIP));
        for (int skipped = 0; skipped < 4; skipped++) {
            all.add(MEMBERSHIP.of(new Roster(1, 3, GENESIS.incarnations(), 0, List.of(skipped))));
        }
        for (Membership before : all) {
            for (Membership after : all) {
                List<Integer> eligible =
                        IntStream.range(0, 4).mapToObj(after::leader).toList();
                for (long regency = 0; regency < 13; regency++) {
                    int leader = before.leader(regency);
                    long continued = after.continuing(before, regency);
                    assertEquals(eligible.contains(leader) ? leader : (leader + 1) % 4, after.leader(continued));
                    assertTrue(after.continuing(before, regency + 1) >= continued);
                }
            }
        }
    }

    @Test
    void aFollowerVerifiesNoCertificateOfASyncThatItHasDecidedItself() {
        TestReplica follower = replica(3);
        execute(follower, ONE);
        Certificate other = TestReplica.certificate(SignedKind.ACCEPT, 0, 1, ONE);
        int before = follower.signatureChecks;
        follower.receive(1, sync(new Slot(0, 1, 0), new StopDataBody(Optional.empty(), List.of(other), List.of())));
        assertEquals(1, follower.replica.regency().regency());
        assertEquals(1 + 3, follower.signatureChecks - before, "the SYNC and its STOPDATAs");
    }

    /** A lagging follower would refuse a SYNC with that STOPDATA. */
    @Test
    void aLeaderRefusesInvalidSignaturesUnderADecisionThatItKnows() {
        TestReplica leader = replica(1);
        execute(leader, ONE);
        leader.receive(0, TestReplica.stop(0, 1));
        leader.receive(2, TestReplica.stop(2, 1));
        Certificate valid = TestReplica.certificate(SignedKind.ACCEPT, 0, 1, ONE);
        TreeMap<Integer, ByteString> signatures = new TreeMap<>(valid.signatures());
        signatures.put(3, signatures.get(0));
        Certificate invalid = new Certificate(valid.kind(), valid.slot(), valid.digest(), signatures);
        StopDataBody body = new StopDataBody(Optional.empty(), List.of(invalid), List.of());
        leader.receive(3, new Message.StopData(TestReplica.stopData(3, 1, body)));
        assertEquals(Optional.of(Refusal.INVALID_PROOF), leader.replica.refusal());
    }
}
