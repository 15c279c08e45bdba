package org.kingcobra.bft.internal.order;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import com.google.protobuf.ByteString;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.Test;
import org.kingcobra.bft.internal.message.Admission;
import org.kingcobra.bft.internal.message.Batch;
import org.kingcobra.bft.internal.message.Incarnation;
import org.kingcobra.bft.internal.message.Message;
import org.kingcobra.bft.internal.message.SignedKind;
import org.kingcobra.bft.model.ClientId;
import org.kingcobra.bft.model.Digest;

/** Envelopes that nobody orders, each under a key of its own, must not keep a client's request out. */
class CrowdedPoolTest {
    private static final OrderSettings SETTINGS = OrderSettings.DEFAULT
            .withWindow(2, 4)
            .withBatchesUpTo(3, 100)
            .withPendingEnvelopesMax(1_024)
            .withTimersMicros(1_000, 100, 200);

    private static OrderingReplica replica(int replicaId) {
        Validation manyClients = new TestReplica.Trust() {
            @Override
            public Applicant admits(ByteString envelope, Digest digest) {
                return Applicant.of(new ClientId(digest.bytes()));
            }
        };
        return new OrderingReplica(
                new OrderingReplica.Replica(TestReplica.MEMBERSHIP, replicaId, TestReplica.KEYS.get(replicaId)),
                SETTINGS,
                manyClients,
                Incarnation.first(4));
    }

    private static ByteString envelope(String text) {
        return ByteString.copyFromUtf8(text);
    }

    private static void forwardMany(int from, OrderingReplica to) {
        for (int i = 0; i < SETTINGS.pendingEnvelopesMax(); i++) {
            to.step(new Event.Received(from, new Message.Forward(envelope(from + "." + i))), 1);
        }
    }

    @Test
    void aLeaderThatFillsAFollowersPoolAndFallsSilentIsReplaced() {
        OrderingReplica follower = replica(1);
        forwardMany(0, follower);

        assertEquals(
                Admission.Outcome.TAKEN, follower.submit(envelope("request"), 2).outcome());
        assertTrue(TestReplica.sent(follower.step(new Event.Tick(), 1_002)).contains("Suspect"));
    }

    @Test
    void forwardedEnvelopesTakeNoCapacityFromClientsAndRunNoTimer() {
        OrderingReplica follower = replica(1);
        forwardMany(3, follower);
        assertEquals(0, follower.pendingEnvelopes());
        assertFalse(TestReplica.sent(follower.step(new Event.Tick(), 1_002)).contains("Suspect"));
    }

    @Test
    void requestsThatTheirClientsHaveGivenUpAreForwardedInTurn() {
        OrderingReplica follower = replica(1);
        for (int i = 0; i < 32; i++) {
            assertEquals(
                    Admission.Outcome.TAKEN,
                    follower.submit(envelope("" + i), 1).outcome());
        }
        // The six oldest are ordered, and no further request comes.
        List<Batch> awaited = List.of(TestReplica.batch("0", "1", "2"), TestReplica.batch("3", "4", "5"));
        for (int sequence = 1; sequence <= awaited.size(); sequence++) {
            Batch batch = awaited.get(sequence - 1);
            Message decided =
                    new Message.Decided(TestReplica.certificate(SignedKind.ACCEPT, 0, sequence, batch), batch);
            follower.step(new Event.Received(0, decided), 600);
            follower.step(new Event.Executed(sequence, Optional.empty(), List.of()), 600);
        }

        assertTrue(follower.step(new Event.Tick(), 1_100)
                .contains(new Effect.Send(0, new Message.Forward(envelope("6")))));
    }
}
