package org.kingcobra.bench.compare;

import java.time.Duration;
import java.util.function.LongSupplier;
import org.kingcobra.bench.load.internal.LoadFailedException;
import org.kingcobra.bench.measure.ClosedLoop;
import org.kingcobra.bench.measure.Load;
import org.kingcobra.bench.measure.Window;

/**
 * A load whose window spans whole terms. A window of a fixed time could miss a slow leader's term, or hold nothing else.
 *
 * @param changes counts the changes of the leader
 * @param count of terms in one window
 */
record LeaderTermLoad(ClosedLoop loop, LongSupplier changes, int count, Duration term) implements Load {
    /** A leader that serves this multiple of its term counts as permanent. */
    private static final int OVERRUN_MAX = 5;

    @Override
    public Window run(long nanos) {
        var unusedRestOfTerm = through(1).run(nanos);
        return through(count).measure(nanos);
    }

    private Load through(int terms) {
        return nanos -> {
            long last = changes.getAsLong() + terms;
            long start = System.nanoTime();
            Duration limit = term.multipliedBy((long) OVERRUN_MAX * terms);
            Window window =
                    loop.runUntil(() -> changes.getAsLong() >= last || System.nanoTime() - start > limit.toNanos());
            if (changes.getAsLong() < last) {
                throw new LoadFailedException(
                        "expected " + terms + " changes of the leader within " + limit.toMillis() + " ms");
            }
            return window;
        };
    }
}
