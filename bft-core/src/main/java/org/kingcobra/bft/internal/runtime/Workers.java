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
 * The threads of a group's clients. What the embedding program wrote runs on threads of its own, as many as are at work, since it may
 * block: callbacks of futures and listeners on some, its clock on another. So replies are always worked off, and timers always fire.
 */
public final class Workers implements Executor {
    private static final Logger LOG = LoggerFactory.getLogger(Workers.class);
    private static final int REPLY_THREADS = 2;

    /** One for the clients and the replicas, one for the clock. */
    private static final int TIMER_THREADS = 2;

    private static final Duration CLOSE_TIMEOUT = Duration.ofSeconds(5);

    private final ThreadPoolExecutor replies = new ThreadPoolExecutor(
            REPLY_THREADS, REPLY_THREADS, 0, TimeUnit.SECONDS, new LinkedBlockingQueue<>(), named("client"));
    private final ScheduledThreadPoolExecutor timers = new ScheduledThreadPoolExecutor(TIMER_THREADS, named("timer"));
    private final ExecutorService callbacks = Executors.newCachedThreadPool(named("callback"));
    private final ExecutorService listeners = Executors.newCachedThreadPool(named("listener"));

    /** Whether this thread runs a callback or a listener of this group's. */
    private final ThreadLocal<Boolean> calling = ThreadLocal.withInitial(() -> false);

    /** The clients' monotonic clock. */
    static long nowMicros() {
        return TimeUnit.NANOSECONDS.toMicros(System.nanoTime());
    }

    private static ThreadFactory named(String what) {
        return new ThreadFactoryBuilder()
                .setNameFormat("kingcobra-" + what + "-%d")
                .setDaemon(true)
                .build();
    }

    /** Works off what replicas say. Work handed in after the end is dropped. */
    @Override
    public void execute(Runnable task) {
        unlessClosed(() -> replies.execute(() -> guarded(task)));
    }

    /** Where listeners are called; after the end, they are not. */
    public Executor listeners() {
        return task -> unlessClosed(() -> listeners.execute(() -> call(task)));
    }

    /** Where futures are completed, which happens after the end as well: somebody may wait for them. */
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
            var unused = timers.schedule(() -> guarded(task), delayNanos, TimeUnit.NANOSECONDS);
        });
    }

    public void every(Runnable task, long periodMillis) {
        var unused =
                timers.scheduleWithFixedDelay(() -> guarded(task), periodMillis, periodMillis, TimeUnit.MILLISECONDS);
    }

    private static boolean unlessClosed(Runnable handIn) {
        try {
            handIn.run();
            return true;
        } catch (RejectedExecutionException e) {
            LOG.debug("the group has ended");
            return false;
        }
    }

    /** Runs what must not end the thread that it runs on, nor keep what follows from being run. */
    @SuppressWarnings("IllegalCatch") // a thread boundary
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

    /** Also for who was interrupted: what is left behind would be there for ever. */
    static void end(ExecutorService threads) {
        threads.shutdown();
        if (Uninterruptibles.awaitTerminationUninterruptibly(threads, CLOSE_TIMEOUT)) {
            return;
        }
        threads.shutdownNow();
        if (!Uninterruptibles.awaitTerminationUninterruptibly(threads, CLOSE_TIMEOUT)) {
            LOG.warn("a thread of a closed group has not ended: what it calls does not return");
        }
    }
}
