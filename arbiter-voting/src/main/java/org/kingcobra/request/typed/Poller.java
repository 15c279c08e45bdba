package org.kingcobra.request.typed;

import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.function.Supplier;
import org.kingcobra.bft.GroupClosedException;
import org.kingcobra.bft.GroupStoppedException;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Repeats a query after a pause, because pushed events can be lost. */
final class Poller {
    private static final Logger LOG = LoggerFactory.getLogger(Poller.class);

    private final Executor timer;

    Poller(Executor timer) {
        this.timer = timer;
    }

    /** Polls after each pause until the goal is complete. It fails the goal once the client has closed or the group has stopped. */
    void until(CompletableFuture<?> goal, Supplier<CompletableFuture<?>> poll) {
        timer.execute(() -> now(goal, poll));
    }

    /** As {@link #until}, without the first pause. */
    void now(CompletableFuture<?> goal, Supplier<CompletableFuture<?>> poll) {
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
                        LOG.warn("A query of the market has failed, and will be repeated: {}", cause.toString());
                    }
                    until(goal, poll);
                });
    }
}
