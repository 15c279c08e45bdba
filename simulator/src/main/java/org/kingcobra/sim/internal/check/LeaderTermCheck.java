package org.kingcobra.sim.internal.check;

import static org.kingcobra.sim.check.InvariantId.FULL_TERMS;

import java.util.Map;
import java.util.TreeMap;
import java.util.stream.LongStream;
import org.kingcobra.bft.internal.message.Message;
import org.kingcobra.bft.internal.message.Slot;
import org.kingcobra.sim.check.Violation;
import org.kingcobra.sim.internal.event.Check;
import org.kingcobra.sim.internal.event.SimEvent;
import org.kingcobra.sim.internal.event.SimEvent.Executed;
import org.kingcobra.sim.internal.event.SimEvent.Sent;
import org.kingcobra.sim.internal.event.Violations;
import org.kingcobra.sim.internal.kernel.SimMessage;

/**
 * Checks {@code full-terms}: with timely links and no faulty replica, no leader is replaced before its term ends,
 * whatever the clients send.
 */
public final class LeaderTermCheck implements Check {
    private final RunContext context;
    private final FaultFreePeriod calm;
    private final Violations findings;
    private long batchStepsMax;
    private long regency;

    /** When the leader sent its SYNC. No replica's term begins earlier. */
    private long sinceMicros;

    /** How far each replica has executed, from its state transfer until it has caught up. */
    private final Map<Integer, Long> catchingUp = new TreeMap<>();

    private final Map<Integer, Long> executedSequences = new TreeMap<>();
    private long newestSequence;

    /** Whether the leader was still catching up at its SYNC. Rule 7 counts it as silent. */
    private boolean beganBehind;

    public LeaderTermCheck(RunContext context, FaultFreePeriod calm, Violations findings) {
        this.context = context;
        this.calm = calm;
        this.findings = findings;
    }

    @Override
    public void on(SimEvent event) {
        switch (event) {
            case Executed executed -> {
                batchStepsMax = Math.max(batchStepsMax, FaultFreePeriod.steps(executed.execution()));
                newestSequence = Math.max(newestSequence, executed.sequence());
                executedSequences.put(executed.replicaId(), executed.sequence());
                catchingUp.replace(executed.replicaId(), executed.sequence());
                catchingUp.remove(executed.replicaId(), newestSequence);
            }
            case SimEvent.Restored restored -> catchingUp.put(restored.replicaId(), restored.sequence());
            case Sent(long atMicros, int from, var _, SimMessage.Ordering(var message)) ->
                onSent(atMicros, from, message);
            default -> {}
        }
    }

    private void onSent(long atMicros, int replicaId, Message message) {
        if (atMicros < calm.untilMicros()
                && message instanceof Message.Sync sync
                && sync.slot().regency() > regency) {
            judge(atMicros, replicaId, sync.slot());
            regency = sync.slot().regency();
            sinceMicros = atMicros;
            beganBehind = newestSequence - catchingUp.getOrDefault(replicaId, newestSequence)
                    >= context.settings().window();
        }
    }

    private void judge(long atMicros, int replicaId, Slot next) {
        long termsMicros = LongStream.range(beganBehind ? regency + 1 : regency, next.regency())
                        .filter(turn -> !mayBePassedOver(new Slot(next.membership(), turn, 0)))
                        .filter(turn -> turn == regency || !isLagging(new Slot(next.membership(), turn, 0)))
                        .count()
                * context.settings().termMicros();
        if (atMicros - sinceMicros < termsMicros
                && calm.hasTimeFor(batchStepsMax, context.settings(), context.replicas())) {
            findings.add(new Violation(
                    FULL_TERMS,
                    atMicros,
                    replicaId,
                    0,
                    "regency " + next.regency() + " starts " + (atMicros - sinceMicros) + " us after regency " + regency
                            + ", and a term is " + context.settings().termMicros() + " us"));
        }
    }

    /** A leader that has long been a window behind counts as silent, and loses its turn before its SYNC. */
    private boolean isLagging(Slot turn) {
        return newestSequence - executedSequences.getOrDefault(context.leader(turn), newestSequence)
                >= context.settings().window();
    }

    /** A leader that f+1 replicas take for far may lose its turn, even after it has sent its SYNC. */
    private boolean mayBePassedOver(Slot turn) {
        int leader = context.leader(turn);
        return turn.regency() > 0
                && context.voters(turn).stream()
                                .filter(voter -> context.view().maySeemFar(voter, leader))
                                .count()
                        > context.faultyMax(turn);
    }
}
