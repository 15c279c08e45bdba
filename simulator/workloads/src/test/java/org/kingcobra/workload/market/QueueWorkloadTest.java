package org.kingcobra.workload.market;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.kingcobra.sim.Simulation;
import org.kingcobra.sim.report.SimReport;
import org.kingcobra.sim.scenario.Scenario;
import org.kingcobra.workload.market.ActivityCounts.Kind;

/** The invariants say little unless the workload reaches each feature of queues and topics. */
class QueueWorkloadTest {
    private static final int SEEDS_MAX = 8;

    @Test
    @Tag("full")
    void fourClientsReachBatchesDeadLettersRetentionTheWorkerLateRetriesAndBothSidesOfARight() {
        ActivityCounts tally = new ActivityCounts();
        for (int seed = 0; seed < SEEDS_MAX && !hasReachedAll(tally); seed++) {
            String text = "v2:4:" + seed + ":queues:4.128.64.1048576.1024.1000000.250000.1000000:4.300.4.40000"
                    + ":0:within.clock40000:none";
            SimReport report = Simulation.run(Scenario.parse(text), new QueueWorkload(tally));
            assertEquals(List.of(), report.violations(), text);
        }
        assertTrue(hasReachedAll(tally), tally::toString);
    }

    private static boolean hasReachedAll(ActivityCounts tally) {
        return Stream.of(
                        Kind.CLAIMED_BATCHES,
                        Kind.ACKNOWLEDGMENTS,
                        Kind.DEAD_LETTERS,
                        Kind.HANDLED_ITEMS,
                        Kind.LATE_COMMANDS,
                        Kind.ANSWERED_JOBS,
                        Kind.LATE_ANSWERS,
                        Kind.HANDLED_MESSAGES,
                        Kind.EXPIRED_MESSAGES,
                        Kind.LATE_RETRIES,
                        Kind.DENIALS,
                        Kind.GRANTED_USES)
                .allMatch(kind -> tally.of(kind) > 0);
    }
}
