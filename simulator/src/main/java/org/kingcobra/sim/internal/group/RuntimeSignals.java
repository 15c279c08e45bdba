package org.kingcobra.sim.internal.group;

import java.util.stream.IntStream;
import org.kingcobra.bft.internal.node.replica.ReplicaNode;
import org.kingcobra.bft.internal.order.OrderingReplica;
import org.kingcobra.sim.internal.event.SimEvent.LinkClosed;
import org.kingcobra.sim.random.RandomStream;

/** The signals that the runtime gives a replica besides messages: closed links and planned stops. */
public final class RuntimeSignals {
    /** How often in a leader timeout a stopping runtime polls whether its replica has handed over. */
    private static final int POLLS = 100;

    private final SimGroup group;
    private final RandomStream random;

    public RuntimeSignals(SimGroup group) {
        this.group = group;
        this.random = group.random("shell hints");
    }

    /** A killed process closes its links. A host that loses power does not. */
    public void crashed(int replicaId) {
        if (random.below(2) == 0) {
            closeLinksOf(replicaId);
        }
    }

    public void closeLinksOf(int peer) {
        IntStream.range(0, group.replicaCount()).forEach(replicaId -> close(replicaId, peer));
        group.clients().all().forEach(client -> client.unlinked(peer));
    }

    /** The replica sees its link to the peer close. The peer may be running. */
    public void close(int replicaId, int peer) {
        if (isWatched(replicaId, peer)) {
            group.log().publish(new LinkClosed(group.nowMicros(), replicaId, peer));
            group.replica(replicaId).handle((node, now) -> node.unlinked(peer, now));
        }
    }

    public void open(int replicaId, int peer) {
        if (isWatched(replicaId, peer)) {
            group.replica(replicaId).handle((node, now) -> node.linked(peer, now));
        }
    }

    private boolean isWatched(int replicaId, int peer) {
        return replicaId != peer && group.isReplica(replicaId) && group.isReplica(peer);
    }

    /** Runs the stop once the replica has handed over, or after a leader timeout. */
    public void handOver(int replicaId, Runnable stop) {
        group.replica(replicaId).handle(ReplicaNode::handOver);
        awaitHandover(replicaId, stop, POLLS);
    }

    private void awaitHandover(int replicaId, Runnable stop, int polls) {
        if (polls == 0
                || group.replica(replicaId)
                        .order()
                        .map(OrderingReplica::hasHandedOver)
                        .orElse(true)) {
            stop.run();
        } else {
            group.after(
                    group.settings().leaderTimeoutMicros() / POLLS, () -> awaitHandover(replicaId, stop, polls - 1));
        }
    }
}
