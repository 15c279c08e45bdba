package org.kingcobra.bft.internal.replica;

import java.util.function.Function;
import java.util.function.Supplier;
import org.kingcobra.bft.internal.execution.BatchExecutor;
import org.kingcobra.bft.internal.order.OrderSettings;
import org.kingcobra.bft.internal.order.OrderingReplica.Replica;
import org.kingcobra.bft.internal.order.Validation;
import org.kingcobra.bft.internal.transfer.Snapshot;
import org.kingcobra.bft.internal.transfer.TransferSettings;

/**
 * What a replica is put together from.
 *
 * @param newHost makes a host in the state of the genesis
 * @param validation the rules for batches, by the state of whichever host is the replica's at the time
 */
public record ReplicaConfig(
        Replica replica,
        OrderSettings order,
        TransferSettings transfer,
        Supplier<BatchExecutor> newHost,
        Function<Supplier<BatchExecutor>, Validation> validation) {
    private static final int SLICE_CHUNKS_MIN = 16;

    /** How much of a snapshot is written at a time. With one slice a batch, it is complete after so many batches. */
    long sliceBytes(Snapshot snapshot, long batches) {
        long chunks = snapshot.state().pages().size() / batches + 1L;
        return Math.max(SLICE_CHUNKS_MIN, chunks) * transfer.chunkBytes();
    }
}
