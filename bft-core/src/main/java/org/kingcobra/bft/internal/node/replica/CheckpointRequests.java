package org.kingcobra.bft.internal.node.replica;

import org.kingcobra.bft.internal.execution.CoreCommands;
import org.kingcobra.bft.internal.execution.GroupState;
import org.kingcobra.bft.internal.order.PeerRateLimit;

/**
 * Brings a group to its next checkpoint, for a change of a release or for a backup.
 *
 * <p>Checkpoints lie at multiples of K, which an idle group never reaches, and a large state defers them. So while one is wanted,
 * the replica keeps submitting a request for it. These fill the batches, and those of f+1 voters end the deferral.
 */
final class CheckpointRequests {
    private static final long SUBMIT_MICROS = 10_000;

    /** The key that asks for a backup may be a faulty replica's, so it causes at most this many checkpoints in a period. */
    private static final int BACKUPS_PER_PERIOD = 3;

    private static final long PERIOD_MICROS = 15_000_000;

    private final ReplicaConfig config;
    private final ReplicaIo io;
    private final CheckpointSchedule schedule;
    private final PeerRateLimit askers = new PeerRateLimit(BACKUPS_PER_PERIOD, PERIOD_MICROS);

    /** A backup waits for a checkpoint that covers this sequence. */
    private long wanted;

    private long submitMicros = Long.MAX_VALUE;

    CheckpointRequests(ReplicaConfig config, ReplicaIo io, CheckpointSchedule schedule) {
        this.config = config;
        this.io = io;
        this.schedule = schedule;
    }

    /** On a backup's request for a checkpoint that covers a sequence. A request leads to one checkpoint at most. */
    void ask(int asker, long sequence, long nowMicros) {
        if (sequence > schedule.lastSequence() && !isWanted() && askers.take(asker, 1, nowMicros)) {
            wanted = schedule.lastSequence() + 1;
        }
    }

    private boolean isWanted() {
        return wanted > schedule.lastSequence();
    }

    /** While a checkpoint is wanted, or a change is pending: submit a request in each period. */
    void submit(GroupState state, boolean isChangePending, long nowMicros) {
        if (!isChangePending && !isWanted()) {
            submitMicros = Long.MAX_VALUE;
        } else if (submitMicros == Long.MAX_VALUE || nowMicros >= submitMicros) {
            submitMicros = nowMicros + SUBMIT_MICROS;
            io.rejoin(
                    CoreCommands.REQUEST_CHECKPOINT,
                    state.firstFreeOperation(config.replica().identity().id()));
        }
    }

    long nextWakeMicros() {
        return submitMicros;
    }
}
