package org.kingcobra.bft.internal.order;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;
import static org.kingcobra.bft.internal.order.TestReplica.ONE;
import static org.kingcobra.bft.internal.order.TestReplica.SETTINGS;
import static org.kingcobra.bft.internal.order.TestReplica.count;
import static org.kingcobra.bft.internal.order.TestReplica.sent;

import com.google.protobuf.ByteString;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.OptionalLong;
import org.junit.jupiter.api.Test;
import org.kingcobra.bft.internal.message.Admission;
import org.kingcobra.bft.internal.message.Message;
import org.kingcobra.bft.internal.message.MessageBodyId;
import org.kingcobra.bft.internal.message.SignedKind;
import org.kingcobra.bft.model.Digest;

/** A lagging replica's choice between its peers' logs and a state transfer, and the traffic that it is spared. */
class CatchUpTest {
    private static final Digest STATE = Digest.hasher().add(1).digest();
    private static final long HEAD = 1_000;
    private static final long TIMEOUT_MICROS = SETTINGS.leaderTimeoutMicros();

    private final TestReplica node = TestReplica.of(1);
    private int lastPeer;
    private Message lastStatus = TestReplica.status(0, true, 0, 0, 0);

    private void serves(int peer, long first) {
        lastPeer = peer;
        lastStatus = new Message.Status(0, 0, true, 0, HEAD, HEAD, 0, first, false);
        node.receive(peer, lastStatus);
    }

    private boolean fetchesOnACertificate() {
        Message ahead = new Message.StableCheckpoint(TestReplica.checkpoint(HEAD, STATE));
        return count(node.receive(3, ahead), Effect.Behind.class) > 0;
    }

    private boolean fetchesWithin(long timeouts) {
        long fetches = 0;
        for (long i = 0; i < timeouts; i++) {
            node.now += TIMEOUT_MICROS;
            fetches += count(node.receive(lastPeer, lastStatus), Effect.Behind.class);
        }
        return fetches > 0;
    }

    private void replaysOneBatch() {
        long next = node.replica.executed() + 1;
        node.executesUpTo(next, STATE);
        node.receive(0, new Message.StableCheckpoint(TestReplica.checkpoint(next - next % 4, STATE)));
    }

    @Test
    void aReplicaFetchesAStateAtOnceIfNoPeerHasItsNextBatch() {
        List.of(0, 2, 3).forEach(peer -> serves(peer, 2));
        assertTrue(fetchesOnACertificate());
    }

    @Test
    void aFaultyPeerCannotCauseAStateTransferWhileTheOthersSupplyBatches() {
        serves(0, 1);
        serves(2, 1);
        serves(3, HEAD);
        for (int i = 0; i < CatchUp.DOUBTED_TIMEOUTS_MAX; i++) {
            assertFalse(fetchesOnACertificate() || fetchesWithin(CatchUp.DOUBTED_TIMEOUTS + 1));
            replaysOneBatch();
        }
    }

    @Test
    void aLoneSourceThatWithholdsTheBatchDelaysTheTransferBriefly() {
        serves(0, 1);
        serves(2, HEAD);
        serves(3, HEAD);
        assertFalse(fetchesOnACertificate() || fetchesWithin(CatchUp.DOUBTED_TIMEOUTS - 1));
        assertTrue(fetchesWithin(2));
    }

    @Test
    void aLoneSourceThatDripsBatchesDelaysTheTransferByABoundedTime() {
        serves(0, 1);
        serves(2, HEAD);
        serves(3, HEAD);
        assertFalse(fetchesOnACertificate());
        for (int i = 1; i < CatchUp.DOUBTED_TIMEOUTS_MAX; i++) {
            assertFalse(fetchesWithin(1));
            replaysOneBatch();
        }
        assertTrue(fetchesWithin(2));
    }

    @Test
    void aReplicaFetchesAStateIfItsSourcesSupplyNothingForLong() {
        List.of(0, 2, 3).forEach(peer -> serves(peer, 1));
        assertFalse(fetchesOnACertificate() || fetchesWithin(CatchUp.STALLED_TIMEOUTS - 1));
        assertTrue(fetchesWithin(2));
    }

    @Test
    void aNetworkOutageDuringAReplayCausesNoTransfer() {
        List.of(0, 2, 3).forEach(peer -> serves(peer, 1));
        assertFalse(fetchesOnACertificate());
        node.now += 100 * TIMEOUT_MICROS;
        assertFalse(fetchesWithin(1) || fetchesOnACertificate());
    }

    @Test
    void aReplicaThatIsFarBehindRefusesRequestsAndSaysSo() {
        ByteString envelope = ByteString.copyFromUtf8("request");
        serves(3, 1);
        assertEquals(
                Admission.Outcome.TAKEN, node.replica.submit(envelope, node.now).outcome());
        serves(2, 1);
        assertEquals(Admission.busy(Admission.CATCHING_UP), node.replica.submit(envelope, node.now));
        assertTrue(node.handle(new Event.Linked(0)).stream()
                .anyMatch(effect -> effect instanceof Effect.Send send
                        && send.message() instanceof Message.Status status
                        && status.isFarBehind()));
    }

    @Test
    void aPeerThatIsFarBehindGetsNoProposalsOrVotes() {
        Message vote = TestReplica.voteMessage(1, SignedKind.WRITE, 0, 1, ONE);
        node.receive(3, new Message.Status(0, 0, true, 0, 0, 0, 0, 1, true));
        assertFalse(node.replica.isOfUse(vote, 3) || node.replica.isOfUse(TestReplica.propose(1, 1, ONE), 3));
        assertTrue(node.replica.isOfUse(vote, 2) && node.replica.isOfUse(TestReplica.stop(1, 1), 3));
        node.receive(3, TestReplica.status(0, true, 0, 0, 0));
        assertTrue(node.replica.isOfUse(vote, 3));
    }

