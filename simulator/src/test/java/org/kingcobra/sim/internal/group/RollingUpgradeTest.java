package org.kingcobra.sim.internal.group;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.kingcobra.sim.Simulation;
import org.kingcobra.sim.fault.CrashPoint;
import org.kingcobra.sim.fault.DiskOutcome;
import org.kingcobra.sim.fault.Fault;
import org.kingcobra.sim.fault.FaultPlan;
import org.kingcobra.sim.report.Mark;
import org.kingcobra.sim.report.SimReport;
import org.kingcobra.sim.scenario.Scenario;

class RollingUpgradeTest {
    private static final String PLAIN =
            "v2:4:7:counter:2.4.8.1048576.256.250000.100000.1000000:4.25.4.200000:3000000:within:";

    @Test
    void aReplayStringThatNamesNoFormatMeansTheNewest() {
        String replay = PLAIN + new FaultPlan(List.of());

        assertEquals(
                Scenario.Formats.FORMAT2, Scenario.parse(replay).deployment().formats());
        assertEquals(replay, Scenario.parse(replay).toString());
    }

    @Test
    void replicasAreUpgradedOneByOneUnderLoadAndKeepTheirVotes() {
        List<Fault> faults = new ArrayList<>();
        for (int replicaId = 0; replicaId < 4; replicaId++) {
            long atMicros = 400_000L * (replicaId + 1);
            faults.add(new Fault.Crash(replicaId, atMicros, CrashPoint.AT_ONCE));
            faults.add(new Fault.Restart(replicaId, atMicros + 100_000, DiskOutcome.SYNCED_PREFIX));
        }

        SimReport report =
                Simulation.run(Scenario.parse(PLAIN.replace("within", "within.UPGRADE") + new FaultPlan(faults)));

        assertEquals(List.of(), report.violations());
        assertTrue(report.marks().count(Mark.UPGRADED) >= 2);
        assertEquals(0, report.marks().count(Mark.MEMBERSHIP_CHANGED), "no replica became amnesiac");
    }
}
