package org.kingcobra.workload.market;

/**
 * Tells the models when a period must have ended. With a manual clock that is exact. With real readings it is a bound,
 * because a delay starts up to five seconds late, and the outages are known only after each batch.
 */
final class RunningTime {
    private static final long LATE_START_MICROS_MAX = 5_000_000;

    private final boolean isManual;
    private long agreedMicros;
    private long outageMicros;
    private long leastMicros;

    RunningTime(boolean isManual) {
        this.isManual = isManual;
    }

    void onTime(long agreedTimeMicros) {
        agreedMicros = agreedTimeMicros;
        leastMicros = isManual ? agreedMicros : leastMicros;
    }

    void endBatch(long groupsOutageMicros) {
        outageMicros = groupsOutageMicros;
        leastMicros = agreedMicros - outageMicros;
    }

    /** The end of a period that begins now, in running time. */
    long after(long periodMicros) {
        return agreedMicros - outageMicros + periodMicros;
    }

    boolean hasPassed(long endMicros) {
        return leastMicros >= endMicros + (isManual ? 0 : LATE_START_MICROS_MAX);
    }
}
