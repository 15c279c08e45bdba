package org.kingcobra.sim.protocol;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.util.List;
import java.util.concurrent.atomic.AtomicInteger;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;
import org.kingcobra.bft.internal.order.OrderSettings;
import org.kingcobra.sim.Simulation;
import org.kingcobra.sim.fault.Behavior;
import org.kingcobra.sim.report.Mark;
import org.kingcobra.sim.report.SimReport;
import org.kingcobra.sim.scenario.Scenario;
import org.kingcobra.testing.ShareOfTries;

/** Attempts to keep clients waiting. */
class LivenessScenariosTest {
    private static final int SEEDS = 4;
    private static final long SOON_MICROS = 5_000_000;

    static List<Behavior> uselessBehaviors() {
        return ShareOfTries.of(List.of(
                Behavior.SILENT,
                Behavior.SILENT_LEADER,
                Behavior.CENSOR,
                Behavior.FORGER,
                Behavior.TWIN_PROPOSALS,
                Behavior.INVALID_SIGNATURES));
    }

    @ParameterizedTest
    @MethodSource("uselessBehaviors")
    @Attack("L2")
    @Tag("scaled")
    void aLeaderThatIsOfNoUseIsReplacedSoon(Behavior behavior) {
        int replaced = 0;
        for (int seed = 0; seed < TestCluster.seeds(SEEDS); seed++) {
            TestCluster cluster = TestCluster.of(seed, 4).behaviors(0, behavior).run();
            assertTrue(cluster.nowMicros() < SOON_MICROS, "it took " + cluster.nowMicros() + " us: " + cluster);
            cluster.settle().holds().misbehaved(behavior);
            replaced += cluster.leader(1) != 0 ? 1 : 0;
        }
        assertTrue(replaced > 0, "one that deceives too few peers is of use"); // It still leads.
    }

    @Test
    @Attack("L2")
    @Tag("full")
    @Tag("scaled")
    void aRowOfUselessLeadersIsReplaced() {
        for (int seed = 0; seed < TestCluster.seeds(SEEDS); seed++) {
            TestCluster cluster = TestCluster.of(seed, 7)
                    .behaviors(0, Behavior.SILENT_LEADER)
                    .behaviors(1, Behavior.FALSE_SYNC, Behavior.CENSOR)
                    .survives();
            assertTrue(cluster.regency(2) >= 2, () -> "one of them leads still: " + cluster);
        }
    }

    @Test
    @Attack("L23")
    @Tag("nightly")
    void aDeadReplicaDoesNotSlowClientsDown() {
        TestCluster whole = new TestCluster(1, new TestCluster.Size(4, 4, 250)).survives();
        TestCluster withoutOne =
                new TestCluster(1, new TestCluster.Size(4, 4, 250)).crash(3, 0).run();
        assertTrue(
                withoutOne.nowMicros() < 2 * (whole.nowMicros() - TestCluster.SETTLING_MICROS),
                "with a dead replica " + withoutOne.nowMicros() + " us");
        withoutOne.settle().holds();
    }

    @Test
    @Attack("L6")
    void aFloodOfOperationsAtTheLeaderAloneBringsNobodyDown() {
        OrderSettings small = OrderSettings.DEFAULT
                .withWindow(4, 8)
                .withDeferralBytesMax(0)
                .withBatchesUpTo(16, 1 << 20)
                .withPendingEnvelopesMax(32)
                .withTimersMicros(200_000, 50_000, 500_000);
        TestCluster cluster = new TestCluster(1, TestCluster.Size.of(4), small);
        AtomicInteger mostPending = new AtomicInteger();
        for (int number = 1; number <= 200; number++) {
            long operation = number;
            cluster.at(20L * number, () -> {
                cluster.rogues().request(0, cluster.rogues().envelope(3, operation, "flood " + operation));
                mostPending.accumulateAndGet(cluster.pending(0), Math::max);
            });
        }
        cluster.survives();
        assertEquals(small.pendingEnvelopesMax(), mostPending.get(), "the pool was never full");
    }

    @Test
    @Attack("L9")
    @Tag("scaled")
    void aCopyOfAnOperationThatComesAfterItsExecutionMovesNoLeader() {
        for (int seed = 0; seed < TestCluster.seeds(SEEDS); seed++) {
            TestCluster cluster = TestCluster.of(seed, 4);
            for (int number = 1; number <= 10; number++) {
                long operation = number;
                long at = 5_000L * number;
                cluster.at(
                        at,
                        () -> cluster.rogues()
                                .request(cluster.rogues().envelope(3, operation, "operation " + operation)));
                cluster.at(
                        at + 30_000,
                        () -> cluster.rogues()
                                .request(2, cluster.rogues().envelope(3, operation, "operation " + operation)));
            }
            cluster.survives();
            assertEquals(1, cluster.rogues().granted(1, "operation 10"));
            assertFalse(cluster.hasStopped(2), cluster.toString());
        }
    }

