package org.kingcobra.cli.sim;

import java.util.EnumSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.ConcurrentSkipListMap;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLong;
import org.kingcobra.cli.UsageException;
import org.kingcobra.planted.PlantedBug;
import org.kingcobra.planted.World;
import org.kingcobra.sim.Simulation;
import org.kingcobra.sim.fault.FaultKind;
import org.kingcobra.sim.scenario.Scenario;

/**
 * Looks for a bug with the schedules that {@code sim run} draws, which know nothing of it.
 *
 * @param workload its name; empty where each schedule draws one
 */
record PlantedSearch(long seed, int schedulesMax, int threads, Optional<String> workload) {
    /**
     * The result of a search.
     *
     * @param schedules the number of schedules needed, including the one that shows the bug
     * @param what the first violated invariant, with its message
     * @param shrunk the replay string of the shrunk schedule; empty if the bug was missed
     */
    record Outcome(
            PlantedBug bug, boolean found, long schedules, double seconds, int faults, String what, String shrunk) {
        static Outcome missed(PlantedBug bug, long schedules, double seconds) {
            return new Outcome(bug, false, schedules, seconds, 0, "", "");
        }
    }

    /** @param shrinks false keeps the schedule as it was drawn */
    Outcome find(PlantedBug bug, boolean shrinks) throws UsageException {
        long start = System.nanoTime();
        World world = PatchedClasses.with(bug);
        ConcurrentSkipListMap<Long, List<String>> hits = new ConcurrentSkipListMap<>();
        AtomicLong lowest = new AtomicLong(schedulesMax);
        int spareReplicas = bug.needsReconfiguration() ? ScheduleOptions.SPARE_REPLICAS : 0;
        Schedules drawn =
                new Schedules(seed, bug.replicas(), EnumSet.allOf(FaultKind.class), workload, spareReplicas, 0);
        ScheduleWorkers.run(threads, number -> number < lowest.get(), number -> {
            String replay = drawn.scenario(number).toString();
            List<String> violations = world.violations(replay);
            if (!violations.isEmpty() && isCleanAsShipped(replay)) {
                hits.put(number, List.of(replay, violations.get(0)));
                lowest.accumulateAndGet(number, Math::min);
            }
        });
        double seconds = (System.nanoTime() - start) / (double) TimeUnit.SECONDS.toNanos(1);
        Map.Entry<Long, List<String>> first = hits.firstEntry();
        if (first == null) {
            return Outcome.missed(bug, schedulesMax, seconds);
        }
        List<String> violated = first.getValue();
        String shrunk = shrinks ? world.shrunk(violated.get(0)) : violated.get(0);
        return new Outcome(bug, true, first.getKey() + 1, seconds, world.faults(shrunk), violated.get(1), shrunk);
    }

    /** A schedule that breaks the product itself shows nothing about a bug planted in it. */
    private static boolean isCleanAsShipped(String replay) {
        return Simulation.run(Scenario.parse(replay)).isClean();
    }
}
