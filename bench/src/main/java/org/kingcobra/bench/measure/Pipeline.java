package org.kingcobra.bench.measure;

import static com.google.common.base.Preconditions.checkArgument;

import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.Semaphore;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.LongAdder;
import org.HdrHistogram.AtomicHistogram;
import org.kingcobra.bench.load.internal.LoadFailedException;

/** A load of clients that each keep a fixed number of requests in flight. */
public record Pipeline(Pipeline.Shape shape, Pipeline.Target target) implements Load {
    private static final long SILENCE_SECONDS_MAX = 60;

    /** The receiver of the requests. */
    @FunctionalInterface
    public interface Target {
        /**
         * Sends one request of a client, and returns without waiting for its answer. Each client has one calling
         * thread. The future fails unless the request has succeeded.
         */
        CompletableFuture<?> send(int client);
    }

    /**
     * The shape of a load.
     *
     * @param outstanding the requests that a client keeps in flight
     */
    public record Shape(int clients, int outstanding) {
        public Shape {
            checkArgument(clients >= 1, "expected at least 1 client, got %s", clients);
            checkArgument(outstanding >= 1, "expected at least 1 outstanding request, got %s", outstanding);
        }
    }

    @Override
    public Window run(long nanos) {
        Run run = new Run(System.nanoTime(), nanos);
        LoadThreads.run(shape.clients(), run::keepBusy);
        return new Window(run.answers.sum(), System.nanoTime() - run.startNanos, run.latencies, Window.NOT_MEASURED);
    }

    static String reasonOf(Throwable thrown) {
        return "an operation failed: " + (thrown instanceof CompletionException ? thrown.getCause() : thrown);
    }

    /** One window. */
    private final class Run {
        private final long startNanos;
        private final long nanos;
        private final AtomicHistogram latencies = Window.sharedLatencies();
        private final LongAdder answers = new LongAdder();
        private volatile String failure = "";

        Run(long startNanos, long nanos) {
            this.startNanos = startNanos;
            this.nanos = nanos;
        }

        void keepBusy(int client) throws InterruptedException {
            Semaphore free = new Semaphore(shape.outstanding());
            // The pipeline fills once, even if the thread started late.
            for (long sent = 0; sent < shape.outstanding() || System.nanoTime() - startNanos < nanos; sent++) {
                take(free, 1);
                long sentNanos = System.nanoTime();
                var _ = target.send(client).whenComplete((answer, thrown) -> {
                    if (thrown == null) {
                        latencies.recordValue(System.nanoTime() - sentNanos);
                        answers.increment();
                    } else {
                        failure = reasonOf(thrown);
                    }
                    free.release();
                });
            }
            take(free, shape.outstanding());
        }

        private void take(Semaphore free, int permits) throws InterruptedException {
            boolean taken = free.tryAcquire(permits, SILENCE_SECONDS_MAX, TimeUnit.SECONDS);
            String reason = taken ? failure : "no answer for " + SILENCE_SECONDS_MAX + " s";
            if (!reason.isEmpty()) {
                throw new LoadFailedException(reason);
            }
        }
    }
}
