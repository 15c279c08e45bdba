package org.kingcobra.market.typed;

import java.util.Optional;
import org.jspecify.annotations.Nullable;

/** One call of a user's handler, which another thread can interrupt. This class is thread-safe. */
final class HandlerRun {
    /** The user's code. */
    @FunctionalInterface
    interface Body {
        void run() throws Exception;
    }

    private @Nullable Thread thread;
    private boolean isInterrupted;

    /**
     * Calls the handler, and returns its failure. An interrupted call has failed even if it returns, because the handler may have left
     * its work undone. No interrupt outlasts the call.
     */
    @SuppressWarnings("IllegalCatch") // The handler is the user's code, and may throw anything.
    Optional<Throwable> call(Body body) {
        try {
            enter();
            body.run();
            return leave() ? Optional.of(new InterruptedException()) : Optional.empty();
        } catch (Throwable failure) {
            var _ = leave();
            return Optional.of(failure);
        }
    }

    private synchronized void enter() throws InterruptedException {
        if (isInterrupted) {
            throw new InterruptedException();
        }
        thread = Thread.currentThread();
    }

    private synchronized boolean leave() {
        thread = null;
        var _ = Thread.interrupted();
        return isInterrupted;
    }

    synchronized void interrupt() {
        isInterrupted = true;
        if (thread != null) {
            thread.interrupt();
        }
    }
}
