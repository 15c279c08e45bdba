package org.kingcobra.bft.internal.bftsmart;

import com.google.protobuf.ByteString;
import java.util.List;
import org.kingcobra.bft.internal.execution.DecidedBatch;

/** One replica as the {@link BftSmartEngine} sees it. */
interface OrderedReplica {
    /** Whether a correct replica may vote for a batch that holds this envelope. It is pure and thread-safe, and never throws. */
    boolean admits(byte[] envelope);

    /**
     * Executes a decided batch. One thread at a time calls it, exactly once for each sequence and in order. After an {@link Error}
     * the replica must stop at once.
     */
    void deliver(DecidedBatch batch);

    /** The envelopes of the last batch whose answers did not all fit into it. They are the same at all replicas, and must be ordered again. */
    default List<ByteString> unfinished() {
        return List.of();
    }

    /** Reports that the engine has stopped this replica, for example because its leader equivocated. It is called at most once. */
    void halted(String reason);
}
