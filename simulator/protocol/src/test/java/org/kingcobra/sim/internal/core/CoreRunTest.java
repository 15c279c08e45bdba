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
    /** These seeds save several hundred runs. If the generator changes, the search below still finds their refusals. */
    private static final List<Long> SEEDS_OF_RARE_REFUSALS = List.of(173L, 569L, 672L, 787L);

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

    /** The owner permits its own key just before that key becomes a party's. A recovery would then refuse the key. */
    @Test
    @Tag("full")
    void aKeyThatIsAboutToGovernAPartyGetsNoPermit() {
        clean(
                Scenario.parse(
                        "v2:4:4232690625100033498:core:8.128.1024.4194304.65536.500000.100000.1000000d16777216:1.300.1.0:0:within:none"));
    }

    @Test
    @Tag("full")
    void theActorsMeetEveryRefusalAndTheExecutorFollowsTheModel() {
        Set<String> unfired = new TreeSet<>(
                Stream.of(CoreRefusal.values()).map(CoreRefusal::name).toList());
        for (long seed : SEEDS_OF_RARE_REFUSALS) {
            unfired.removeAll(clean(seed).marks().refusals());
        }
        for (long seed = 0; seed < 1_000 && (seed < 50 || !unfired.isEmpty()); seed++) {
            unfired.removeAll(clean(seed).marks().refusals());
        }

        assertEquals(Set.of(), unfired);
    }
}
