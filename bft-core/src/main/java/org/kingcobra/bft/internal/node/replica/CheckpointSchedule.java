package org.kingcobra.bft.internal.node.replica;

import java.util.function.LongSupplier;
import org.kingcobra.bft.internal.order.OrderSettings;

/**
 * Decides after which batches a replica takes a checkpoint.
 *
 * <p>A checkpoint may have to write the whole state, so it is deferred until the log has grown in proportion to the
 * state. This is Raft's snapshot policy (Ongaro, 2014, section 5.1.2). See rule 13 in
 * {@code docs/internals/protocol.md}.
 *
 * <p>All replicas must take checkpoints at the same sequence numbers. The decision therefore uses only agreed values:
 * the page count of the last checkpoint, and the batches since. It does not matter whether a replica computed that
 * checkpoint, loaded it from disk or fetched it.
 */
final class CheckpointSchedule {
    /** A checkpoint is due when the log has grown by the size of the state divided by this number. */
    private static final int STATE_PARTS = 2;

    /** A restart writes the pages since the last checkpoint again, which takes some seconds for this many pages. */
    private static final int FLUSHED_PAGES_MAX = 1 << 13;

    private final OrderSettings settings;
    private final int pageBytes;

    private long lastSequence;
    private long lastBatches;
    private long dueBytes;
    private long loggedBytes;
    private long flushBytesLeft;

    /** Begins at the genesis, which has no pages. So the first checkpoint is never deferred. */
    CheckpointSchedule(OrderSettings settings, int pageBytes) {
        this.settings = settings;
        this.pageBytes = pageBytes;
        this.lastBatches = settings.checkpointInterval();
    }

    /** Counts an executed batch, by the bytes of its envelopes. */
    void logged(long batchBytes) {
        loggedBytes += batchBytes + OrderSettings.BATCH_OVERHEAD_BYTES;
    }

    /** Counts the pages that a batch has written. Only a checkpoint frees those that they replace. */
    void flushed(long bytes) {
        flushBytesLeft -= bytes;
    }

    /**
     * Whether a checkpoint follows the batch that was logged last.
     *
     * @param changedAt the first sequence of the newest configuration or service version. Retired keys and old code are
     *     needed until both kept snapshots cover that sequence, so the next two checkpoints are never deferred
     */
    boolean isDue(long sequence, LongSupplier changedAt) {
        return settings.mayCheckpointAt(sequence)
                && (loggedBytes >= dueBytes
                        || flushBytesLeft < 0
                        || sequence - changedAt.getAsLong() < 2L * settings.checkpointInterval());
    }

    /** The replica has taken a checkpoint with this number of pages. */
    void taken(long sequence, int pages) {
        lastBatches = sequence - lastSequence;
        restored(sequence, pages);
    }

    /** The replica continues from a checkpoint with this number of pages. */
    void restored(long sequence, int pages) {
        lastSequence = sequence;
        loggedBytes = 0;
        flushBytesLeft = (long) Math.min(FLUSHED_PAGES_MAX, pages / STATE_PARTS) * pageBytes;
        dueBytes = Math.min(settings.deferralBytesMax(), (long) pages * pageBytes / STATE_PARTS);
    }

    /** The sequence of the last checkpoint; 0 for the genesis. */
    long lastSequence() {
        return lastSequence;
    }

    /** The batches between the last two checkpoints that this replica has taken; K before that. */
    long lastBatches() {
        return lastBatches;
    }
}
