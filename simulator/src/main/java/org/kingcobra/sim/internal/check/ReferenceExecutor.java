package org.kingcobra.sim.internal.check;

import java.util.Collections;
import java.util.NavigableMap;
import java.util.Optional;
import java.util.TreeMap;
import java.util.function.Function;
import org.kingcobra.bft.internal.execution.BatchExecutor;
import org.kingcobra.bft.internal.execution.DecidedBatch;

/**
 * Repeats a group's batches on one more executor, each once and in order. A model can watch that executor between two
 * operations, whereas a replica shows its state only after a batch, and may restart or skip batches.
 *
 * @param <T> the outcome of a batch, with which the owner compares each replica
 */
public final class ReferenceExecutor<T> {
    /** The batches that a replica has executed and the reference has not, because an earlier one is missing. */
    private final NavigableMap<Long, DecidedBatch> pending = new TreeMap<>();

    private final NavigableMap<Long, T> outcomes = new TreeMap<>();
    private BatchExecutor executor;

    public ReferenceExecutor(BatchExecutor executor) {
        this.executor = executor;
    }

    /** The executor, in the state after the newest batch. */
    public BatchExecutor executor() {
        return executor;
    }

    /**
     * Takes a batch that a replica has executed, and repeats all batches that are now in turn. The first report of a
     * sequence counts.
     *
     * @param judge applies the next batch to the {@link #executor}, and returns its outcome; empty after a violation
     * @return the outcome of the replica's batch; empty while an earlier batch is missing, or after such a violation
     */
    public Optional<T> follow(DecidedBatch batch, Function<DecidedBatch, Optional<T>> judge) {
        if (batch.sequence() > executor.state().sequence()) {
            pending.putIfAbsent(batch.sequence(), batch);
        }
        for (long next = executor.state().sequence() + 1; pending.containsKey(next); next++) {
            Optional<T> outcome = judge.apply(pending.pollFirstEntry().getValue());
            if (outcome.isEmpty()) {
                return Optional.empty();
            }
            outcomes.put(next, outcome.get());
        }
        return Optional.ofNullable(outcomes.get(batch.sequence()));
    }

    /** Whether the reference has executed every batch that a replica has reported. */
    public boolean isUpToDate() {
        return pending.isEmpty();
    }

    /** The outcomes so far, by sequence. */
    public NavigableMap<Long, T> outcomes() {
        return Collections.unmodifiableNavigableMap(outcomes);
    }

    /** On a recovery: drops the batches after this sequence, and continues on the executor of the new group. */
    public void continueAfter(long sequence, BatchExecutor recovered) {
        pending.clear();
        outcomes.tailMap(sequence, false).clear();
        executor = recovered;
    }
}
