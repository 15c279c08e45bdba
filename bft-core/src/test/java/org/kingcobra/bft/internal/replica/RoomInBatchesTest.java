package org.kingcobra.bft.internal.replica;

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

/** Clients whose operations find no room behind the long answers to others. */
@Tag("full")
class RoomInBatchesTest {
    private static final OrderSettings SETTINGS = OrderSettings.DEFAULT
            .withWindow(2, 64)
            .withBatchesUpTo(64, 1 << 16)
            .withPendingEnvelopesMax(64)
            .withTimersMicros(500_000, 50_000, 200_000);
    /** So many of these answers leave no room for another. */
    private static final int FULL = Limits.BATCH_ANSWER_BYTES_MAX / Limits.ENVELOPE_RESULT_BYTES_MAX;

    private final Identity victim = Identities.wellKnown("victim");
    private final Bench bench = new Bench(4, SETTINGS);
    private final ByteString asked = bench.envelope(victim, false);

    private List<ByteString> filler(int from, int to) {
        return IntStream.range(from, to)
                .mapToObj(i -> bench.envelope(Identities.wellKnown("filler " + i), true))
                .toList();
    }

    private void start(int from) {
        for (int replicaId = from; replicaId < 4; replicaId++) {
            bench.replicaId(replicaId).start(Durability.MEMORY);
        }
    }

    /** The faulty leader shows signs of life, so that only the leader timeout can end its regency. */
    private void answerPingsFor(long micros) {
        for (long until = bench.nowMicros() + micros; bench.nowMicros() < until; ) {
            bench.pass(1);
            for (int replicaId = 1; replicaId < 4; replicaId++) {
                bench.replicaId(replicaId).node().receive(0, new Message.Pong(), bench.nowMicros());
            }
        }
    }

    private boolean isServed(int replicaId) {
        return bench.replicaId(replicaId).node().host().firstFreeOperation(victim.id()) == 2;
    }

    private void propose(long sequence, List<ByteString> filler) {
        List<ByteString> envelopes = new ArrayList<>(filler);
        envelopes.add(asked);
        Batch batch = Batch.of(envelopes);
        Message proposal = new Message.Propose(
                bench.membership()
                        .sign(0, bench.replica(0), SignedKind.PROPOSE, new Slot(0, 0, sequence), batch.digest()),
                batch);
        for (int replicaId = 1; replicaId < 4; replicaId++) {
            bench.replicaId(replicaId).node().receive(0, proposal, bench.nowMicros());
        }
        bench.settleWithLastVoteWaits();
    }

    @Test
    void aLeaderThatHasAClientOrderedWhereThereIsNoRoomIsLate() {
        start(1);
        bench.submit(asked);
        bench.settle();
        propose(1, filler(0, FULL));
        answerPingsFor(SETTINGS.leaderTimeoutMicros() / 2);
        propose(2, filler(FULL, 2 * FULL));
        for (int replicaId = 1; replicaId < 4; replicaId++) {
            assertEquals(2, bench.replicaId(replicaId).sequence());
            assertEquals(
                    1,
                    bench.replicaId(replicaId).node().holdings().pendingEnvelopes(),
                    "it was ordered twice, and waits");
        }
        assertTrue(!isServed(1));
        answerPingsFor(SETTINGS.leaderTimeoutMicros());
        for (int replicaId = 1; replicaId < 4; replicaId++) {
            assertEquals(new Slot(0, 1, 0), bench.replicaId(replicaId).node().regency());
            assertTrue(isServed(replicaId), bench.replicaId(replicaId).node()::toString);
            assertEquals(0, bench.replicaId(replicaId).node().holdings().pendingEnvelopes());
        }
    }

    @Test
    void theNextLeaderBeginsItsNextBatchWithWhatFoundNoRoom() {
        start(1);
        filler(1, 2 * FULL).forEach(bench::submit);
        bench.submit(asked);
        bench.pass(2 * SETTINGS.leaderTimeoutMicros());
        for (int replicaId = 1; replicaId < 4; replicaId++) {
            assertEquals(new Slot(0, 1, 0), bench.replicaId(replicaId).node().regency());
            assertTrue(isServed(replicaId), bench.replicaId(replicaId).node()::toString);
        }
    }

    @Test
    void nobodySuspectsACorrectLeaderWhoseBatchHadNoRoom() {
        start(0);
        filler(1, 2 * FULL).forEach(bench::submit);
        bench.submit(asked);
        bench.pass(2 * SETTINGS.leaderTimeoutMicros());
        for (int replicaId = 0; replicaId < 4; replicaId++) {
            assertEquals(new Slot(0, 0, 0), bench.replicaId(replicaId).node().regency());
            assertTrue(isServed(replicaId), bench.replicaId(replicaId).node()::toString);
            assertEquals(0, bench.replicaId(replicaId).node().holdings().pendingEnvelopes());
        }
    }
}
