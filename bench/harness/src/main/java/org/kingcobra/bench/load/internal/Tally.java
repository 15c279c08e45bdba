package org.kingcobra.bench.load.internal;

import com.google.common.base.Ascii;
import java.util.EnumMap;
import java.util.Map;
import java.util.stream.Stream;
import org.HdrHistogram.Histogram;

/** The outcomes and latencies of the requests that ended in some period. Times are in nanoseconds. It is not thread-safe. */
public final class Tally {
    private static final int DIGITS = 3;

    /** How a request ended. */
    public enum Ending {
        OK,
        REFUSED,
        TIMEOUT,
        ERROR,
        /** The request waited too long for its start, or the run ended first. */
        UNSTARTED,
        /** The request was in flight when the run ended. */
        UNFINISHED;

        @Override
        public String toString() {
            return Ascii.toLowerCase(name());
        }
    }

    private final Map<Ending, Histogram> latencies = new EnumMap<>(Ending.class);
    private long pauseNanos;

    static Histogram histogram() {
        return new Histogram(DIGITS);
    }

    void add(Ending ending, long latencyNanos) {
        latency(ending).recordValue(latencyNanos);
    }

    void addPause(long nanos) {
        pauseNanos = Math.max(pauseNanos, nanos);
    }

    public long count(Ending ending) {
        return latency(ending).getTotalCount();
    }

    public long count() {
        return Stream.of(Ending.values()).mapToLong(this::count).sum();
    }

    public Histogram latency(Ending ending) {
        return latencies.computeIfAbsent(ending, key -> histogram());
    }

    /**
     * The latencies of successful requests, and the time that unanswered requests have waited. Omitting the latter would hide the
     * worst cases. Refusals and errors are left out, because a service that fails quickly is not fast.
     */
    public Histogram latency() {
        Histogram sum = histogram();
        Stream.of(Ending.OK, Ending.TIMEOUT, Ending.UNSTARTED, Ending.UNFINISHED)
                .map(this::latency)
                .forEach(sum::add);
        return sum;
    }

    /** The longest time in which requests were in flight and none ended. */
    public long pauseNanos() {
        return pauseNanos;
    }
}
