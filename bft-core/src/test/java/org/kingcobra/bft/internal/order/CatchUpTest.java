package org.kingcobra.bft.internal.order;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;
import static org.kingcobra.bft.internal.order.TestReplica.ONE;
import static org.kingcobra.bft.internal.order.TestReplica.SETTINGS;
import static org.kingcobra.bft.internal.order.TestReplica.count;
import static org.kingcobra.bft.internal.order.TestReplica.sent;

import com.google.protobuf.ByteString;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.kingcobra.bft.internal.message.Admission;
import org.kingcobra.bft.internal.message.Body;
import org.kingcobra.bft.internal.message.Message;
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
        Message offer = new Message.Have(Body.decisions(1, 8), 2_000);
        assertEquals(List.of("Want >0"), sent(node.receive(0, offer)));
        node.receive(2, offer);
        for (long sequence = 1; sequence <= 3; sequence++) {
            node.decides(sequence, TestReplica.batch("of " + sequence));
            assertFalse(sent(node.waitUntil(node.now + TIMEOUT_MICROS)).contains("Want >2"));
        }
        assertTrue(sent(node.waitUntil(node.now + 8 * TIMEOUT_MICROS)).contains("Want >2"));
    }
}
