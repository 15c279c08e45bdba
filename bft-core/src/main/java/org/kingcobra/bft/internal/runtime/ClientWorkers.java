package org.kingcobra.bft.internal.runtime;

import com.google.common.util.concurrent.ThreadFactoryBuilder;
import com.google.common.util.concurrent.Uninterruptibles;
import java.time.Duration;
import java.util.concurrent.Executor;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.ScheduledThreadPoolExecutor;
import java.util.concurrent.ThreadFactory;
import java.util.concurrent.ThreadPoolExecutor;
import java.util.concurrent.TimeUnit;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The threads of a group's clients. The application's callbacks, listeners and clock may block, so they run on threads
 * of their own. Therefore replies are always processed, and timers always fire.
 */
public final class ClientWorkers implements Executor {
    private static final Logger LOG = LoggerFactory.getLogger(ClientWorkers.class);
    private static final int REPLY_THREADS = 2;

    /** One for the clients and the replicas, one for the clock. */
    private static final int TIMER_THREADS = 2;

    private static final Duration CLOSE_TIMEOUT = Duration.ofSeconds(5);

    private final ThreadPoolExecutor replies = new ThreadPoolExecutor(
            REPLY_THREADS, REPLY_THREADS, 0, TimeUnit.SECONDS, new LinkedBlockingQueue<>(), named("client"));
    private final ScheduledThreadPoolExecutor timers = new ScheduledThreadPoolExecutor(TIMER_THREADS, named("timer"));
    private final ExecutorService callbacks = Executors.newCachedThreadPool(named("callback"));
    private final ExecutorService listeners = Executors.newCachedThreadPool(named("listener"));

    /** Whether this thread runs a callback or a listener of this group. */
    private final ThreadLocal<Boolean> calling = ThreadLocal.withInitial(() -> false);

    /** The clients' monotonic clock. */
    static long nowMicros() {
        return TimeUnit.NANOSECONDS.toMicros(System.nanoTime());
    }

    public static ThreadFactory named(String role) {
        return new ThreadFactoryBuilder()
                .setNameFormat("kingcobra-" + role + "-%d")
                .setDaemon(true)
                .build();
    }

    /** Runs a task that processes the replicas' messages. After {@link #close}, the task is dropped. */
    @Override
    public void execute(Runnable task) {
        unlessClosed(() -> replies.execute(() -> guarded(task)));
    }

    /** The executor for listeners. After {@link #close}, it drops its tasks. */
    public Executor listeners() {
        return task -> unlessClosed(() -> listeners.execute(() -> call(task)));
    }

    /**
     * The executor that completes futures. It still runs tasks after {@link #close}, because a caller may be waiting.
     */
    Executor callbacks() {
        return task -> {
            if (!unlessClosed(() -> callbacks.execute(() -> call(task)))) {
                guarded(task);
            }
        };
    }

    private void call(Runnable task) {
        calling.set(true);
        guarded(task);
    }

    public boolean isCalling() {
        return calling.get();
    }

    void later(Runnable task, long delayNanos) {
        unlessClosed(() -> {
            var _ = timers.schedule(() -> guarded(task), delayNanos, TimeUnit.NANOSECONDS);
        });
    }

    public void every(Runnable task, long periodMillis) {
        var _ = timers.scheduleWithFixedDelay(() -> guarded(task), periodMillis, periodMillis, TimeUnit.MILLISECONDS);
    }

    private static boolean unlessClosed(Runnable submission) {
        try {
            submission.run();
            return true;
        } catch (RejectedExecutionException e) {
            LOG.debug("the group has ended");
            return false;
        }
    }

    /** Runs a task and logs its failure, so that the thread and the following tasks continue. */
    @SuppressWarnings("IllegalCatch") // This is a thread boundary.
    public static void guarded(Runnable task) {
        try {
            task.run();
        } catch (RuntimeException | Error e) {
            LOG.error("a listener or a task of a client has failed", e);
        }
    }

    /**
     * Ends all threads: blocked listeners are interrupted, callbacks may finish, and timers fire until then. The embedding program may
     * call this from a callback or a listener, whose thread ends when it returns.
     */
    public void close() {
        listeners.shutdownNow();
        end(replies);
        if (isCalling()) {
            callbacks.shutdown();
        } else {
            end(callbacks);
            end(listeners);
        }
        timers.shutdownNow();
        end(timers);
    }

    /** Waits even if the caller was interrupted, because the threads would otherwise leak. */
    static void end(ExecutorService threads) {
        threads.shutdown();
        if (Uninterruptibles.awaitTerminationUninterruptibly(threads, CLOSE_TIMEOUT)) {
            return;
        }
        threads.shutdownNow();
        if (!Uninterruptibles.awaitTerminationUninterruptibly(threads, CLOSE_TIMEOUT)) {
            LOG.warn("a thread of a closed group has not ended: a callback or a listener does not return");
        }
    }
}
