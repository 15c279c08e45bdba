package org.kingcobra.bft.internal.storage.transfer;

import static com.google.common.base.Preconditions.checkArgument;

/**
 * The parameters of state transfer.
 *
 * @param chunkBytes the average size of a chunk; none is larger than twice that. It must be equal on all replicas,
 *     because checkpoints are signed over chunks
 * @param answerMicros how long a donor may take before another is asked
 * @param chunksInFlight the most chunks that are requested at a time
 */
public record TransferSettings(int chunkBytes, long answerMicros, int chunksInFlight) {
    public static final TransferSettings DEFAULT = new TransferSettings(1 << 16, 500_000, 16);

    /** The number of newest snapshots that a replica always keeps for its peers. */
    public static final int SNAPSHOTS_KEPT = 2;

    /**
     * An older snapshot is kept for this multiple of {@link #answerMicros} after a peer's last request, so that a slow
     * peer can finish.
     */
    static final int ASKED_PERIODS = 8;

    public TransferSettings {
        checkArgument(
                chunkBytes >= 1 && answerMicros >= 1 && chunksInFlight >= 1,
                "expected numbers of at least 1, got %s, %s, %s",
                chunkBytes,
                answerMicros,
                chunksInFlight);
    }

    /** The most snapshots that a replica keeps. Each peer can pin only the one that it is fetching. */
    public static int snapshotsMax(int replicas) {
        return SNAPSHOTS_KEPT + replicas - 1;
    }
}
