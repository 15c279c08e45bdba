package org.kingcobra.bft.internal.node.replica;

import com.google.common.collect.ImmutableSortedMap;
import com.google.protobuf.ByteString;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;
import org.kingcobra.bft.internal.execution.CoreCommands;
import org.kingcobra.bft.internal.execution.GroupState;
import org.kingcobra.bft.internal.message.Membership;
import org.kingcobra.bft.internal.order.OrderingReplica;
import org.kingcobra.bft.internal.order.PeerRateLimit;
import org.kingcobra.bft.internal.storage.transfer.StateTransfer;
import org.kingcobra.bft.internal.storage.transfer.TransferMessage;
import org.kingcobra.bft.membership.Configuration;
import org.kingcobra.bft.membership.Configuration.Member;
import org.kingcobra.bft.membership.ConfigurationChain;
import org.kingcobra.bft.model.Digest;
import org.kingcobra.bft.model.Identity;

/**
 * Handles membership changes at one replica. It follows the signed chain of configurations, and derives the replica's
 * peers from it. It also signs (endorses) each new configuration, and retires the replica once it has been removed.
 */
final class ReconfigurationHandler {
    /** The least weight of a request or response. A peer's limit is one page in a status period. */
    private static final int MESSAGE_BYTES_MIN = ConfigurationChain.PAGE_BYTES_MAX / 8;

    private final ReplicaConfig config;
    private final ReplicaIo io;
    private final OrderingReplica order;
    private final StateTransfer transfer;
    private final Identity identity;
    private final PeerRateLimit rateLimit;
    private ImmutableSortedMap<Integer, Member> peers = ImmutableSortedMap.of();
    private @Nullable Membership followed;
    private long followedStable;
    private long announced = -1;
    private long endorsed;
    private Optional<Configuration> proposal = Optional.empty();
    private long endorseAgainMicros = Long.MAX_VALUE;
    private boolean isRetired;

    ReconfigurationHandler(ReplicaConfig config, ReplicaIo io, OrderingReplica order, StateTransfer transfer) {
        this.config = config;
        this.io = io;
        this.order = order;
        this.transfer = transfer;
        this.identity = config.replica().identity();
        this.rateLimit = new PeerRateLimit(
                ConfigurationChain.PAGE_BYTES_MAX, config.order().statusMicros());
    }

    private ConfigurationChain chain() {
        return order.membership().chain();
    }

    Set<Integer> peers() {
        return peers.keySet();
    }

    /** On a message that names a membership, if its configuration is unknown: ask the sender for the links. */
    void heardOf(int peer, long membership, long nowMicros) {
        if (!order.membership().knows(membership) && rateLimit.take(peer, MESSAGE_BYTES_MIN, nowMicros)) {
            ask(peer);
        }
    }

    private void ask(int peer) {
        io.send(peer, new TransferMessage.AskLinks(chain().newest().number()));
    }

    void receive(int peer, TransferMessage message, long nowMicros) {
        switch (message) {
            case TransferMessage.NewestCheckpoint(var certificate) ->
                certificate.ifPresent(known -> heardOf(peer, known.slot().membership(), nowMicros));
            case TransferMessage.AskLinks ask -> {
                if (rateLimit.take(peer, MESSAGE_BYTES_MIN, nowMicros)) {
                    ByteString page = chain().linksAfter(ask.known());
                    if (!page.isEmpty() && rateLimit.take(peer, page.size(), nowMicros)) {
                        io.send(peer, new TransferMessage.FoundLinks(page));
                    }
                }
            }
            case TransferMessage.FoundLinks found -> {
                if (rateLimit.take(peer, MESSAGE_BYTES_MIN, nowMicros)) {
                    learn(found.page());
                }
            }
            default -> {} // This class only observes the state transfer.
        }
    }

    void learn(ByteString page) {
        order.learn(chain().extendedBy(page, order.membership().signatures()));
    }

    /** After each step: passes a changed membership or table of peers on. */
    void follow() {
        if (order.membership() == followed && order.stableSequence() == followedStable) {
            return;
        }
        followed = order.membership();
        followedStable = order.stableSequence();
        ImmutableSortedMap<Integer, Member> table = table();
        transfer.follow(followed, table.keySet());
        if (announced != chain().newest().number() || !table.equals(peers)) {
            announced = chain().newest().number();
            peers = table;
            io.configured(chain(), peers);
        }
        if (!isRetired && chain().lastWith(identity.id()).filter(this::isOver).isPresent()) {
            isRetired = true;
            io.retired();
        }
    }

    /** A removed replica stays until the second checkpoint, so that it gets the certificate of the first. */
    private ImmutableSortedMap<Integer, Member> table() {
        Configuration newest = chain().newest();
        TreeMap<Integer, Member> table = new TreeMap<>();
        if (!isEstablished(newest.number()) || order.stableSequence() == order.firstCheckpoint()) {
            chain().numbered(newest.number() - 1).ifPresent(before -> table.putAll(before.members()));
        }
        table.putAll(newest.members());
        table.remove(config.replica().replicaId());
        return ImmutableSortedMap.copyOfSorted(table);
    }

    /** Whether this replica is in the configuration, and has a stable checkpoint of it. */
    private boolean isEstablished(long configuration) {
        return Membership.configurationOf(order.membership().id()) == configuration
                && order.stableSequence() >= order.firstCheckpoint();
    }

    /** Whether the group no longer needs a replica whose last configuration this is. */
    private boolean isOver(Configuration last) {
        Configuration newest = chain().newest();
        return newest.number() > last.number()
                && (isEstablished(newest.number()) || newest.number() > last.number() + 1);
    }

    /** The state has changed: takes its chain and its proposal. */
    void read(GroupState state) {
        order.learn(state.configurations());
        proposal = state.toEndorse(identity.id());
    }

    /**
     * On a proposal that lacks this voter's endorsement, if a checkpoint of the current configuration is stable: submit
     * the endorsement, and again in each status period. So at most two configurations are needed at a time.
     */
    void endorse(GroupState state, long nowMicros) {
        Optional<Configuration> next = proposal.filter(
                proposed -> isEstablished(proposed.number() - 1) && order.takesPart() && !order.isDiverged());
        if (next.isEmpty()) {
            endorsed = 0;
            endorseAgainMicros = Long.MAX_VALUE;
        } else if (endorsed != next.get().number() || nowMicros >= endorseAgainMicros) {
            endorsed = next.get().number();
            endorseAgainMicros = nowMicros + config.order().statusMicros();
            Digest statement = chain().statement(next.get());
            io.rejoin(CoreCommands.endorse(identity.sign(statement)), state.firstFreeOperation(identity.id()));
        }
    }

    long nextWakeMicros() {
        return endorseAgainMicros;
    }
}
