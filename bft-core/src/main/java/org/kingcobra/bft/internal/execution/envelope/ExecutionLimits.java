package org.kingcobra.bft.internal.execution.envelope;

import static com.google.common.base.Preconditions.checkArgument;

import com.google.common.math.LongMath;
import org.kingcobra.bft.internal.storage.state.Journal;
import org.kingcobra.bft.model.Limits;

/**
 * The limits that decide the results of commands. They must be equal at all replicas.
 *
 * @param window W. The state after s-W decides whether a batch is valid at s, and a membership that is ordered at s
 *     begins at s+W (rules 2 and 17)
 * @param checkpointInterval K. A replica may rejoin once in K + nW sequences, which leaves K sequences without a change
 *     (rule 11)
 * @param clientsMax the client instances in the table, beside the replicas. Each takes about {@value #CLIENT_BYTES}
 *     bytes
 * @param rememberedBytesMax the memory for remembered results. The answers of one batch may take half as much
 * @param pageBytes the page size of the state, on which the signed checkpoints depend
 * @param storedBytesMax the first value of the {@link org.kingcobra.bft.internal.storage.state.StorageBudget}, which the group can raise
 */
public record ExecutionLimits(
        int window,
        int checkpointInterval,
        int clientsMax,
        long rememberedBytesMax,
        int pageBytes,
        long storedBytesMax) {
    /** The index of a page on disk takes about a 30th of its size, and may take a third of the heap. */
    private static final int STORED_PER_HEAP = 10;

    /** Pages in the heap hold obsolete entries too, and snapshots keep replaced pages. */
    private static final int HEAP_PER_STORED = 8;

    private static final int CLIENT_BYTES = 640;

    /** With a smaller table, a burst of new clients could evict a client while its operation is in flight. */
    private static final int CLIENTS_MIN = 1 << 13;

    private static final int CLIENTS_MAX = 1 << 18;
    private static final int INSTANCES_MIN = 4;
    private static final long REMEMBERED_BYTES_MIN = 8L << 20;
    private static final long REMEMBERED_BYTES_MAX = 256L << 20;

    /** The limits for an engine that decides one batch at a time. */
    public static final ExecutionLimits SEQUENTIAL = new ExecutionLimits(1, 128);

    public ExecutionLimits {
        checkArgument(window >= 1, "expected a window of at least 1, got %s", window);
        checkArgument(checkpointInterval >= 1, "expected an interval of at least 1, got %s", checkpointInterval);
        checkArgument(clientsMax >= 1, "expected at least 1 client, got %s", clientsMax);
        checkArgument(rememberedBytesMax >= 1, "expected at least 1 byte for results, got %s", rememberedBytesMax);
    }

    /** Limits for a server with a large heap. */
    public ExecutionLimits(int window, int checkpointInterval) {
        this(window, checkpointInterval, CLIENTS_MAX, REMEMBERED_BYTES_MAX);
    }

    /** Limits with pages of the default size. */
    public ExecutionLimits(int window, int checkpointInterval, int clientsMax, long rememberedBytesMax) {
        this(window, checkpointInterval, clientsMax, rememberedBytesMax, Journal.PAGE_BYTES);
    }

    /** Limits under which only their own capacities bound the services. */
    public ExecutionLimits(int window, int checkpointInterval, int clientsMax, long rememberedBytesMax, int pageBytes) {
        this(window, checkpointInterval, clientsMax, rememberedBytesMax, pageBytes, Long.MAX_VALUE);
    }

    /** The bytes that all services may store, with this heap for one replica. */
    public static long storedBytesFor(long heapBytes, boolean isOnDisk) {
        return isOnDisk ? LongMath.saturatedMultiply(heapBytes, STORED_PER_HEAP) : heapBytes / HEAP_PER_STORED;
    }

    /**
     * The same rules for replicas with less memory: an eighth of it for results, a sixteenth for clients, within
     * bounds.
     *
     * @param heapBytes the heap of the smallest replica
     */
    public ExecutionLimits withinHeap(long heapBytes, boolean isOnDisk) {
        long clients = Math.clamp(heapBytes / 16 / CLIENT_BYTES, CLIENTS_MIN, CLIENTS_MAX);
        long remembered = Math.clamp(heapBytes / 8, REMEMBERED_BYTES_MIN, REMEMBERED_BYTES_MAX);
        return new ExecutionLimits(
                window, checkpointInterval, (int) clients, remembered, pageBytes, storedBytesFor(heapBytes, isOnDisk));
    }

    /** The same rules after the group has raised its storage limit. */
    public ExecutionLimits withStoredBytesMax(long bytes) {
        return new ExecutionLimits(window, checkpointInterval, clientsMax, rememberedBytesMax, pageBytes, bytes);
    }

    /** The heap of one replica with a folder, from which {@link #withinHeap} has made these limits. */
    public long heapBytes() {
        return storedBytesMax / STORED_PER_HEAP;
    }

    /** The most windows of one key. Only a group with a very small table has fewer than the fixed limit. */
    public int instancesMax() {
        return Math.clamp(clientsMax / 4, INSTANCES_MIN, Limits.REMEMBERED_INSTANCES_MAX);
    }

    /** The memory for batches whose checkpoint is deferred: a 64th of a replica's heap, by {@link #withinHeap}. */
    public long deferralBytesMax() {
        return rememberedBytesMax / 8;
    }

    /** The memory for pending envelopes: a 32nd of a replica's heap, by {@link #withinHeap}. */
    public long pendingBytesMax() {
        return rememberedBytesMax / 4;
    }

    /**
     * The most bytes of results and events in one batch. Further operations are AHEAD, and their envelopes stay
     * pending.
     */
    public long batchAnswerBytesMax() {
        return Math.min(Limits.BATCH_ANSWER_BYTES_MAX, rememberedBytesMax / 2);
    }

    /**
     * The fewest sequences between two REJOINs of one replica. The REJOINs of all replicas take at most n windows of
     * them.
     */
    public long rejoinSequences(int replicaCount) {
        return checkpointInterval + (long) replicaCount * window;
    }
}
