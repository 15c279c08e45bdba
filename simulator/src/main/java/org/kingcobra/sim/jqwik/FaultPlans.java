package org.kingcobra.sim.jqwik;

import java.util.ArrayList;
import java.util.List;
import java.util.TreeSet;
import java.util.stream.IntStream;
import net.jqwik.api.Arbitraries;
import net.jqwik.api.Arbitrary;
import net.jqwik.api.Combinators;
import org.kingcobra.bft.model.GroupSize;
import org.kingcobra.sim.Simulation;
import org.kingcobra.sim.fault.Behavior;
import org.kingcobra.sim.fault.ClientFaultKind;
import org.kingcobra.sim.fault.DiskOutcome;
import org.kingcobra.sim.fault.Fault;
import org.kingcobra.sim.fault.FaultKind;
import org.kingcobra.sim.fault.FaultKind.DiskFaultKind;
import org.kingcobra.sim.fault.FaultPlan;
import org.kingcobra.sim.fault.LinkPolicy;
import org.kingcobra.sim.fault.TimeSpan;
import org.kingcobra.sim.internal.session.Session;
import org.kingcobra.sim.internal.session.Setting;
import org.kingcobra.sim.scenario.Scenario;
import org.kingcobra.sim.workload.Workload;

/**
 * Fault plans as jqwik arbitraries. To shrink a failing plan, jqwik leaves out faults and makes the others earlier and
 * shorter. At most f replicas misbehave.
 */
public final class FaultPlans {
    private static final int FAULTS_MAX = 16;
    private static final long UNTIL_MICROS = 10_000_000;
    /** The number of clients that may misbehave. The first client is honest in every plan. */
    private static final int CLIENTS = 2;

    private static final int LOSS_MAX_PPM = 300_000;
    private static final int DELAY_MAX_MICROS = 50_000;
    private static final long JUMP_MAX_MICROS = 1_000_000;

    private final int replicas;

    private FaultPlans(int replicas) {
        this.replicas = replicas;
    }

    /** Plans with faults of all kinds, for a group of this many replicas. */
    public static FaultPlans among(int replicas) {
        return new FaultPlans(new GroupSize(replicas).n());
    }

    /** The arbitrary of these plans. */
    public Arbitrary<FaultPlan> plans() {
        return Arbitraries.of(FaultKind.class)
                .flatMap(this::faultsOf)
                .list()
                .ofMaxSize(FAULTS_MAX)
                .map(this::withinBudget);
    }

    /** Random scenarios with the faults of {@link #plans}, which all end after 10 s. Run them with a workload of your own. */
    public Arbitrary<Scenario> scenarios() {
        return Combinators.combine(Arbitraries.longs().greaterOrEqual(0), plans())
                .as((seed, plan) -> Simulation.generate(seed, replicas, new Placeholder())
                        .healingAt(UNTIL_MICROS)
                        .with(plan));
    }

    /** Stands for the caller's workload while a scenario is generated. */
    private static final class Placeholder implements Workload {
        @Override
        public String name() {
            return "test";
        }

        @Override
        public Session begin(Setting setting) {
            throw new UnsupportedOperationException("the caller passes the workload of a run");
        }
    }

    /** Leaves out behaviors of replicas beyond f. */
    private FaultPlan withinBudget(List<Fault> generated) {
        int f = new GroupSize(replicas).f();
        TreeSet<Integer> byzantine = new TreeSet<>();
        List<Fault> kept = new ArrayList<>();
        for (Fault fault : generated) {
            int faulty = faulty(fault);
            boolean fits = faulty < 0 || byzantine.contains(faulty) || byzantine.size() < f;
            if (fits) {
                kept.add(fault);
            }
            if (fits && faulty >= 0) {
                byzantine.add(faulty);
            }
        }
        return new FaultPlan(kept);
    }

