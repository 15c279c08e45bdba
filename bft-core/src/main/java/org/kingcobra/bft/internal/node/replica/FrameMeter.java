package org.kingcobra.bft.internal.node.replica;

import java.util.Optional;
import java.util.concurrent.atomic.AtomicLong;
import org.kingcobra.bft.internal.message.Message;
import org.kingcobra.bft.internal.message.Refusal;
import org.kingcobra.bft.internal.message.Slot;
import org.kingcobra.bft.internal.order.OrderingReplica;
import org.kingcobra.bft.internal.storage.transfer.TransferMessage;
import org.kingcobra.bft.model.ClientId;
import org.kingcobra.bft.model.SignatureCheck;

/**
 * Passes the messages of peers to a node, and charges them to the {@link SenderBudgets}. A correct peer must not be paused, so
 * the messages that this replica expects are free. Only the replica's thread may deliver messages.
 */
public final class FrameMeter {
    /**
     * The frame in which a message has arrived.
     *
     * @param payer the key of replica {@code from}; empty on a link without a budget, as in an embedded group
     */
    public record PeerFrame(int from, Optional<ClientId> payer, int bytes) {}

    private final int replicaId;
    private final SenderBudgets budgets;
    private final FreeProposals freeProposals = new FreeProposals();
    private final AtomicLong verified = new AtomicLong();

    public FrameMeter(int replicaId, SenderBudgets budgets) {
        this.replicaId = replicaId;
        this.budgets = budgets;
    }

    /** The check that the node must use for replicas' signatures, so that a frame pays for the checks that it causes. */
    public SignatureCheck counting(SignatureCheck check) {
        return (signer, message, signature) -> {
            verified.incrementAndGet();
            return check.verify(signer, message, signature);
        };
    }

    /** On a frame that holds no message: pause its sender. */
    public void undecodable(PeerFrame frame, long nowMicros) {
        frame.payer().ifPresent(key -> budgets.malformed(key, nowMicros));
        charge(frame, verified.get(), nowMicros);
    }

    /** On a message of state transfer: charge it, unless it answers a request of this replica. */
    public void deliver(PeerFrame frame, TransferMessage message, ReplicaNode node, long nowMicros) {
        long verifiedBefore = verified.get();
        boolean isAwaited = frame.payer()
                .filter(key -> budgets.takeAwaited(key, message, nowMicros))
                .isPresent();
        node.receive(frame.from(), message, nowMicros);
        if (!isAwaited) {
            charge(frame, verifiedBefore, nowMicros);
        }
    }

    /** On an ordering message: charge it, unless it is an expected proposal or FORWARD. Returns the reason if the node refuses it. */
    public Optional<Refusal> deliver(PeerFrame frame, Message message, ReplicaNode node, long nowMicros) {
        long verifiedBefore = verified.get();
        Optional<Refusal> refusal = node.receive(frame.from(), message, nowMicros);
        frame.payer().ifPresent(key -> {
            if (refusal.equals(Optional.of(Refusal.MALFORMED))) {
                budgets.malformed(key, nowMicros);
            }
            int leader = node.order().map(OrderingReplica::leader).orElse(-1);
            if (message instanceof Message.Forward) {
                if (leader == replicaId && budgets.takeForward(key, nowMicros)) {
                    return;
                }
                budgets.chargeForward(key, frame.bytes(), nowMicros);
            }
            if (leader != frame.from() || !isFreeProposal(message, node)) {
                charge(frame, verifiedBefore, nowMicros);
            }
        });
        return refusal;
    }

    private void charge(PeerFrame frame, long verifiedBefore, long nowMicros) {
        frame.payer().ifPresent(key -> budgets.charge(key, frame.bytes(), verified.get() - verifiedBefore, nowMicros));
    }

    private boolean isFreeProposal(Message message, ReplicaNode node) {
        return switch (message) {
            case Message.Propose(var vote, var _) -> isFree(vote.slot(), node);
            case Message.ProposeDigests(var vote, var _) -> isFree(vote.slot(), node);
            default -> false;
        };
    }

    /** A replica that fetches a state executes nothing that would pay for the leader's proposals, so all are free. */
    private boolean isFree(Slot proposed, ReplicaNode node) {
        return node.isFetchingState()
                || node.order()
                        .filter(order -> freeProposals.take(
                                proposed.sequence(), order.regency(), order.stableSequence(), order.logEnd()))
                        .isPresent();
    }
}
