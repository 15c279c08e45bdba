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
        return clean(Simulation.generate(seed, 4, CoreWorkload.NAME));
    }

    private static SimReport clean(Scenario scenario) {
        SimReport report = Simulation.run(scenario);
        assertEquals(List.of(), report.violations(), () -> "kingcobra sim replay '" + report.scenario() + "'");
        return report;
    }

    @Test
    void aReplayStringRepeatsItsSchedule() {
        Scenario generated = Simulation.generate(1, 4, CoreWorkload.NAME);
        SimReport first = clean(generated.with(generated.load().withOperations(30)));

        assertEquals(
                first.trace(),
                Simulation.run(Scenario.parse(first.scenario().toString())).trace());
        assertNotEquals(first.trace(), clean(first.scenario().withSeed(2)).trace());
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
