package org.kingcobra.bft.testing;

import com.google.common.math.LongMath;
import java.time.Duration;
import java.time.temporal.ChronoUnit;
import java.util.Comparator;
import java.util.TreeSet;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.function.BooleanSupplier;
import org.jspecify.annotations.Nullable;
import org.kingcobra.bft.internal.execution.BatchExecutor;
import org.kingcobra.bft.internal.util.CallFuture;

/**
 * Runs tasks in virtual time, in the thread that waits, and lets the harness's agreed time follow. A task may wait too, and then
 * runs the later tasks. The scheduler's monitor guards the whole {@link UnreliableNetwork}.
 */
final class HarnessScheduler {
    /** Each step of agreed time costs a batch. So agreed time lags by up to this much, as it does in a group. */
    private static final long TICK_MICROS = 200_000;

    record Task(long dueMicros, long number, Runnable action) {}

    private final ServiceHarness harness;
    private final TreeSet<Task> tasks =
            new TreeSet<>(Comparator.comparingLong(Task::dueMicros).thenComparingLong(Task::number));
    private long taskCount;
    private long nowMicros;
    private long lagMicros;

    /** Every later wait throws it again, so client code that catches everything cannot hide it. */
    private @Nullable AssertionError failure;

    HarnessScheduler(ServiceHarness harness) {
        this.harness = harness;
    }

    synchronized long elapsedMicros() {
        return nowMicros;
    }

    synchronized long epochMicros() {
        return harness.agreedTimeMicros() + lagMicros;
    }

    synchronized Task schedule(long delayMicros, Runnable action) {
        Task task = new Task(LongMath.saturatedAdd(nowMicros, delayMicros), taskCount++, action);
        tasks.add(task);
        return task;
    }

    synchronized void cancel(Task task) {
        tasks.remove(task);
    }

    /** Records that the test has failed, and returns the first such error. */
    synchronized AssertionError fail(AssertionError error) {
        if (failure == null) {
            failure = error;
        }
        return failure;
    }

    synchronized void settle() {
        runUntil(tasks::isEmpty, Long.MAX_VALUE);
    }

    synchronized void advance(long micros) {
        runUntil(() -> false, micros);
        guarded(this::tick);
    }

    synchronized void await(CompletableFuture<?> future) {
        runUntil(() -> future.isDone() || tasks.isEmpty(), Long.MAX_VALUE);
    }

    synchronized void runUntil(BooleanSupplier condition, long timeoutMicros) {
        long endMicros = LongMath.saturatedAdd(nowMicros, timeoutMicros);
        while (failure == null && !condition.getAsBoolean() && nowMicros < endMicros) {
            guarded(() -> step(endMicros));
        }
        if (failure != null) {
            throw failure;
        }
    }

    @SuppressWarnings("IllegalCatch") // Services and listeners of users may throw anything.
    private void guarded(Runnable action) {
        try {
            action.run();
        } catch (RuntimeException e) {
            throw fail(new AssertionError("a service or a listener threw " + e, e));
        } catch (AssertionError e) {
            throw fail(e);
        }
    }

    /** Runs a due task, or moves to the next task or to the next timer of a service, whose events become tasks. */
    private void step(long endMicros) {
        long nextMicros =
                tasks.isEmpty() ? endMicros : Math.min(endMicros, tasks.first().dueMicros());
        if (nextMicros <= nowMicros) {
            Task due = tasks.first();
            tasks.remove(due);
            due.action().run();
            return;
        }
        long untilTimerMicros = LongMath.saturatedSubtract(
                harness.unwrap(BatchExecutor.class).state().nextDueMicros(), epochMicros());
        long stepMicros = Math.min(nextMicros - nowMicros, Math.max(TICK_MICROS, untilTimerMicros));
        nowMicros += stepMicros;
        lagMicros += stepMicros;
        if (lagMicros >= TICK_MICROS) {
            tick();
        }
    }

    private void tick() {
        if (lagMicros > 0) {
            Duration lag = Duration.of(lagMicros, ChronoUnit.MICROS);
            lagMicros = 0;
            harness.advance(lag);
        }
    }

    /** A future that runs the scheduler while a caller waits for it, or for a stage that depends on it. */
    <T> CompletableFuture<T> newFuture(CallFuture.Cancellable call) {
        return new VirtualFuture<>(call);
    }

    private final class VirtualFuture<T> extends CallFuture<T> {
        VirtualFuture(@Nullable Cancellable call) {
            super(call);
        }

        @Override
        protected <U> CallFuture<U> newFuture(@Nullable Cancellable source) {
            return new VirtualFuture<>(source);
        }

        @Override
        public T join() {
            await(this);
            return super.join();
        }

        @Override
        public T get() throws InterruptedException, ExecutionException {
            await(this);
            return super.get();
        }

        @Override
        public T get(long timeout, TimeUnit unit) throws InterruptedException, ExecutionException, TimeoutException {
            runUntil(this::isDone, unit.toMicros(timeout));
            return super.get(0, unit);
        }

        @Override
        public CompletableFuture<T> orTimeout(long timeout, TimeUnit unit) {
            return unlessDone(unit.toMicros(timeout), () -> completeExceptionally(new TimeoutException()));
        }

        @Override
        public CompletableFuture<T> completeOnTimeout(T value, long timeout, TimeUnit unit) {
            return unlessDone(unit.toMicros(timeout), () -> complete(value));
        }

        private CompletableFuture<T> unlessDone(long delayMicros, Runnable action) {
            cancelCallWhenDone();
            Task task = schedule(delayMicros, action);
            var _ = whenComplete((result, thrown) -> HarnessScheduler.this.cancel(task));
            return this;
        }
    }
}
