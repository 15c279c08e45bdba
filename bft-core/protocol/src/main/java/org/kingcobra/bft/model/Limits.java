package org.kingcobra.bft.model;

/**
 * The fixed limits on sizes and counts. They are part of the protocol, so all replicas of a group must have the same.
 */
public final class Limits {
    /** The size of the largest envelope that any group accepts. */
    public static final int ENVELOPE_BYTES_MAX = 4 << 20;

    /** The bytes of an envelope with one operation, beside the payload, rounded up. */
    public static final int ENVELOPE_OVERHEAD_BYTES = 512;

    /** The bytes that each further operation adds to an envelope, beside its payload, rounded up. */
    public static final int OPERATION_OVERHEAD_BYTES = 16;

    /** The largest envelope that a replica signs. Its largest command announces its services. */
    public static final int REPLICA_ENVELOPE_BYTES_MAX = 48 << 10;

    /** The most operations in an envelope that a replica signs. They are not metered. */
    public static final int REPLICA_ENVELOPE_OPERATIONS_MAX = 16;

    /** The largest proof against a replica that the group judges and keeps. It fits into a replica's envelope. */
    public static final int ACCUSATION_BYTES_MAX = 32 << 10;

    /** The group judges signed replies of this many of its newest batches. */
    public static final int JUDGED_BATCHES = 1 << 14;

    /** How far the deadline of an envelope may lie ahead of agreed time: ten minutes (docs/internals/clients.md). */
    public static final long ENVELOPE_LIFETIME_MICROS = 600_000_000;

    /** The most operations in one envelope. */
    public static final int ENVELOPE_OPERATIONS_MAX = 8_192;

    /** How far a client's operation numbers may exceed its floor (docs/internals/protocol.md, rule 16). */
    public static final int WINDOW_OPERATIONS = 1 << 14;

    /** The most instances of one key that a replica serves at the same time. */
    public static final int CONNECTED_INSTANCES_MAX = 64;

    /** The most instances of one key whose numbers the group remembers. Those that have ended count too. */
    public static final int REMEMBERED_INSTANCES_MAX = 2 * CONNECTED_INSTANCES_MAX;

    /** Memory for the windows of all instances of one key. A single instance never reaches it. */
    public static final int REMEMBERED_BYTES_PER_KEY = 24 << 20;

    /**
     * The bytes of results that are remembered for one instance. Beyond that, the oldest are dropped until half is
     * left.
     */
    public static final int RESULT_BYTES_PER_CLIENT = 16 << 20;

    /**
     * The most that operation numbers may grow with each batch. It is far more than a batch can execute. The limit
     * keeps a client from using up the numbers of others by skipping some.
     */
    private static final long OPERATIONS_PER_BATCH = 1L << 20;

    /** How many batches a replica may lag, and still accept a client's {@link #freshOperation fresh} number. */
    public static final int LAG_BATCHES = 8;

    /** The bytes of results in the answer to one envelope. Its remaining operations are AHEAD. */
    public static final int ENVELOPE_RESULT_BYTES_MAX = 4 << 20;

    /**
     * The bytes of a batch's results and events. The remaining operations are AHEAD, and their envelopes stay pending.
     */
    public static final int BATCH_ANSWER_BYTES_MAX = 32 << 20;

    /** The largest result of one operation. */
    public static final int RESULT_BYTES_MAX = 1 << 20;

    /** The most events that one command may broadcast to other services. */
    public static final int EVENTS_PER_COMMAND_MAX = 100_000;

    /** The most events that one command may publish to subscribers. */
    public static final int PUBLICATIONS_PER_COMMAND_MAX = 100_000;

    /** The most bytes that one command may publish to subscribers. */
    public static final int PUBLICATION_BYTES_PER_COMMAND_MAX = 4 << 20;

    /** The longest topic in UTF-8: the name of an event, a slash and its subject. */
    public static final int TOPIC_BYTES_MAX = 256;

    /** The largest query that is read without ordering. A client orders larger ones. */
    public static final int UNORDERED_QUERY_BYTES_MAX = 4 << 10;

    /** The most unordered reads that one client has in flight. It orders further reads. */
    public static final int UNORDERED_READS_MAX = 64;

    private Limits() {}

    /** The highest operation number that an envelope may hold in the batch of this sequence. */
    public static long operationMax(long sequence) {
        return sequence * OPERATIONS_PER_BATCH;
    }

    /** The first batch that may hold an operation of this number. It is the inverse of {@link #operationMax}. */
    public static long firstBatchOf(long operation) {
        return (operation - 1) / OPERATIONS_PER_BATCH + 1;
    }

    /**
     * The next number for a client with no operation in flight. It is above the numbers that were possible a few
     * batches ago, and above those that have expired for forgotten clients.
     *
     * @param sequence the last batch that a correct replica is known to have executed
     */
    public static long freshOperation(long sequence) {
        return operationMax(Math.max(0, sequence - LAG_BATCHES)) + 1;
    }

    /**
     * The first number for a client after a restart of the whole group. Unlike a {@link #freshOperation fresh} number,
     * it also exceeds those of the group's first batches.
     *
     * @param sequence higher than that of any batch that was ordered before; 0 if there was none
     */
    public static long operationAfterRestart(long sequence) {
        return Math.max(freshOperation(sequence), operationMax(sequence) / LAG_BATCHES);
    }
}
