package org.kingcobra.cli.sim;

import com.google.common.collect.ImmutableSortedSet;
import java.util.EnumSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import org.kingcobra.bft.model.GroupSize;
import org.kingcobra.sim.Simulation;
import org.kingcobra.sim.fault.Fault;
import org.kingcobra.sim.fault.FaultKind;
import org.kingcobra.sim.fault.FaultPlan;
import org.kingcobra.sim.internal.check.StateComparison.Determinism;
import org.kingcobra.sim.internal.core.CoreWorkload;
import org.kingcobra.sim.internal.standalone.StandaloneWorkload;
import org.kingcobra.sim.internal.start.AccidentsWorkload;
import org.kingcobra.sim.random.RandomStream;
import org.kingcobra.sim.report.SimReport;
import org.kingcobra.sim.scenario.Geography;
import org.kingcobra.sim.scenario.Scenario;
import org.kingcobra.sim.workload.Workloads;
import org.kingcobra.workload.consortium.ConsortiumWorkload;

/**
 * The schedules of the default generator. Each depends only on the seed and its number, not on the thread that runs it.
 *
 * @param kinds faults of other kinds are left out
 * @param workload its name; empty where each schedule draws one. Without spare replicas and standbys, each schedule then
 *     draws its kind too
 * @param spareReplicas by how many replicas the group grows and shrinks again
 * @param standbys how many standbys the group has beside its replicas
 * @param geography a text for {@link Geography#of}. With one, no workload is drawn that brings its own group
 */
record Schedules(
        long seed,
        int replicas,
        Set<FaultKind> kinds,
        Optional<String> workload,
        int spareReplicas,
        int standbys,
        String geography) {
    /** One in this many schedules runs twice, and must produce the same trace (I14). */
    private static final int TWICE_EVERY = 256;

    /** The names that {@code --workload} takes. */
    static final ImmutableSortedSet<String> WORKLOADS = ImmutableSortedSet.<String>naturalOrder()
            .addAll(Workloads.names())
            .addAll(StandaloneWorkload.ALL.keySet())
            .build();

    /** Of this many schedules, one has an upgrade, one has standbys and one a reconfiguration. Some bring their own group. */
    private static final int KINDS = 20;

    static Schedules of(long seed, int replicas) {
        return new Schedules(seed, replicas, EnumSet.allOf(FaultKind.class), Optional.empty(), 0, 0, "");
    }

    static long seed(long seed, long number) {
        return RandomStream.named(seed, "schedule " + number).nextLong();
    }

    Scenario scenario(long number) {
        long own = seed(seed, number);
        boolean isPlain = workload.isEmpty() && spareReplicas == 0 && standbys == 0;
        return (isPlain ? ofDrawnKind(RandomStream.named(own, "kind")) : this).scenarioOf(own);
    }

    private Schedules ofDrawnKind(RandomStream random) {
        int further = Math.min(1 + random.below(2), GroupSize.MAX_REPLICAS - replicas);
        return switch (random.below(KINDS)) {
            case 0 -> new Schedules(seed, replicas, kinds, Optional.of("upgrade"), 0, 0, geography);
            case 1 -> new Schedules(seed, replicas, kinds, workload, 0, further, geography);
            case 2 -> new Schedules(seed, replicas, kinds, workload, further, 0, geography);
            case 3, 4, 5, 6, 7, 8 -> standalone(CoreWorkload.NAME);
            case 9 -> standalone(AccidentsWorkload.NAME);
            case 10, 11 -> standalone(ConsortiumWorkload.NAME);
            default -> this;
        };
    }

    private Schedules standalone(String name) {
        return geography.isEmpty() ? new Schedules(seed, replicas, kinds, Optional.of(name), 0, 0, "") : this;
    }

    private Scenario scenarioOf(long own) {
        int all = replicas + spareReplicas + standbys;
        String name = workload.orElseGet(() -> Workloads.draw(RandomStream.named(own, "workload")));
        Scenario drawn = geography.isEmpty()
                ? Simulation.generate(own, all, name)
                : Simulation.generate(own, all, Workloads.named(name), Geography.of(geography, own, all));
        List<Fault> wanted = drawn.plan().faults().stream()
                .filter(fault -> kinds.contains(fault.kind()))
                .toList();
        return Simulation.reconfiguring(
                drawn.with(new FaultPlan(wanted)).with(drawn.deployment().withStandbys(standbys)), spareReplicas);
    }

    @SuppressWarnings("IllegalCatch") // any failure is reported with its schedule
    SimReport run(long number) {
        Scenario scenario = scenario(number);
        try {
            SimReport report = Simulation.run(scenario);
            return number % TWICE_EVERY == 0 ? compared(report, Simulation.run(scenario)) : report;
        } catch (RuntimeException | Error e) {
            throw new IllegalStateException("simulating " + scenario, e);
        }
    }

    private static SimReport compared(SimReport report, SimReport again) {
        return Determinism.compare(report.trace(), again.trace())
                .map(report::with)
                .orElse(report);
    }
}
