package org.kingcobra.sim.internal.script;

import static org.kingcobra.sim.check.InvariantId.LIVENESS;

import com.google.common.collect.Lists;
import com.google.common.primitives.Longs;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.function.IntFunction;
import java.util.function.Predicate;
import org.kingcobra.sim.check.Violation;
import org.kingcobra.sim.internal.check.FaultFreePeriod;
import org.kingcobra.sim.internal.check.TrafficBound;
import org.kingcobra.sim.internal.event.Observer;
import org.kingcobra.sim.internal.event.SimEvent.Answered;
import org.kingcobra.sim.internal.group.ClientPace;
import org.kingcobra.sim.internal.group.SimClient;
import org.kingcobra.sim.internal.group.SimGroup;
import org.kingcobra.sim.internal.group.SimReplica;
import org.kingcobra.sim.internal.session.Size;
import org.kingcobra.sim.random.RandomStream;
import org.kingcobra.sim.report.Mark;
import org.kingcobra.sim.report.SimReport;
import org.kingcobra.sim.report.SimReport.Marks;
import org.kingcobra.sim.scenario.ClientLoad;
import org.kingcobra.sim.scenario.Geography;
import org.kingcobra.sim.scenario.Scenario;
import org.kingcobra.sim.workload.Workload;

/**
 * One run of a scenario. The planned faults happen in a first phase. Then all faults end, and within a bound of virtual
 * time every correct client must get its replies and all correct replicas must converge.
 */
public final class SimRun {
    /** The clients have a short timeout in one run of this many. */
    private static final int ONE_IN_SHORT_TIMEOUTS = 4;

    /** The longest leader timeout, as a multiple of the first (docs/internals/protocol.md, section 8). */
    private static final int TIMEOUT_FACTOR_MAX = 64;

    /** Pauses up to this multiple of the phase of faults are a small part of the time that liveness allows. */
    private static final int PAUSES_FACTOR_MAX = 4;

    /** Pauses are exponentially distributed, so one in nine million exceeds this multiple of their mean. */
    private static final int PAUSE_OVER_MEAN_MAX = 16;

    private static final long CONVERGED_EVERY_MICROS = 20_000;

    /** Five one-way delays for a write, one to forward it, and two to fetch its batch. */
    private static final int ROUND_TRIPS_PER_OPERATION = 4;

    /** Limits the extra time for follow-up operations, so that a run ends even if its clients never finish. */
    private static final int FOLLOW_UP_OPERATIONS_MAX = 10_000;

    /**
     * The additions of a user's test to a run.
     *
     * @param copies the workload with separate classes, for a replica that starts; empty if it shares the test's classes
     * @param isExpected whether the test allows an exception of a service, beside those that its workload expects
     * @param comparesStates whether the replicas' states are compared byte by byte, once in each checkpoint interval
     */
    public record TestOptions(
            IntFunction<Optional<Workload>> copies, Predicate<Throwable> isExpected, boolean comparesStates) {
        public static final TestOptions NONE =
                new TestOptions(replicaId -> Optional.empty(), thrown -> false, /* comparesStates= */ false);
    }

    private final Scenario scenario;
    private final SimGroup group;
    private final RunChecks checks;
    private final FaultInjector injector;
    private long answeredOperations;

    public SimRun(Scenario scenario, Workload workload, TestOptions test) {
        ClientLoad load = scenario.load();
        Size size =
                workload.sizeFor(new Size(load.clients(), load.operationsPerClient(), load.operationsPerEnvelope()));
        ClientPace pace = ClientPace.of(load.thinkMicros(), scenario.settings()).withInstances(load.instances());
        if (hasShortTimeouts(scenario.seed())) {
            pace = pace.withShortTimeout();
        }
        this.scenario = scenario;
        this.group = new SimGroup(
                scenario.seed(),
                new SimGroup.Shape(
                        scenario.replicas(), workload, size, pace, scenario.settings(), scenario.deployment()));
        group.machines().slowDownInstalls();
        group.services().takeMountsFrom(test.copies());
        FaultFreePeriod calm =
                FaultFreeRuns.period(scenario, workload, group.transport().connections()::transitMicrosMax);
        this.checks = new RunChecks(group, calm, test);
        if (!scenario.deployment().geography().isNone()) {
            group.log()
                    .observe(new TrafficBound(
                            scenario.replicas(),
                            scenario.settings().window(),
                            calm.untilMicros(),
                            group.log()::violate));
        }
        SlowDiskRuns.check(scenario, group).ifPresent(group.log()::observe);
        StarvationRuns.check(scenario, group).ifPresent(group.log()::observe);
        OutageRuns.check(scenario, group).ifPresent(group.log()::observe);
        this.injector = new FaultInjector(group, scenario.beyondBudget());
    }

