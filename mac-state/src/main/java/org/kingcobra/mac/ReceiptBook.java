package org.kingcobra.mac;

import static com.google.common.base.Preconditions.checkArgument;
import static org.kingcobra.bft.model.Invariants.check;

import com.google.common.math.LongMath;
import com.google.common.primitives.ImmutableLongArray;
import com.google.protobuf.ByteString;
import com.google.protobuf.BytesValue;
import java.util.Optional;
import org.kingcobra.bft.Reply;
import org.kingcobra.bft.model.ByteStrings;
import org.kingcobra.bft.model.ClientId;
import org.kingcobra.bft.model.Digest;
import org.kingcobra.bft.state.Codec;
import org.kingcobra.bft.state.ReplicatedMap;
import org.kingcobra.bft.state.StateSpace;
import org.kingcobra.mac.JointTransaction.Delivery;
import org.kingcobra.mac.wire.ReceiptState;
import org.kingcobra.mac.wire.ReceiptsQuery;
import org.kingcobra.mac.wire.ReceiptsReply;

/**
 * The goods receipts of a ledger. A receipt is property, so none is ever evicted. There are as many places as for escrows.
 * Once half are taken, a new receipt locks a deposit of its issuer, so that free keys cannot fill the other half.
 */
final class ReceiptBook {
    static final int PAGE_RECEIPTS_MAX = 256;

    /** Receipts and coins of their deposits that one advance of time frees, but for the last deposit. */
    private static final int FREED_PER_TICK_MAX = 512;

    /** To look a receipt up and encode it. */
    private static final int RECEIPT_STEPS = 128;

    /** A returned receipt stays until the deadline of the transaction that issued it, which could otherwise be replayed. */
    private record Kept(GoodsReceipt receipt, long issueDeadlineMicros, boolean returned) {
        static final Codec<Kept> CODEC = Codec.message(
                ReceiptState.parser(),
                kept -> ReceiptState.newBuilder()
                        .setReceipt(TransactionMessages.encode(kept.receipt))
                        .setIssueDeadlineMicros(kept.issueDeadlineMicros)
                        .setReturned(kept.returned)
                        .build(),
                state -> new Kept(
                        TransactionMessages.decode(state.getReceipt()),
                        state.getIssueDeadlineMicros(),
                        state.getReturned()));

        long endMicros() {
            return returned ? issueDeadlineMicros : receipt.goods().expiryMicros();
        }

        Key byEnd() {
            return new Key(Codec.LONG.encode(endMicros()).concat(receipt.id().bytes()));
        }

        Key byHolder() {
            return new Key(receipt.holder().key().concat(receipt.id().bytes()));
        }
    }

    /** The key of an index: what it sorts by, then the receipt's id. */
    private record Key(ByteString bytes) implements Comparable<Key> {
        static final Codec<Key> CODEC =
                Codec.message(BytesValue.parser(), key -> BytesValue.of(key.bytes), value -> new Key(value.getValue()));

        Digest id() {
            return new Digest(bytes.substring(bytes.size() - Digest.BYTES));
        }

        @Override
        public int compareTo(Key other) {
            return ByteStrings.compare(bytes, other.bytes);
        }
    }

    private final LedgerState state;
    private final Escrows escrows;
    private final ReplicatedMap<Digest, Kept> receipts;
    private final ReplicatedMap<Key, Long> byHolder;
    private final ReplicatedMap<Key, Long> byEnd;

    ReceiptBook(LedgerState state, Escrows escrows, StateSpace space) {
        this.state = state;
        this.escrows = escrows;
        receipts = space.map("receipts", TransactionMessages.ID_CODEC, Kept.CODEC);
        byHolder = space.map("receipts.holders", Key.CODEC, Codec.LONG);
        byEnd = space.map("receipts.ends", Key.CODEC, Codec.LONG);
    }

    /** The receipt's newest hop, also if it was returned; empty once it is forgotten. */
    Optional<Long> hop(Digest id) {
        state.work.spend(RECEIPT_STEPS);
        return receipts.get(id).map(kept -> kept.receipt.hop());
    }

    Reply issue(Digest id, Delivery delivery, long deadlineMicros, long nowMicros) {
        check(!receipts.contains(id), "receipt %s is issued twice", id);
        Goods goods = delivery.goods();
        LedgerConfiguration.Budget budget = state.configuration.budget();
        long latestMicros = LongMath.saturatedAdd(nowMicros, budget.escrowMicros());
        if (goods.expiryMicros() > latestMicros) {
            return Reply.refused(LedgerStatus.DEADLINE_TOO_FAR, "expected goods that expire by " + latestMicros);
        }
        if (receipts.size() >= budget.escrows()) {
            return Reply.refused(LedgerStatus.TOO_MANY_RECEIPTS, "all places are taken; try again later");
        }
        if (receipts.size() >= budget.escrows() / 2 && !lockDeposit(id, goods)) {
            return Reply.refused(
                    LedgerStatus.TOO_MANY_RECEIPTS,
                    "a new receipt now locks free coins of its issuer worth " + escrows.scarcePlaceValue());
        }
        add(new Kept(new GoodsReceipt(id, goods, delivery.receiver(), 0), deadlineMicros, false));
        return Reply.DONE;
    }

