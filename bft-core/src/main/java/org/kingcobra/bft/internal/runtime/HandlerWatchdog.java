package org.kingcobra.bft.internal.runtime;

import java.util.concurrent.Executors;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;
import org.kingcobra.bft.internal.execution.HandlerObserver;
import org.kingcobra.bft.internal.text.SafeText;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Logs a handler that does not return. Such a handler stops all replicas at the same command, and no replica can abort it, because
 * they would not agree on the moment. The replica's own thread is blocked then, so another one looks at it once a second.
 */
public final class HandlerWatchdog implements HandlerObserver {

    private static final int FIRST_REPORT_SECONDS = 5;
    private static final int REPEAT_SECONDS = 60;

    private record Running(Supplier<String> description, Thread thread) {}

    /** Carries the stack of a handler into the log. It is never thrown. */
    private static final class HandlerStack extends Exception {
        HandlerStack(Thread thread) {
            super("the stack of " + thread.getName());
            setStackTrace(thread.getStackTrace());
        }
    }

    private final int replicaId;
    private final Logger log;
    private final AtomicReference<@Nullable Running> running = new AtomicReference<>();
    private @Nullable ScheduledExecutorService timer;
    private @Nullable Running seen;
    private long seconds;

    public HandlerWatchdog(int replicaId) {
        this(replicaId, LoggerFactory.getLogger(HandlerWatchdog.class));
    }

    HandlerWatchdog(int replicaId, Logger log) {
        this.replicaId = replicaId;
        this.log = log;
    }

    @Override
    public void entered(Supplier<String> description) {
        running.setRelease(new Running(description, Thread.currentThread()));
    }

    @Override
    public void left() {
        running.setRelease(null);
    }

    /** Starts its thread, which runs until {@link #stop}. That thread also runs the given check once a second. */
    public synchronized void start(Runnable check) {
        left();
        timer = Executors.newSingleThreadScheduledExecutor(ClientWorkers.named("watchdog-" + replicaId));
        var unused = timer.scheduleWithFixedDelay(() -> ClientWorkers.guarded(this::onSecond), 1, 1, TimeUnit.SECONDS);
        var unusedCheck = timer.scheduleWithFixedDelay(() -> ClientWorkers.guarded(check), 1, 1, TimeUnit.SECONDS);
    }

    public synchronized void stop() {
        if (timer != null) {
            ClientWorkers.end(timer);
        }
    }

    /** It counts its own calls instead of reading a clock, so a pause of the whole process is blamed on no handler. */
    @SuppressWarnings("ReferenceEquality") // Each run of a handler has its own object.
    void onSecond() {
        Running now = running.get();
        seconds = now == seen ? seconds + 1 : 0;
        seen = now;
        if (now != null && seconds % REPEAT_SECONDS == FIRST_REPORT_SECONDS) {
            log.warn(
                    "replica {} has been running {} for {} s, and does nothing else until that ends."
                            + " If it never ends, fix the handler and restart the replicas: see docs/how-to/ship-a-change.md",
                    replicaId,
                    SafeText.line(now.description().get()),
                    seconds,
                    new HandlerStack(now.thread()));
        }
    }
}
