package org.kingcobra.sim.internal.script;

import static org.kingcobra.sim.check.InvariantId.LEADER_SHARE;

import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.kingcobra.bft.internal.message.Message;
import org.kingcobra.bft.internal.order.OrderSettings;
import org.kingcobra.bft.internal.order.OrderSettings.Shortcuts;
import org.kingcobra.sim.fault.Behavior;
import org.kingcobra.sim.fault.Fault;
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
 * Runs in which f Byzantine replicas try to lead for more than their share, and their invariant {@code leader-share}.
 * They have timely links and no other fault, because any delay may end a correct leader's term.
 */
public final class StarvationRuns {
    private static final long TIMEOUT_MICROS = 1_000_000;
    private static final long TERM_MICROS = 2 * TIMEOUT_MICROS;

    /** A faulty leader may delay its SYNC by a timeout, and its hand-over by half of one. */
    private static final long MARGIN_MICROS = 3 * TIMEOUT_MICROS / 2;

    /** The clients send too few requests to put a victim a larger window behind. */
    private static final int WINDOW_MAX = 4;

    /** With a shorter log, a victim would need a state transfer after a few batches. */
    private static final int CHECKPOINT_INTERVAL = 32;

    private static final int CLIENTS = 3;
    private static final long THINK_MICROS = 250_000;
    private static final List<Behavior> BEHAVIORS =
            List.of(Behavior.STARVER, Behavior.CLINGING_LEADER, Behavior.FALSE_SUSPICION);

    private StarvationRuns() {}

    /** Whether the workload allows such a run, and the group tolerates a fault. */
    public static boolean suits(Scenario scenario, Workload workload) {
        return scenario.firstSize().f() > 0 && workload.specialRuns().contains(SpecialRun.STARVATION);
    }

    /** The scenario with such replicas instead of its faults. It has the timeouts of production, and lasts a round of short terms. */
    public static Scenario of(Scenario base, RandomStream random) {
        List<Integer> correct = IntStream.range(0, base.replicas()).boxed().collect(Collectors.toList());
        Behavior further = random.pick(BEHAVIORS);
        List<Fault> faults = new ArrayList<>();
        for (int i = 0; i < base.firstSize().f(); i++) {
            int replicaId = correct.remove(/* index */ random.below(correct.size()));
            faults.add(new Fault.Byzantine(replicaId, TimeSpan.ever(), Behavior.STARVER));
            if (further != Behavior.STARVER) {
                faults.add(new Fault.Byzantine(replicaId, TimeSpan.ever(), further));
            }
        }
        long endMicros = (base.replicas() + 1L) * TERM_MICROS;
        // Each batch counts as large. Peers would send small ones unasked, and no false offer could delay those.
        // A small limit of a batch's bytes would also limit what a peer may fetch in a second.
        Shortcuts drawn = base.settings().shortcuts();
        return base.with(withTimers(base.settings())
                        .withWindow(Math.min(base.settings().window(), WINDOW_MAX), CHECKPOINT_INTERVAL)
                        .withBatchesUpTo(base.settings().batchEnvelopesMax(), OrderSettings.DEFAULT.batchBytesMax())
                        .with(new Shortcuts(drawn.lastVoteWaitMicros(), 0, drawn.growsBatches())))
                .with(new ClientLoad(CLIENTS, (int) (endMicros / THINK_MICROS), 1, THINK_MICROS))
                .healingAt(endMicros)
                .with(new FaultPlan(faults))
                .with(Deployment.PLAIN);
    }

    private static OrderSettings withTimers(OrderSettings settings) {
        return settings.withTimersMicros(
                        TIMEOUT_MICROS, OrderSettings.DEFAULT.statusMicros(), OrderSettings.DEFAULT.idleStatusMicros())
                .withTermMicros(TERM_MICROS);
    }

    /** Empty for any other run. */
    static Optional<Observer> check(Scenario scenario, SimGroup group) {
        boolean isSuch = suits(scenario, group.workload())
                && !scenario.beyondBudget()
                && scenario.deployment().equals(Deployment.PLAIN)
                && scenario.settings().equals(withTimers(scenario.settings()))
                && scenario.plan().faults().stream()
                        .allMatch(fault ->
                                fault instanceof Fault.Byzantine byzantine && BEHAVIORS.contains(byzantine.behavior()));
        return isSuch ? Optional.of(new Turns(group)) : Optional.empty();
    }

    /** Judges each turn, because a sum over a round could hide a lost one within the margin. */
    private static final class Turns implements Observer {
        private final SimGroup group;
        private long regency;

        /** When the first correct replica installed the regency. Regency 0 begins with its first batch. */
        private long sinceMicros = -1;

        /** An idle group keeps its leader, so the margin begins with the first request after the term. */
        private long dueMicros = Long.MAX_VALUE;

        Turns(SimGroup group) {
            this.group = group;
        }

        @Override
        public void on(SimEvent event) {
            switch (event) {
                case SimEvent.Executed _ when sinceMicros < 0 -> sinceMicros = event.atMicros();
                case SimEvent.Signed _
                when sinceMicros >= 0 && ledMicros() >= TERM_MICROS ->
                    dueMicros = Math.min(dueMicros, event.atMicros() + MARGIN_MICROS);
                case SimEvent.Sent(var _, int from, var _, SimMessage.Ordering(var message))
                when !group.faultBudget().isByzantine(from) -> onSent(message);
                default -> {}
            }
        }

        private long ledMicros() {
            return group.nowMicros() - sinceMicros;
        }

        private void onSent(Message message) {
            if (message instanceof Message.VoteMessage
                    && group.nowMicros() > dueMicros
                    && group.faultBudget().isByzantine(leader())) {
                group.log()
                        .violate(LEADER_SHARE, leader(), "faulty replica " + leader() + " still leads" + afterMicros());
                dueMicros = Long.MAX_VALUE;
            }
            while (message instanceof Message.StopData report
                    && report.data().vote().slot().regency() > regency) {
                if (!group.faultBudget().isByzantine(leader()) && ledMicros() < TERM_MICROS) {
                    group.log()
                            .violate(
                                    LEADER_SHARE,
                                    leader(),
                                    "correct replica " + leader() + " loses its turn" + afterMicros());
                }
                regency++;
                sinceMicros = group.nowMicros();
                dueMicros = Long.MAX_VALUE;
            }
        }

        private String afterMicros() {
            return " after " + ledMicros() + " us of regency " + regency + ", and a term is " + TERM_MICROS + " us";
        }

        private int leader() {
            return (int) (regency % group.replicaCount());
        }
    }
}
