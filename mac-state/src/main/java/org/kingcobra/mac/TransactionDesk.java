package org.kingcobra.mac;

import com.google.protobuf.InvalidProtocolBufferException;
import java.util.List;
import java.util.Optional;
import org.kingcobra.bft.Context;
import org.kingcobra.bft.Ordered;
import org.kingcobra.bft.Reply;
import org.kingcobra.bft.model.ClientId;
import org.kingcobra.bft.model.Digest;
import org.kingcobra.bft.state.Codec;
import org.kingcobra.bft.state.ReplicatedCell;
import org.kingcobra.bft.state.ReplicatedMap;
import org.kingcobra.bft.state.StateSpace;
import org.kingcobra.mac.JointTransaction.Delivery;
import org.kingcobra.mac.JointTransaction.Outcome;
import org.kingcobra.mac.JointTransaction.Part;
import org.kingcobra.mac.JointTransaction.Payment;
import org.kingcobra.mac.ledger.HopHistory.Stamp;
import org.kingcobra.mac.ledger.HopKind;
import org.kingcobra.mac.wire.LedgerCommand;
import org.kingcobra.mac.wire.ReceiptsQuery;

/**
 * Executes joint transactions. A refusal undoes the whole command, so all parts take effect or none does.
 *
 * <p>No transaction executes twice. Coins and existing receipts are signed at their hops, which never recur.
 * A new receipt takes its id from the transaction and stays at least until the deadline. The bounded table of recent
 * transactions only improves answers: safety does not depend on it.
 */
final class TransactionDesk {
    /** To check a signature. */
    private static final int SIGNATURE_STEPS = 8_192;

    /** To begin decoding, or to fail at it. */
    private static final int DECODE_STEPS = 1_024;

    /** To decode a byte, encode and digest it again, and look up what it names. */
    private static final int BYTE_STEPS = 4;

    /** Hops that are read to tell the outcome of a transaction that may have been forgotten. */
    private static final int HOPS_READ_MAX = 256;

    private final LedgerState state;
    private final TransferRule rule;
    private final ReceiptBook receipts;
    private final String mountName;

    /** The deadlines of the newest committed transactions, as many as there are places for escrows. */
    private final ReplicatedMap<Digest, Long> recent;

    private final ReplicatedMap<Long, Digest> recentInOrder;

    /** The latest deadline of any transaction that has left {@link #recent}. */
    private final ReplicatedCell<Long> forgottenMicros;

    TransactionDesk(LedgerState state, TransferRule rule, Escrows escrows, StateSpace space) {
        this.state = state;
        this.rule = rule;
        receipts = new ReceiptBook(state, escrows, space);
        mountName = space.name();
        recent = space.map("transactions", TransactionMessages.ID_CODEC, Codec.LONG);
        recentInOrder = space.map("transactions.order", Codec.LONG, TransactionMessages.ID_CODEC);
        forgottenMicros = space.cell("transactions.forgotten", Codec.LONG, 0L);
    }

    Reply apply(Framed framed, Ordered command, Context context) throws InvalidProtocolBufferException {
        state.work.spend(DECODE_STEPS + (long) BYTE_STEPS * framed.body().size());
        if (framed.field() == LedgerCommand.RECEIPTS_FIELD_NUMBER) {
            return receipts.page(ReceiptsQuery.parseFrom(framed.body()));
        }
        JointTransaction transaction = TransactionMessages.transaction(framed.body());
        if (!transaction.ledger().equals(JointTransaction.ledgerId(new Digest(state.group(command)), mountName))) {
            return Reply.refused(LedgerStatus.FOR_ANOTHER_LEDGER);
        }
        return framed.field() == LedgerCommand.COMMIT_FIELD_NUMBER
                ? commit(transaction, command, context)
                : Reply.done(outcome(transaction, command.agreedTimeMicros()).name());
    }

    void onTime(long nowMicros) {
        receipts.onTime(nowMicros);
    }

    private Reply commit(JointTransaction transaction, Ordered command, Context context) {
        if (transaction.payments().isEmpty() && transaction.deliveries().isEmpty()) {
            return Reply.refused(LedgerStatus.COIN_COUNT_OUT_OF_RANGE, "expected at least one coin or receipt");
        }
        if (isKnownAsCommitted(transaction)) {
            return Reply.refused(LedgerStatus.ALREADY_COMMITTED);
        }
        if (transaction.deadlineMicros() <= command.agreedTimeMicros()) {
            return Reply.refused(LedgerStatus.DEADLINE_PASSED);
        }
        state.work.spend((long) SIGNATURE_STEPS * transaction.parts().size());
        List<ClientId> missing = transaction.missingSigners();
        if (!missing.isEmpty()) {
            return Reply.refused(LedgerStatus.SIGNATURE_MISSING, "expected a signature of " + missing.get(0));
        }
        // Coins move first, so that a deposit never locks a coin of the transaction.
        Reply paid = payAll(transaction, new Stamp(command.sequence(), command.index()));
        Reply reply = paid.isDone() ? deliverAll(transaction, command.agreedTimeMicros()) : paid;
        if (reply.isDone()) {
            remember(transaction);
            context.emit(new JointTransaction.Committed(transaction));
        }
        return reply;
    }