    /** The replica that misbehaves, or -1. */
    private static int faulty(Fault fault) {
        if (fault instanceof Fault.Byzantine byzantine) {
            return byzantine.replicaId();
        }
        return fault instanceof Fault.Twins twins ? twins.replicaId() : -1;
    }

    private Arbitrary<Fault> faultsOf(FaultKind kind) {
        return switch (kind) {
            case CRASH -> Combinators.combine(replicaIds(), moments()).as(Fault.Crash::new);
            case RESTART ->
                Combinators.combine(replicaIds(), moments(), Arbitraries.of(DiskOutcome.class))
                        .as(Fault.Restart::new);
            case PAUSE -> Combinators.combine(replicaIds(), windows()).as(Fault.Pause::new);
            case SKEW -> skews();
            case PARTITION -> partitions();
            case ONE_WAY -> oneWays();
            case LINKS -> Combinators.combine(windows(), policies()).as(Fault.Links::new);
            case CLOG ->
                Combinators.combine(windows(), replicaIds(), replicaIds()).as(Fault.Clog::new);
            case DISK ->
                Combinators.combine(
                                replicaIds(),
                                windows(),
                                Arbitraries.of(
                                        DiskFaultKind.FULL,
                                        DiskFaultKind.FAILING,
                                        DiskFaultKind.SLOW,
                                        DiskFaultKind.STALLING,
                                        DiskFaultKind.HUNG))
                        .as(Fault.DiskFault::new);
            case BYZANTINE ->
                Combinators.combine(replicaIds(), windows(), Arbitraries.of(Behavior.class))
                        .as(Fault.Byzantine::new);
            case TWINS -> Combinators.combine(replicaIds(), windows()).as(Fault.Twins::new);
            case CLIENT ->
                Combinators.combine(
                                Arbitraries.integers().between(1, CLIENTS),
                                windows(),
                                Arbitraries.of(ClientFaultKind.class))
                        .as(Fault.ClientFault::new);
        };
    }

    private Arbitrary<Integer> replicaIds() {
        return Arbitraries.integers().between(0, replicas - 1);
    }

    private Arbitrary<Long> moments() {
        return Arbitraries.longs().between(0, UNTIL_MICROS);
    }

    private Arbitrary<TimeSpan> windows() {
        return Combinators.combine(moments(), moments()).as((from, length) -> new TimeSpan(from, from + length));
    }

    private Arbitrary<Fault> skews() {
        Arbitrary<Integer> rates = Arbitraries.integers().between(-Fault.Skew.RATE_MAX_PPM, Fault.Skew.RATE_MAX_PPM);
        return Combinators.combine(
                        replicaIds(), windows(), rates, Arbitraries.longs().between(0, JUMP_MAX_MICROS))
                .as(Fault.Skew::new);
    }

    /** Partitions into two sides. */
    private Arbitrary<Fault> partitions() {
        return Combinators.combine(windows(), someReplicas())
                .as((window, some) -> new Fault.Partition(window, List.of(some, others(some))));
    }

    private Arbitrary<Fault> oneWays() {
        return Combinators.combine(windows(), someReplicas())
                .as((window, some) -> new Fault.OneWay(window, some, others(some)));
    }

    /** Some replicas, but not all. */
    private Arbitrary<List<Integer>> someReplicas() {
        return replicaIds().list().uniqueElements().ofMinSize(1).ofMaxSize(replicas - 1);
    }

    private List<Integer> others(List<Integer> some) {
        return IntStream.range(0, replicas)
                .filter(replicaId -> !some.contains(replicaId))
                .boxed()
                .toList();
    }

    private static Arbitrary<LinkPolicy> policies() {
        Arbitrary<Long> delays = Arbitraries.longs().between(0, DELAY_MAX_MICROS);
        Arbitrary<Integer> probabilities = Arbitraries.integers().between(0, LOSS_MAX_PPM);
        return Combinators.combine(delays, delays, probabilities, probabilities, probabilities)
                .as(LinkPolicy::new);
    }
}
