package org.kingcobra.bft.internal.runtime;

import static java.util.Objects.requireNonNull;

import com.google.common.base.Throwables;
import com.google.common.util.concurrent.Uninterruptibles;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;
import org.kingcobra.bft.Mount;
import org.kingcobra.bft.internal.archive.backup.StoredGroup;
import org.kingcobra.bft.internal.execution.HandlerOverflowError;
import org.kingcobra.bft.internal.execution.machine.MachineFailure;
import org.kingcobra.bft.model.MalformedStateException;
import org.kingcobra.bft.status.Breaker;

/**
 * Restores a stored group although its last batches contain a handler that hangs, exhausts the heap or the stack, or fails in a database.
 *
 * <p>A group may be lost before it has agreed on a circuit breaker. No replica has answered that batch then, so the state ends
 * before it. The handler's thread is abandoned, and runs until the process ends.
 */
public final class LimitedReplay implements HandlerWatchdog.Owner {
    private static final class GivenUp extends Exception {
        private final long batch;

        GivenUp(Breaker run, String symptom) {
            super("In batch " + run.batch() + ", the handler " + run.describe() + ", " + symptom);
            batch = run.batch();
        }
    }

    private final CompletableFuture<StoredGroup.Restored> result = new CompletableFuture<>();

    private LimitedReplay() {}

    /** As {@link StoredGroup#restore(List)}. It refuses to leave out a batch that a source has noted as answered. */
    public static StoredGroup.Restored restore(StoredGroup stored, List<Mount> mounts) throws MalformedStateException {
        try {
            return new LimitedReplay().run(stored, mounts, Long.MAX_VALUE);
        } catch (GivenUp hung) {
            String sources = String.join(", ", stored.sourcesThatAnswered(hung.batch));
            if (!sources.isEmpty()) {
                throw new MalformedStateException(
                        hung.getMessage() + ", but " + sources + " has an answer to that batch."
                                + " Add a source that knows its circuit breaker, or give this process more heap, or more time with "
                                + HandlerWatchdog.VARIABLE + ". If you distrust that source, leave it out");
            }
            StoredGroup.Restored before = restoreUpTo(stored, mounts, hung.batch - 1);
            before.warnings()
                    .add(hung.getMessage() + ". No source has answered that batch or knows a circuit breaker for it,"
                            + " so the state ends before it.");
            return before;
        }
    }

    private static StoredGroup.Restored restoreUpTo(StoredGroup stored, List<Mount> mounts, long lastBatch)
            throws MalformedStateException {
        try {
            return new LimitedReplay().run(stored, mounts, lastBatch);
        } catch (GivenUp again) {
            throw new MalformedStateException(again.getMessage() + ", although it has ended before."
                    + " Give this process more heap, or more time with " + HandlerWatchdog.VARIABLE);
        }
    }

    @SuppressWarnings("IllegalCatch") // A thread boundary: the caller gets every failure.
    private StoredGroup.Restored run(StoredGroup stored, List<Mount> mounts, long lastBatch)
            throws MalformedStateException, GivenUp {
        HandlerWatchdog watchdog = new HandlerWatchdog("the replay", HandlerWatchdog.Limit.configured(1), this);
        Runnable replay = () -> {
            try {
                result.complete(stored.restore(mounts, lastBatch, watchdog));
            } catch (HandlerOverflowError overflow) {
                giveUp(overflow.run(), "has overflowed the stack");
            } catch (MachineFailure failure) {
                failure.run()
                        .ifPresentOrElse(
                                run -> giveUp(run, "has thrown " + failure.getCause()),
                                () -> result.completeExceptionally(failure));
            } catch (Throwable thrown) {
                result.completeExceptionally(thrown);
            }
        };
        watchdog.start(() -> {});
        try {
            ServiceThread.deep(0, replay).start(); // The replicas may have run compiled code.
            return requireNonNull(Uninterruptibles.getUninterruptibly(result));
        } catch (ExecutionException e) {
            Throwable thrown = e.getCause() == null ? e : e.getCause();
            Throwables.throwIfInstanceOf(thrown, GivenUp.class);
            Throwables.throwIfInstanceOf(thrown, MalformedStateException.class);
            Throwables.throwIfUnchecked(thrown);
            throw new IllegalStateException(thrown);
        } finally {
            watchdog.stop();
        }
    }

    @Override
    public double limitFactor(Breaker run) {
        return 1;
    }

    @Override
    public void giveUp(Breaker run, String symptom) {
        result.completeExceptionally(new GivenUp(run, symptom));
    }
}
