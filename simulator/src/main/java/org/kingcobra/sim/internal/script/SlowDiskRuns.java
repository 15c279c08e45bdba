package org.kingcobra.sim.internal.script;

import static org.kingcobra.sim.check.InvariantId.SLOW_DISK;

import java.util.List;
import java.util.Optional;
import java.util.stream.IntStream;
import org.kingcobra.bft.internal.message.Message;
import org.kingcobra.bft.internal.order.OrderSettings;
import org.kingcobra.bft.internal.order.OrderingReplica;
import org.kingcobra.sim.fault.Fault;
import org.kingcobra.sim.fault.FaultKind.DiskFaultKind;
import org.kingcobra.sim.fault.FaultPlan;
import org.kingcobra.sim.fault.TimeSpan;
import org.kingcobra.sim.internal.event.Observer;
import org.kingcobra.sim.internal.event.SimEvent;
import org.kingcobra.sim.internal.group.SimGroup;
import org.kingcobra.sim.internal.kernel.SimMessage;
import org.kingcobra.sim.internal.session.SpecialRun;
import org.kingcobra.sim.random.RandomStream;
import org.kingcobra.sim.scenario.ClientLoad;
import org.kingcobra.sim.scenario.Scenario;
import org.kingcobra.sim.scenario.Scenario.Deployment;
import org.kingcobra.sim.workload.Workload;

/**
 * Runs whose only fault is one stalling or hung disk, and their invariant {@code slow-disk}. Another fault could make
 * the group need that disk.
 */
public final class SlowDiskRuns {
    private static final long TIMEOUT_MICROS = 1_000_000;
    private static final List<DiskFaultKind> KINDS = List.of(DiskFaultKind.STALLING, DiskFaultKind.HUNG);

    /** The group must have noticed the disk this long after its fourth delay: a leader timeout, a PROBE period and a hand-over. */
    private static final long NOTICE_MICROS = 3 * TIMEOUT_MICROS;

    private static final int NOTICE_STALLS = 4;

    private SlowDiskRuns() {}

    /** Whether the workload allows such a run, and the group tolerates a fault. */
    public static boolean suits(Scenario scenario, Workload workload) {
        return scenario.firstSize().f() > 0 && workload.specialRuns().contains(SpecialRun.SLOW_DISK);
    }

    /** The scenario with such a disk instead of its faults. It has the timeouts of production, and lasts some rounds of short terms. */
    public static Scenario of(Scenario base, RandomStream random) {
        long endMicros = (8L + 2L * base.replicas()) * TIMEOUT_MICROS;
        ClientLoad load = base.load();
        return base.with(withTimers(base.settings()))
                .with(new ClientLoad(
                        load.clients(), load.operationsPerClient(), 1, endMicros / load.operationsPerClient()))
                .healingAt(endMicros)
                .with(new FaultPlan(List.of(new Fault.DiskFault(
                        random.below(base.replicas()),
                        new TimeSpan(random.below(3_000_000), endMicros),
                        random.pick(KINDS)))))
                .with(Deployment.PLAIN);
    }

    private static OrderSettings withTimers(OrderSettings settings) {
        return settings.withTimersMicros(TIMEOUT_MICROS, TIMEOUT_MICROS / 2, TIMEOUT_MICROS)
                .withTermMicros(TIMEOUT_MICROS);
    }

    /** Empty for any other run. */
    static Optional<Observer> check(Scenario scenario, SimGroup group) {
        List<Fault> faults = scenario.plan().faults();
        if (faults.size() == 1
                && faults.get(0) instanceof Fault.DiskFault fault
                && KINDS.contains(fault.what())
                && fault.replicaId() < scenario.replicas()
                && suits(scenario, group.workload())
                && scenario.deployment().equals(Deployment.PLAIN)
                && scenario.settings().equals(withTimers(scenario.settings()))) {
            return Optional.of(new PassedOver(
                    group, fault.replicaId(), Math.min(fault.during().untilMicros(), scenario.healAtMicros())));
        }
        return Optional.empty();
    }

    private static final class PassedOver implements Observer {
        private final SimGroup group;
        private final int slow;
        private final long untilMicros;
        private long noticedMicros = Long.MAX_VALUE;

        /** An idle group keeps its leader. So the promise begins with the first batch of another one. */
        private boolean isPromised;

        private long replacedBefore;

        PassedOver(SimGroup group, int slow, long untilMicros) {
            this.group = group;
            this.slow = slow;
            this.untilMicros = untilMicros;
        }

        @Override
        public void on(SimEvent event) {
            if (event instanceof SimEvent.Executed executed
                    && executed.replicaId() != slow
                    && group.nowMicros() < untilMicros) {
                if (group.replica(slow).disk().stalls() >= NOTICE_STALLS) {
                    noticedMicros = Math.min(noticedMicros, group.nowMicros() + NOTICE_MICROS);
                }
                if (isPromised) {
                    require(replacedLeaders() <= replacedBefore, "a leader was blamed");
                    require(
                            group.replica(slow).order().stream().allMatch(order -> order.hasSlowDisk(slow)),
                            "it does not report that");
                } else if (group.nowMicros() >= noticedMicros
                        && order(executed.replicaId()).leader() != slow) {
                    isPromised = true;
                    replacedBefore = replacedLeaders();
                }
            } else if (event instanceof SimEvent.Sent sent
                    && isPromised
                    && sent.from() != slow
                    && group.nowMicros() < untilMicros
                    && sent.message() instanceof SimMessage.Ordering ordering
                    && ordering.message() instanceof Message.VoteMessage vote) {
                require(
                        order(sent.from())
                                        .membership()
                                        .leader(vote.vote().slot().regency())
                                != slow,
                        "it leads");
            }
        }

        private OrderingReplica order(int replicaId) {
            return group.replica(replicaId).order().orElseThrow();
        }

        private long replacedLeaders() {
            return IntStream.range(0, group.replicaCount())
                    .mapToLong(replicaId -> group.replica(replicaId)
                            .order()
                            .map(OrderingReplica::replacedLeaders)
                            .orElse(0L))
                    .sum();
        }

        private void require(boolean holds, String otherwise) {
            if (!holds) {
                group.log().violate(SLOW_DISK, slow, "replica " + slow + " alone has a slow disk, but " + otherwise);
            }
        }
    }
}
