package org.kingcobra.bft.internal.replica;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;

import java.util.List;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.kingcobra.bft.Durability;

/** Four replicas with K = 4 and L = 10. After the first checkpoint, the next one is due every 48 batches. */
class DeferredCheckpointsTest {
    private static final long SECOND_MICROS = 1_000_000;

    private final Bench bench = new Bench(4, Bench.SETTINGS.withDeferralBytesMax(100 << 10));
    private final Bench.Seat fourth = bench.replicaId(3);

    @BeforeEach
    void startAll() {
        for (int number = 0; number < 4; number++) {
            bench.replicaId(number).start(Durability.DURABLE);
        }
    }

    private void assertLevel(long sequence, long stable) {
        for (int number = 0; number < 4; number++) {
            Bench.Seat replicaId = bench.replicaId(number);
            assertEquals(sequence, replicaId.sequence(), replicaId.node()::toString);
            assertEquals(stable, replicaId.node().order().orElseThrow().stableSequence(), replicaId.node()::toString);
            assertEquals(bench.replicaId(0).chainHead(), replicaId.chainHead());
        }
    }

    @Test
    void aGroupThatLosesPowerReplaysALongLogAndKeepsItsSchedule() {
        bench.ask(80);
        for (int number = 0; number < 4; number++) {
            bench.replicaId(number).crash(0);
        }
        startAll();
        bench.pass(3 * SECOND_MICROS);
        bench.ask(21);

        assertLevel(101, 100);
        assertEquals(List.of(4L, 52L, 100L), fourth.stable);
        assertEquals(List.of(), fourth.diverged);
        assertFalse(fourth.node().isLaterIncarnation());
    }

    @Test
    void aReplicaThatFetchesAStateAdoptsItsSchedule() {
        fourth.isCutOff = true;
        bench.ask(70);
        fourth.isCutOff = false;
        bench.pass(SECOND_MICROS);
        bench.ask(31);

        assertLevel(101, 100);
        assertEquals(List.of(52L), fourth.restored);
        assertEquals(List.of(), fourth.diverged);
    }

    /** An answer ends with the peer's log, so the peer has to ask again without its status timer. */
    @Test
    void aLaggingReplicaFetchesSeveralLogLengthsWithoutWaitingBetweenThem() {
        bench.ask(5);
        fourth.isCutOff = true;
        bench.ask(45);
        fourth.isCutOff = false;
        fourth.node().linked(0, bench.nowMicros());
        bench.replicaId(0).node().linked(3, bench.nowMicros());
        bench.settle();

        assertLevel(50, 4);
    }

    @Test
    void aDivergedReplicaIsRepairedAtTheNextCheckpoint() {
        bench.ask(5);
        fourth.miscounts = true;
        bench.ask(1);
        fourth.miscounts = false;
        bench.ask(47);
        bench.pass(SECOND_MICROS);

        assertEquals(List.of(52L), fourth.diverged);
        assertLevel(53, 52);
    }
}
