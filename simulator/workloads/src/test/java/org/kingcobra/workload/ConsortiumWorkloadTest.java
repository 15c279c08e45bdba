package org.kingcobra.workload;

import static org.junit.jupiter.api.Assertions.assertEquals;

import java.util.EnumSet;
import java.util.List;
import java.util.Set;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.kingcobra.bft.CoreStatus;
import org.kingcobra.sim.Simulation;
import org.kingcobra.sim.report.SimReport;
import org.kingcobra.sim.scenario.Scenario;
import org.kingcobra.workload.consortium.ConsortiumWorkload;

class ConsortiumWorkloadTest {
    private static Scenario scenarioOf(long seed) {
        return Simulation.generate(seed, 4, ConsortiumWorkload.NAME);
    }

    @Test
    @Tag("full")
    void aFewLivesMeetEachLimitAndViolateNothing() {
        Set<CoreStatus> missing = EnumSet.of(
                CoreStatus.AHEAD,
                CoreStatus.TOO_MUCH_WORK,
                CoreStatus.STORAGE_QUOTA_EXHAUSTED,
                CoreStatus.INDEX_NOT_READY,
                CoreStatus.NOT_A_READER,
                CoreStatus.KEY_TOO_LONG,
                CoreStatus.CLIENT_NOT_PERMITTED);
        for (long seed = 0; seed < 3 || (seed < 20 && !missing.isEmpty()); seed++) {
            SimReport report = Simulation.run(scenarioOf(seed));
            assertEquals(List.of(), report.violations(), report.scenario()::toString);
            missing.removeIf(status -> report.marks().refusals().contains(status.name()));
        }
        assertEquals(Set.of(), missing);
    }

    /** The backup of this schedule has more tile files than all replicas serve in one second. */
    @Test
    @Tag("full")
    void aBackupWaitsUntilIdleReplicasRenewTheirQuotas() {
        assertEquals(List.of(), Simulation.run(scenarioOf(5934766354773991916L)).violations());
    }

    @Test
    @Tag("full")
    void aShortRunReplaysExactlyAlthoughItUsesRealFiles() {
        Scenario scenario = scenarioOf(100).with(scenarioOf(100).load().withOperations(1));
        SimReport first = Simulation.run(scenario);

        assertEquals(List.of(), first.violations(), scenario::toString);
        assertEquals(
                first.trace(),
                Simulation.run(Scenario.parse(scenario.toString())).trace());
    }
}