    /** Whether the clients of a run with this seed have timeouts so short that they shed calls under load. */
    public static boolean hasShortTimeouts(long seed) {
        return RandomStream.named(seed, "timeouts").below(ONE_IN_SHORT_TIMEOUTS) == 0;
    }

    /** Runs the scenario to its end. Call it once. */
    public SimReport run(Observer observer) {
        try {
            return runToEnd(observer);
        } finally {
            group.close();
        }
    }

    private SimReport runToEnd(Observer observer) {
        group.log().observe(checks);
        group.log().observe(new CoverageMarkObserver(group));
        group.log().observe(observer);
        group.log().observe(event -> {
            if (event instanceof Answered answered) {
                answeredOperations += answered.replies().size();
            }
        });
        injector.schedule(scenario.plan().faults());
        SimOperator operator = new SimOperator(group);
        if (scenario.deployment().spareReplicas() > 0) {
            group.log().observe(operator);
            operator.start(scenario.healAtMicros());
        } else if (group.workload().hasCustomers() && !group.clients().all().isEmpty()) {
            operator.startPermitting();
        }
        List<OperatorScript> scripts = new ArrayList<>(List.of(operator));
        Optional<SimUpgrade> upgrade =
                group.workload().isUpgraded() ? Optional.of(new SimUpgrade(group)) : Optional.empty();
        upgrade.ifPresent(script -> {
            group.log().observe(script);
            script.start(scenario.healAtMicros());
            scripts.add(0, script);
        });
        if (group.releases().isSwitched() && !scenario.deployment().forgets()) {
            SimReleaseSwitch script = new SimReleaseSwitch(group, scenario.healAtMicros());
            group.log().observe(script);
            script.start();
            scripts.add(0, script);
        }
        new RunawayHandlers(group).start(operator::holder);
        group.start();
        group.settle(scenario.healAtMicros());
        injector.heal();
        group.clients().sendFinalRequest();
        long deadline = 0;
        while (deadline < deadlineMicros()) {
            deadline = deadlineMicros();
            group.runOn(deadline);
        }
        for (OperatorScript script : scripts) {
            if (group.clients().areDone() && script.awaited().isPresent()) {
                deadline = finish(script);
            }
        }
        converge(deadline);
        if (group.clients().areDone() && !hasConverged()) {
            group.log().violate(LIVENESS, Violation.NOWHERE, standing());
        }
        checks.end();
        upgrade.ifPresent(SimUpgrade::end);
        for (int replicaId = 0; replicaId < group.replicaCount(); replicaId++) {
            if (group.replica(replicaId).hasRejoined()) {
                group.marks().reach(Mark.MEMBERSHIP_CHANGED);
            }
        }
        return report();
    }

    /**
     * The time by which every operation must end after the faults have ended, despite Byzantine replicas
     * ({@code liveness}). The timeout may have doubled to its maximum. Then f Byzantine leaders in a row may each use
     * it up, and one more leader before and after them.
     */
    private long deadlineMicros() {
        long timeouts = scenario.firstSize().f() + 3L;
        return scenario.healAtMicros()
                + timeouts * TIMEOUT_FACTOR_MAX * scenario.settings().leaderTimeoutMicros()
                + travelMicros()
                + pausesMicros();
    }

    /**
     * The time that clients gain if their pauses outlast the faults by far. Only answers gain time, so a stalled group gains
     * none. Another workload than a stretched one may have few answers, and also gains one long pause.
     */
    private long pausesMicros() {
        ClientLoad load = scenario.load();
        if (group.workload().stretch() > 1) {
            return answeredOperations * load.thinkMicros();
        }
        long plannedMicros = load.thinkMicros() * load.operationsPerClient() * 2 / (1 + load.operationsPerEnvelope());
        long usualMicros = Math.max(scenario.healAtMicros(), scenario.settings().leaderTimeoutMicros());
        return plannedMicros > PAUSES_FACTOR_MAX * usualMicros
                ? (answeredOperations + PAUSE_OVER_MEAN_MAX) * load.thinkMicros()
                : 0;
    }