    private Reply payAll(JointTransaction transaction, Stamp stamp) {
        int element = 0;
        for (Part part : transaction.parts()) {
            int payer = state.participants.number(part.signer());
            for (Payment payment : part.payments()) {
                LedgerStatus status = pay(payer, payment, stamp, element++);
                if (!status.isDone()) {
                    String again = status == LedgerStatus.COIN_MOVED_TOO_OFTEN
                            ? " may move again at " + state.periodEndsMicros()
                            : "";
                    return Reply.refused(status, payment.spend().coin() + " of " + part.signer() + again);
                }
            }
        }
        return Reply.DONE;
    }

    private LedgerStatus pay(int payer, Payment payment, Stamp stamp, int element) {
        Spend spend = payment.spend();
        int known = state.participants.number(spend.receiver());
        LedgerStatus status = rule.check(payer, spend.coin().serial(), spend.hop(), known);
        if (!status.isDone()) {
            // A coin that reached the same receiver in another way must not read as success.
            return status == LedgerStatus.ALREADY_TRANSFERRED ? LedgerStatus.HOP_GONE_BY : status;
        }
        int coin = (int) spend.coin().serial();
        if (state.value(coin) != payment.denomination()) {
            return LedgerStatus.NOT_AS_DESCRIBED;
        }
        if (!state.hasRoom(1, spend.receiver())) {
            return LedgerStatus.LEDGER_FULL;
        }
        int receiver = state.participants.register(spend.receiver());
        state.move(coin, receiver, stamp, element, HopKind.TRANSFERRED);
        if (known == TransferRule.NEWCOMER) {
            state.countNewcomer(coin);
        }
        state.books.debit(payer, state.value(coin));
        state.books.credit(receiver, state.value(coin));
        return LedgerStatus.DONE;
    }

    private Reply deliverAll(JointTransaction transaction, long nowMicros) {
        int issued = 0;
        for (Part part : transaction.parts()) {
            for (Delivery delivery : part.deliveries()) {
                Reply reply = delivery.receipt().isPresent()
                        ? receipts.handOver(part.signer(), delivery.receipt().get(), delivery, nowMicros)
                        : receipts.issue(
                                receiptId(transaction, issued++), delivery, transaction.deadlineMicros(), nowMicros);
                if (!reply.isDone()) {
                    return reply;
                }
            }
        }
        return Reply.DONE;
    }

    private static Digest receiptId(JointTransaction transaction, long issued) {
        return Digest.hasher().add(transaction.id()).add(issued).digest();
    }

    private void remember(JointTransaction transaction) {
        recent.put(transaction.id(), transaction.deadlineMicros());
        recentInOrder.put(recentInOrder.isEmpty() ? 0 : recentInOrder.view().lastKey() + 1, transaction.id());
        if (recent.size() > state.configuration.budget().escrows()) {
            long oldest = recentInOrder.view().firstKey();
            Digest id = recentInOrder.get(oldest).orElseThrow();
            forgottenMicros.set(Math.max(forgottenMicros.get(), recent.get(id).orElseThrow()));
            recent.remove(id);
            recentInOrder.remove(oldest);
        }
    }

    private boolean isKnownAsCommitted(JointTransaction transaction) {
        return recent.contains(transaction.id())
                || receipts.hop(receiptId(transaction, 0)).isPresent();
    }

    private Outcome outcome(JointTransaction transaction, long nowMicros) {
        if (isKnownAsCommitted(transaction)) {
            return Outcome.COMMITTED;
        }
        boolean isInTime = nowMicros < transaction.deadlineMicros();
        boolean isOver = !isInTime;
        boolean isNotCommitted = transaction.deadlineMicros() > forgottenMicros.get();
        for (Payment payment : transaction.payments()) {
            long serial = payment.spend().coin().serial();
            boolean hasMoved = state.exists(serial)
                    && state.position((int) serial) > payment.spend().hop();
            isOver |= hasMoved;
            isNotCommitted |= !hasMoved;
        }
        for (Delivery delivery : transaction.deliveries()) {
            Optional<Boolean> hasMoved =
                    delivery.receipt().flatMap(receipts::hop).map(hop -> hop > delivery.hop());
            isOver |= hasMoved.orElse(false);
            isNotCommitted |= delivery.receipt().isEmpty() ? isInTime : !hasMoved.orElse(true);
        }
        if (!isNotCommitted && !hasPaidElsewhere(transaction)) {
            return Outcome.NOT_KNOWN;
        }
        return isOver ? Outcome.ABORTED : Outcome.PENDING;
    }

    /** Whether one of its coins, which have all moved, left the signed hop for another receiver. */
    private boolean hasPaidElsewhere(JointTransaction transaction) {
        int hopsLeft = HOPS_READ_MAX;
        for (Payment payment : transaction.payments()) {
            Spend spend = payment.spend();
            int coin = (int) spend.coin().serial();
            int hops = state.position(coin) - spend.hop();
            if (hops <= hopsLeft) {
                hopsLeft -= hops;
                if (state.hops.receiver(rule.hopAfter(coin, spend.hop()))
                        != state.participants.number(spend.receiver())) {
                    return true;
                }
            }
        }
        return false;
    }
}
