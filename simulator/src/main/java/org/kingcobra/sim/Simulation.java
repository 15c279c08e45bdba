package org.kingcobra.sim;

import java.util.List;
import org.kingcobra.bft.Durability;
import org.kingcobra.sim.check.InvariantId;
import org.kingcobra.sim.fault.FaultPlan;
import org.kingcobra.sim.internal.event.Observer;
import org.kingcobra.sim.internal.plan.PlanGenerator;
import org.kingcobra.sim.internal.plan.SwarmParameters;
import org.kingcobra.sim.internal.script.FaultFreeRuns;
import org.kingcobra.sim.internal.script.OutageRuns;
import org.kingcobra.sim.internal.script.SimRun;
import org.kingcobra.sim.internal.script.SlowDiskRuns;
import org.kingcobra.sim.internal.script.StarvationRuns;
import org.kingcobra.sim.internal.session.SpecialRun;
import org.kingcobra.sim.internal.shrink.Shrinker;
import org.kingcobra.sim.internal.standalone.ScenarioOption;
import org.kingcobra.sim.internal.standalone.StandaloneWorkload;
import org.kingcobra.sim.random.RandomStream;
import org.kingcobra.sim.report.SimReport;
import org.kingcobra.sim.scenario.ClientLoad;
import org.kingcobra.sim.scenario.Geography;
import org.kingcobra.sim.scenario.Scenario;
import org.kingcobra.sim.scenario.Scenario.Deployment;
import org.kingcobra.sim.workload.Workload;
import org.kingcobra.sim.workload.Workloads;

/**
 * Generates and runs scenarios. In a first phase the planned faults happen. Then all faults end, and within a bound of
 * virtual time every correct client must get its replies and all correct replicas must converge. Equal scenarios give
 * equal reports.
 */
public final class Simulation {

    /** The number of clock readings during the phase of faults. */
    private static final int READINGS_WHERE_TIME_IS_NEEDED = 10;

    private static final int ROUND_TRIPS_PER_TIMEOUT = 3;

    /** Ordering takes up to two round trips, and clock readings may use half of the group's capacity. */
    private static final int ROUND_TRIPS_PER_READING = 4;

    private static final int ONE_IN_SIGNS_FOR_REAL = 100;
    private static final int ONE_IN_HAS_EMPTY_FOLDERS = 4;
    private static final int ONE_IN_STARVES = 4;
    private static final int ONE_IN_HAS_OUTAGE = 5;

    /** In a third of the schedules, several instances share each client's key. */
    private static final List<Integer> INSTANCES = List.of(1, 1, 1, 1, 2, 3);

    private Simulation() {}

    /**
     * Generates the scenario of a seed, with a random one of the {@linkplain Workloads named workloads}.
     *
     * @throws IllegalArgumentException if the number of replicas is out of range, or the class path lists no workload
     */
    public static Scenario generate(long seed, int replicas) {
        return generate(seed, replicas, Workloads.draw(RandomStream.named(seed, "workload")));
    }

    /**
     * As {@link #generate(long, int)}, with a workload by its name.
     *
     * @throws IllegalArgumentException if no workload has this name
     */
    public static Scenario generate(long seed, int replicas, String workloadName) {
        return StandaloneWorkload.named(workloadName)
                .map(own -> own.withFaults(Scenario.DEFAULT
                        .withReplicas(replicas)
                        .withSeed(seed)
                        .withWorkload(workloadName)
                        .with(new ClientLoad(1, own.length(), 1, 0))))
                .orElseGet(() -> generate(seed, replicas, Workloads.named(workloadName)));
    }

    /** As {@link #generate(long, int)}, for a workload of the caller's own. */
    public static Scenario generate(long seed, int replicas, Workload workload) {
        return generate(seed, replicas, workload, Geography.NONE);
    }

    /**
     * As {@link #generate(long, int, Workload)}, in a geography. The leader timeout is at least three round trips, and
     * the phase of faults grows with it. Clock readings are so rare that they leave capacity for the clients.
     */
    public static Scenario generate(long seed, int replicas, Workload workload, Geography geography) {
        RandomStream random = RandomStream.named(seed, "scenario");
        SwarmParameters swarm =
                SwarmParameters.draw(random, replicas, ROUND_TRIPS_PER_TIMEOUT * geography.roundTripMicrosMax());

        FaultPlan plan = PlanGenerator.generate(random, swarm);
        plan = PlanGenerator.withExcesses(RandomStream.named(seed, "excesses"), swarm, plan);
        if (workload.specialRuns().contains(SpecialRun.ROTTING_PAGES)) {
            plan = PlanGenerator.withRot(RandomStream.named(seed, "rot"), swarm, plan);
        }
        Scenario generated = Scenario.DEFAULT
                .withReplicas(replicas)
                .withSeed(seed)
                .withWorkload(workload.name())
                .with(swarm.settings()
                        .with(SwarmParameters.shortcuts(RandomStream.named(seed, "shortcuts")))
                        .withDeferralBytesMax(SwarmParameters.deferralBytesMax(RandomStream.named(seed, "checkpoints")))
                        .withPingTimeoutMicros(swarm.pingTimeoutMicros(RandomStream.named(seed, "failover")))
                        .withTermMicros(swarm.termMicros(RandomStream.named(seed, "term"))))
                .with(load(random, swarm, RandomStream.named(seed, "stretch").pick(List.of(1, 1, workload.stretch())))
                        .withInstances(RandomStream.named(seed, "instances").pick(INSTANCES)))
                .healingAt(swarm.healAtMicros())
                .with(plan)
                .with(deployment(RandomStream.named(seed, "deployment"), swarm, workload, geography));
        if (generated.deployment().hasEmptyFolders()) {
            generated = generated.with(PlanGenerator.withOldCopies(RandomStream.named(seed, "copies"), plan));
        }
        RandomStream disk = RandomStream.named(seed, "slow disk");
        if (geography.isNone() && SlowDiskRuns.suits(generated, workload) && disk.below(8) == 0) {
            return SlowDiskRuns.of(generated, disk);
        }
        RandomStream leaders = RandomStream.named(seed, "faulty leaders");
        if (geography.isNone() && StarvationRuns.suits(generated, workload) && leaders.below(ONE_IN_STARVES) == 0) {
            return StarvationRuns.of(generated, leaders);
        } else if (geography.isNone()
                && OutageRuns.suits(generated, workload)
                && leaders.below(ONE_IN_HAS_OUTAGE) == 0) {
            return OutageRuns.of(generated, leaders);
        }
        return workload.isHeavy() && RandomStream.named(seed, "calm").below(2) == 0
                ? FaultFreeRuns.of(generated)
                : generated;
    }

