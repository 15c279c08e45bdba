package org.kingcobra.bft.internal.order;

/**
 * How much may be pending: as much as the group orders in a quarter of a leader's timeout, as measured. So a leader that orders at the usual
 * rate is never late, however much clients want.
 */
final class Backlog {
    /** What may be pending before anything was measured, in units. */
    private static final int UNITS_AT_FIRST = 32;

    /** What may be pending however slow the group is. */
    private static final int UNITS_LEAST = 8;

    private final long periodMicros;
    private final long bytesLeast;
    private final long bytesAtFirst;
    private long bytesMax;
    private long sinceMicros;
    private long orderedBytes;
    private boolean wasLate;

    /** @param unitBytes what the smallest envelope counts for */
    Backlog(OrderSettings settings, long unitBytes) {
        this.periodMicros = Math.max(1, settings.leaderTimeoutMicros() / 4);
        this.bytesLeast = UNITS_LEAST * unitBytes;
        this.bytesAtFirst = UNITS_AT_FIRST * unitBytes;
        this.bytesMax = bytesAtFirst;
    }

    long bytesMax() {
        return bytesMax;
    }

    /** An envelope beyond this is large. */
    long largeBytes() {
        return bytesMax / 4;
    }

    /**
     * What one replica may await that the leader may not have: it is forwarded when half of the timeout is over, by all others at once. The
     * leader has its own backlog by then, and half as much of theirs, and as much time again.
     *
     * @param others how many replicas there are beside the leader
     */
    long bytesMaxOfOne(int others) {
        return bytesMax / (2L * others);
    }

    /**
     * A batch was executed.
     *
     * @param waitedMicros how long the oldest envelope has been pending
     */
    void ordered(long bytes, long waitedMicros, long nowMicros) {
        orderedBytes += bytes;
        wasLate |= waitedMicros > periodMicros;
        long passedMicros = nowMicros - sinceMicros;
        if (passedMicros < periodMicros && !wasLate) {
            bytesMax = Math.max(bytesMax, orderedBytes); // the period is not over, and this much was ordered already
        }
        if (passedMicros >= periodMicros) {
            long measured = Math.max(bytesLeast, orderedBytes * periodMicros / passedMicros);
            // a group that is in time may be faster than it had to be, and one slow moment does not keep it slow
            bytesMax = wasLate ? measured : Math.max(measured, Math.max(bytesMax, bytesAtFirst));
            sinceMicros = nowMicros;
            orderedBytes = 0;
            wasLate = false;
        }
    }
}
