package org.kingcobra.sim.internal.group;

import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import org.kingcobra.bft.internal.message.Message;
import org.kingcobra.bft.internal.node.replica.SplitDetector;
import org.kingcobra.bft.membership.Configuration.Member;
import org.kingcobra.bft.model.ClientId;
import org.kingcobra.bft.model.GroupSize;
import org.kingcobra.sim.internal.event.SimEvent.SplitReported;

/**
 * Runs the {@link SplitDetector} of one process of a replica, and publishes its first report. Simulated links have no
 * heartbeat, so a peer's chain head comes with each of its STATUS messages.
 */
final class SplitWatch {
    private final SimGroup group;
    private final int replicaId;
    private final SplitDetector detector;
    private final Map<Integer, ClientId> keys = new TreeMap<>();

    /**
     * The peers that have made a claim while they were Byzantine, or over a link that damages messages, which TLS would
     * not deliver. More than f of them may cause a false report.
     */
    private final Set<Integer> unreliable = new TreeSet<>();

    private boolean hasReported;

    SplitWatch(SimGroup group, int replicaId) {
        this.group = group;
        this.replicaId = replicaId;
        this.detector = new SplitDetector(replicaId);
    }

    SplitDetector detector() {
        return detector;
    }

    /** Forgets the claims of each peer whose key has changed. */
    void configured(Map<Integer, Member> peers) {
        keys.forEach((peer, key) -> {
            Member member = peers.get(peer);
            if (member == null || !member.key().equals(key)) {
                detector.forget(peer);
            }
        });
        keys.clear();
        peers.forEach((peer, member) -> keys.put(peer, member.key()));
    }

    void received(int from, Message message, List<Integer> voters) {
        switch (message) {
            case Message.Status _ -> detector.onHead(from, group.replica(from).lastHead());
            case Message.Checkpoint checkpoint -> detector.onCheckpoint(from, checkpoint);
            default -> {
                return;
            }
        }
        if (group.faultBudget().isByzantine(from) || group.network().hasDamaged(from, replicaId)) {
            unreliable.add(from);
        }
        GroupSize size = new GroupSize(voters.size());
        if (!hasReported && detector.check(voters, size) && unreliable.size() <= size.f()) {
            hasReported = true;
            group.log()
                    .publish(new SplitReported(
                            group.nowMicros(), replicaId, detector.lastHead().sequence()));
        }
    }
}
