package org.kingcobra.bft.internal.runtime.net;

import io.netty.channel.EventLoop;
import io.netty.channel.IoHandlerContext;
import io.netty.channel.SingleThreadIoEventLoop;
import io.netty.channel.nio.NioIoHandler;
import io.netty.util.concurrent.FastThreadLocalThread;
import java.util.concurrent.ThreadFactory;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.LockSupport;
import java.util.concurrent.locks.ReentrantLock;
import java.util.function.BooleanSupplier;
import org.jspecify.annotations.Nullable;

/**
 * An event loop that two threads run in turns: a replica's thread between its own turns, and the loop's own thread while the
 * replica's stays away. So a long command, a slow disk or a stopped replica holds up the network for two standby periods at most.
 * A replica with spare cores never polls, and leaves the loop to the own thread.
 * Netty takes the holder of the lock for the loop's thread. This class needs Netty 4.2.
 */
final class SharedEventLoop extends SingleThreadIoEventLoop implements NetworkDriver {
    private static final long STANDBY_NANOS = TimeUnit.MILLISECONDS.toNanos(10);

    /** After this time, tasks give way to the sockets and to the replica. */
    private static final long TASKS_NANOS = TimeUnit.MILLISECONDS.toNanos(10);

    private static final long MILLISECOND_NANOS = TimeUnit.MILLISECONDS.toNanos(1);

    private final ReentrantLock lock = new ReentrantLock();

    /** The holder of the lock. It sets this before it looks for work, and others read this after they have added work. */
    private volatile @Nullable Thread runner;

    /** Whether a poll has ended since the own thread last looked. */
    private volatile boolean wasPolled;

    /** Whether a poll waits for the lock. */
    private volatile boolean isWanted;

    private SharedEventLoop(ThreadFactory threads) {
        super(null, threads, NioIoHandler.newFactory());
    }

    /** The declared type lets a caller be linked under Netty 4.1. */
    static EventLoop create(ThreadFactory threads) {
        return new SharedEventLoop(threads);
    }

    @Override
    public boolean inEventLoop(Thread thread) {
        return thread == runner;
    }

    /** While no thread runs the loop, the task waits for the next poll. So all frames of a turn leave together. */
    @Override
    public void execute(Runnable task) {
        lazyExecute(task);
        wake();
    }

    @Override
    public void wake() {
        if (runner != null) {
            ioHandler().wakeup();
        }
    }

    /** Netty keeps its buffers faster on a thread of its own kind. */
    @Override
    public Thread newThread(ThreadGroup group, Runnable task, String name, long stackBytes) {
        return new FastThreadLocalThread(group, task, name, stackBytes);
    }

    @Override
    public boolean poll(long waitNanos, BooleanSupplier isIdle) {
        isWanted = true;
        wake();
        lock.lock();
        try {
            isWanted = false;
            if (isShuttingDown()) {
                return false;
            }
            runner = Thread.currentThread();
            runAllTasks(TASKS_NANOS);
            ioHandler().run(new Wait(waitNanos, isIdle));
            runAllTasks(TASKS_NANOS);
            return true;
        } finally {
            wasPolled = true;
            release();
        }
    }

    @Override
    public void flush() {
        if (lock.tryLock()) {
            try {
                if (!isShuttingDown()) {
                    runner = Thread.currentThread();
                    runAllTasks(TASKS_NANOS);
                }
            } finally {
                release();
            }
        }
    }

    private void release() {
        if (inEventLoop()) {
            runner = null;
        }
        lock.unlock();
    }

    /** The own thread runs the loop whenever no other does, and alone from the shutdown on. */
    @Override
    protected void run() {
        try {
            while (!isShuttingDown()) {
                runUntilWanted();
                standBy();
            }
        } finally {
            lock.lock();
            try {
                runner = Thread.currentThread();
            } finally {
                lock.unlock();
            }
        }
        super.run();
    }

    private void runUntilWanted() {
        if (lock.tryLock()) {
            try {
                runner = Thread.currentThread();
                Wait untilWanted = new Wait(Long.MAX_VALUE, () -> !isWanted);
                while (!isWanted && !isShuttingDown()) {
                    ioHandler().run(untilWanted);
                    runAllTasks(TASKS_NANOS);
                }
            } finally {
                release();
            }
        }
    }

    /** Returns after a whole period in which no poll has ended. */
    private void standBy() {
        do {
            wasPolled = false;
            LockSupport.parkNanos(STANDBY_NANOS);
            if (!wasPolled) {
                awaitEndOfPoll();
            }
        } while (wasPolled && !isShuttingDown());
    }

    /** An idle replica waits within its poll, where it serves the sockets. It needs no standby until that ends. */
    @SuppressWarnings("LockNotBeforeTry") // Nothing runs under the lock.
    private void awaitEndOfPoll() {
        lock.lock();
        lock.unlock();
    }

    /** Says how long the selector may block. */
    private final class Wait implements IoHandlerContext {
        private final long nanosMax;
        private final BooleanSupplier isIdle;

        Wait(long nanosMax, BooleanSupplier isIdle) {
            this.nanosMax = nanosMax;
            this.isIdle = isIdle;
        }

        @Override
        public boolean canBlock() {
            return nanosMax > 0 && isIdle.getAsBoolean() && !hasTasks() && !hasScheduledTasks() && !isShuttingDown();
        }

        /** The selector would round a short wait down to none, and the loop would spin. */
        @Override
        public long delayNanos(long nowNanos) {
            long nanos = Math.min(nanosMax, SharedEventLoop.this.delayNanos(nowNanos));
            return Math.ceilDiv(nanos, MILLISECOND_NANOS) * MILLISECOND_NANOS;
        }

        /** Only the native transports ask for this. */
        @Override
        public long deadlineNanos() {
            return SharedEventLoop.this.deadlineNanos();
        }
    }
}
