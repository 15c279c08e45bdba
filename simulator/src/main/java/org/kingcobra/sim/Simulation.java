package org.kingcobra.sim;

import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import org.kingcobra.bft.Durability;
import org.kingcobra.sim.check.Observer;
import org.kingcobra.sim.check.Violation;
import org.kingcobra.sim.fault.FaultPlan;
import org.kingcobra.sim.internal.group.Calm;
import org.kingcobra.sim.internal.group.FaultInjector;
import org.kingcobra.sim.internal.group.MarkObserver;
import org.kingcobra.sim.internal.group.OperatorScript;
import org.kingcobra.sim.internal.group.RunChecks;
import org.kingcobra.sim.internal.group.SimGroup;
import org.kingcobra.sim.internal.group.SimOperator;
import org.kingcobra.sim.internal.group.SimReplica;
import org.kingcobra.sim.internal.group.SimUpgrade;
import org.kingcobra.sim.internal.plan.PlanGenerator;
import org.kingcobra.sim.internal.plan.Swarm;
import org.kingcobra.sim.random.RandomStream;
import org.kingcobra.sim.report.Mark;
import org.kingcobra.sim.report.SimReport;
import org.kingcobra.sim.report.SimReport.Marks;
import org.kingcobra.sim.scenario.ClientLoad;
import org.kingcobra.sim.scenario.ClientLoad.ClientPace;
import org.kingcobra.sim.scenario.Scenario;
import org.kingcobra.sim.scenario.Scenario.Deployment;
import org.kingcobra.sim.scenario.Shrinker;
import org.kingcobra.sim.workload.Workload;
import org.kingcobra.sim.workload.Workloads;

/**
 * Runs scenarios: a safety phase, in which faults happen as planned, then all faults end, and every correct client must get its
 * answers, and all correct replicas converge, within a bound of virtual time. Pure: equal scenarios give equal reports.
 */
public final class Simulation {
    /** To what the timeout doubles at most, in leader timeouts (docs/PROTOCOL.md, section 8). */
    private static final int TIMEOUT_FACTOR_MAX = 64;

    private static final long CONVERGED_EVERY_MICROS = 20_000;

    /** While there are faults. */
    private static final int READINGS_WHERE_TIME_IS_NEEDED = 10;

    private static final int ONE_IN_SIGNS_FOR_REAL = 100;
    private static final int ONE_IN_HAS_EMPTY_FOLDERS = 4;

    /** In a third of the schedules, several instances share each client's key. */
    private static final List<Integer> INSTANCES = List.of(1, 1, 1, 1, 2, 3);

    private static final Observer NOBODY = new Observer() {};

    private Simulation() {}

    /** The scenario of a seed, by the default generator. */
    public static Scenario generate(long seed, int replicas) {
        return generate(seed, replicas, Workloads.draw(RandomStream.named(seed, "workload")));
    }

    /** As {@link #generate(long, int)}, with a workload by its name. */
    public static Scenario generate(long seed, int replicas, String workloadName) {
        return generate(seed, replicas, Workloads.named(workloadName));
    }

    /** As {@link #generate(long, int)}, for a workload of the caller's own. */
    public static Scenario generate(long seed, int replicas, Workload workload) {
        RandomStream random = RandomStream.named(seed, "scenario");
        Swarm swarm = Swarm.draw(random, replicas);

        FaultPlan plan = PlanGenerator.generate(random, swarm);
        Scenario drawn = new Scenario(
                replicas,
                seed,
                workload.name(),
                swarm.settings()
                        .with(Swarm.shortcuts(RandomStream.named(seed, "shortcuts")))
                        .withDeferralBytesMax(Swarm.deferralBytesMax(RandomStream.named(seed, "checkpoints")))
                        .withPingTimeoutMicros(swarm.pingTimeoutMicros(RandomStream.named(seed, "failover")))
                        .withTermMicros(swarm.termMicros(RandomStream.named(seed, "term"))),
                load(random, swarm)
                        .withInstances(RandomStream.named(seed, "instances").pick(INSTANCES)),
                swarm.healAtMicros(),
                false,
                plan,
                deployment(RandomStream.named(seed, "deployment"), swarm, workload));
        return workload.isHeavy() && RandomStream.named(seed, "calm").below(2) == 0 ? Calm.of(drawn) : drawn;
    }

    /** Makes the last seats of a scenario spare. The group then grows by them and shrinks again. */
    public static Scenario reconfiguring(Scenario scenario, int spareReplicas) {
        return scenario.with(scenario.deployment().withSpareReplicas(spareReplicas));
    }

