package org.kingcobra.bench.load.internal;

import java.time.Duration;
import java.util.LinkedHashSet;
import java.util.Optional;
import java.util.Set;
import org.HdrHistogram.Histogram;
import org.kingcobra.bench.load.internal.Tally.Ending;

/**
 * Schedules requests at a fixed arrival rate, and accounts for each of them.
 *
 * <p>A generator that waits for answers sends little during a pause, so the pause hardly shows in its percentiles. That error is called
 * coordinated omission. Here request i is due at i / rate, whatever happened to the earlier ones, and its latency counts from then.
 *
 * <p>Each request that was due is counted exactly once, even if it never starts or never ends. Waiting requests take no memory.
 *
 * <p>This class has no clock and is not thread-safe: see {@link Pacer}. Times are nanoseconds since the start.
 */
public final class OpenLoop {
    /** The load is light while at most one in this many slots is in use. */
    private static final int LIGHT_LOAD_DIVISOR = 8;

    /**
     * The load to generate.
     *
     * @param duration the time in which requests arrive
     * @param concurrency the number of slots for requests in flight
     * @param startTimeout a request that has waited longer for its start is dropped
     */
    public record Plan(double perSecond, Duration duration, int concurrency, Duration startTimeout) {}

    /** @param readyNanos the time from which the request was due and had a free slot */
    record Arrival(long number, long readyNanos, boolean isLightLoad) {}

    private final Plan plan;
    private final Set<Arrival> inFlight = new LinkedHashSet<>();
    private final Tally total = new Tally();
    private final Histogram lag = Tally.histogram();
    private final Histogram callTime = Tally.histogram();
    private final Histogram lightCallTime = Tally.histogram();
    private Tally lap = new Tally();
    private long next;
    private long endNanos;
    private long slotFreeSinceNanos;
    private long quietSinceNanos;
    private long fastestNanos = Long.MAX_VALUE;
    private long waitedForSlot;
    private long okInWindow;
    private long completedInWindow;

    OpenLoop(Plan plan) {
        this.plan = plan;
        this.endNanos = plan.duration().toNanos();
    }

    private long dueNanos(long number) {
        return Math.round(number * 1e9 / plan.perSecond());
    }

    long nextDueNanos() {
        return dueNanos(next);
    }

    boolean hasArrivals() {
        return nextDueNanos() < endNanos;
    }

    boolean isFull() {
        return inFlight.size() >= plan.concurrency();
    }

    boolean isDrained() {
        return !hasArrivals() && inFlight.isEmpty();
    }

    int inFlight() {
        return inFlight.size();
    }

    /** The next request to start, if one is due and a slot is free. */
    Optional<Arrival> poll(long nowNanos) {
        while (hasArrivals() && nowNanos - nextDueNanos() > plan.startTimeout().toNanos()) {
            dropNext(nowNanos);
        }
        if (!hasArrivals() || isFull() || nowNanos < nextDueNanos()) {
            return Optional.empty();
        }
        if (inFlight.isEmpty()) {
            quietSinceNanos = nowNanos;
        }
        Arrival arrival = takeNext(nowNanos);
        inFlight.add(arrival);
        return Optional.of(arrival);
    }

    private Arrival takeNext(long nowNanos) {
        long readyNanos = Math.max(nextDueNanos(), isFull() ? nowNanos : slotFreeSinceNanos);
        if (readyNanos > nextDueNanos()) {
            waitedForSlot++;
        }
        boolean isLightLoad =
                readyNanos == nextDueNanos() && inFlight.size() <= plan.concurrency() / LIGHT_LOAD_DIVISOR;
        return new Arrival(next++, readyNanos, isLightLoad);
    }

    private void dropNext(long nowNanos) {
        Arrival arrival = takeNext(nowNanos);
        lag.recordValue(nowNanos - arrival.readyNanos());
        count(arrival, Ending.UNSTARTED, nowNanos);
    }

    /** Ends a request that really began at {@code startedNanos}. It has no effect after {@link #end}. */
    void finish(Arrival arrival, Ending ending, long startedNanos, long nowNanos) {
        if (isFull()) {
            slotFreeSinceNanos = nowNanos;
        }
        if (!inFlight.remove(arrival)) {
            return;
        }
        lap.addPause(nowNanos - quietSinceNanos);
        quietSinceNanos = nowNanos;
        lag.recordValue(startedNanos - arrival.readyNanos());
        count(arrival, ending, nowNanos);
        if (ending == Ending.TIMEOUT) {
            return;
        }
        callTime.recordValue(nowNanos - startedNanos);
        if (arrival.isLightLoad()) {
            lightCallTime.recordValue(nowNanos - startedNanos);
        }
        if (ending == Ending.OK && nowNanos <= endNanos) {
            fastestNanos = Math.min(fastestNanos, nowNanos - startedNanos);
        }
        // Answers trail arrivals by at least the lowest latency. Without this shift, a distant group would seem to fall
        // behind.
        if (nowNanos - endNanos <= (okInWindow == 0 ? 0 : fastestNanos)) {
            completedInWindow++;
            okInWindow += ending == Ending.OK ? 1 : 0;
        }
    }

    private void count(Arrival arrival, Ending ending, long nowNanos) {
        long latencyNanos = nowNanos - dueNanos(arrival.number());
        total.add(ending, latencyNanos);
        lap.add(ending, latencyNanos);
    }

    /** The requests that ended since the last call. A pause that is not over counts in this lap and in the next. */
    Tally lap(long nowNanos) {
        Tally ended = lap;
        ended.addPause(inFlight.isEmpty() ? 0 : nowNanos - quietSinceNanos);
        lap = new Tally();
        return ended;
    }

    void stopArrivals(long nowNanos) {
        endNanos = Math.min(endNanos, nowNanos);
    }

    /** Ends the run. Each open request counts with the time that it has waited so far. */
    RateStep end(long nowNanos, double cpuShare) {
        if (hasArrivals()) {
            stopArrivals(nowNanos);
        }
        while (hasArrivals()) {
            dropNext(nowNanos);
        }
        inFlight.forEach(arrival -> count(arrival, Ending.UNFINISHED, nowNanos));
        inFlight.clear();
        return new RateStep(
                plan.perSecond(),
                Math.max(1, endNanos) / 1e9,
                total,
                okInWindow,
                completedInWindow,
                new RateStep.Generator(lag, cpuShare, lacksSlots()));
    }

    /** A saturated group fills all slots too, but then its calls take much longer than under a light load. */
    private boolean lacksSlots() {
        long medianNanos = callTime.getValueAtPercentile(50);
        return waitedForSlot > next / 2
                && plan.perSecond() * medianNanos / 1e9 > plan.concurrency() / 2.0
                && medianNanos < 2 * lightCallTime.getValueAtPercentile(50);
    }
}
