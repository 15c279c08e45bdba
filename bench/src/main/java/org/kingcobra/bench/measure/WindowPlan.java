package org.kingcobra.bench.measure;

import static com.google.common.base.Preconditions.checkArgument;

import java.util.concurrent.TimeUnit;

/**
 * The number and the length of the windows.
 *
 * @param windows the measured windows of each system
 * @param warmupMillis the length of an unmeasured window before the first
 */
public record WindowPlan(int windows, int windowMillis, int warmupMillis) {
    /** Short windows, for a rough result. */
    public static final WindowPlan QUICK = new WindowPlan(3, 800, 1_000);

    /** Long windows, for figures that will be quoted. */
    public static final WindowPlan LONG = new WindowPlan(7, 4_000, 5_000);

    /** For the many rows of the table of features, whose windows last until a job is over. */
    public static final WindowPlan JOBS = new WindowPlan(3, 200, 1_500);

    public WindowPlan {
        checkArgument(windows >= 1, "expected at least 1 window, got %s", windows);
        checkArgument(windowMillis >= 1, "expected windows of at least 1 ms, got %s", windowMillis);
        checkArgument(warmupMillis >= 0, "expected a warm-up of at least 0 ms, got %s", warmupMillis);
    }

    public long windowNanos() {
        return TimeUnit.MILLISECONDS.toNanos(windowMillis);
    }

    public long warmupNanos() {
        return TimeUnit.MILLISECONDS.toNanos(warmupMillis);
    }
}