    /**
     * The time that a geography adds. All operations may be left, and may be ordered one by one in full envelopes. Each
     * envelope may cross the slowest link once for each replica on its way from the client, and as often from the leader.
     *
     * <p>A workload may send more operations than the scenario plans, such as the reply to a request. These count only
     * once they are answered, so a stalled group gains no time.
     */
    private long travelMicros() {
        Geography geography = scenario.deployment().geography();
        long planned = 1 + (long) scenario.load().clients() * scenario.load().operationsPerClient();
        return Longs.constrainToRange(answeredOperations, planned, planned + FOLLOW_UP_OPERATIONS_MAX)
                * (ROUND_TRIPS_PER_OPERATION * geography.roundTripMicrosMax()
                        + geography.transferMicrosMax(2L * scenario.replicas() * SimClient.ENVELOPE_BYTES_MAX));
    }

    /**
     * Checks {@code liveness} for the authority: each step has as long as a client's operation. Returns the deadline
     * after the last.
     */
    private long finish(OperatorScript operator) {
        long boundMicros = deadlineMicros() - scenario.healAtMicros();
        while (operator.awaited().isPresent()
                && group.nowMicros() < Math.max(scenario.healAtMicros(), operator.progressMicros) + boundMicros) {
            group.settle(group.nowMicros() + CONVERGED_EVERY_MICROS);
        }
        operator.awaited()
                .ifPresent(what -> group.log()
                        .violate(LIVENESS, Violation.NOWHERE, "the authority waits for " + what + ": " + group));
        long deadline = group.nowMicros() + boundMicros;
        group.clients().sendFinalRequest();
        group.runOn(deadline);
        return deadline;
    }

    /** The ids of the replicas that must converge. Byzantine and removed replicas need not. */
    private List<Integer> mustConverge() {
        return group.identities().membership().chain().newest().members().keySet().stream()
                .filter(replicaId -> !group.faultBudget().isByzantine(replicaId))
                .toList();
    }

    /** A Byzantine client may go on sending meanwhile, and so give an honest one new work. */
    private void converge(long deadline) {
        boolean wasDone = group.clients().areDone();
        while (wasDone && !(group.clients().areDone() && hasConverged()) && group.nowMicros() < deadline) {
            group.settle(Math.min(deadline, group.nowMicros() + CONVERGED_EVERY_MICROS));
        }
    }

    private String standing() {
        List<String> standing = new ArrayList<>();
        for (int replicaId : mustConverge()) {
            SimReplica replica = group.replica(replicaId);
            standing.add("replica " + replicaId + (replica.takesPart() ? "" : " takes no part,")
                    + (replica.hasAllPages() ? "" : " lacks pages,") + " has executed " + replica.executed()
                    + ", head " + replica.chainHead().abbreviated());
        }
        return "all are answered, and replicas have not converged: " + String.join("; ", standing);
    }

    /** Whether all correct replicas vote, have all their pages, and have executed the same complete history. */
    private boolean hasConverged() {
        List<SimReplica> replicas = Lists.transform(mustConverge(), group::replica);
        return replicas.stream()
                .allMatch(replica -> (replica.takesPart() || replica.isStandingBy())
                        && replica.hasAllPages()
                        && replica.executed() >= group.progress().highestExecuted()
                        && replica.chainHead().equals(replicas.get(0).chainHead()));
    }

    private SimReport report() {
        Marks marks = group.marks();
        marks.reach(Mark.MESSAGE_LOST, group.network().lost());
        marks.reach(Mark.MESSAGE_DUPLICATED, group.network().duplicated());
        marks.reach(Mark.MESSAGE_CORRUPTED, group.network().corrupted());
        for (int replicaId = 0; replicaId < group.replicaCount(); replicaId++) {
            marks.reach(Mark.DISK_FAILED, group.replica(replicaId).disk().failures());
            marks.reach(
                    Mark.DISK_SLOW,
                    group.replica(replicaId).disk().delays()
                            + group.replica(replicaId).disk().stalls());
            marks.reach(Mark.DISK_FULL, group.replica(replicaId).disk().refusals());
        }
        return new SimReport(
                scenario,
                group.log().violations(),
                group.log().traceHash(),
                marks,
                injector.counts(),
                injector.behaviors(),
                group.nowMicros(),
                group.events());
    }
}
