package org.kingcobra.bft.internal.order;

import java.util.Optional;
import java.util.TreeMap;

/**
 * STATUS: where another replica stands, so that nothing needs to arrive at the first try. Links keep what is sent while they last, so
 * what was said is repeated only to a peer that stands still: one whose STATUS shows no progress since its last one, or who was linked
 * anew. What only waits in the queue of a busy peer is not: repeats would make the queue longer.
 */
final class StatusHandler {
    /** Decisions that are pushed in one answer, where they are small. */
    private static final int DECISIONS_PER_ANSWER = 64;

    /** After how many status periods a peer that is no further is given the same decisions again. */
    private static final int PERIODS_TO_REPEAT = 2;

    private final OrderState state;
    private final StopDataHandler stopData;
    private final CheckpointHandler checkpoints;
    private final PeerRateLimit rations;
    private final Allowance answers;
    private final TreeMap<Integer, Message.Status> latest = new TreeMap<>();
    private final TreeMap<Integer, Pushed> pushed = new TreeMap<>();

    /**
     * Up to where a peer was given decisions, and since when: before it gets the same again, it gets others.
     *
     * @param isPart whether there was more than one answer holds, so that the next one goes on, whether or not the peer stands still
     */
    private record Pushed(long upTo, long sinceMicros, boolean isPart) {}

    StatusHandler(OrderState state, StopDataHandler stopData, CheckpointHandler checkpoints, PeerRateLimit rations) {
        this.state = state;
        this.stopData = stopData;
        this.checkpoints = checkpoints;
        this.rations = rations;
        this.answers = new Allowance(1, state.settings.statusMicros() / 2);
    }

    /** What was on its way to the peer may be lost: its next STATUS is answered in full. */
    void linked(int peer) {
        latest.remove(peer);
        pushed.remove(peer);
        answers.forget(peer);
    }

    void handle(int from, Message.Status status) {
        if (!answers.take(from, 1, state.nowMicros)) {
            return;
        }
        Message.Status before = latest.put(from, status);
        boolean standsStill = before == null || status.executed() <= before.executed();
        if (status.membership() == state.membership.id()) {
            repeatLeaderChange(from, status);
            if (standsStill) {
                repeatVotes(from, status);
            }
        }
        if (standsStill || isCheckpointOverdue(status)) {
            repeatCheckpoints(from, status);
        }
        if (standsStill || pushedTo(from).isPart()) {
            repeatDecisions(from, status);
        }
    }

    /** It goes on for now, and would stand still at the end of its log. */
    private boolean isCheckpointOverdue(Message.Status status) {
        return 2 * (status.executed() - status.stable()) >= 3L * state.settings.checkpointInterval();
    }

    private void repeatLeaderChange(int from, Message.Status status) {
        Regencies regencies = state.regencies;
        if (status.stopped() < regencies.stopped() || status.regency() < regencies.stopped()) {
            regencies.ownStop().ifPresent(stop -> state.send(from, new Message.Stop(stop)));
        }
        boolean lacksSync = status.regency() < regencies.installed()
                || (status.regency() == regencies.installed() && !status.synced());
        if (lacksSync) {
            regencies.sync().filter(sync -> rations.mayGive(from, sync)).ifPresent(sync -> state.send(from, sync));
        }
        if (!regencies.isSynced() && from == regencies.leader()) {
            stopData.tell();
        }
    }

    private void repeatVotes(int from, Message.Status status) {
        for (Instance instance : state.instances.behind(status.executed())) {
            if (!instance.isDecided() && isLate(instance)) {
                instance.proposal(state.regencies.installed())
                        .flatMap(Instance.Proposal::signed)
                        .ifPresent(proposed -> repeatProposal(from, instance, proposed));
                instance.ownWrite().ifPresent(vote -> state.send(from, new Message.Cast(vote)));
                instance.ownAccept().ifPresent(vote -> state.send(from, new Message.Cast(vote)));
            }
        }
    }

    /** Whether it was voted on so long ago that what was said of it must have arrived. */
    private boolean isLate(Instance instance) {
        return state.nowMicros - instance.votedMicros() >= state.settings.statusMicros() / 2;
    }

    /** The leader's batch comes from the leader; from others its vote: who has seen another has proof. */
    private void repeatProposal(int to, Instance instance, Vote proposed) {
        if (!state.leads()) {
            state.send(to, new Message.Cast(proposed));
        } else {
            instance.batch(proposed.digest())
                    .filter(batch -> rations.mayGive(to, batch))
                    .ifPresent(batch -> state.send(to, new Message.Propose(proposed, batch)));
        }
    }

    private void repeatCheckpoints(int from, Message.Status status) {
        if (status.stable() < state.instances.executed()) {
            checkpoints.ownVotes().forEach(vote -> state.send(from, new Message.Checkpoint(vote)));
        }
        if (status.stable() < state.instances.stableSequence()) {
            state.instances.stable().ifPresent(stable -> state.send(from, new Message.StableCheckpoint(stable)));
        }
    }

    /** As far as the peer's log reaches: what lies beyond is of use to it when it has taken a state. */
    private void repeatDecisions(int from, Message.Status status) {
        Pushed before = pushedTo(from);
        long logEnd = status.stable() + state.settings.logLength();
        long upTo = Math.max(status.executed(), before.upTo());
        int count = 0;
        long bytes = 0;
        boolean isPart = false;
        for (Instance instance : state.instances.behind(upTo)) {
            Optional<Batch> batch = instance.decidedBatch();
            boolean isRoom = count < DECISIONS_PER_ANSWER && bytes < state.settings.batchBytesMax();
            if (batch.isEmpty() || !isRoom || instance.sequence > logEnd) {
                isPart = batch.isPresent();
                break;
            }
            count++;
            bytes += PeerRateLimit.weight(batch.get());
            upTo = instance.sequence;
            state.send(from, new Message.Decided(instance.decision().orElseThrow(), batch.get()));
        }
        pushed.put(from, new Pushed(upTo, before.sinceMicros(), isPart));
    }

    private Pushed pushedTo(int peer) {
        Pushed last = pushed.getOrDefault(peer, new Pushed(0, state.nowMicros, false));
        boolean isLong = state.nowMicros - last.sinceMicros() >= PERIODS_TO_REPEAT * state.settings.statusMicros();
        return isLong ? new Pushed(0, state.nowMicros, last.isPart()) : last;
    }
}
