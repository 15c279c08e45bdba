package org.kingcobra.bft.internal.util;

import java.util.concurrent.CancellationException;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/**
 * The future of a call, or one that is derived from it. A plain future does not pass a cancellation to its source, so a cancelled
 * command would still be sent. This one does, as the futures of {@code java.net.http} do.
 */
public class CallFuture<T> extends CompletableFuture<T> {
    /** The call for which a future waits. */
    public interface Cancellable {
        /**
         * Withdraws the call if it is pending. It first passes an exception that says whether the call was sent to the consumer, and then
         * cancels the call's own future.
         */
        void cancel(Consumer<Throwable> outcome);
    }

    private @Nullable Cancellable call;

    /** @param call null if a cancellation concerns this future alone */
    public CallFuture(@Nullable Cancellable call) {
        this.call = call;
    }

    /** Cancels a future, with a cause. */
    public static void cancelWith(CompletableFuture<?> future, Throwable outcome) {
        CancellationException cancellation = new CancellationException(outcome.getMessage());
        cancellation.initCause(outcome);
        future.completeExceptionally(cancellation);
    }

    /** Creates the derived futures. */
    protected <U> CallFuture<U> newFuture(@Nullable Cancellable source) {
        return new CallFuture<>(source);
    }

    @Override
    public final <U> CompletableFuture<U> newIncompleteFuture() {
        return newFuture(isDone() ? null : call);
    }

    @Override
    public final boolean cancel(boolean mayInterruptIfRunning) {
        if (call != null && !isDone()) {
            call.cancel(outcome -> cancelWith(this, outcome));
        }
        return super.cancel(mayInterruptIfRunning);
    }

    /** A copy protects the call from its holder. */
    @Override
    public final CompletableFuture<T> copy() {
        return waitingFor(null, super.copy());
    }

    @Override
    public CompletableFuture<T> orTimeout(long timeout, TimeUnit unit) {
        cancelCallWhenDone();
        return super.orTimeout(timeout, unit);
    }

    @Override
    public CompletableFuture<T> completeOnTimeout(T value, long timeout, TimeUnit unit) {
        cancelCallWhenDone();
        return super.completeOnTimeout(value, timeout, unit);
    }

    /** For a future that a timer may complete before its call has ended. */
    protected final void cancelCallWhenDone() {
        Cancellable source = call;
        if (source != null) {
            var _ = whenComplete((result, failure) -> source.cancel(outcome -> {}));
        }
    }

    @Override
    public final <U> CompletableFuture<U> thenCompose(Function<? super T, ? extends CompletionStage<U>> next) {
        TwoCalls both = new TwoCalls(call);
        return waitingFor(both, super.thenCompose(result -> both.startSecond(next, result)));
    }

    @Override
    public final CompletableFuture<T> exceptionallyCompose(Function<Throwable, ? extends CompletionStage<T>> next) {
        TwoCalls both = new TwoCalls(call);
        return waitingFor(both, super.exceptionallyCompose(failure -> both.startSecond(next, failure)));
    }

    private static <U> CompletableFuture<U> waitingFor(@Nullable Cancellable source, CompletableFuture<U> derived) {
        ((CallFuture<U>) derived).call = source;
        return derived;
    }

    /** One call after another. The outcome of the second is not reported, because the first may have taken effect. */
    private static final class TwoCalls implements Cancellable {
        private volatile @Nullable Cancellable first;
        private volatile @Nullable Cancellable second;
        private volatile boolean isCancelled;

        TwoCalls(@Nullable Cancellable first) {
            this.first = first;
        }

        <A, U> CompletionStage<U> startSecond(Function<? super A, ? extends CompletionStage<U>> next, A argument) {
            first = null;
            if (isCancelled) {
                throw new CancellationException("the call was cancelled before its next step");
            }
            CompletionStage<U> stage = next.apply(argument);
            if (stage instanceof CallFuture<U> future) {
                second = future.call;
                if (isCancelled) {
                    cancel(outcome -> {});
                }
            }
            return stage;
        }

        @Override
        public void cancel(Consumer<Throwable> outcome) {
            isCancelled = true;
            Cancellable earlier = first;
            Cancellable later = second;
            if (earlier != null) {
                earlier.cancel(outcome);
            } else if (later != null) {
                later.cancel(_ -> outcome.accept(new CancellationException(
                        "the call was cancelled after its first step, which may have taken effect")));
            }
        }
    }
}