    /** Mostly as in production; clocks that are told cost messages, and real signatures cost time, so most runs have none. */
    private static Deployment deployment(RandomStream random, Swarm swarm, Workload workload) {
        Durability durability = random.pick(List.of(
                Durability.DURABLE, Durability.DURABLE, Durability.DURABLE, Durability.ASYNC, Durability.MEMORY));
        long rarely = swarm.healAtMicros() / 3;
        long clockMicros = random.pick(List.of(0L, 0L, 0L, 0L, rarely, rarely / 2));
        long often = swarm.healAtMicros() / READINGS_WHERE_TIME_IS_NEEDED;
        return new Deployment(
                durability,
                workload.needsTime() ? often : clockMicros,
                random.below(ONE_IN_SIGNS_FOR_REAL) == 0,
                random.pick(List.of(
                        Scenario.Formats.FORMAT1,
                        Scenario.Formats.FORMAT2,
                        Scenario.Formats.FORMAT2,
                        Scenario.Formats.UPGRADE)),
                0,
                0,
                random.below(ONE_IN_HAS_EMPTY_FOLDERS) == 0 && !workload.isUpgraded());
    }

    private static ClientLoad load(RandomStream random, Swarm swarm) {
        int perEnvelope = random.pick(List.of(4, 8, 10, 16));
        int envelopes = 2 * swarm.operationsPerClient() / (perEnvelope + 1) + 1;
        return new ClientLoad(
                swarm.clients(), swarm.operationsPerClient(), perEnvelope, swarm.healAtMicros() / envelopes);
    }

    /** Runs it with the workload that it names. */
    public static SimReport run(Scenario scenario) {
        return run(scenario, Workloads.named(scenario.workload()));
    }

    /** Runs it with a workload of the caller's own, in the size that the scenario says. */
    public static SimReport run(Scenario scenario, Workload workload) {
        return run(scenario, workload, NOBODY);
    }

    /** As {@link #run(Scenario, Workload)}, watched by somebody. */
    public static SimReport run(Scenario scenario, Workload workload, Observer watcher) {
        SimGroup group = new SimGroup(
                scenario.seed(),
                new SimGroup.Shape(
                        scenario.replicas(),
                        workload.sized(scenario.load().size()),
                        ClientPace.of(scenario.load().thinkMicros(), scenario.settings())
                                .withInstances(scenario.load().instances()),
                        scenario.settings(),
                        scenario.deployment()));
        RunChecks checks = new RunChecks(group, Calm.period(scenario, workload));
        group.observe(checks);
        group.observe(new MarkObserver(group));
        if (watcher != NOBODY) {
            group.observe(watcher);
        }
        FaultInjector injector = new FaultInjector(group, scenario.beyondBudget());
        injector.schedule(scenario.plan().faults());
        SimOperator operator = new SimOperator(group);
        if (scenario.deployment().spareReplicas() > 0) {
            group.observe(operator);
            operator.start(scenario.healAtMicros());
        }
        List<OperatorScript> scripts = new ArrayList<>(List.of(operator));
        Optional<SimUpgrade> upgrade = workload.isUpgraded() ? Optional.of(new SimUpgrade(group)) : Optional.empty();
        upgrade.ifPresent(script -> {
            group.observe(script);
            script.start(scenario.healAtMicros());
            scripts.add(0, script);
        });
        group.start();
        group.settle(scenario.healAtMicros());
        injector.heal();
        group.wantMore();
        long deadline = deadlineMicros(scenario);
        group.runOn(deadline);
        for (OperatorScript script : scripts) {
            if (group.isDone() && script.awaited().isPresent()) {
                deadline = finish(group, script, scenario);
            }
        }
        converge(group, deadline);
        if (group.isDone() && !hasConverged(group)) {
            group.violate(new Violation("I9", group.nowMicros(), Violation.NOWHERE, 0, standing(group)));
        }
        checks.end();
        upgrade.ifPresent(SimUpgrade::end);
        for (int replicaId = 0; replicaId < group.replicaCount(); replicaId++) {
            if (group.replica(replicaId).hasRejoined()) {
                group.reach(Mark.MEMBERSHIP_CHANGED);
            }
        }
        return report(scenario, group, injector);
    }

