package org.kingcobra.bft.internal.bftsmart;

/**
 * How many bytes the queues of one replica may take: its share of the heap, since all replicas of a group live in one Java machine. The
 * artifact itself keeps each of the last four batches three times.
 *
 * @param waiting requests that wait for their order
 * @param batch envelopes that are proposed at once; a single one may be larger
 * @param ahead proposals whose turn has not come
 * @param kept past proposals, for those who missed them
 */
record QueueBytes(long waiting, long batch, long ahead, long kept) {
    private static final long MIB = 1L << 20;

    static QueueBytes ofThisMachine(int replicas) {
        return of(Runtime.getRuntime().maxMemory() / replicas);
    }

    static QueueBytes of(long heapShare) {
        return new QueueBytes(
                Math.min(128 * MIB, heapShare / 8),
                Math.min(8 * MIB, heapShare / 64),
                Math.min(64 * MIB, heapShare / 16),
                Math.min(16 * MIB, heapShare / 64));
    }
}
