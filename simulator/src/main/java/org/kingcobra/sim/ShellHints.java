package org.kingcobra.sim;

import java.util.stream.IntStream;
import org.kingcobra.bft.internal.order.OrderingReplica;
import org.kingcobra.bft.internal.replica.ReplicaNode;
import org.kingcobra.sim.kernel.RandomStream;

/** What a shell reports to its replica besides messages: closed links and planned stops. */
final class ShellHints {
    /** How often a stopping shell looks whether its replica has handed over, in a leader timeout. */
    private static final int LOOKS = 100;

    private final SimGroup group;
    private final RandomStream random;

    ShellHints(SimGroup group) {
        this.group = group;
        this.random = group.random("shell hints");
    }

    /** A killed process closes its links. A host that loses power does not. */
    void crashed(int seat) {
        if (random.below(2) == 0) {
            closeLinksOf(seat);
        }
    }

    void closeLinksOf(int peer) {
        IntStream.range(0, group.seats()).forEach(seat -> close(seat, peer));
        group.clients().forEach(client -> client.unlinked(peer));
    }

    /** The replica sees its link to the peer close. The peer may be running. */
    void close(int seat, int peer) {
        if (isWatched(seat, peer)) {
            group.tell(watcher -> watcher.unlinked(seat, peer));
            group.replica(seat).happen((node, now) -> node.unlinked(peer, now));
        }
    }

    void open(int seat, int peer) {
        if (isWatched(seat, peer)) {
            group.replica(seat).happen((node, now) -> node.linked(peer, now));
        }
    }

    private boolean isWatched(int seat, int peer) {
        return seat != peer && group.isReplica(seat) && group.isReplica(peer);
    }

    /** Runs the stop once the replica has handed over, or after a leader timeout. */
    void handOver(int seat, Runnable stop) {
        group.replica(seat).happen(ReplicaNode::handOver);
        awaitHandover(seat, stop, LOOKS);
    }

    private void awaitHandover(int seat, Runnable stop, int looks) {
        if (looks == 0
                || group.replica(seat)
                        .order()
                        .map(OrderingReplica::hasHandedOver)
                        .orElse(true)) {
            stop.run();
        } else {
            group.after(group.settings().leaderTimeoutMicros() / LOOKS, () -> awaitHandover(seat, stop, looks - 1));
        }
    }
}
