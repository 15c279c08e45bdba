package org.kingcobra.sim.protocol;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.kingcobra.sim.Simulation;
import org.kingcobra.sim.fault.Behavior;
import org.kingcobra.sim.internal.event.Observer;
import org.kingcobra.sim.internal.event.SimEvent;
import org.kingcobra.sim.internal.event.SimEvent.Answered;
import org.kingcobra.sim.internal.event.SimEvent.Signed;
import org.kingcobra.sim.internal.group.CostModel;
import org.kingcobra.sim.report.Mark;
import org.kingcobra.sim.report.SimReport;
import org.kingcobra.sim.scenario.Scenario;
import org.kingcobra.sim.workload.Workloads;

/** Costs, first boots and forged links, each in one short run. */
class DrawsTest {
    private static final String SETTINGS = "4.8.16.1048576.256.1000000.250000.1000000:";

    private static SimReport run(String replay, Observer observer) {
        Scenario scenario = Scenario.parse("v2:4:" + replay);
        SimReport report = Simulation.run(scenario, Workloads.named(scenario.workload()), observer);
        assertEquals(List.of(), report.violations(), scenario::toString);
        return report;
    }

    @Test
    void anAnswerLeavesOnlyWhenItsWorkIsDone() {
        List<Long> lacking = new ArrayList<>();
        run("7:heavy:" + SETTINGS + "1.1.1.0:0:within:none", new Observer() {
            private long dueMicros;

            @Override
            public void on(SimEvent event) {
                if (event instanceof Signed signed) {
                    onSigned(signed);
                } else if (event instanceof Answered answered) {
                    lacking.add(Math.max(0, dueMicros - answered.atMicros()));
                }
            }

            private void onSigned(Signed event) {
                String command = event.envelope().operations().get(0).payload().toStringUtf8();
                long steps = Long.parseLong(command.substring("work".length()).strip());
                assertTrue(steps >= 500_000, "expected a seed with an expensive client");
                dueMicros = event.atMicros() + steps * CostModel.STEP_NANOS / 1_000;
            }
        });

        assertEquals(List.of(0L, 0L), lacking, "its operation, and the one that ends the run");
    }

    /**
     * One envelope here takes longer than the leader timeout. The invariants {@code full-terms} and {@code fair-shares}
     * judge the run.
     */
    @Test
    void expensiveEnvelopesCostNoLeaderItsTerm() {
        SimReport report =
                run("8:heavy:1.3.2.1048576.4.1000000.500000.5000000:1.60.16.62500:0:within:none", event -> {});

        assertTrue(report.virtualMicros() > 1_500_000, "expected a seed with an expensive client");
    }

    @Test
    void emptyFoldersBootOnceAndALostFolderIsRecognized() {
        SimReport report = run(
                "1:counter:" + SETTINGS + "1.6.1.2000000:12000000:within.EMPTY:"
                        + "crash,2,10000000+restart,2,10100000,LOST_DIRECTORY",
                event -> {});

        assertEquals(4, report.marks().count(Mark.FIRST_BOOT_CONFIRMED));
        assertEquals(1, report.marks().count(Mark.LATER_BOOT_RECOGNIZED));
    }

    @Test
    void noReplicaBelievesAForgedLink() {
        SimReport report =
                run("1:counter:" + SETTINGS + "1.4.1.1000000:5000000:within:byz,1,0-ever,FORGED_LINKS", event -> {});

        assertTrue(report.behaviors().getOrDefault(Behavior.FORGED_LINKS, 0L) >= 4, "it has forged too few links");
    }
}
