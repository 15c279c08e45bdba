package org.kingcobra.bft.internal.node.replica;

import java.util.function.Function;
import java.util.function.Supplier;
import org.kingcobra.bft.internal.execution.BatchExecutor;
import org.kingcobra.bft.internal.execution.GroupState;
import org.kingcobra.bft.internal.order.OrderSettings;
import org.kingcobra.bft.internal.order.OrderingReplica.Replica;
import org.kingcobra.bft.internal.order.Validation;
import org.kingcobra.bft.internal.storage.transfer.Snapshot;
import org.kingcobra.bft.internal.storage.transfer.TransferSettings;

/**
 * The identity, settings and factories of a replica.
 *
 * @param newExecutor creates an executor in the state of the genesis
 * @param validation creates the rules for batches, which read the replica's current state
 */
public record ReplicaConfig(
        Replica replica,
        OrderSettings order,
        TransferSettings transfer,
        Supplier<BatchExecutor> newExecutor,
        Function<Supplier<GroupState>, Validation> validation) {
    private static final int SLICE_CHUNKS_MIN = 16;

    /**
     * The size of one write of a snapshot. With one slice for each batch, the snapshot is complete after the given
     * number of batches.
     */
    long sliceBytes(Snapshot snapshot, long batches) {
        long chunks = snapshot.state().pages().size() / batches + 1L;
        return Math.max(SLICE_CHUNKS_MIN, chunks) * transfer.chunkBytes();
    }
}
