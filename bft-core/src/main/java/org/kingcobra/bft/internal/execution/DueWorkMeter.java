package org.kingcobra.bft.internal.execution;

import java.util.concurrent.TimeUnit;
import java.util.function.LongSupplier;

/**
 * Measures the due work of one replica, so that its clock readings can ask for a {@link DueWorkPace}. Nothing here is replicated
 * state. The executing thread writes it, and any thread may read it.
 */
public final class DueWorkMeter {
    /** The due work of one clock period. Agreed time so stays fresh enough for the commands of clients. */
    private static final long PERIOD_NANOS = TimeUnit.MILLISECONDS.toNanos(500);

    /** Nothing is known about the first runs of a backlog. */
    private static final int FIRST_RUNS = 32;

    /** A few fast runs say little about the next thousands. */
    private static final int GROWTH_MAX = 8;

    private record Sample(long runs, long nanos) {}

    private final LongSupplier clockNanos;
    private volatile Sample last = new Sample(0, 0);
    private long beganNanos;

    DueWorkMeter(LongSupplier clockNanos) {
        this.clockNanos = clockNanos;
    }

    void begin() {
        beganNanos = clockNanos.getAsLong();
    }

    void end(int runs) {
        last = new Sample(runs, clockNanos.getAsLong() - beganNanos);
    }

    /**
     * How many runs the next clock reading should make at most.
     *
     * @param readings the number of readings that advance agreed time in one period
     */
    public int runsMax(int readings) {
        Sample seen = last;
        return seen.runs == 0
                ? FIRST_RUNS
                : Math.clamp(seen.runs * PERIOD_NANOS / readings / Math.max(1, seen.nanos), 1, (int)
                        Math.max(FIRST_RUNS, GROWTH_MAX * seen.runs));
    }
}
