package org.kingcobra.bench.measure;

import java.util.concurrent.TimeUnit;
import org.HdrHistogram.Histogram;

/** Creates windows for tests. */
public final class Windows {
    private Windows() {}

    /** A window of one second with the given number of operations, all with the same latency. */
    public static Window of(long operations, long latencyMillis) {
        Histogram latencies = new Histogram(Window.LATENCY_DIGITS);
        latencies.recordValueWithCount(TimeUnit.MILLISECONDS.toNanos(latencyMillis), operations);
        return new Window(operations, TimeUnit.SECONDS.toNanos(1), latencies, Window.NOT_MEASURED);
    }

    /** A window without latencies, with the given allocated bytes. */
    public static Window allocating(long operations, long bytes) {
        return new Window(operations, TimeUnit.SECONDS.toNanos(1), new Histogram(Window.LATENCY_DIGITS), bytes);
    }
}
