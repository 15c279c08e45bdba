package org.kingcobra.sim;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.util.List;
import java.util.Set;
import java.util.stream.LongStream;
import net.jqwik.api.Example;
import org.junit.jupiter.api.Test;
import org.kingcobra.sim.internal.session.Session;
import org.kingcobra.sim.internal.session.Setting;
import org.kingcobra.sim.internal.session.SpecialRun;
import org.kingcobra.sim.jqwik.FaultPlans;
import org.kingcobra.sim.scenario.Scenario;
import org.kingcobra.sim.workload.Workload;
import org.kingcobra.sim.workload.Workloads;

/** The simulator as users have it: with their own workloads, and without ours. */
class OwnWorkloadTest {
    private record Suited(String name, Set<SpecialRun> specialRuns) implements Workload {
        @Override
        public Session begin(Setting setting) {
            throw new UnsupportedOperationException("the test runs no scenario");
        }
    }

    @Test
    void aWorkloadThatIsNotListedMustBePassed() {
        assertEquals(List.of(), Workloads.names());
        var named = assertThrows(IllegalArgumentException.class, () -> Simulation.run(Scenario.DEFAULT));
        var random = assertThrows(IllegalArgumentException.class, () -> Simulation.generate(1, 4));

        assertTrue(named.toString().contains("'counter': pass your workload itself"), named::toString);
        assertTrue(random.toString().contains("at random: pass your workload itself"), random::toString);
    }

    @Test
    void aSpecialRunFollowsTheDeclarationAndNotTheName() {
        assertTrue(hasAnOutage(new Suited("own", Set.of(SpecialRun.OUTAGE))));
        assertFalse(hasAnOutage(new Suited("counter", Set.of())));
    }

    /** No other run has a phase of faults that lasts two minutes. */
    private static boolean hasAnOutage(Workload workload) {
        return LongStream.range(0, 30)
                .anyMatch(seed -> Simulation.generate(seed, 4, workload).healAtMicros() > 120_000_000);
    }

    @Example
    void jqwikGeneratesScenariosWithoutAListedWorkload() {
        assertEquals(7, FaultPlans.among(7).scenarios().sample().replicas());
    }
}
