package org.kingcobra.bft.internal.execution;

import com.google.protobuf.ByteString;
import org.kingcobra.bft.model.Digest;
import org.kingcobra.bft.model.Limits;
import org.kingcobra.bft.state.LongColumn;
import org.kingcobra.bft.state.StateSpace;

/**
 * The chain heads and roots of the newest batches, as replicated state. A signed reply is judged against them (rule 20).
 *
 * <p>Each batch leaves 64 bits of a hash, so the ring takes 128 KiB. A true reply always has the fingerprint of its batch.
 * So a collision can only spare a faulty replica, and never convicts a correct one.
 */
final class BatchFingerprints {
    static final String COLLECTION = "batch-fingerprints";
    static final int BATCHES_KEPT = Limits.JUDGED_BATCHES;

    /** Element 0 is the sequence of the first batch that was added. The ring follows it. */
    private final LongColumn ring;

    BatchFingerprints(StateSpace space) {
        ring = space.longs(COLLECTION);
    }

    /** To be called after each batch. */
    void add(BatchOutcome batch) {
        if (ring.size() == 0) {
            ring.add(batch.sequence());
        }
        int index = index(batch.sequence());
        if (index >= ring.size()) {
            ring.grow(index + 1 - ring.size());
        }
        ring.set(
                index,
                fingerprint(batch.chainHead().bytes(), batch.tree().root().bytes()));
    }

    /** @param executed the last batch that was added */
    boolean holds(long sequence, long executed) {
        return ring.size() > 0 && sequence >= ring.get(0) && sequence <= executed && executed - sequence < BATCHES_KEPT;
    }

    /** Whether a batch that the ring {@link #holds} had other results. */
    boolean contradicts(long sequence, ByteString chainHead, ByteString root) {
        return ring.get(index(sequence)) != fingerprint(chainHead, root);
    }

    private int index(long sequence) {
        return 1 + Math.floorMod(sequence - ring.get(0), BATCHES_KEPT);
    }

    private static long fingerprint(ByteString chainHead, ByteString root) {
        return Digest.hasher()
                .add(chainHead)
                .add(root)
                .digest()
                .bytes()
                .asReadOnlyByteBuffer()
                .getLong();
    }
}
