package org.kingcobra.sim.internal.script;

import java.util.BitSet;
import java.util.Map;
import java.util.Optional;
import java.util.TreeSet;
import org.kingcobra.bft.internal.message.Evidence;
import org.kingcobra.bft.internal.message.Message;
import org.kingcobra.bft.internal.message.Slot;
import org.kingcobra.bft.internal.message.Vote;
import org.kingcobra.bft.internal.order.OrderingReplica;
import org.kingcobra.bft.status.FaultRecord;
import org.kingcobra.sim.internal.event.Observer;
import org.kingcobra.sim.internal.event.SimEvent;
import org.kingcobra.sim.internal.event.SimEvent.Crashed;
import org.kingcobra.sim.internal.event.SimEvent.Executed;
import org.kingcobra.sim.internal.event.SimEvent.Healed;
import org.kingcobra.sim.internal.event.SimEvent.Reported;
import org.kingcobra.sim.internal.event.SimEvent.Restarted;
import org.kingcobra.sim.internal.event.SimEvent.Restored;
import org.kingcobra.sim.internal.event.SimEvent.Sent;
import org.kingcobra.sim.internal.event.SimEvent.Started;
import org.kingcobra.sim.internal.event.SimEvent.StateHashed;
import org.kingcobra.sim.internal.event.SimEvent.UsageSampled;
import org.kingcobra.sim.internal.group.SimGroup;
import org.kingcobra.sim.internal.kernel.SimMessage;
import org.kingcobra.sim.report.Mark;

/** Notes which paths of the protocol a run has taken. */
final class CoverageMarkObserver implements Observer {
    /** A crash within this time of a leader change or checkpoint counts as a crash during it. */
    private static final long NEAR_MICROS = 20_000;

    private static final Map<Class<? extends Message>, Mark> MARKS = Map.of(
            Message.Checkpoint.class, Mark.CHECKPOINT_SIGNED,
            Message.Forward.class, Mark.ENVELOPE_FORWARDED,
            Message.FoundBatch.class, Mark.BATCH_FETCHED,
            Message.Decided.class, Mark.DECISION_FETCHED);

    private final SimGroup group;
    private final long logLength;
    /** The replicas that have sent nothing since they started. */
    private final BitSet silent = new BitSet();
    /** The replicas that have stalled because their disks accept no writes. */
    private final TreeSet<Integer> stuck = new TreeSet<>();

    private boolean healed;
    private long highestSynced;
    private long markedSequence;
    private long stoppedAtMicros = Long.MIN_VALUE / 2;
    private long checkpointAtMicros = Long.MIN_VALUE / 2;

    CoverageMarkObserver(SimGroup group) {
        this.group = group;
        this.logLength =
                2L * group.settings().checkpointInterval() + group.settings().window();
    }

    @Override
    public void on(SimEvent event) {
        switch (event) {
            case Started started -> silent.set(started.replicaId());
            case Sent sent -> onSent(sent);
            case Executed executed -> onExecuted(executed);
            case StateHashed hashed -> checkpointAtMicros = hashed.atMicros();
            case Restored restored
            when !group.faultBudget().isByzantine(restored.replicaId()) ->
                group.marks().reach(Mark.STATE_TRANSFERRED);
            case Reported reported -> onReported(reported);
            case UsageSampled sampled -> onUsageSampled(sampled);
            case Crashed crashed -> onCrashed(crashed);
            case Restarted restarted -> onRestarted(restarted);
            // Healing restarts every crashed replica, so those restarts earn no mark.
            case Healed _ -> healed = true;
            default -> {}
        }
    }

    private void onSent(Sent event) {
        int from = event.from();
        boolean isFirst = silent.get(from);
        if (event.message() instanceof SimMessage.Ordering probing
                && (probing.message() instanceof Message.Probe || probing.message() instanceof Message.Echo)) {
            return; // These do not wait for the disk, so they overtake the first STOP.
        }
        silent.clear(from);
        if (event.message() instanceof SimMessage.Ordering ordering
                && !group.faultBudget().isFaulty(from)) {
            said(event.atMicros(), ordering.message());
            if (isFirst && ordering.message() instanceof Message.Stop stop) {
                stopped(stop.vote());
            }
        }
    }

