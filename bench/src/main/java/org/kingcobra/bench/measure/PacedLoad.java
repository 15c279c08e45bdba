package org.kingcobra.bench.measure;

import com.google.common.util.concurrent.Uninterruptibles;
import java.util.concurrent.Semaphore;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.LockSupport;

/** Sends requests at a fixed rate until it is closed, whether or not they are answered, and watches for pauses. */
public final class PacedLoad implements AutoCloseable {
    /** After a stall, the load catches up on the requests of at most this period. */
    private static final long ARREARS_NANOS_MAX = TimeUnit.MILLISECONDS.toNanos(250);

    private static final long DRAIN_SECONDS_MAX = 60;

    /**
     * The measurements between two calls of {@link #lap}.
     *
     * @param pauseMillis the longest time in which requests were unanswered and no answer came
     * @param perSecond answered operations
     */
    public record Lap(double pauseMillis, double perSecond) {}

    private final Pipeline.Shape shape;
    private final Pipeline.Target target;
    private final long periodNanos;
    private final Semaphore free;
    private final Thread sender = new Thread(this::send, "paced-load");
    private final Answers answers = new Answers();
    private volatile boolean isClosed;
    private volatile String failure = "";

    private PacedLoad(Pipeline.Shape shape, Pipeline.Target target, double perSecond) {
        this.shape = shape;
        this.target = target;
        this.periodNanos = (long) (1e9 * shape.operations() / perSecond);
        this.free = new Semaphore(unansweredMax());
    }

    /** Starts to send at this rate, in operations a second of all clients together. */
    public static PacedLoad start(Pipeline.Shape shape, Pipeline.Target target, double perSecond) {
        PacedLoad load = new PacedLoad(shape, target, perSecond);
        load.sender.setDaemon(true);
        load.sender.setUncaughtExceptionHandler((thread, thrown) -> load.failure = thrown.toString());
        load.sender.start();
        return load;
    }

    private int unansweredMax() {
        return shape.clients() * shape.outstanding();
    }

    private void send() {
        long dueNanos = System.nanoTime();
        int client = 0;
        while (!isClosed) {
            long nowNanos = System.nanoTime();
            if (nowNanos < dueNanos) {
                LockSupport.parkNanos(dueNanos - nowNanos);
            } else if (Uninterruptibles.tryAcquireUninterruptibly(free, 1, TimeUnit.SECONDS)) {
                dueNanos = Math.max(dueNanos + periodNanos, nowNanos - ARREARS_NANOS_MAX);
                client = (client + 1) % shape.clients();
                answers.sent();
                target.send(client, answers);
            }
        }
    }

    /** Ends a lap. Throws {@link LoadFailedException} if a request has failed. */
    public Lap lap() {
        expectNoFailure();
        return answers.lap();
    }

    private void expectNoFailure() {
        if (!failure.isEmpty()) {
            throw new LoadFailedException(failure);
        }
    }

    /** Returns when every request is answered. */
    @Override
    public void close() {
        isClosed = true;
        Uninterruptibles.joinUninterruptibly(sender);
        expectNoFailure();
        if (!Uninterruptibles.tryAcquireUninterruptibly(free, unansweredMax(), DRAIN_SECONDS_MAX, TimeUnit.SECONDS)) {
            throw new LoadFailedException("no answer for " + DRAIN_SECONDS_MAX + " s");
        }
        expectNoFailure();
    }

    private final class Answers implements Pipeline.Receipt {
        private long lapNanos = System.nanoTime();
        private long quietSinceNanos;
        private long pauseNanos;
        private long count;
        private int unanswered;

        synchronized void sent() {
            quietSinceNanos = unanswered == 0 ? System.nanoTime() : quietSinceNanos;
            unanswered++;
        }

        @Override
        public synchronized void answered() {
            long nowNanos = System.nanoTime();
            pauseNanos = Math.max(pauseNanos, nowNanos - quietSinceNanos);
            quietSinceNanos = nowNanos;
            unanswered--;
            count++;
            free.release();
        }

        @Override
        public void failed(String reason) {
            failure = reason;
            free.release();
        }

        /** A pause that is not over counts in this lap and in the next. */
        synchronized Lap lap() {
            long nowNanos = System.nanoTime();
            long longest = Math.max(pauseNanos, unanswered == 0 ? 0 : nowNanos - quietSinceNanos);
            Lap lap = new Lap(longest / 1e6, 1e9 * count * shape.operations() / (nowNanos - lapNanos));
            lapNanos = nowNanos;
            pauseNanos = 0;
            count = 0;
            return lap;
        }
    }
}
