package org.kingcobra.bench.load.internal;

import java.util.Optional;
import java.util.concurrent.Executor;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.LockSupport;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;
import org.kingcobra.bench.load.internal.Tally.Ending;

/** Runs an {@link OpenLoop} in real time, on a thread of its own. It is thread-safe. */
public final class Pacer {
    private static final long PARK_NANOS_MAX = TimeUnit.MILLISECONDS.toNanos(50);

    /** Starts a request. It must report the request's end once, on any thread. */
    @FunctionalInterface
    public interface Sender {
        void send(long number, Consumer<Ending> onEnd);
    }

    private final OpenLoop loop;
    private final Thread thread;
    private final long startNanos;
    private volatile @Nullable Throwable failure;

    private Pacer(OpenLoop.Plan plan, Executor executor, Sender sender) {
        loop = new OpenLoop(plan);
        thread = new Thread(() -> dispatch(executor, sender), "load-pacer");
        thread.setDaemon(true);
        thread.setUncaughtExceptionHandler((_, thrown) -> failure = thrown);
        startNanos = System.nanoTime();
    }

    /** Starts the load. The executor calls the sender, so a sender that blocks needs a thread for each request in flight. */
    public static Pacer start(OpenLoop.Plan plan, Executor executor, Sender sender) {
        Pacer pacer = new Pacer(plan, executor, sender);
        pacer.thread.start();
        return pacer;
    }

    public long elapsedNanos() {
        return System.nanoTime() - startNanos;
    }

    private void dispatch(Executor executor, Sender sender) {
        while (true) {
            Optional<OpenLoop.Arrival> due;
            long parkNanos;
            synchronized (this) {
                due = loop.poll(elapsedNanos());
                if (due.isEmpty() && !loop.hasArrivals()) {
                    notifyAll();
                    return;
                }
                parkNanos = loop.isFull() ? PARK_NANOS_MAX : loop.nextDueNanos() - elapsedNanos();
            }
            if (due.isPresent()) {
                OpenLoop.Arrival arrival = due.get();
                executor.execute(() -> {
                    long startedNanos = elapsedNanos();
                    sender.send(arrival.number(), ending -> finish(arrival, ending, startedNanos));
                });
            } else {
                LockSupport.parkNanos(Math.min(parkNanos, PARK_NANOS_MAX));
            }
        }
    }

    private synchronized void finish(OpenLoop.Arrival arrival, Ending ending, long startedNanos) {
        if (loop.isFull()) {
            LockSupport.unpark(thread);
        }
        loop.finish(arrival, ending, startedNanos, elapsedNanos());
        if (loop.isDrained()) {
            notifyAll();
        }
    }

    /** Waits until all requests have arrived and ended. Returns false if {@link #elapsedNanos} reaches the deadline first. */
    public synchronized boolean awaitDrained(long deadlineNanos) {
        try {
            while (!loop.isDrained() && elapsedNanos() < deadlineNanos) {
                TimeUnit.NANOSECONDS.timedWait(this, deadlineNanos - elapsedNanos());
            }
            return loop.isDrained();
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            throw new LoadFailedException("the load was interrupted", e);
        }
    }

    /** The requests that ended since the last call. Throws {@link LoadFailedException} if a request could not be started. */
    public synchronized Tally lap() {
        Throwable thrown = failure;
        if (thrown != null) {
            throw new LoadFailedException("the load generator has failed: " + thrown, thrown);
        }
        return loop.lap(elapsedNanos());
    }

    public synchronized int inFlight() {
        return loop.inFlight();
    }

    /** Lets no further request become due. */
    public synchronized void stopArrivals() {
        loop.stopArrivals(elapsedNanos());
    }

    /** Ends the load at once. The next {@link #lap} includes the requests that were still open. */
    public synchronized RateStep end(double cpuShare) {
        return loop.end(elapsedNanos(), cpuShare);
    }
}