    /** Handles a STOP that is a replica's first message, so that no timeout and no peer has caused it. */
    private void stopped(Vote first) {
        Slot slot = first.slot();
        int left = group.identities().membership().numbered(slot.membership()).leader(slot.regency() - 1);
        if (left == first.replica()) {
            group.marks().reach(Mark.STEPPED_DOWN);
        }
    }

    private void said(long atMicros, Message message) {
        if (message instanceof Message.Stop || message instanceof Message.StopData) {
            stoppedAtMicros = atMicros;
        } else if (message instanceof Message.Sync sync && sync.slot().regency() > highestSynced) {
            synced(sync.slot().regency());
        }
        Optional.ofNullable(MARKS.get(message.getClass())).ifPresent(group.marks()::reach);
    }

    private void synced(long regency) {
        group.marks().reach(Mark.LEADER_CHANGED);
        if (regency > highestSynced + 1) {
            group.marks().reach(Mark.LEADER_CHANGED_TWICE);
        }
        highestSynced = regency;
    }

    private void onExecuted(Executed event) {
        int replicaId = event.replicaId();
        group.marks().reach(Mark.DECIDED);
        if (!group.faultBudget().isFaulty(replicaId)) {
            group.replica(replicaId).order().ifPresent(this::markTerms);
        }
        if (group.replica(replicaId)
                .executor()
                .filter(executor -> executor.state().agreedTimeMicros() > 0)
                .isPresent()) {
            group.marks().reach(Mark.TIME_AGREED);
        }
        if (event.sequence() > markedSequence) {
            markedSequence = event.sequence();
            group.replica(replicaId)
                    .executor()
                    .map(each -> each.state().faultRecord())
                    .ifPresent(this::mark);
        }
    }

    private void markTerms(OrderingReplica order) {
        if (order.replacedLeaders() > 0) {
            group.marks().reach(Mark.LEADER_REPLACED);
        }
        if (order.completedTerms() > 0) {
            group.marks().reach(Mark.TERM_COMPLETED);
        }
    }

    private void mark(FaultRecord record) {
        if (!record.convictions().isEmpty()) {
            group.marks().reach(Mark.REPLICA_CONVICTED);
        }
        if (record.replicas().stream().anyMatch(FaultRecord.Entry::isSkipped)) {
            group.marks().reach(Mark.LEADER_SKIPPED);
        }
        if (record.convictions().stream()
                .anyMatch(conviction -> conviction.replacedBy().isPresent())) {
            group.marks().reach(Mark.STANDBY_TOOK_OVER);
        }
    }

    private void onReported(Reported event) {
        if (!group.faultBudget().isByzantine(event.replicaId())) {
            group.marks()
                    .reach(
                            event.evidence() instanceof Evidence.Equivocation
                                    ? Mark.EVIDENCE_OF_EQUIVOCATION
                                    : Mark.EVIDENCE_OF_FORGERY);
        }
    }

    private void onUsageSampled(UsageSampled event) {
        int replicaId = event.replicaId();
        if (group.replica(replicaId)
                .order()
                .filter(order -> order.logEnd() > order.stableSequence() + logLength)
                .isPresent()) {
            group.marks().reach(Mark.CHECKPOINT_DEFERRED);
        }
        if (!group.replica(replicaId).hears()) {
            stuck.add(replicaId);
        } else if (stuck.remove(replicaId) && !group.faultBudget().isByzantine(replicaId)) {
            group.marks().reach(Mark.RESUMED_AFTER_DISK_ERROR);
        }
    }

    private void onCrashed(Crashed event) {
        stuck.remove(event.replicaId());
        if (event.atMicros() - stoppedAtMicros < NEAR_MICROS) {
            group.marks().reach(Mark.CRASHED_IN_LEADER_CHANGE);
        }
        if (event.atMicros() - checkpointAtMicros < NEAR_MICROS) {
            group.marks().reach(Mark.CRASHED_NEAR_CHECKPOINT);
        }
        for (int other = 0; other < group.replicaCount(); other++) {
            if (!group.replica(other).isCrashed()) {
                return;
            }
        }
        group.marks().reach(Mark.ALL_REPLICAS_CRASHED);
    }

    private void onRestarted(Restarted event) {
        if (!healed && !group.faultBudget().isByzantine(event.replicaId())) {
            group.marks().reach(event.disk().forgetsVotes() ? Mark.RESTARTED_WITHOUT_DISK : Mark.RESTARTED_FROM_DISK);
        }
    }
}