    /** After a failure the caller refuses the command, which unlocks the coins. */
    private boolean lockDeposit(Digest id, Goods goods) {
        int issuer = state.participants.number(goods.issuer());
        long amount = escrows.scarcePlaceValue();
        if (issuer == 0 || state.participants.balance(issuer) < amount) {
            return false;
        }
        Escrow empty = new Escrow(issuer, goods.issuer(), ImmutableLongArray.of(), goods.expiryMicros());
        Escrow deposit = empty.with(escrows.lockDeposit(empty, amount));
        long locked = deposit.locked().map(coin -> state.value((int) coin)).sum();
        if (locked < amount || !escrows.admits(depositId(id), locked).isDone()) {
            return false;
        }
        escrows.open(depositId(id), deposit);
        return true;
    }

    /** Clients' own escrows have longer names, so no payment slip can free a deposit. */
    private static EscrowId depositId(Digest receipt) {
        return new EscrowId(Ledger.TAG, receipt.bytes());
    }

    Reply handOver(ClientId signer, Digest id, Delivery delivery, long nowMicros) {
        Optional<Kept> found = receipts.get(id).filter(kept -> !kept.returned && nowMicros < kept.endMicros());
        if (found.isEmpty()) {
            return Reply.refused(LedgerStatus.RECEIPT_UNKNOWN, "receipt " + id.abbreviated());
        }
        Kept kept = found.get();
        if (!kept.receipt.equals(new GoodsReceipt(id, delivery.goods(), signer, delivery.hop()))) {
            return Reply.refused(
                    LedgerStatus.NOT_AS_DESCRIBED,
                    "receipt " + id.abbreviated() + " has other goods, another holder or another hop");
        }
        remove(kept);
        GoodsReceipt moved = new GoodsReceipt(id, delivery.goods(), delivery.receiver(), delivery.hop() + 1);
        add(new Kept(
                moved,
                kept.issueDeadlineMicros,
                moved.holder().equals(moved.goods().issuer())));
        return Reply.DONE;
    }

    Reply page(ReceiptsQuery query) {
        ByteString holder = new ClientId(query.getHolder()).key();
        checkArgument(query.getAfter().size() <= Digest.BYTES, "expected a receipt's id");
        ReceiptsReply.Builder reply = ReceiptsReply.newBuilder();
        for (Key key : byHolder.view()
                .tailMap(new Key(holder.concat(query.getAfter())), false)
                .keySet()) {
            state.work.spend(RECEIPT_STEPS);
            boolean isHeld = key.bytes.startsWith(holder);
            if (!isHeld || reply.getReceiptsCount() == PAGE_RECEIPTS_MAX) {
                reply.setMore(isHeld);
                break;
            }
            reply.addReceipts(TransactionMessages.encode(receipts.get(key.id()).orElseThrow().receipt));
        }
        return Reply.done(reply.build().toByteString());
    }

    /** Forgets receipts that have ended, and refunds their deposits. */
    void onTime(long nowMicros) {
        int freed = 0;
        while (freed < FREED_PER_TICK_MAX
                && !byEnd.isEmpty()
                && byEnd.view().firstEntry().getValue() <= nowMicros) {
            Digest id = byEnd.view().firstKey().id();
            remove(receipts.get(id).orElseThrow());
            Optional<Escrow> deposit = escrows.find(depositId(id));
            deposit.ifPresent(escrow -> escrows.refund(depositId(id), escrow));
            freed += 1 + deposit.map(Escrow::lockedCount).orElse(0);
        }
    }

    private void add(Kept kept) {
        receipts.put(kept.receipt.id(), kept);
        byEnd.put(kept.byEnd(), kept.endMicros());
        if (!kept.returned) {
            byHolder.put(kept.byHolder(), 0L);
        }
        check(receipts.size() == byEnd.size(), "%s receipts and %s ends", receipts.size(), byEnd.size());
    }

    private void remove(Kept kept) {
        receipts.remove(kept.receipt.id());
        byEnd.remove(kept.byEnd());
        if (!kept.returned) {
            byHolder.remove(kept.byHolder());
        }
    }
}
