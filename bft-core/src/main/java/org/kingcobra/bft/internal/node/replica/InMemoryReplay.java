package org.kingcobra.bft.internal.node.replica;

import static org.kingcobra.bft.model.Invariants.check;

import java.util.ArrayDeque;
import java.util.Optional;
import org.kingcobra.bft.internal.execution.BatchExecutor;
import org.kingcobra.bft.internal.execution.DecidedBatch;
import org.kingcobra.bft.internal.storage.transfer.Snapshot;

/**
 * Lets a replica without a log rebuild its state after a half executed batch. It refers to the last stable snapshot and to the
 * batches since then, which the replica keeps for its peers anyway.
 */
final class InMemoryReplay {
    private final ArrayDeque<DecidedBatch> batches = new ArrayDeque<>();
    private Optional<Snapshot> base = Optional.empty();

    void executed(DecidedBatch batch) {
        batches.add(batch);
    }

    /** The replica's own snapshot has become stable. */
    void stable(Snapshot snapshot) {
        base = Optional.of(snapshot);
        batches.removeIf(batch -> batch.sequence() <= snapshot.sequence());
    }

    /** A state transfer has replaced the state. */
    void installed(Snapshot snapshot) {
        base = Optional.of(snapshot);
        batches.clear();
    }

    /** Brings a fresh executor to the state after the last batch that the broken one has completed. */
    BatchExecutor rebuild(BatchExecutor fresh, BatchExecutor broken, ReplicaIo io) {
        base.ifPresent(snapshot -> CheckpointStates.restored(snapshot, fresh, broken));
        io.repeat(() -> batches.forEach(fresh::apply), batches);
        var _ = fresh.takeRefusals(); // The first execution has logged them.
        check(
                fresh.state().chainHead().equals(broken.state().chainHead()),
                "the batches up to %s give other results than before: a service is not deterministic",
                fresh.state().sequence());
        return fresh;
    }
}
