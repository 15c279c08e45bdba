package org.kingcobra.sim.internal.group;

import static org.kingcobra.sim.check.InvariantId.PEER_BUDGETS;

import com.google.protobuf.ByteString;
import java.util.ArrayDeque;
import java.util.Collection;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Consumer;
import org.kingcobra.bft.internal.execution.DecidedBatch;
import org.kingcobra.bft.internal.node.replica.FrameMeter;
import org.kingcobra.bft.internal.node.replica.FrameMeter.PeerFrame;
import org.kingcobra.bft.internal.node.replica.ReplicaNode;
import org.kingcobra.bft.internal.node.replica.SenderBudgets;
import org.kingcobra.bft.internal.storage.transfer.TransferMessage;
import org.kingcobra.bft.membership.Configuration.Member;
import org.kingcobra.bft.model.ClientId;
import org.kingcobra.bft.model.SignatureCheck;
import org.kingcobra.sim.internal.byzantine.PeerFlood;
import org.kingcobra.sim.internal.kernel.SimClock;
import org.kingcobra.sim.internal.kernel.SimMessage;
import org.kingcobra.sim.report.Mark;

/**
 * Applies the {@link SenderBudgets} to the peers of one run of a replica, as the transport does, and checks {@code peer-budgets}.
 *
 * <p>Two kinds of links have no budget, as in an embedded group. A Byzantine peer has none until it floods, because a pause would
 * weaken its other attacks. A link that has corrupted a message has none, because TLS would not have delivered that message.
 *
 * <p>A frame belongs to the key that has sent it. If a replica's id gets a new key, the unread frames of the old key are lost
 * with its connection.
 */
final class SimBudgets {
    /** A signed vote, which stands for all fields beside the payload. */
    private static final int HEADER_BYTES = 128;

    /** A refund may end a pause early. */
    private static final long POLL_MICROS = 100_000;

    // The documented limits, if a byte costs only one step. The slack covers the free proposals.
    private static final long BURST_BYTES = 1 << 25;
    private static final long BYTES_PER_MICRO = 6;
    private static final long REFUND_BYTES_PER_REPLICA = 1 << 13;

    /** A replica under one of its keys. */
    private record Sender(int replicaId, ClientId key) {}

    private final SimGroup group;
    private final int replicaId;
    private final SimClock clock;
    private final Consumer<Runnable> inbox;
    private final SenderBudgets budgets = new SenderBudgets();
    private final FrameMeter meter;
    private final Map<Sender, ArrayDeque<Runnable>> unread = new HashMap<>(); // never iterated

    /** For each flooding peer: the {@link #creditBytes} at its first frame, plus the bytes that were read of its flood. */
    private final Map<Sender, Long> floods = new HashMap<>(); // never iterated

    private List<ClientId> peerKeys = List.of();
    private long refundedBytes;
    private boolean hasObjected;

    /** @param inbox queues an input for the replica's thread */
    SimBudgets(SimGroup group, int replicaId, SimClock clock, Consumer<Runnable> inbox) {
        this.group = group;
        this.replicaId = replicaId;
        this.clock = clock;
        this.inbox = inbox;
        this.meter = new FrameMeter(replicaId, budgets);
    }

    SignatureCheck counting(SignatureCheck check) {
        return meter.counting(check);
    }

    /** Returns the input that reads a frame which arrives now. */
    Runnable arrived(int from, Runnable frame) {
        if (!group.isReplica(from)) {
            return frame;
        }
        Sender sender = sender(from);
        return () -> read(sender, frame);
    }

    /** Reads a frame at once, or in its turn after the sender's pause. */
    private void read(Sender from, Runnable frame) {
        if (isReplaced(from)) {
            return;
        }
        if (unread.containsKey(from)) {
            unread.get(from).add(frame);
        } else if (budgets.pauseMicros(from.key(), clock.nowMicros()) > 0) {
            group.marks().reach(Mark.PEER_PAUSED);
            if (!group.faultBudget().isByzantine(from.replicaId())) {
                object("it pauses the honest replica " + from.replicaId());
            }
            unread.put(from, new ArrayDeque<>(List.of(frame)));
            resume(from);
        } else {
            frame.run();
        }
    }

    private void resume(Sender from) {
        ArrayDeque<Runnable> frames = unread.get(from);
        long pauseMicros = budgets.pauseMicros(from.key(), clock.nowMicros());
        if (frames == null || frames.isEmpty() || isReplaced(from)) {
            unread.remove(from);
        } else if (pauseMicros > 0) {
            clock.after(Math.min(pauseMicros, POLL_MICROS), () -> inbox.accept(() -> resume(from)));
        } else {
            frames.remove().run();
            inbox.accept(() -> resume(from));
        }
    }

    /** The process has ended, and its unread frames are lost. */
    void close() {
        unread.clear();
    }

    void deliver(int from, SimMessage.Ordering ordering, ReplicaNode node) {
        var _ = meter.deliver(frame(from, ordering, node), ordering.message(), node, clock.nowMicros());
    }

    void deliver(int from, SimMessage.Transfer transfer, ReplicaNode node) {
        meter.deliver(frame(from, transfer, node), transfer.message(), node, clock.nowMicros());
    }

    private PeerFrame frame(int from, SimMessage message, ReplicaNode node) {
        Sender sender = sender(from);
        long bytes = CostModel.payloadBytes(message);
        if (bytes == PeerFlood.PAYLOAD_BYTES && group.faultBudget().isByzantine(from) && !node.isFetchingState()) {
            floods.putIfAbsent(sender, creditBytes());
            if (floods.merge(sender, bytes, Long::sum) > creditBytes() + BURST_BYTES) {
                object("it reads the flood of replica " + from + " faster than a budget allows");
            }
        }
        boolean hasBudget = group.faultBudget().isByzantine(from)
                ? floods.containsKey(sender)
                : !group.network().hasDamaged(from, replicaId);
        return new PeerFrame(
                from, hasBudget ? Optional.of(sender.key()) : Optional.empty(), HEADER_BYTES + (int) bytes);
    }

    private long creditBytes() {
        return BYTES_PER_MICRO * clock.nowMicros() + refundedBytes;
    }

    void sent(int to, TransferMessage message) {
        budgets.sent(key(to), message, clock.nowMicros());
    }

    void configured(Collection<Member> peers) {
        peerKeys = peers.stream().map(Member::key).toList();
    }

    void executed(DecidedBatch batch) {
        long bytes = batch.envelopes().stream().mapToLong(ByteString::size).sum();
        budgets.executed(peerKeys, bytes, clock.nowMicros());
        refundedBytes += bytes + REFUND_BYTES_PER_REPLICA * group.replicaCount();
    }

    private Sender sender(int peer) {
        return new Sender(peer, key(peer));
    }

    private boolean isReplaced(Sender sender) {
        return !sender.key().equals(key(sender.replicaId()));
    }

    private ClientId key(int peer) {
        return group.identities().replica(peer).id();
    }

    private void object(String fault) {
        if (!hasObjected && !group.faultBudget().isByzantine(replicaId)) {
            hasObjected = true;
            group.log().violate(PEER_BUDGETS, replicaId, fault);
        }
    }
}
