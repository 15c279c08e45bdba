package org.kingcobra.bench.measure;

import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.LockSupport;
import java.util.function.IntConsumer;
import java.util.function.LongSupplier;
import org.HdrHistogram.Histogram;
import org.kingcobra.bench.load.internal.LoadFailedException;

/**
 * Producers that each wait until a queue has stored their item, while the queue's consumers run by themselves. A window lasts
 * until its last item is consumed, so a backlog cannot raise the rate. It has no latencies.
 *
 * @param enqueue sends one item of a producer, and waits until it is stored
 * @param consumed the number of items that the consumers have finished so far
 */
public record ItemLoad(int producers, IntConsumer enqueue, LongSupplier consumed) implements Load {
    /** The size of an item. */
    public static final int ITEM_BYTES = 100;

    private static final long DRAIN_SECONDS_MAX = 120;
    private static final long POLL_NANOS = TimeUnit.MILLISECONDS.toNanos(1);

    @Override
    public Window run(long nanos) {
        long before = consumed.getAsLong();
        long start = System.nanoTime();
        long items = new ClosedLoop(producers, enqueue).run(nanos).operations();
        long deadline = System.nanoTime() + TimeUnit.SECONDS.toNanos(DRAIN_SECONDS_MAX);
        while (consumed.getAsLong() - before < items) {
            if (System.nanoTime() - deadline > 0) {
                throw new LoadFailedException("expected the consumers to finish " + items + " items within "
                        + DRAIN_SECONDS_MAX + " s, got " + (consumed.getAsLong() - before));
            }
            LockSupport.parkNanos(POLL_NANOS);
        }
        return new Window(items, System.nanoTime() - start, new Histogram(Window.LATENCY_DIGITS), Window.NOT_MEASURED);
    }
}
