package org.kingcobra.sim.protocol;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.util.List;
import java.util.concurrent.atomic.AtomicLong;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.kingcobra.sim.Simulation;
import org.kingcobra.sim.fault.Behavior;
import org.kingcobra.sim.internal.event.SimEvent;
import org.kingcobra.sim.internal.script.OutageRuns;
import org.kingcobra.sim.internal.script.StarvationRuns;
import org.kingcobra.sim.random.RandomStream;
import org.kingcobra.sim.report.SimReport;
import org.kingcobra.sim.scenario.ClientLoad;
import org.kingcobra.sim.scenario.Scenario;

/** Faulty leaders against the invariants {@code leader-share} and {@code running-time}. */
@Tag("full")
class FaultyLeaderScenariosTest {
    private static final long SECOND_MICROS = 1_000_000;

    private static Scenario base(int replicas, String workload, long seed) {
        return Scenario.DEFAULT.withReplicas(replicas).withWorkload(workload).withSeed(seed);
    }

    /** The workload {@code heavy} keeps the replicas busy, so its victim must answer PINGs while it executes a backlog. */
    @ParameterizedTest
    @CsvSource({"4, heavy, 10, 150", "7, counter, 1, 64"})
    void aCorrectLeaderKeepsItsTurnAlthoughItsPredecessorStarvesIt(
            int replicas, String workload, long seed, int operations) {
        SimReport report =
                Simulation.run(StarvationRuns.of(base(replicas, workload, seed), RandomStream.named(seed, "plan"))
                        .with(new ClientLoad(3, operations, 1, SECOND_MICROS / 4)));

        assertEquals(List.of(), report.violations());
        assertTrue(report.behaviors().containsKey(Behavior.STARVER));
    }

    @Test
    void aLeaderThatKeepsTheReadingsOfAnOutageGainsAtMostNinetySeconds() {
        AtomicLong runningMicros = new AtomicLong();

        SimReport report =
                Simulation.run(OutageRuns.of(base(4, "counter", 1), RandomStream.named(1, "plan")), event -> {
                    if (event instanceof SimEvent.Executed executed && executed.replicaId() == 0) {
                        runningMicros.set(executed.executor().state().agreedTimeMicros()
                                - executed.executor().state().outageMicros());
                    }
                });

        assertEquals(List.of(), report.violations());
        assertTrue(runningMicros.get() > 60 * SECOND_MICROS, "the attack must take place");
    }
}
