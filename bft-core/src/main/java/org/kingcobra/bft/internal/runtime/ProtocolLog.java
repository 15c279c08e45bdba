package org.kingcobra.bft.internal.runtime;

import java.util.Set;
import java.util.TreeSet;
import org.jspecify.annotations.Nullable;
import org.kingcobra.bft.internal.message.Slot;
import org.kingcobra.bft.internal.node.replica.ReplicaNode;
import org.kingcobra.bft.internal.order.OrderingReplica;
import org.kingcobra.bft.model.Digest;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Logs one replica's leader changes, state transfers and checkpoints at DEBUG. The protocol does no I/O, so this class
 * reads the changes from its state. Only the replica's thread calls it.
 */
final class ProtocolLog {
    private static final Logger LOG = LoggerFactory.getLogger(ProtocolLog.class);

    private final int replicaId;
    private final Set<Integer> unlinked = new TreeSet<>();
    private @Nullable Leadership followed;
    private boolean wasFetching;

    private record Leadership(Slot regency, int leader, long replacedLeaders, long completedTerms) {}

    ProtocolLog(int replicaId) {
        this.replicaId = replicaId;
    }

    void linked(int peer) {
        unlinked.remove(peer);
    }

    void unlinked(int peer) {
        unlinked.add(peer);
    }

    /** Runs after each turn of the loop. */
    void turned(ReplicaNode node) {
        if (LOG.isDebugEnabled()) {
            node.order().ifPresent(order -> {
                followLeader(order);
                followTransfer(node, order);
            });
        }
    }

    private void followLeader(OrderingReplica order) {
        if (followed == null || !followed.regency().equals(order.regency())) {
            LOG.debug(
                    "replica {} follows leader {} in regency {} after batch {}: {}",
                    replicaId,
                    order.leader(),
                    order.regency().regency(),
                    order.executed(),
                    followed == null ? "it has started" : leaderReason(followed, order));
            followed = new Leadership(order.regency(), order.leader(), order.replacedLeaders(), order.completedTerms());
        }
    }

    private String leaderReason(Leadership before, OrderingReplica order) {
        String leader = "leader " + before.leader();
        if (order.regency().membership() != before.regency().membership()) {
            return "membership " + order.regency().membership() + " has begun";
        } else if (unlinked.contains(before.leader())) {
            return "the link to " + leader + " is closed";
        } else if (order.replacedLeaders() > before.replacedLeaders()) {
            return leader + " was suspected of being silent, late or faulty";
        } else if (order.completedTerms() > before.completedTerms()) {
            return "the term of " + leader + " has ended";
        } else if (order.hasSlowDisk(before.leader())) {
            return leader + " has a much slower disk than a quorum";
        } else if (order.roundTrips().isFar(before.leader())) {
            return leader + " is much farther away than a quorum";
        }
        return "a quorum has stopped following " + leader;
    }

    private void followTransfer(ReplicaNode node, OrderingReplica order) {
        if (node.isFetchingState() && !wasFetching) {
            LOG.debug(
                    "replica {} begins a state transfer after batch {}: {}",
                    replicaId,
                    order.executed(),
                    transferReason(node, order));
        } else if (wasFetching && !node.isFetchingState()) {
            LOG.debug("replica {} ends its state transfer at batch {}", replicaId, order.executed());
        }
        wasFetching = node.isFetchingState();
    }

    private static String transferReason(ReplicaNode node, OrderingReplica order) {
        if (order.isDiverged()) {
            return "it has diverged from a quorum";
        } else if (!node.hasAllPages()) {
            return "it lacks pages of its state";
        }
        return order.takesPart()
                ? "its peers no longer supply its next batch"
                : "it does not vote yet, and asks for the newest checkpoint";
    }

    /** The one event of this log at INFO, because it explains a download that may take hours. */
    void lacksBatch(long sequence) {
        LOG.info("replica {} needs a snapshot, because its peers no longer supply batch {}", replicaId, sequence);
    }

    void reached(long sequence, Digest state) {
        LOG.debug("replica {} takes a checkpoint after batch {}, with the state {}", replicaId, sequence, state);
    }

    void stable(long sequence) {
        LOG.debug("replica {} has a stable checkpoint after batch {}: a quorum has signed it", replicaId, sequence);
    }
}
