package org.kingcobra.sim.internal.group;

import org.kingcobra.bft.internal.node.replica.ReplicaNode;
import org.kingcobra.bft.status.Breaker;

/** Decides which runs of the services' handlers exceed their limit. */
public interface HandlerFaults {
    /** Every handler returns quickly. */
    HandlerFaults NONE = (replicaId, node, run) -> false;

    /** Ends a handler as a full heap does. The replica has stored its vote when this reaches the simulator. */
    final class Exceeded extends OutOfMemoryError {
        private static final long serialVersionUID = 1;
    }

    /**
     * A replica begins a handler. Returns whether that takes nearly as long as the limit.
     *
     * @throws Exceeded if it takes longer
     */
    boolean enter(int replicaId, ReplicaNode node, Breaker run);

    /** The replica has given a handler up, so its process must end. */
    default void gaveUp(int replicaId) {}

    /** The replica is about to start from a disk that no longer has its file of votes. */
    default void forgets(int replicaId) {}
}
