package org.kingcobra.bft.internal.node.replica;

import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.kingcobra.bft.Durability;
import org.kingcobra.bft.internal.message.Certificate;
import org.kingcobra.bft.internal.message.Membership;
import org.kingcobra.bft.internal.message.Message;
import org.kingcobra.bft.internal.message.SignedKind;
import org.kingcobra.bft.model.Digest;

/** A replica on an old copy of its folder is shown a decision that holds its own ACCEPT. */
class ForgottenVotesTest {
    private final InMemoryGroup group = new InMemoryGroup(4);

    /** The first replicas run and order one batch, as far as they get. Then replica 1 starts again. */
    private ReplicaNode restartedAfterOneBatch(int running) {
        IntStream.range(0, running)
                .forEach(replicaId -> group.replica(replicaId).start(Durability.DURABLE));
        group.ask(1);
        group.replica(1).crash(100);
        group.replica(1).start(Durability.DURABLE);
        return group.replica(1).node();
    }

    private Certificate decision(long sequence, Integer... signers) {
        Digest batch = group.replica(1).sent.stream()
                .filter(Message.VoteMessage.class::isInstance)
                .map(message -> ((Message.VoteMessage) message).vote().digest())
                .findFirst()
                .orElseThrow();
        Membership keys = group.membership();
        return Certificate.of(Stream.of(signers)
                .map(replicaId -> keys.sign(
                        replicaId, group.identity(replicaId), SignedKind.ACCEPT, keys.slot(0, sequence), batch))
                .toList());
    }

    @Test
    void aLoggedAcceptIsNotForgottenButALaterOneIs() {
        ReplicaNode node = restartedAfterOneBatch(4);
        assertFalse(node.hasForgotten(decision(1, 1, 2, 3)));
        assertTrue(node.hasForgotten(decision(2, 1, 2, 3)));
        assertFalse(node.hasForgotten(decision(2, 0, 2, 3)));
    }

    @Test
    void aCopyFromBetweenWriteAndAcceptHasForgottenTheAccept() {
        assertTrue(restartedAfterOneBatch(2).hasForgotten(decision(1, 1, 2, 3)));
    }
}
