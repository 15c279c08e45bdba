package org.kingcobra.sim.protocol;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.util.List;
import java.util.stream.LongStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;
import org.kingcobra.sim.Simulation;
import org.kingcobra.sim.fault.Behavior;
import org.kingcobra.sim.internal.script.SimRun;
import org.kingcobra.sim.report.Mark;
import org.kingcobra.sim.report.SimReport;
import org.kingcobra.sim.scenario.Scenario;
import org.kingcobra.testing.ShareOfTries;

/** Attempts to make clients read stale or invented values. */
class ReadScenariosTest {
    /** Replica 1 misbehaves; replica 3 hears no other replica for a while, and answers clients all the same. */
    private static final String FAULTY_AND_LAGGING =
            "v2:4:1:register:4.8.16.1048576.1024.200000.50000.500000:4.25.3.10000:2000000:within:byz,1,0-ever,"
                    + "STALE+oneway,100000-1500000,0.1.2,3+links,0-ever,100,1000,0,0,0";

    private static final int SEEDS = 10;

    static List<String> behaviors() {
        return ShareOfTries.of(List.of("STALE", "FALSE_REPLIES", "EVASIVE_REPLIES"));
    }

    @ParameterizedTest
    @MethodSource("behaviors")
    @Attack("L18")
    @Tag("scaled")
    void equalAnswersOfAFaultyReplicaAndALaggardAreNotRead(String behavior) {
        for (int seed = 0; seed < TestCluster.seeds(SEEDS); seed++) {
            SimReport report = run(FAULTY_AND_LAGGING.replace("STALE", behavior), seed);
            assertTrue(report.marks().count(Mark.READ_FAST) >= 10, "fast reads of seed " + seed);
            assertTrue(report.marks().count(Mark.READ_ASKED_ALL) > 0, "no runner has failed with seed " + seed);
            assertTrue(
                    report.behaviors().containsKey(Behavior.valueOf(behavior)),
                    "nobody has misbehaved with seed " + seed);
        }
    }

    @Test
    @Attack("L18")
    @Tag("scaled")
    void aReadIsOrderedIfNoQuorumAnswersItsFastForm() {
        String oneDeadOneCutOff = FAULTY_AND_LAGGING.replace("STALE", "SILENT").replace("oneway,", "part,");
        String parted = oneDeadOneCutOff.replace("0.1.2,3+", "0.1.2.4.5.6.7/3+");
        // With a short timeout, an ordered read expires before the partition ends.
        long[] seeds = LongStream.iterate(0, seed -> seed + 1)
                .filter(seed -> !SimRun.hasShortTimeouts(seed))
                .limit(TestCluster.seeds(SEEDS))
                .toArray();
        for (long seed : seeds) {
            assertTrue(run(parted, seed).marks().count(Mark.READ_IN_ORDER) > 0, "ordered reads of seed " + seed);
        }
    }

    private static SimReport run(String replay, long seed) {
        SimReport report = Simulation.run(Scenario.parse(replay).withSeed(seed));
        assertEquals(List.of(), report.violations(), () -> report.scenario().toString());
        return report;
    }
}