    /** Makes the last replicas of a scenario spare. The group then grows by them and shrinks again. */
    public static Scenario reconfiguring(Scenario scenario, int spareReplicas) {
        return scenario.with(scenario.deployment().withSpareReplicas(spareReplicas));
    }

    /**
     * Generates a deployment. Clock readings cost messages and real signatures cost time, so most runs have neither.
     */
    private static Deployment deployment(
            RandomStream random, SwarmParameters swarm, Workload workload, Geography geography) {
        Durability durability = random.pick(List.of(
                Durability.DURABLE, Durability.DURABLE, Durability.DURABLE, Durability.ASYNC, Durability.MEMORY));
        long rarely = swarm.healAtMicros() / 3;
        long clockMicros = random.pick(List.of(0L, 0L, 0L, 0L, rarely, rarely / 2));
        long often = swarm.healAtMicros() / READINGS_WHERE_TIME_IS_NEEDED;
        long periodMicros = workload.needsTime() ? often : clockMicros;
        // A random batch may hold a single reading. Where time is needed, clocks may run so fast that each reading ends
        // the lifetime of all envelopes in flight, so an operation must also fit between the readings of two replicas.
        long leastMicros = ROUND_TRIPS_PER_READING
                * geography.roundTripMicrosMax()
                * swarm.replicas()
                / (workload.needsTime() ? 1 : swarm.settings().window());
        return new Deployment(
                workload.switchesRelease() ? Durability.DURABLE : durability, // A switch restarts all replicas.
                periodMicros == 0 ? 0 : Math.max(periodMicros, leastMicros),
                random.below(ONE_IN_SIGNS_FOR_REAL) == 0,
                0,
                0,
                random.below(ONE_IN_HAS_EMPTY_FOLDERS) == 0 && !workload.isUpgraded() && !workload.switchesRelease(),
                geography);
    }

    private static ClientLoad load(RandomStream random, SwarmParameters swarm, int stretch) {
        int perEnvelope = random.pick(List.of(4, 8, 10, 16));
        int envelopes = 2 * swarm.operationsPerClient() / (perEnvelope + 1) + 1;
        return new ClientLoad(
                swarm.clients(), swarm.operationsPerClient(), perEnvelope, stretch * swarm.healAtMicros() / envelopes);
    }

    /**
     * Runs a scenario with the workload that it names.
     *
     * @throws IllegalArgumentException if no workload has this name, or it would ignore a part of the scenario
     */
    public static SimReport run(Scenario scenario) {
        return run(scenario, event -> {});
    }

    /** As {@link #run(Scenario)}, and passes each event to an observer. A workload with a group of its own has no events. */
    public static SimReport run(Scenario scenario, Observer observer) {
        StandaloneWorkload.checkSupports(scenario.workload(), ScenarioOption.setIn(scenario));
        return StandaloneWorkload.named(scenario.workload())
                .map(own -> own.run(scenario))
                .orElseGet(() -> run(scenario, Workloads.named(scenario.workload()), observer));
    }

    /** Runs a scenario with a workload of the caller's own, resized to the scenario's load. */
    public static SimReport run(Scenario scenario, Workload workload) {
        return run(scenario, workload, event -> {});
    }

    /** As {@link #run(Scenario, Workload)}, and passes each event of the run to an observer. */
    public static SimReport run(Scenario scenario, Workload workload, Observer observer) {
        workload.checkServices();
        return new SimRun(scenario, workload, SimRun.TestOptions.NONE).run(observer);
    }

    /**
     * Searches for a smaller scenario that violates the report's first invariant.
     *
     * @param failing a report with at least one violation
     * @param runs the most runs that the search may take
     */
    public static Scenario shrink(SimReport failing, int runs) {
        InvariantId invariant = failing.violations().get(0).invariant();
        return Shrinker.shrink(
                failing.scenario(),
                scenario ->
                        run(scenario).violations().stream().anyMatch(violation -> violation.invariant() == invariant),
                runs);
    }
}
