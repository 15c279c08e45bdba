package org.kingcobra.bft.internal.order;

import com.google.protobuf.ByteString;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.TreeMap;
import org.kingcobra.bft.internal.message.Message;
import org.kingcobra.bft.internal.message.MessageCodec;
import org.kingcobra.bft.internal.message.Slot;
import org.kingcobra.bft.internal.message.Vote;
import org.kingcobra.bft.membership.Configuration;

/**
 * Buffers messages for a regency (view) or a membership that has not started at this replica yet.
 *
 * <p>Replicas finish a leader change at different times, so a fast peer's STOPDATA or proposal can arrive too early.
 * Dropping them would stall the group until they are retransmitted. They are handled again once their regency (view) or
 * membership starts. This is safe, because the network could have delayed them just as long.
 */
final class EarlyMessages {
    /** The capacity for each peer. Beyond it, the peer's oldest messages are dropped. */
    static final int PEER_BYTES_MAX = 256 << 10;

    /** One peer's messages. They are kept encoded, because a decoded message may pin a much larger frame. */
    private static final class Kept {
        final ArrayDeque<ByteString> messages = new ArrayDeque<>();
        long bytes;
    }

    private final OrderState state;
    private final TreeMap<Integer, Kept> byPeer = new TreeMap<>();

    EarlyMessages(OrderState state) {
        this.state = state;
    }

    /** Keeps a refused message, if its regency is still to start. */
    void offer(int from, Message message) {
        if (vote(message).map(Vote::slot).filter(this::isAhead).isPresent()) {
            Kept kept = byPeer.computeIfAbsent(from, _ -> new Kept());
            kept.messages.add(MessageCodec.encode(message));
            kept.bytes += kept.messages.getLast().size();
            while (kept.bytes > PEER_BYTES_MAX) {
                kept.bytes -= kept.messages.remove().size();
            }
        }
    }

    /**
     * On a newer configuration: drop the messages of replaced and removed keys. They would count for their successors.
     */
    void forgetReplaced(Configuration before, Configuration newer) {
        byPeer.keySet()
                .removeIf(replicaId ->
                        newer.key(replicaId).isEmpty() || !before.key(replicaId).equals(newer.key(replicaId)));
    }

    /** Removes all messages. Those of each peer are in their order of arrival. */
    List<Event.Received> take() {
        List<Event.Received> all = new ArrayList<>();
        byPeer.forEach((from, kept) -> kept.messages.forEach(
                bytes -> MessageCodec.decode(bytes).ifPresent(message -> all.add(new Event.Received(from, message)))));
        byPeer.clear();
        return all;
    }

    private boolean isAhead(Slot slot) {
        if (slot.membership() != state.membership.id()) {
            return slot.membership() > state.membership.id();
        }
        return slot.regency() >= state.regencies.installed() + (state.regencies.isSynced() ? 1 : 0);
    }

    private static Optional<Vote> vote(Message message) {
        return switch (message) {
            case Message.VoteMessage(var vote) -> Optional.of(vote);
            case Message.Propose(var vote, var _) -> Optional.of(vote);
            case Message.ProposeDigests(var vote, var _) -> Optional.of(vote);
            case Message.Stop(var vote) -> Optional.of(vote);
            case Message.StopData(var data) -> Optional.of(data.vote());
            default -> Optional.empty();
        };
    }
}
