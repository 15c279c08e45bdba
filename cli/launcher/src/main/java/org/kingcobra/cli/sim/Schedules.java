package org.kingcobra.cli.sim;

import com.google.common.collect.ImmutableSortedSet;
import com.google.common.collect.Sets;
import java.util.EnumSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import org.kingcobra.bft.model.GroupSize;
import org.kingcobra.sim.Simulation;
import org.kingcobra.sim.fault.Fault;
import org.kingcobra.sim.fault.FaultKind;
import org.kingcobra.sim.fault.FaultPlan;
import org.kingcobra.sim.internal.accidents.AccidentsWorkload;
import org.kingcobra.sim.internal.check.StateComparison.Determinism;
import org.kingcobra.sim.internal.core.CoreWorkload;
import org.kingcobra.sim.internal.standalone.ScenarioOption;
import org.kingcobra.sim.internal.standalone.StandaloneWorkload;
import org.kingcobra.sim.internal.workload.ReleaseWorkload;
import org.kingcobra.sim.random.RandomStream;
import org.kingcobra.sim.report.SimReport;
import org.kingcobra.sim.scenario.Geography;
import org.kingcobra.sim.scenario.Scenario;
import org.kingcobra.sim.workload.Workloads;
import org.kingcobra.workload.consortium.CommerceWorkload;
import org.kingcobra.workload.consortium.ConsortiumWorkload;

/**
 * The schedules of the default generator. Each depends only on the seed and its number, not on the thread that runs it.
 *
 * @param kinds faults of other kinds are left out
 * @param workload its name; empty where each schedule picks one at random. Without spare replicas and standbys, the
 *     kinds of schedules then take turns, except for workloads that would ignore an option
 * @param spareReplicas by how many replicas the group grows and shrinks again
 * @param standbys how many standbys the group has beside its replicas
 * @param geography a text for {@link Geography#of}
 */
record Schedules(
        long seed,
        int replicas,
        Set<FaultKind> kinds,
        Optional<String> workload,
        int spareReplicas,
        int standbys,
        String geography) {
    /** One in this many schedules runs twice, and must produce the same trace ({@code determinism}). */
    private static final int TWICE_EVERY = 256;

    /** The names that {@code --workload} takes. */
    static final ImmutableSortedSet<String> WORKLOADS = ImmutableSortedSet.<String>naturalOrder()
            .addAll(Workloads.names())
            .addAll(StandaloneWorkload.ALL.keySet())
            .build();

    /** The kinds take turns in a cycle of this length. Slow kinds have few turns, so each gets a fair part of even a short run. */
    private static final int TURNS = 24;

    static long seed(long seed, long number) {
        return RandomStream.named(seed, "schedule " + number).nextLong();
    }

    Scenario scenario(long number) {
        long own = seed(seed, number);
        boolean isPlain = workload.isEmpty() && spareReplicas == 0 && standbys == 0;
        return (isPlain ? inTurn((int) (number % TURNS), RandomStream.named(own, "kind")) : this).scenarioOf(own);
    }

    private Schedules inTurn(int turn, RandomStream random) {
        int further = Math.min(1 + random.below(2), GroupSize.MAX_REPLICAS - replicas);
        return switch (turn) {
            case 8 -> new Schedules(seed, replicas, kinds, Optional.of(ReleaseWorkload.NAME), 0, 0, geography);
            case 11 -> new Schedules(seed, replicas, kinds, Optional.of("upgrade"), 0, 0, geography);
            case 15 -> new Schedules(seed, replicas, kinds, workload, 0, further, geography);
            case 20 -> new Schedules(seed, replicas, kinds, workload, further, 0, geography);
            case 2, 7, 13, 17 -> standalone(CoreWorkload.NAME);
            case 5, 16 -> new Schedules(seed, replicas, kinds, Optional.of("ledger"), 0, 0, geography);
            case 9, 14, 19, 21 -> standalone(CommerceWorkload.NAME);
            case 10, 22 -> standalone(ConsortiumWorkload.NAME);
            case 23 -> standalone(AccidentsWorkload.NAME);
            default -> this;
        };
    }

    private Schedules standalone(String name) {
        return suits(name) ? new Schedules(seed, replicas, kinds, Optional.of(name), 0, 0, geography) : this;
    }

    /** Whether all options of these schedules take effect in the workload of this name. */
    boolean suits(String name) {
        return StandaloneWorkload.ignoredBy(name, options()).isEmpty();
    }

    /** The options that differ from their defaults. */
    Set<ScenarioOption> options() {
        return Sets.filter(EnumSet.allOf(ScenarioOption.class), option -> switch (option) {
            case REPLICAS -> replicas != ScenarioOption.DEFAULT_REPLICAS;
            case FAULTS -> !kinds.equals(EnumSet.allOf(FaultKind.class));
            case RECONFIGURATION -> spareReplicas > 0;
            case STANDBYS -> standbys > 0;
            case GEOGRAPHY -> !geography.isEmpty();
            case DEPLOYMENT, SETTINGS, CLIENTS -> false;
        });
    }

    private Scenario scenarioOf(long own) {
        int all = replicas + spareReplicas + standbys;
        String name = workload.orElseGet(() -> Workloads.draw(RandomStream.named(own, "workload")));
        Scenario generated = geography.isEmpty()
                ? Simulation.generate(own, all, name)
                : Simulation.generate(own, all, Workloads.named(name), Geography.of(geography, own, all));
        List<Fault> wanted = generated.plan().faults().stream()
                .filter(fault -> kinds.contains(fault.kind()))
                .toList();
        return Simulation.reconfiguring(
                generated
                        .with(new FaultPlan(wanted))
                        .with(generated.deployment().withStandbys(standbys)),
                spareReplicas);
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