    @Test
    void aRunOfDecisionsThatKeepsArrivingIsNotPulledFromASecondPeer() {
        Message offer = new Message.Have(MessageBodyId.decisions(1, 8), 2_000);
        assertEquals(List.of("Want >0"), sent(node.receive(0, offer)));
        node.receive(2, offer);
        for (long sequence = 1; sequence <= 3; sequence++) {
            node.decides(sequence, TestReplica.batch("of " + sequence));
            assertFalse(sent(node.waitUntil(node.now + TIMEOUT_MICROS)).contains("Want >2"));
        }
        assertTrue(sent(node.waitUntil(node.now + 8 * TIMEOUT_MICROS)).contains("Want >2"));
    }

    @Test
    void anotherLaggardLendsNoTrustToASourceThatDrips() {
        serves(0, 1);
        serves(3, HEAD);
        assertFalse(fetchesOnACertificate());
        boolean fetches = false;
        for (int i = 0; i <= CatchUp.DOUBTED_TIMEOUTS_MAX && !fetches; i++) {
            node.receive(2, new Message.Status(0, 0, true, 0, node.replica.executed() + 1, 0, 0, 1, true));
            fetches = fetchesWithin(1);
            replaysOneBatch();
        }
        assertTrue(fetches);
    }

    @Test
    void aReplicaThatIsFarBehindAsksForDecisionsInEachBusyPeriod() {
        List.of(0, 2, 3).forEach(peer -> serves(peer, 1));
        List<Effect> effects = node.waitUntil(node.now + 10 * SETTINGS.statusMicros());
        assertEquals(10, sent(effects).stream().filter("Status"::equals).count());
    }

    /** Peer 0 offers all decisions, is asked for those of the log, and delivers some at once. */
    private void beginsEndlessRun(int decisions) {
        Message offer = new Message.Have(MessageBodyId.decisions(1, HEAD), 2_000);
        assertEquals(List.of("Want >0"), sent(node.receive(0, offer)));
        node.receive(0, offer);
        for (long sequence = 1; sequence <= decisions; sequence++) {
            node.decides(sequence, TestReplica.batch("x".repeat(90)));
        }
    }

    @Test
    void aRunEarnsNoTimeBeyondTheSizeOfOneBody() {
        beginsEndlessRun(9);
        node.receive(2, new Message.Have(MessageBodyId.decisions(10, 10), 100));
        assertTrue(sent(node.waitUntil(node.now + 8 * TIMEOUT_MICROS)).contains("Want >2"));
    }

    @Test
    void aStandingOfferOfASlowPeerWaitsForTheOffersOfTheOthersAfterEachRun() {
        beginsEndlessRun(1);
        node.waitUntil(node.now + 3 * TIMEOUT_MICROS);
        List<Effect> effects = new ArrayList<>();
        for (long sequence = 2; sequence <= 10; sequence++) {
            node.decides(sequence, TestReplica.batch("of " + sequence));
        }
        for (long sequence = 1; sequence <= 10; sequence++) {
            effects.addAll(sequence % 4 == 0 ? node.executes(sequence, STATE) : node.executes(sequence));
        }
        effects.addAll(node.receive(0, new Message.StableCheckpoint(TestReplica.checkpoint(8, STATE))));
        for (long sequence = 11; sequence <= 13; sequence++) {
            effects.addAll(node.receive(2, new Message.Have(MessageBodyId.decisions(sequence, sequence), 100)));
            effects.addAll(node.decides(sequence, TestReplica.batch("of " + sequence)));
        }
        assertEquals(
                List.of("Want >2", "Want >2", "Want >2"),
                sent(effects).stream().filter(text -> text.startsWith("Want")).toList());
    }

    @Test
    void anOfferOfAnEnvelopeMakesTheLeaderReadNoDisk() {
        TestReplica leader = TestReplica.of(0);
        leader.executesUpTo(4, STATE);
        leader.receive(2, new Message.StableCheckpoint(TestReplica.checkpoint(4, STATE)));
        List<Long> reads = new ArrayList<>();
        leader.replica.serveFrom(new DecisionLog() {
            @Override
            public long firstSequence() {
                return 1;
            }

            @Override
            public OptionalLong batchBytes(long sequence) {
                return OptionalLong.of(1);
            }

            @Override
            public Optional<Message.Decided> read(long sequence) {
                reads.add(sequence);
                return Optional.empty();
            }

            @Override
            public void retain(Demand demand) {}
        });
        leader.receive(3, new Message.Have(new MessageBodyId(MessageBodyId.Kind.FORWARD, 0, STATE), 100));
        assertEquals(List.of(), reads);
    }

    @Test
    void extremeNumbersInAStatusOrAnOfferStopNoReplica() {
        node.executesUpTo(6, STATE);
        node.receive(2, new Message.StableCheckpoint(TestReplica.checkpoint(4, STATE)));
        List<Long> numbers = List.of(Long.MIN_VALUE, -1L, 0L, 5L, Long.MAX_VALUE - 1, Long.MAX_VALUE);
        for (long one : numbers) {
            for (long other : numbers) {
                node.now += SETTINGS.statusMicros();
                node.receive(3, new Message.Status(0, 0, true, 0, one, other, other, one, true));
                node.receive(3, new Message.Want(MessageBodyId.decisions(one, other)));
                node.receive(3, new Message.Have(MessageBodyId.decisions(one, other), Integer.MAX_VALUE));
                node.replica.trimDecisions(0, 0);
            }
        }
        node.executesUpTo(7, STATE);
        assertEquals(7, node.replica.executed());
    }
}
