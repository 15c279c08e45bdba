package org.kingcobra.sim.internal.script;

import static org.kingcobra.sim.check.InvariantId.RUNNING_TIME;

import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.stream.IntStream;
import org.kingcobra.bft.internal.order.OrderSettings;
import org.kingcobra.sim.fault.Behavior;
import org.kingcobra.sim.fault.DiskOutcome;
import org.kingcobra.sim.fault.Fault;
import org.kingcobra.sim.fault.FaultKind;
import org.kingcobra.sim.fault.FaultPlan;
import org.kingcobra.sim.fault.TimeSpan;
import org.kingcobra.sim.internal.event.Observer;
import org.kingcobra.sim.internal.event.SimEvent;
import org.kingcobra.sim.internal.group.SimGroup;
import org.kingcobra.sim.internal.session.SpecialRun;
import org.kingcobra.sim.random.RandomStream;
import org.kingcobra.sim.scenario.ClientLoad;
import org.kingcobra.sim.scenario.Scenario;
import org.kingcobra.sim.scenario.Scenario.Deployment;
import org.kingcobra.sim.workload.Workload;

/**
 * Runs with an outage of minutes, after which a Byzantine replica leads, and the invariant {@code running-time}. The
 * outages of other runs are too short to exceed its bound.
 */
public final class OutageRuns {
    private static final long SECOND_MICROS = 1_000_000;
    private static final long PERIOD_MICROS = 200_000;

    /** The gap and the bound of docs/how-to/use-timers.md. */
    private static final long GAP_MICROS_MIN = 10 * SECOND_MICROS;

    private static final int PERIODS_PER_GAP = 50;
    private static final int COUNTED_GAPS_MAX = 9;

    /** It leads next, because the outage begins in the first term. */
    private static final int HOARDER = 1;

    private OutageRuns() {}

    /** Whether the workload allows such a run, and the group tolerates a fault. */
    public static boolean suits(Scenario scenario, Workload workload) {
        return scenario.firstSize().f() > 0 && workload.specialRuns().contains(SpecialRun.OUTAGE);
    }

    /** The scenario with such an outage instead of its faults. Only the Byzantine replica hears its peers, some of which restart. */
    public static Scenario of(Scenario base, RandomStream random) {
        long fromMicros = 3 * SECOND_MICROS + random.below((int) SECOND_MICROS);
        long endMicros = fromMicros + (130 + random.below(60)) * SECOND_MICROS;
        List<Integer> all = IntStream.range(0, base.replicas()).boxed().toList();
        List<Integer> correct =
                all.stream().filter(replicaId -> replicaId != HOARDER).toList();
        List<Fault> faults = new ArrayList<>(List.of(
                new Fault.Byzantine(HOARDER, TimeSpan.ever(), Behavior.READING_HOARDER),
                new Fault.OneWay(new TimeSpan(fromMicros, endMicros), all, correct)));
        for (int restarts = random.below(4); restarts > 0; restarts--) {
            int replicaId = random.pick(correct);
            long atMicros = fromMicros + random.below((int) (endMicros - fromMicros - SECOND_MICROS));
            faults.add(new Fault.Crash(replicaId, atMicros));
            faults.add(new Fault.Restart(replicaId, atMicros + SECOND_MICROS / 2, DiskOutcome.KILLED));
        }
        return base.with(OrderSettings.DEFAULT.withTimersMicros(SECOND_MICROS, SECOND_MICROS / 2, SECOND_MICROS))
                .with(new ClientLoad(1, 12, 1, SECOND_MICROS / 2))
                .healingAt(endMicros)
                .with(new FaultPlan(faults))
                .with(Deployment.PLAIN.withClockMicros(PERIOD_MICROS));
    }

    /** Empty unless the run's clocks show virtual time, and are not manual. */
    static Optional<Observer> check(Scenario scenario, SimGroup group) {
        long periodMicros = group.session().clockPeriodMicros();
        boolean areTrue = suits(scenario, group.workload())
                && periodMicros > 0
                && scenario.plan().faults().stream().noneMatch(fault -> fault.kind() == FaultKind.SKEW);
        long gapMicros = Math.max(GAP_MICROS_MIN, PERIODS_PER_GAP * periodMicros);
        return areTrue ? Optional.of(new Counted(group, COUNTED_GAPS_MAX * gapMicros)) : Optional.empty();
    }

    /** A quorum has worked whenever a new batch is executed. Of each pause between two, at most the bound may count. */
    private static final class Counted implements Observer {
        private final SimGroup group;
        private final long boundMicros;
        private long sequence;
        private long executedMicros;
        private long allowedMicros;

        Counted(SimGroup group, long boundMicros) {
            this.group = group;
            this.boundMicros = boundMicros;
        }

        @Override
        public void on(SimEvent event) {
            if (event instanceof SimEvent.Executed executed
                    && executed.sequence() > sequence
                    && !group.faultBudget().isByzantine(executed.replicaId())) {
                sequence = executed.sequence();
                allowedMicros += Math.min(boundMicros, event.atMicros() - executedMicros);
                executedMicros = event.atMicros();
                long runningMicros = executed.executor().state().agreedTimeMicros()
                        - executed.executor().state().outageMicros();
                if (runningMicros > allowedMicros) {
                    group.log()
                            .violate(
                                    RUNNING_TIME,
                                    executed.replicaId(),
                                    "running time is " + runningMicros + " us, but the time with a working quorum and "
                                            + boundMicros + " us of each outage are only " + allowedMicros + " us");
                }
            }
        }
    }
}