    @Test
    @Attack("L5")
    void aCrashOfTheLeaderWithNothingPendingIsNoticedByTheNextOperation() {
        TestCluster cluster = TestCluster.of(1, 4).run();
        cluster.settle();
        cluster.crash(0, cluster.nowMicros() + 1);
        cluster.at(
                cluster.nowMicros() + 60_000_000,
                () -> cluster.rogues().request(cluster.rogues().envelope(3, 1, "late")));
        cluster.settleFor(120_000_000).holds();
        assertEquals(1, cluster.rogues().granted(1, "late"));
    }

    @Test
    @Attack("L9")
    @Tag("scaled")
    void aRestoredReplicaDoesNotWaitForOperationsThatItsStateHolds() {
        for (int seed = 0; seed < TestCluster.seeds(SEEDS); seed++) {
            TestCluster cluster = new TestCluster(seed, new TestCluster.Size(4, 4, 48));
            cluster.reach(20_000, 2_000_000, (from, to) -> from >= 4 || to >= 4 || (from != 3 && to != 3));
            cluster.run().settleAt(2_000_000).holds();
            assertTrue(cluster.restored(3) > 0, () -> "it was given no state: " + cluster);
            assertEquals(0, cluster.pending(3), cluster.toString());
        }
    }

    @Test
    @Attack("L18")
    @Tag("scaled")
    void aLeaderThatIsAsSlowAsItMayBeStillServes() {
        for (int seed = 0; seed < TestCluster.seeds(SEEDS); seed++) {
            TestCluster idle = new TestCluster(seed, new TestCluster.Size(4, 1, 5)).behaviors(0, Behavior.SLOW_LEADER);
            assertEquals(
                    0, idle.survives().misbehaved(Behavior.SLOW_LEADER).regency(1), () -> "it was in time: " + idle);
            // One batch cannot hold the envelopes of all these clients.
            TestCluster busy =
                    new TestCluster(seed, new TestCluster.Size(4, 24, 10)).behaviors(0, Behavior.SLOW_LEADER);
            assertEquals(1, busy.survives().regency(1), () -> "some waited for two of its batches: " + busy);
        }
    }

    @Test
    @Attack("L5")
    @Tag("scaled")
    void faultyClocksMoveAgreedTimeNoFurtherThanACorrectOneShows() {
        String replay = "v2:4:1:counter:4.8.16.1048576.1024.200000.50000.500000:4.25.3.20000:2000000:within.clock20000:"
                + "byz,1,0-ever,FALSE_TIME+skew,0,100000-900000,400000,700000+skew,2,300000-1500000,-400000,0"
                + "+pause,3,500000-1200000+links,0-ever,100,1000,10000,0,0";
        for (int seed = 0; seed < TestCluster.seeds(SEEDS); seed++) {
            SimReport report = Simulation.run(Scenario.parse(replay).withSeed(seed));
            assertEquals(List.of(), report.violations(), "seed " + seed);
            assertTrue(report.marks().has(Mark.TIME_AGREED));
            assertTrue(report.behaviors().containsKey(Behavior.FALSE_TIME), "no clock has misbehaved");
        }
    }

    /** The fault is real, also after the replicas have spent many operation numbers on true readings. */
    @Test
    @Tag("full")
    void moreThanFFalseClocksMoveAgreedTime() {
        SimReport report = Simulation.run(Scenario.parse(
                "v2:4:2:counter:4.8.16.1048576.1024.200000.50000.500000:4.25.1.100000:2000000:beyond.clock20000:"
                        + "byz,1,1200000-ever,FALSE_TIME+byz,2,1200000-ever,FALSE_TIME"));
        String violations = report.violations().toString();
        assertTrue(violations.contains("agreed time is " + (1L << 53)), violations);
    }

    @Test
    @Attack("L5")
    @Tag("scaled")
    @Tag("nightly")
    void readingsOfClocksThatAreCenturiesOffConvinceNobody() {
        for (int seed = 0; seed < TestCluster.seeds(SEEDS); seed++) {
            TestCluster cluster = TestCluster.of(seed, 4)
                    .behaviors(2, Behavior.FALSE_TIME)
                    .survives()
                    .misbehaved(Behavior.FALSE_TIME);
            assertEquals(0, cluster.latestTimeMicros(), "agreed time before f+1 replicas have reported theirs");
        }
    }

    @Test
    @Tag("full")
    void aFloodingPeerIsPausedAndTheGroupGoesOn() {
        SimReport report = Simulation.run(
                Scenario.parse(
                        "v2:4:1:counter:4.8.16.1048576.1024.200000.50000.500000:2.10.5.200000:1000000:within:byz,0,0-ever,FLOODER"));
        assertEquals(List.of(), report.violations());
        assertTrue(report.marks().has(Mark.PEER_PAUSED));
    }
}
