package org.kingcobra.bft.internal.order;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.kingcobra.bft.internal.order.TestReplica.ONE;
import static org.kingcobra.bft.internal.order.TestReplica.count;
import static org.kingcobra.bft.internal.order.TestReplica.propose;
import static org.kingcobra.bft.internal.order.TestReplica.sent;

import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.Test;
import org.kingcobra.bft.internal.message.Message;
import org.kingcobra.bft.internal.message.Refusal;
import org.kingcobra.bft.internal.message.Roster;
import org.kingcobra.bft.internal.message.SignedKind;
import org.kingcobra.bft.internal.message.Slot;
import org.kingcobra.bft.model.Digest;

/** How deferred checkpoints move the end of one replica's log, with W = 2 and K = 4. */
class DeferredLogTest {
    private static final Digest STATE = Digest.hasher().add(1).digest();

    private final TestReplica node = TestReplica.of(1);

    /** Executes up to a multiple of K, and defers the checkpoint there. */
    private List<Effect> defer(long sequence) {
        node.executesUpTo(sequence - 1, STATE);
        node.decides(sequence, ONE);
        node.executes(sequence);
        return node.handle(new Event.Deferred(sequence));
    }

    private List<Effect> certify(long sequence) {
        return node.receive(0, new Message.StableCheckpoint(TestReplica.checkpoint(sequence, STATE)));
    }

    @Test
    void theLogEndsAWindowAfterTheSecondCheckpointThatIsNotStable() {
        defer(4);
        defer(12);
        node.executesUpTo(18, STATE);
        assertEquals(List.of(), sent(node.receive(0, propose(0, 19, ONE))));
        assertEquals(Optional.of(Refusal.OUTSIDE_THE_LOG), node.replica.refusal());

        certify(8);
        assertEquals(22, node.replica.logEnd());
        assertEquals(List.of("WRITE 0.19"), sent(node.receive(0, propose(0, 19, ONE))));
    }

    @Test
    void aReplicaThatHasDeferredACertifiedCheckpointHasDiverged() {
        defer(4);
        assertEquals(1, count(certify(4), Effect.Diverged.class));

        node.handle(new Event.Restored(TestReplica.checkpoint(4, STATE), Roster.genesis(4), Optional.empty()));
        assertFalse(node.replica.isDiverged());
        assertEquals(14, node.replica.logEnd());
    }

    @Test
    void aReplicaThatDefersACertifiedCheckpointHasDiverged() {
        for (int signer : List.of(0, 2, 3)) {
            node.receive(
                    signer,
                    new Message.Checkpoint(TestReplica.vote(signer, SignedKind.CHECKPOINT, new Slot(0, 0, 4), STATE)));
        }
        assertEquals(1, count(defer(4), Effect.Diverged.class));
    }
}
