package org.kingcobra.cli.sim;

import java.util.EnumSet;
import java.util.Optional;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.LongFunction;
import org.kingcobra.planted.PlantedBug;
import org.kingcobra.planted.SimulatorBridge;
import org.kingcobra.sim.Simulation;
import org.kingcobra.sim.fault.FaultKind;
import org.kingcobra.sim.internal.standalone.ScenarioOption;
import org.kingcobra.sim.scenario.Scenario;

/**
 * Looks for a schedule that shows a planted bug.
 *
 * @param workload its name; empty where each schedule picks one at random
 * @param shrinks false keeps the schedule as it was generated
 */
record PlantedSearch(long seed, int schedulesMax, int threads, Optional<String> workload, boolean shrinks) {
    /**
     * The result of a search.
     *
     * @param schedules the number of schedules needed, including the one that shows the bug
     * @param shownBy empty if the bug was missed
     */
    record Outcome(PlantedBug bug, long schedules, double seconds, Optional<Scenario> shownBy) {}

    /** Searches the schedules that {@code sim run} generates, which know nothing of the bug. */
    Outcome find(PlantedBug bug) {
        return search(bug, generated(bug, workload)::scenario);
    }

    /**
     * Keeps a schedule that still shows the bug. Otherwise it takes turns between that schedule under other seeds,
     * and random schedules of its workload. A change of timing seldom spoils the faults that a bug needs.
     */
    Outcome renew(PlantedBug bug, Scenario stored) {
        Schedules generated = generated(bug, workload.or(() -> Optional.of(stored.workload())));
        return search(bug, number -> {
            if (number == 0) {
                return stored;
            }
            return number % 2 == 1 ? stored.withSeed(Schedules.seed(seed, number)) : generated.scenario(number / 2 - 1);
        });
    }

    private Schedules generated(PlantedBug bug, Optional<String> onlyWorkload) {
        int spareReplicas = bug.needsReconfiguration() ? ScheduleOptions.SPARE_REPLICAS : 0;
        Schedules needed =
                new Schedules(seed, bug.replicas(), EnumSet.allOf(FaultKind.class), onlyWorkload, spareReplicas, 0, "");
        // A workload that creates its own group may show the bug without these options.
        return onlyWorkload.map(needed::suits).orElse(true)
                ? needed
                : new Schedules(seed, ScenarioOption.DEFAULT_REPLICAS, needed.kinds(), onlyWorkload, 0, 0, "");
    }

    private Outcome search(PlantedBug bug, LongFunction<Scenario> candidates) {
        long start = System.nanoTime();
        SimulatorBridge world = PatchedClasses.with(bug);
        AtomicLong first = new AtomicLong(schedulesMax);
        ScheduleWorkers.run(threads, number -> number < first.get(), number -> {
            if (shows(world, candidates.apply(number))) {
                first.accumulateAndGet(number, Math::min);
            }
        });
        double seconds = (System.nanoTime() - start) / (double) TimeUnit.SECONDS.toNanos(1);
        if (first.get() == schedulesMax) {
            return new Outcome(bug, schedulesMax, seconds, Optional.empty());
        }
        Scenario found = candidates.apply(first.get());
        Scenario shrunk = shrinks ? Scenario.parse(world.shrunk(found.toString())) : found;
        return new Outcome(bug, first.get() + 1, seconds, Optional.of(shows(world, shrunk) ? shrunk : found));
    }

    /** A schedule that breaks the product itself shows nothing about a bug planted in it. */
    static boolean shows(SimulatorBridge planted, Scenario scenario) {
        return !planted.violations(scenario.toString()).isEmpty()
                && Simulation.run(scenario).isClean();
    }
}
