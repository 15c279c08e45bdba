package org.kingcobra.bft.internal.runtime;

import com.google.common.base.Throwables;
import com.google.common.primitives.Ints;
import com.google.common.util.concurrent.Uninterruptibles;
import java.util.List;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.ThreadPoolExecutor;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.BooleanSupplier;
import org.jspecify.annotations.Nullable;
import org.kingcobra.bft.GroupStartException;
import org.kingcobra.bft.internal.execution.envelope.CheckedEnvelopes;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The threads that verify clients' signatures, while a replica's thread waits. All replicas of a JVM share them, and they end with
 * the last one. A replica has one round of checks at a time, which bounds the queue. All methods are thread-safe.
 */
final class VerifierPool implements CheckedEnvelopes.ParallelChecks {
    /** An environment variable, because the cores and the pool belong to the process, and not to one replica. */
    static final String VARIABLE = "KINGCOBRA_VERIFIER_THREADS";

    private static final Logger LOG = LoggerFactory.getLogger(VerifierPool.class);

    /** On fewer cores, handing work to other threads can cost more than it gains. */
    private static final int CORES_MIN = 4;

    private static final int DEFAULT_THREADS_MAX = 8;
    private static final int THREADS_MAX = 64;

    private static @Nullable VerifierPool shared;

    private final ThreadPoolExecutor threads;

    /** Guarded by the class. */
    private int users;

    private VerifierPool(int count) {
        threads = new ThreadPoolExecutor(
                count, count, 0, TimeUnit.SECONDS, new LinkedBlockingQueue<>(), ClientWorkers.named("verifier"));
        threads.prestartAllCoreThreads();
        LOG.debug("{} threads verify the signatures of clients", count);
    }

    /** The size of this JVM's pool; 0 if it has none. */
    static int configuredThreads() {
        return threadsFor(
                System.getenv().getOrDefault(VARIABLE, ""), Runtime.getRuntime().availableProcessors());
    }

    static int threadsFor(String setting, int cores) {
        if (setting.isBlank()) {
            return cores < CORES_MIN ? 0 : Math.min(cores, DEFAULT_THREADS_MAX);
        }
        Integer count = Ints.tryParse(setting.strip());
        if (count == null || count < 0 || count > THREADS_MAX) {
            throw new GroupStartException("the environment variable " + VARIABLE + " is '" + setting
                    + "': set it to a number from 0 to " + THREADS_MAX + ", or remove it");
        }
        return count;
    }

    /** Starts the pool with this many threads, unless it runs. Each call needs one {@link #release}. */
    static synchronized VerifierPool acquire(int count) {
        if (shared == null) {
            shared = new VerifierPool(count);
        }
        shared.users++;
        return shared;
    }

    void release() {
        if (wasLastUser(this)) {
            ClientWorkers.end(threads);
        }
    }

    private static synchronized boolean wasLastUser(VerifierPool pool) {
        if (--pool.users == 0) {
            shared = null;
        }
        return pool.users == 0;
    }

    @Override
    public long[] runWhileTrue(List<BooleanSupplier> checks) {
        int workers = Math.min(threads.getCorePoolSize(), checks.size());
        Round round = new Round(checks, workers);
        for (int i = 0; i < workers; i++) {
            threads.execute(round);
        }
        Uninterruptibles.awaitUninterruptibly(round.ended);
        Throwable failure = round.failure;
        if (failure != null) {
            Throwables.throwIfUnchecked(failure);
            throw new IllegalStateException(failure);
        }
        return round.nanos;
    }

    /** Each worker takes the next check, until none is left. */
    private static final class Round implements Runnable {
        private final List<BooleanSupplier> checks;
        private final AtomicInteger next = new AtomicInteger();
        private final CountDownLatch ended;
        private final long[] nanos;
        private volatile @Nullable Throwable failure;

        Round(List<BooleanSupplier> checks, int workers) {
            this.checks = checks;
            this.ended = new CountDownLatch(workers);
            this.nanos = new long[checks.size()];
        }

        @Override
        @SuppressWarnings("IllegalCatch") // A thread boundary: the replica's thread throws the failure.
        public void run() {
            try {
                for (int i = next.getAndIncrement(); i < checks.size(); i = next.getAndIncrement()) {
                    long beganNanos = System.nanoTime();
                    if (!checks.get(i).getAsBoolean()) {
                        next.set(checks.size());
                    }
                    nanos[i] = System.nanoTime() - beganNanos;
                }
            } catch (Throwable thrown) {
                failure = thrown;
            } finally {
                ended.countDown();
            }
        }
    }
}
