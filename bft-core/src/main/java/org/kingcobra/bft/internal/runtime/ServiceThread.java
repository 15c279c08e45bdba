package org.kingcobra.bft.internal.runtime;

import static java.util.Objects.requireNonNull;

import com.google.common.base.Throwables;
import com.google.common.util.concurrent.MoreExecutors;
import com.google.common.util.concurrent.Uninterruptibles;
import java.time.Duration;
import java.util.Collection;
import java.util.Optional;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.FutureTask;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.atomic.AtomicLong;
import java.util.concurrent.locks.ReentrantLock;
import java.util.function.Supplier;
import org.kingcobra.bft.internal.execution.DecidedBatch;
import org.kingcobra.bft.internal.runtime.net.NetworkDriver;

/**
 * Runs one replica's services on a stack with {@value #STACK_BYTES_PER_BYTE} bytes for each byte of the largest
 * envelope. So a service can recurse over its input without an overflow. An overflow costs a circuit breaker's vote,
 * because a compiled call takes a fifth of the stack of an interpreted one. Only the used part of the stack takes
 * memory.
 */
public final class ServiceThread {
    /** A call takes 24 to 124 bytes in the simplest case, twice that where two methods call each other for each byte. */
    private static final long STACK_BYTES_PER_BYTE = 256;

    /** Larger envelopes get a thread of their own, whose stack is given back at once. */
    private static final int ORDINARY_ENVELOPE_BYTES = 320 << 10;

    /** A deep stack is twelve times an ordinary one, which holds in the interpreter what that one holds in compiled code. */
    private static final int DEEP_EXTRA_ENVELOPE_BYTES = 11 * ORDINARY_ENVELOPE_BYTES;

    private static final Duration CLOSE_TIMEOUT = Duration.ofSeconds(10);

    /**
     * The lock that allows one large stack at a time, so that the replicas of one process do not allocate theirs
     * together.
     */
    private static final ReentrantLock LARGE = new ReentrantLock(true);

    private static final AtomicLong LARGE_TURNS = new AtomicLong();

    /** A holder of the lock that takes longer may never return. The other replicas must still reach that handler, to vote on it. */
    private static final Duration LARGE_TURN_MAX = Duration.ofSeconds(5);

    private final int replica;
    /** The creator's thread group. The engine manages the threads of its own group. */
    private final ThreadGroup group = Thread.currentThread().getThreadGroup();

    private final ExecutorService ordinary;

    public ServiceThread(int replica) {
        this.replica = replica;
        ordinary = Executors.newSingleThreadExecutor(
                task -> thread(NetworkDriver.NONE, group, replica, task, ORDINARY_ENVELOPE_BYTES));
    }

    /** A thread, not started, that can execute batches without large envelopes. */
    static Thread ordinary(int replica, Runnable task, NetworkDriver network) {
        return thread(network, Thread.currentThread().getThreadGroup(), replica, task, ORDINARY_ENVELOPE_BYTES);
    }

    private static Thread thread(
            NetworkDriver network, ThreadGroup group, int replica, Runnable task, int envelopeBytes) {
        Thread thread =
                network.newThread(group, task, "kingcobra-replica-" + replica, envelopeBytes * STACK_BYTES_PER_BYTE);
        thread.setDaemon(true);
        return thread;
    }

    private static int largestEnvelope(DecidedBatch batch) {
        int largest = 0;
        for (var envelope : batch.envelopes()) {
            largest = Math.max(largest, envelope.size());
        }
        return largest;
    }

    /** On an {@link #ordinary(int, Runnable, NetworkDriver) ordinary} thread: executes a batch there, or on a larger stack if it needs one. */
    static <T> T callFromOrdinary(int replica, DecidedBatch batch, Supplier<T> execution) {
        int largest = largestEnvelope(batch);
        if (largest <= ORDINARY_ENVELOPE_BYTES) {
            return execution.get();
        }
        FutureTask<T> task = new FutureTask<>(execution::get);
        runOnLargeStack(Thread.currentThread().getThreadGroup(), replica, task, largest);
        return result(task);
    }

    /** Executes batches on a deep stack, and waits for that. */
    static <T> T callOnDeepStack(int replica, Collection<DecidedBatch> batches, Supplier<T> execution) {
        int largest =
                batches.stream().mapToInt(ServiceThread::largestEnvelope).reduce(ORDINARY_ENVELOPE_BYTES, Math::max);
        FutureTask<T> task = new FutureTask<>(execution::get);
        runOnLargeStack(Thread.currentThread().getThreadGroup(), replica, task, largest + DEEP_EXTRA_ENVELOPE_BYTES);
        return result(task);
    }

    /** A thread, not started, with a deep stack. */
    static Thread deep(int replica, Runnable task) {
        return thread(
                NetworkDriver.NONE,
                Thread.currentThread().getThreadGroup(),
                replica,
                task,
                ORDINARY_ENVELOPE_BYTES + DEEP_EXTRA_ENVELOPE_BYTES);
    }

    /**
     * Runs a batch's execution and waits for it, and rethrows its exception. The result is empty once this is closed.
     */
    public <T> Optional<T> call(DecidedBatch batch, Supplier<T> execution) {
        int largest = largestEnvelope(batch);
        FutureTask<T> task = new FutureTask<>(execution::get);
        if (largest > ORDINARY_ENVELOPE_BYTES) {
            runOnLargeStack(group, replica, task, largest);
        } else {
            try {
                ordinary.execute(task);
            } catch (RejectedExecutionException closed) {
                return Optional.empty();
            }
        }
        return Optional.of(result(task));
    }

    private static void runOnLargeStack(ThreadGroup group, int replica, Runnable task, int envelopeBytes) {
        boolean isLocked;
        long turn;
        do {
            turn = LARGE_TURNS.get();
            isLocked = Uninterruptibles.tryLockUninterruptibly(LARGE, LARGE_TURN_MAX);
        } while (!isLocked && turn != LARGE_TURNS.get());
        try {
            Thread thread = thread(NetworkDriver.NONE, group, replica, task, envelopeBytes);
            thread.start();
            Uninterruptibles.joinUninterruptibly(thread);
        } finally {
            if (isLocked) {
                LARGE_TURNS.incrementAndGet();
                LARGE.unlock();
            }
        }
    }

    private static <T> T result(FutureTask<T> task) {
        try {
            return requireNonNull(Uninterruptibles.getUninterruptibly(task));
        } catch (ExecutionException e) {
            Throwable thrown = requireNonNull(e.getCause());
            Throwables.throwIfUnchecked(thrown);
            throw new IllegalStateException(thrown);
        }
    }

    public void close() {
        MoreExecutors.shutdownAndAwaitTermination(ordinary, CLOSE_TIMEOUT);
    }
}
