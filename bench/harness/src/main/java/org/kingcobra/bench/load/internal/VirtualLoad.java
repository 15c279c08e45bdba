package org.kingcobra.bench.load.internal;

import java.time.Duration;
import java.util.Comparator;
import java.util.PriorityQueue;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.LongFunction;
import java.util.function.LongPredicate;
import java.util.function.LongUnaryOperator;
import org.kingcobra.bench.load.internal.Tally.Ending;

/** Runs an {@link OpenLoop} against a modeled group, in virtual time with a tick of one millisecond. */
public final class VirtualLoad {
    private static final long MILLI = 1_000_000;
    private static final Duration TIMEOUT = Duration.ofSeconds(5);

    private record Pending(OpenLoop.Arrival arrival, long startedNanos, long endNanos) {}

    int concurrency = 1_024;
    long stopMillis = 15_000;
    double cpuShare = 0.1;
    LongPredicate isGeneratorAwake = millis -> true;
    LongFunction<Ending> endingOfRequest = number -> Ending.OK;

    /** A group with a constant latency. Each group maps the start of a call to its end, in nanoseconds. */
    public static LongUnaryOperator taking(long millis) {
        return start -> start + millis * MILLI;
    }

    /** A group with a latency of 10 ms, and one pause. */
    public static LongUnaryOperator paused(long fromMillis, long toMillis) {
        return start -> (start < fromMillis * MILLI ? start : Math.max(start, toMillis * MILLI)) + 10 * MILLI;
    }

    /** A group with a latency of 10 ms, and a queue that it serves at this rate. */
    public static LongUnaryOperator serving(int perSecond) {
        AtomicLong busyUntil = new AtomicLong();
        return start -> busyUntil.updateAndGet(old -> Math.max(old, start) + 1_000 * MILLI / perSecond) + 10 * MILLI;
    }

    /** Requests arrive for ten seconds. */
    public RateStep run(double perSecond, LongUnaryOperator group) {
        OpenLoop loop = new OpenLoop(new OpenLoop.Plan(perSecond, Duration.ofSeconds(10), concurrency, TIMEOUT));
        PriorityQueue<Pending> calls = new PriorityQueue<>(Comparator.comparingLong(Pending::endNanos));
        long now = 0;
        for (; now < stopMillis * MILLI && !loop.isDrained(); now += MILLI) {
            while (!calls.isEmpty() && calls.element().endNanos() <= now) {
                Pending call = calls.remove();
                loop.finish(call.arrival(), endingOfRequest.apply(call.arrival().number()), call.startedNanos(), now);
            }
            if (isGeneratorAwake.test(now / MILLI)) {
                for (var due = loop.poll(now); due.isPresent(); due = loop.poll(now)) {
                    calls.add(new Pending(due.get(), now, group.applyAsLong(now)));
                }
            }
        }
        return loop.end(now, cpuShare);
    }
}
