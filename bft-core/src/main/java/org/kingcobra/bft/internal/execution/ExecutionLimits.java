package org.kingcobra.bft.internal.execution;

import static com.google.common.base.Preconditions.checkArgument;

import org.kingcobra.bft.model.Limits;
import org.kingcobra.bft.state.Journal;

/**
 * What the host has to know of its group; the same at all replicas, since it decides what a command comes to.
 *
 * @param window W: whether a batch may be decided at s is judged by the state after s-W, and a membership that is changed at s
 *     begins at s+W (rules 2 and 17)
 * @param checkpointInterval K: of each K and n windows, changes of the membership leave K in peace (rule 11)
 * @param clientsMax instances of clients that have a place beside the replicas: of each some {@value #CLIENT_BYTES} bytes of memory
 * @param rememberedBytesMax memory for what clients' operations came to, and half of that for the answers of one batch
 * @param pageBytes how large the pages of a state are, over which checkpoints are signed
 */
public record ExecutionLimits(
        int window, int checkpointInterval, int clientsMax, long rememberedBytesMax, int pageBytes) {
    private static final int CLIENT_BYTES = 640;

    /** Fewer places, and a crowd of new clients could take them all while an operation is on its way. */
    private static final int CLIENTS_MIN = 1 << 13;

    private static final int CLIENTS_MAX = 1 << 18;
    private static final int INSTANCES_MIN = 4;
    private static final long REMEMBERED_BYTES_MIN = 8L << 20;
    private static final long REMEMBERED_BYTES_MAX = 256L << 20;

    /** Of an engine that decides one batch after the other. */
    public static final ExecutionLimits SEQUENTIAL = new ExecutionLimits(1, 128);

    public ExecutionLimits {
        checkArgument(window >= 1, "expected a window of at least 1, got %s", window);
        checkArgument(checkpointInterval >= 1, "expected an interval of at least 1, got %s", checkpointInterval);
        checkArgument(clientsMax >= 1, "expected room for at least 1 client, got %s", clientsMax);
        checkArgument(rememberedBytesMax >= 1, "expected at least 1 byte for results, got %s", rememberedBytesMax);
    }

    /** As much memory as a large server has. */
    public ExecutionLimits(int window, int checkpointInterval) {
        this(window, checkpointInterval, CLIENTS_MAX, REMEMBERED_BYTES_MAX);
    }

    /** With pages of the usual size. */
    public ExecutionLimits(int window, int checkpointInterval, int clientsMax, long rememberedBytesMax) {
        this(window, checkpointInterval, clientsMax, rememberedBytesMax, Journal.PAGE_BYTES);
    }

    /**
     * The same rules for replicas with less memory: an eighth of it for results, a sixteenth for clients, within bounds.
     *
     * @param heapBytes what the smallest of the replicas has for itself
     */
    public ExecutionLimits withinHeap(long heapBytes) {
        long clients = Math.max(CLIENTS_MIN, Math.min(CLIENTS_MAX, heapBytes / 16 / CLIENT_BYTES));
        long remembered = Math.max(REMEMBERED_BYTES_MIN, Math.min(REMEMBERED_BYTES_MAX, heapBytes / 8));
        return new ExecutionLimits(window, checkpointInterval, (int) clients, remembered, pageBytes);
    }

    /** The most places that the instances of one key take. Only groups with very few places have less than the limit. */
    public int instancesMax() {
        return Math.max(INSTANCES_MIN, Math.min(Limits.REMEMBERED_INSTANCES_MAX, clientsMax / 4));
    }

    /** The memory for batches whose checkpoint is deferred: a 64th of a replica's heap, by {@link #withinHeap}. */
    public long deferralBytesMax() {
        return rememberedBytesMax / 8;
    }

    /** The memory for envelopes that wait for their order: a 32nd of a replica's heap, by {@link #withinHeap}. */
    public long pendingBytesMax() {
        return rememberedBytesMax / 4;
    }

    /** Results and events of one batch; after them, operations are AHEAD and their envelopes stay pending. */
    long batchAnswerBytesMax() {
        return Math.min(Limits.BATCH_ANSWER_BYTES_MAX, rememberedBytesMax / 2);
    }

    /** Sequences between two REJOINs of one seat. The changes of all seats fill n windows of them at most. */
    long rejoinSequences(int seats) {
        return checkpointInterval + (long) seats * window;
    }
}
