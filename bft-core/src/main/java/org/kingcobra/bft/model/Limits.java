package org.kingcobra.bft.model;

/** Everything that grows has a limit. All replicas of a group must have the same. */
public final class Limits {
    /** The largest envelope that is decoded. */
    public static final int ENVELOPE_BYTES_MAX = 4 << 20;

    /** What an envelope of one operation holds beside the operation's payload, rounded up. */
    public static final int ENVELOPE_OVERHEAD_BYTES = 512;

    /** What each further operation adds to an envelope beside its payload, rounded up. */
    public static final int OPERATION_OVERHEAD_BYTES = 16;

    /** The largest envelope that a replica signs. Its largest command announces its services. */
    public static final int REPLICA_ENVELOPE_BYTES_MAX = 48 << 10;

    /** The most operations in an envelope that a replica signs. They are not metered. */
    public static final int REPLICA_ENVELOPE_OPERATIONS_MAX = 16;

    /** The largest proof against a replica that the group judges and keeps. It fits into a replica's envelope. */
    public static final int ACCUSATION_BYTES_MAX = 32 << 10;

    /** The most operations in one envelope. */
    public static final int ENVELOPE_OPERATIONS_MAX = 8_192;

    /** How far beyond its floor a client may count (rule 16). */
    public static final int WINDOW_OPERATIONS = 1 << 14;

    /** The most instances of one key that a replica serves at the same time. */
    public static final int CONNECTED_INSTANCES_MAX = 64;

    /** The most instances of one key whose numbers the group remembers. Those that have ended count too. */
    public static final int REMEMBERED_INSTANCES_MAX = 2 * CONNECTED_INSTANCES_MAX;

    /** Memory for the windows of all instances of one key. A single instance never reaches it. */
    public static final int REMEMBERED_BYTES_PER_KEY = 24 << 20;

    /** Results remembered for one instance; beyond, the oldest are forgotten until half of it is left. */
    public static final int RESULT_BYTES_PER_CLIENT = 16 << 20;

    /**
     * By how much operation numbers may go up with each batch: far more than a client can have executed in one. So nobody can use up the
     * numbers of others by leaving some out.
     */
    private static final long OPERATIONS_PER_BATCH = 1L << 20;

    /** How many batches a replica may lag, and still take a client's {@link #freshOperation fresh} number for possible. */
    public static final int LAG_BATCHES = 8;

    /** Results in the answer to one envelope; after them, its other operations are AHEAD. */
    public static final int ENVELOPE_RESULT_BYTES_MAX = 4 << 20;

    /** Answers of a batch, and what it publishes; after them, operations are AHEAD and their envelopes wait on. */
    public static final int BATCH_ANSWER_BYTES_MAX = 32 << 20;

    /** The largest answer to one operation. */
    public static final int RESULT_BYTES_MAX = 1 << 20;

    /** Events that one command may emit to other services. */
    public static final int EVENTS_PER_COMMAND_MAX = 100_000;

    /** Events that one command may publish to subscribers. */
    public static final int PUBLICATIONS_PER_COMMAND_MAX = 100_000;

    /** Payloads of these together. */
    public static final int PUBLICATION_BYTES_PER_COMMAND_MAX = 4 << 20;

    /** The largest query that is read without ordering. A client orders larger ones. */
    public static final int UNORDERED_QUERY_BYTES_MAX = 4 << 10;

    /** Unordered reads that one client has in flight. It orders further ones. */
    public static final int UNORDERED_READS_MAX = 64;

    private Limits() {}

    /** The highest operation number that an envelope may hold in the batch of this sequence. */
    public static long operationMax(long sequence) {
        return sequence * OPERATIONS_PER_BATCH;
    }

    /**
     * The number with which a client goes on that has nothing on its way: above all that it used a few batches ago and before, and above all
     * that have expired for clients that the group has forgotten.
     *
     * @param sequence the last batch that a correct replica is known to have executed
     */
    public static long freshOperation(long sequence) {
        return operationMax(Math.max(0, sequence - LAG_BATCHES)) + 1;
    }

    /**
     * The number with which a client begins that may have used others before the whole group ended. Unlike a {@link #freshOperation fresh}
     * one it is above those of the first batches, too.
     *
     * @param sequence higher than that of any batch that was ordered before; 0 where there was none
     */
    public static long operationAfterRestart(long sequence) {
        return Math.max(freshOperation(sequence), operationMax(sequence) / LAG_BATCHES);
    }
}