    /**
     * A smaller scenario that violates the same invariant as the report does first.
     *
     * @param runs the most that may be spent
     */
    public static Scenario shrink(SimReport failing, int runs) {
        String invariant = failing.violations().get(0).invariant();
        return Shrinker.shrink(
                failing.scenario(),
                scenario -> run(scenario).violations().stream()
                        .anyMatch(violation -> violation.invariant().equals(invariant)),
                runs);
    }

    /**
     * D: until then, after faults have ended, every operation ends, Byzantine seats or not (I9). Where the timeout has doubled as far as
     * it does, f Byzantine leaders in a row use it up, each once; before them a replica that has just been installed may, and after them a
     * correct one has as long.
     */
    private static long deadlineMicros(Scenario scenario) {
        long timeouts = scenario.firstSize().f() + 3L;
        return scenario.healAtMicros()
                + timeouts * TIMEOUT_FACTOR_MAX * scenario.settings().leaderTimeoutMicros();
    }

    /** I9 for the authority: each step has as long as a client's operation. Returns the deadline after the last. */
    private static long finish(SimGroup group, OperatorScript operator, Scenario scenario) {
        long boundMicros = deadlineMicros(scenario) - scenario.healAtMicros();
        while (operator.awaited().isPresent()
                && group.nowMicros() < Math.max(scenario.healAtMicros(), operator.progressMicros()) + boundMicros) {
            group.settle(group.nowMicros() + CONVERGED_EVERY_MICROS);
        }
        operator.awaited()
                .ifPresent(what -> group.violate(new Violation(
                        "I9",
                        group.nowMicros(),
                        Violation.NOWHERE,
                        0,
                        "the authority waits for " + what + ": " + group)));
        long deadline = group.nowMicros() + boundMicros;
        group.wantMore();
        group.runOn(deadline);
        return deadline;
    }

    /** Byzantine and removed replicas need not converge. */
    private static boolean isExcused(SimGroup group, int replicaId) {
        return group.isByzantine(replicaId)
                || group.parties()
                        .membership()
                        .chain()
                        .newest()
                        .holder(replicaId)
                        .isEmpty();
    }

    private static void converge(SimGroup group, long deadline) {
        while (group.isDone() && !hasConverged(group) && group.nowMicros() < deadline) {
            group.settle(Math.min(deadline, group.nowMicros() + CONVERGED_EVERY_MICROS));
        }
    }

    private static String standing(SimGroup group) {
        List<String> standing = new ArrayList<>();
        for (int replicaId = 0; replicaId < group.replicaCount(); replicaId++) {
            if (isExcused(group, replicaId)) {
                continue;
            }
            SimReplica replica = group.replica(replicaId);
            standing.add("replica " + replicaId + (replica.takesPart() ? "" : " takes no part,")
                    + (replica.hasArchive() ? "" : " lacks archive files,") + " has executed " + replica.executed()
                    + ", head " + replica.chainHead().abbreviated());
        }
        return "all are answered, and replicas have not converged: " + String.join("; ", standing);
    }

    /** Whether all correct replicas take part, have their archive and have executed the same, and all that any of them ever has. */
    private static boolean hasConverged(SimGroup group) {
        Optional<SimReplica> first = Optional.empty();
        for (int replicaId = 0; replicaId < group.replicaCount(); replicaId++) {
            SimReplica replica = group.replica(replicaId);
            if (isExcused(group, replicaId)) {
                continue;
            }
            if (first.isEmpty()) {
                first = Optional.of(replica);
            }
            if (!(replica.takesPart() || replica.isStandingBy())
                    || !replica.hasArchive()
                    || replica.executed() < group.highestExecuted()
                    || !replica.chainHead().equals(first.get().chainHead())) {
                return false;
            }
        }
        return true;
    }

    private static SimReport report(Scenario scenario, SimGroup group, FaultInjector injector) {
        Marks marks = group.marks();
        marks.reach(Mark.MESSAGE_LOST, group.network().lost());
        marks.reach(Mark.MESSAGE_DUPLICATED, group.network().duplicated());
        marks.reach(Mark.MESSAGE_CORRUPTED, group.network().corrupted());
        for (int replicaId = 0; replicaId < group.replicaCount(); replicaId++) {
            marks.reach(Mark.DISK_FAILED, group.disk(replicaId).failures());
            marks.reach(Mark.DISK_SLOW, group.disk(replicaId).delays());
            marks.reach(Mark.DISK_FULL, group.disk(replicaId).refusals());
        }
        return new SimReport(
                scenario,
                group.violations(),
                group.traceHash(),
                marks,
                injector.counts(),
                injector.behaviours(),
                group.nowMicros(),
                group.events());
    }
}
