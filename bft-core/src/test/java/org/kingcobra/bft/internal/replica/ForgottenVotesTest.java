package org.kingcobra.bft.internal.replica;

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
    private final Bench bench = new Bench(4);

    /** The first replicas run and order one batch, as far as they get. Then replica 1 starts again. */
    private ReplicaNode restartedAfterOneBatch(int running) {
        IntStream.range(0, running)
                .forEach(replicaId -> bench.replicaId(replicaId).start(Durability.DURABLE));
        bench.ask(1);
        bench.replicaId(1).crash(100);
        bench.replicaId(1).start(Durability.DURABLE);
        return bench.replicaId(1).node();
    }

    private Certificate decision(long sequence, Integer... signers) {
        Digest batch = bench.replicaId(1).said.stream()
                .filter(Message.VoteMessage.class::isInstance)
                .map(message -> ((Message.VoteMessage) message).vote().digest())
                .findFirst()
                .orElseThrow();
        Membership keys = bench.membership();
        return Certificate.of(Stream.of(signers)
                .map(replicaId -> keys.sign(
                        replicaId, bench.replica(replicaId), SignedKind.ACCEPT, keys.slot(0, sequence), batch))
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
