package org.kingcobra.bft.internal.order;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;
import static org.kingcobra.bft.internal.order.TestReplica.KEYS;
import static org.kingcobra.bft.internal.order.TestReplica.MEMBERSHIP;
import static org.kingcobra.bft.internal.order.TestReplica.ONE;
import static org.kingcobra.bft.internal.order.TestReplica.TWO;

import com.google.protobuf.ByteString;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import net.jqwik.api.Example;
import net.jqwik.api.ForAll;
import net.jqwik.api.Property;
import org.kingcobra.bft.internal.message.Batch;
import org.kingcobra.bft.internal.message.Incarnation;
import org.kingcobra.bft.internal.message.Message;
import org.kingcobra.bft.internal.message.MessageCodec;
import org.kingcobra.bft.internal.message.SignedKind;
import org.kingcobra.bft.internal.message.Vote;
import org.kingcobra.bft.internal.order.OrderingReplica.Replica;
import org.kingcobra.bft.model.Digest;

/** Replica 1 of 4. The test supplies the messages of the others. */
class OrderingReplicaProperties {
    private static final Batch FORGED = Batch.of(List.of(ByteString.copyFromUtf8("forged")));

    private final OrderingReplica replica = new OrderingReplica(
            new Replica(MEMBERSHIP, 1, KEYS.get(1)),
            OrderSettings.DEFAULT,
            new TestReplica.Trust(),
            Incarnation.first(4));

    @Example
    void aValidProposalIsWrittenThenAcceptedThenDelivered() {
        assertEquals(List.of("WRITE"), votes(propose(ONE)));
        receive(0, voteMessage(0, SignedKind.WRITE, ONE));
        assertEquals(List.of(), votes(receive(2, voteMessage(2, SignedKind.WRITE, ONE))), "it waits for the last vote");
        assertEquals(List.of("ACCEPT"), votes(receive(3, voteMessage(3, SignedKind.WRITE, ONE))));
        receive(0, voteMessage(0, SignedKind.ACCEPT, ONE));
        receive(2, voteMessage(2, SignedKind.ACCEPT, ONE));
        List<Effect> last = receive(3, voteMessage(3, SignedKind.ACCEPT, ONE));
        assertTrue(last.stream()
                .anyMatch(effect -> effect instanceof Effect.Deliver deliver
                        && deliver.decision().isValid(MEMBERSHIP, SignedKind.ACCEPT)
                        && deliver.batch().equals(ONE)));
    }

    @Example
    void aReplicaCountsOnceHoweverOftenItVotes() {
        propose(ONE);
        receive(0, voteMessage(0, SignedKind.WRITE, ONE));
        assertEquals(List.of(), votes(receive(2, voteMessage(0, SignedKind.WRITE, ONE))));
        assertEquals(List.of(), votes(receive(3, forged(3))));
    }

    @Example
    void aLeaderThatProposesTwoValuesIsProvedByzantineLeftAtOnceAndGetsOneVote() {
        propose(ONE);
        List<Effect> effects = propose(TWO);
        assertEquals(List.of("STOP"), votes(effects));
        assertEquals(List.of(0), accused(effects));
    }

    @Example
    void aReplicaThatWritesTwoValuesIsProvedByzantine() {
        propose(ONE);
        receive(2, voteMessage(2, SignedKind.WRITE, ONE));
        assertEquals(List.of(2), accused(receive(2, voteMessage(2, SignedKind.WRITE, TWO))));
    }

    @Example
    void aLeaderThatProposesAForgedEnvelopeIsProvedByzantineAndLeftAtOnce() {
        List<Effect> effects = propose(FORGED);
        assertEquals(List.of("STOP"), votes(effects));
        assertEquals(List.of(0), accused(effects));
    }

    @Example
    void aReplicaThatSentStopVotesNoMoreInItsRegency() {
        receive(2, stop(2, 1));
        assertEquals(List.of("STOP"), votes(receive(3, stop(3, 1))));
        assertEquals(List.of(), votes(propose(ONE)));
    }

    /** Arbitrary bytes from a peer cause no exception and no vote. */
    @Property(tries = 500)
    void noiseChangesNothing(@ForAll byte[] noise) {
        MessageCodec.decode(ByteString.copyFrom(noise))
                .ifPresent(message -> assertEquals(List.of(), votes(receive(0, message))));
    }

    /** A valid message with one flipped bit causes no exception, and no vote for another value. */
    @Property(tries = 500)
    void aChangedBitChangesNothing(@ForAll int at) {
        byte[] bytes = MessageCodec.encode(new Message.Propose(vote(0, SignedKind.PROPOSE, ONE), ONE))
                .toByteArray();
        bytes[Math.floorMod(at >> 3, bytes.length)] ^= (byte) (1 << (at & 7));
        Optional<Message> message = MessageCodec.decode(ByteString.copyFrom(bytes));
        message.ifPresent(changed -> assertEquals(List.of(), votes(receive(0, changed))));
    }

    private List<Effect> receive(int from, Message message) {
        return replica.step(new Event.Received(from, message), 1);
    }

    private List<Effect> propose(Batch batch) {
        return receive(0, new Message.Propose(vote(0, SignedKind.PROPOSE, batch), batch));
    }

    private static Message voteMessage(int from, SignedKind kind, Batch batch) {
        return new Message.VoteMessage(vote(from, kind, batch));
    }

    private static Message forged(int claimed) {
        Vote genuine = vote(0, SignedKind.WRITE, ONE);
        return new Message.VoteMessage(
                new Vote(genuine.kind(), genuine.slot(), genuine.digest(), claimed, genuine.signature()));
    }

    private static Message stop(int from, long regency) {
        return new Message.Stop(
                MEMBERSHIP.sign(from, KEYS.get(from), SignedKind.STOP, MEMBERSHIP.slot(regency, 0), Digest.ZERO));
    }

    private static Vote vote(int from, SignedKind kind, Batch batch) {
        return MEMBERSHIP.sign(from, KEYS.get(from), kind, MEMBERSHIP.slot(0, 1), batch.digest());
    }

    private static List<String> votes(List<Effect> effects) {
        List<String> kinds = new ArrayList<>();
        for (Effect effect : effects) {
            if (effect instanceof Effect.Broadcast sent && sent.message() instanceof Message.VoteMessage cast) {
                kinds.add(cast.vote().kind().name());
            }
            if (effect instanceof Effect.Broadcast sent && sent.message() instanceof Message.Stop) {
                kinds.add("STOP");
            }
        }
        return kinds;
    }

    private static List<Integer> accused(List<Effect> effects) {
        List<Integer> accused = new ArrayList<>();
        for (Effect effect : effects) {
            if (effect instanceof Effect.Report report) {
                assertTrue(report.evidence().isSigned(MEMBERSHIP));
                accused.add(report.evidence().accused());
            }
        }
        return accused;
    }
}
