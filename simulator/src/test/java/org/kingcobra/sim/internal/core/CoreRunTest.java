package org.kingcobra.sim.internal.core;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNotEquals;

import java.util.List;
import java.util.Set;
import java.util.TreeSet;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.kingcobra.sim.Simulation;
import org.kingcobra.sim.internal.model.CoreRefusal;
import org.kingcobra.sim.report.SimReport;
import org.kingcobra.sim.scenario.Scenario;

/** The planted bugs show that these schedules can fail. */
class CoreRunTest {
    private static SimReport clean(long seed) {
        SimReport report = Simulation.run(Simulation.generate(seed, 4, CoreWorkload.NAME));
        assertEquals(List.of(), report.violations(), () -> "kingcobra sim replay '" + report.scenario() + "'");
        return report;
    }

    @Test
    void aReplayStringRepeatsItsSchedule() {
        SimReport first = clean(1);

        assertEquals(
                first.trace(),
                Simulation.run(Scenario.parse(first.scenario().toString())).trace());
        assertNotEquals(first.trace(), clean(2).trace());
    }

    @Test
    @Tag("full")
    void theActorsMeetEveryRefusalAndTheExecutorFollowsTheModel() {
        Set<String> unfired = new TreeSet<>(
                Stream.of(CoreRefusal.values()).map(CoreRefusal::name).toList());
        for (long seed = 0; seed < 1_000 && (seed < 50 || !unfired.isEmpty()); seed++) {
            unfired.removeAll(clean(seed).marks().refusals());
        }

        assertEquals(Set.of(), unfired);
    }
}
