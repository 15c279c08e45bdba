package org.kingcobra.bench.measure;

import java.util.concurrent.TimeUnit;
import org.HdrHistogram.Histogram;

/** Creates windows for tests. */
final class Windows {
    private Windows() {}

    /** A window of one second with the given number of operations, all with the same latency. */
    static Window of(long operations, long latencyMillis) {
        Histogram latencies = new Histogram(Window.LATENCY_DIGITS);
        latencies.recordValueWithCount(TimeUnit.MILLISECONDS.toNanos(latencyMillis), operations);
        return new Window(operations, TimeUnit.SECONDS.toNanos(1), latencies, Window.NOT_MEASURED);
    }
}
