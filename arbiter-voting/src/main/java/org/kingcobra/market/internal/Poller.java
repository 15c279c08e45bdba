package org.kingcobra.market.internal;

import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.concurrent.TimeUnit;
import java.util.function.Supplier;
import org.kingcobra.bft.GroupClosedException;
import org.kingcobra.bft.GroupStoppedException;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Repeats a query after a pause, because pushed events can be lost. */
public final class Poller {
    public static final int PAUSE_SECONDS = 2;

    private static final Logger LOG = LoggerFactory.getLogger(Poller.class);

    private final Executor timer;

    /** Pauses {@value #PAUSE_SECONDS} seconds between two polls. */
    public Poller() {
        this(CompletableFuture.delayedExecutor(PAUSE_SECONDS, TimeUnit.SECONDS));
    }

    /** @param timer runs each task after the pause */
    public Poller(Executor timer) {
        this.timer = timer;
    }

    /** Polls after each pause until the goal is complete. It fails the goal once the client has closed or the group has stopped. */
    public void until(CompletableFuture<?> goal, Supplier<CompletableFuture<?>> poll) {
        timer.execute(() -> now(goal, poll));
    }

    /** As {@link #until}, without the first pause. */
    public void now(CompletableFuture<?> goal, Supplier<CompletableFuture<?>> poll) {
        if (goal.isDone()) {
            return;
        }
        var unused = CompletableFuture.completedFuture(poll)
                .thenCompose(query -> query.get().thenAccept(answer -> {}))
                .whenComplete((done, failure) -> {
                    Throwable cause = failure == null ? null : failure.getCause();
                    if (cause instanceof GroupClosedException || cause instanceof GroupStoppedException) {
                        goal.completeExceptionally(cause);
                        return;
                    } else if (cause != null) {
                        LOG.warn("A query has failed, and will be repeated: {}", cause.toString());
                    }
                    until(goal, poll);
                });
    }
}
