package org.kingcobra.bft.internal.node.replica;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;

import java.util.List;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.kingcobra.bft.Durability;

/** Four replicas with K = 4 and L = 10. After the first checkpoint, the next one is due every 48 batches. */
class DeferredCheckpointsTest {
    private static final long SECOND_MICROS = 1_000_000;

    private final InMemoryGroup group = new InMemoryGroup(4, InMemoryGroup.SETTINGS.withDeferralBytesMax(100 << 10));
    private final InMemoryGroup.Node fourth = group.replica(3);

    @BeforeEach
    void startAll() {
        for (int number = 0; number < 4; number++) {
            group.replica(number).start(Durability.DURABLE);
        }
    }

    private void assertLevel(long sequence, long stable) {
        for (int number = 0; number < 4; number++) {
            InMemoryGroup.Node replica = group.replica(number);
            assertEquals(sequence, replica.sequence(), replica.node()::toString);
            assertEquals(stable, replica.node().order().orElseThrow().stableSequence(), replica.node()::toString);
            assertEquals(group.replica(0).chainHead(), replica.chainHead());
        }
    }

    @Test
    void aGroupThatLosesPowerReplaysALongLogAndKeepsItsSchedule() {
        group.ask(80);
        for (int number = 0; number < 4; number++) {
            group.replica(number).crash(0);
        }
        startAll();
        group.pass(3 * SECOND_MICROS);
        group.ask(21);

        assertLevel(101, 100);
        assertEquals(List.of(4L, 52L, 100L), fourth.stable);
        assertEquals(List.of(), fourth.diverged);
        assertFalse(fourth.node().isLaterIncarnation());
    }

    @Test
    void aReplicaThatFetchesAStateAdoptsItsSchedule() {
        fourth.isCutOff = true;
        group.ask(70);
        fourth.isCutOff = false;
        group.pass(SECOND_MICROS);
        group.ask(31);

        assertLevel(101, 100);
        assertEquals(List.of(52L), fourth.restored);
        assertEquals(List.of(), fourth.diverged);
    }

    /** An answer ends with the peer's log, so the peer has to ask again without its status timer. */
    @Test
    void aLaggingReplicaFetchesSeveralLogLengthsWithoutWaitingBetweenThem() {
        group.ask(5);
        fourth.isCutOff = true;
        group.ask(45);
        fourth.isCutOff = false;
        fourth.node().linked(0, group.nowMicros());
        group.replica(0).node().linked(3, group.nowMicros());
        group.settle();

        assertLevel(50, 4);
    }

    @Test
    void aDivergedReplicaIsRepairedAtTheNextCheckpoint() {
        group.ask(5);
        fourth.miscounts = true;
        group.ask(1);
        fourth.miscounts = false;
        group.ask(47);
        group.pass(SECOND_MICROS);

        assertEquals(List.of(52L), fourth.diverged);
        assertLevel(53, 52);
    }
}
