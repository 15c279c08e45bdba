package org.kingcobra.bft.internal.order;

import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import org.kingcobra.bft.internal.message.Certificate;
import org.kingcobra.bft.internal.message.Message;

/**
 * Tracks how far each peer has executed, which decides how much of the {@link DecisionLog} this replica retains.
 *
 * <p>A peer's position counts without a time limit, because a peer is silent while it restarts or installs a state. A
 * replaying peer also needs the certificates of the checkpoints that it passes, so this class keeps those of the
 * retained batches. {@link CatchUp} is the other side.
 */
final class LaggingPeers {
    private record Position(long executed, boolean isLagging, boolean isFarBehind) {}

    private final OrderState state;
    private final TreeMap<Integer, Position> positions = new TreeMap<>();
    private final TreeMap<Long, Certificate> checkpoints = new TreeMap<>();

    LaggingPeers(OrderState state) {
        this.state = state;
    }

    /** On STATUS: note the peer's position. */
    void onStatus(int peer, Message.Status status) {
        long executed = status.executed();
        positions.put(peer, new Position(executed, executed < state.instances.stableSequence(), status.isFarBehind()));
    }

    /** Whether a broadcast is of use to the peer. One that is far behind would drop new proposals and votes. */
    boolean isOfUse(Message broadcast, int peer) {
        Position position = positions.get(peer);
        return position == null
                || !position.isFarBehind()
                || !(broadcast instanceof Message.Propose
                        || broadcast instanceof Message.ProposeDigests
                        || broadcast instanceof Message.VoteMessage);
    }

    /** On a stable checkpoint, before the log is cut: keep the certificate of the previous one. */
    void beforeStable() {
        state.instances.stable().ifPresent(stable -> checkpoints.put(stable.sequence(), stable));
        checkpointUpTo(state.firstHeld() - 1)
                .ifPresent(oldest -> checkpoints.headMap(oldest.sequence()).clear());
    }

    /** The last earlier stable checkpoint at or before the sequence. */
    Optional<Certificate> checkpointUpTo(long sequence) {
        return Optional.ofNullable(checkpoints.floorEntry(sequence)).map(Map.Entry::getValue);
    }

    /** The demand of the peers that still belong to the group. */
    DecisionLog.Demand demand(long stateBytes, long erasedUpTo) {
        positions
                .keySet()
                .removeIf(peer -> state.membership.chain().newest().key(peer).isEmpty());
        long lagging = Long.MAX_VALUE;
        long lowest = Long.MAX_VALUE;
        for (Position position : positions.values()) {
            lowest = Math.min(lowest, position.executed());
            lagging = position.isLagging() ? Math.min(lagging, position.executed()) : lagging;
        }
        return new DecisionLog.Demand(state.instances.stableSequence(), lagging, lowest, stateBytes, erasedUpTo);
    }
}
