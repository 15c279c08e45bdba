package org.kingcobra.bft.internal.node.replica;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import com.google.protobuf.ByteString;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.kingcobra.bft.Durability;
import org.kingcobra.bft.Identities;
import org.kingcobra.bft.internal.message.Batch;
import org.kingcobra.bft.internal.message.Message;
import org.kingcobra.bft.internal.message.SignedKind;
import org.kingcobra.bft.internal.message.Slot;
import org.kingcobra.bft.internal.order.OrderSettings;
import org.kingcobra.bft.model.Identity;
import org.kingcobra.bft.model.Limits;

/** Clients whose operations do not fit into a batch after the long answers to others. */
@Tag("full")
class FullBatchTest {
    private static final OrderSettings SETTINGS = OrderSettings.DEFAULT
            .withWindow(2, 64)
            .withBatchesUpTo(64, 1 << 16)
            .withPendingEnvelopesMax(64)
            .withTimersMicros(500_000, 50_000, 200_000);
    /** This number of long answers fills a batch. */
    private static final int FULL = Limits.BATCH_ANSWER_BYTES_MAX / Limits.ENVELOPE_RESULT_BYTES_MAX;

    private final Identity victim = Identities.wellKnown("victim");
    private final InMemoryGroup group = new InMemoryGroup(4, SETTINGS);
    private final ByteString asked = group.envelope(victim, false);

    private List<ByteString> filler(int from, int to) {
        return IntStream.range(from, to)
                .mapToObj(i -> group.envelope(Identities.wellKnown("filler " + i), true))
                .toList();
    }

    private void start(int from) {
        for (int replicaId = from; replicaId < 4; replicaId++) {
            group.replica(replicaId).start(Durability.MEMORY);
        }
    }

    /** The faulty leader answers PINGs, so that only the leader timeout can end its regency. */
    private void answerPingsFor(long micros) {
        for (long until = group.nowMicros() + micros; group.nowMicros() < until; ) {
            group.pass(1);
            for (int replicaId = 1; replicaId < 4; replicaId++) {
                group.replica(replicaId).node().receive(0, new Message.Pong(), group.nowMicros());
            }
        }
    }

    private boolean isServed(int replicaId) {
        return group.replica(replicaId).node().executor().state().firstFreeOperation(victim.id()) == 2;
    }

    private void propose(long sequence, List<ByteString> filler) {
        List<ByteString> envelopes = new ArrayList<>(filler);
        envelopes.add(asked);
        Batch batch = Batch.of(envelopes);
        Message proposal = new Message.Propose(
                group.membership()
                        .sign(0, group.identity(0), SignedKind.PROPOSE, new Slot(0, 0, sequence), batch.digest()),
                batch);
        for (int replicaId = 1; replicaId < 4; replicaId++) {
            group.replica(replicaId).node().receive(0, proposal, group.nowMicros());
        }
        group.settleWithLastVoteWaits();
    }

    @Test
    void aLeaderThatOrdersAClientOnlyInFullBatchesIsLate() {
        start(1);
        group.submit(asked);
        group.settle();
        propose(1, filler(0, FULL));
        answerPingsFor(SETTINGS.leaderTimeoutMicros() / 2);
        propose(2, filler(FULL, 2 * FULL));
        for (int replicaId = 1; replicaId < 4; replicaId++) {
            assertEquals(2, group.replica(replicaId).sequence());
            assertEquals(
                    1,
                    group.replica(replicaId).node().holdings().pendingEnvelopes(),
                    "it was ordered twice, and waits");
        }
        assertTrue(!isServed(1));
        answerPingsFor(SETTINGS.leaderTimeoutMicros());
        for (int replicaId = 1; replicaId < 4; replicaId++) {
            assertEquals(new Slot(0, 1, 0), group.replica(replicaId).node().regency());
            assertTrue(isServed(replicaId), group.replica(replicaId).node()::toString);
            assertEquals(0, group.replica(replicaId).node().holdings().pendingEnvelopes());
        }
    }

    @Test
    void theNextLeaderBeginsItsBatchWithTheUnfinishedEnvelope() {
        start(1);
        filler(1, 2 * FULL).forEach(group::submit);
        group.submit(asked);
        group.pass(2 * SETTINGS.leaderTimeoutMicros());
        for (int replicaId = 1; replicaId < 4; replicaId++) {
            assertEquals(new Slot(0, 1, 0), group.replica(replicaId).node().regency());
            assertTrue(isServed(replicaId), group.replica(replicaId).node()::toString);
        }
    }

    @Test
    void aCorrectLeaderIsNotSuspectedForAFullBatch() {
        start(0);
        filler(1, 2 * FULL).forEach(group::submit);
        group.submit(asked);
        group.pass(2 * SETTINGS.leaderTimeoutMicros());
        for (int replicaId = 0; replicaId < 4; replicaId++) {
            assertEquals(new Slot(0, 0, 0), group.replica(replicaId).node().regency());
            assertTrue(isServed(replicaId), group.replica(replicaId).node()::toString);
            assertEquals(0, group.replica(replicaId).node().holdings().pendingEnvelopes());
        }
    }
}
