package org.kingcobra.mac;

import com.google.protobuf.ByteString;
import java.util.ArrayList;
import java.util.List;
import org.kingcobra.bft.Ordered;
import org.kingcobra.bft.Reply;
import org.kingcobra.mac.ledger.Coins;
import org.kingcobra.mac.ledger.HopHistory.Stamp;
import org.kingcobra.mac.ledger.HopKind;
import org.kingcobra.mac.wire.TransferReply;

/** Coins change hands: all that a command names or none, or each for itself. */
final class Transfers {
    /** Coins that are loaded into the cache together. */
    private static final int PREFETCHED_COINS = 128;

    private final LedgerState state;
    private final TransferRule rule;

    // of the command at hand
    private final SpendColumns columns;
    private final Receivers receivers;
    private final List<LedgerStatus> statuses = new ArrayList<>();
    private int creditedParticipant;
    private long pendingCredit;
    private long debit;

    @SuppressWarnings("UnusedVariable") // keeps the compiler from dropping the reads
    private long prefetched;

    Transfers(LedgerState state, TransferRule rule, SpendColumns columns) {
        this.state = state;
        this.rule = rule;
        this.columns = columns;
        receivers = new Receivers(state.participants, columns);
    }

    /** The first transfer that fails, in the order of the columns, decides. */
    Reply allOrNothing(Ordered command) {
        if (state.hops.room() < columns.count()) {
            return Reply.refused(LedgerStatus.LEDGER_FULL);
        }
        long hopsBefore = state.hops.size();
        int signer = begin(command);
        Stamp stamp = stamp(command);
        for (int i = 0; i < columns.count(); i++) {
            LedgerStatus status = transfer(signer, i, stamp);
            if (!status.isDone()) {
                return refusal(i, status, hopsBefore);
            }
        }
        end(signer);
        return Reply.DONE;
    }

    private Reply refusal(int i, LedgerStatus status, long hopsBefore) {
        if (status == LedgerStatus.COIN_MOVED_TOO_OFTEN) {
            return new Reply(false, status.code(), answer(List.of()));
        }
        long coin = columns.coin(i);
        boolean isOfThisCommand = state.exists(coin) && Coins.hop(state.coins.newest((int) coin)) > hopsBefore;
        return Reply.refused(
                isOfThisCommand ? LedgerStatus.COIN_NAMED_TWICE : status, "transfer " + i + " of coin " + coin);
    }

    /** Answers with one status each, or with nothing if all are done. */
    Reply each(Ordered command) {
        if (state.hops.room() < columns.count()) {
            return Reply.refused(LedgerStatus.LEDGER_FULL);
        }
        int signer = begin(command);
        Stamp stamp = stamp(command);
        int count = columns.count();
        for (int i = 0; i < count; i++) {
            LedgerStatus status = transfer(signer, i, stamp);
            if (!status.isDone() || !statuses.isEmpty()) {
                note(i, status);
            }
        }
        end(signer);
        return statuses.isEmpty() ? Reply.DONE : Reply.done(answer(statuses));
    }

    private void note(int i, LedgerStatus status) {
        while (statuses.size() < i) {
            statuses.add(LedgerStatus.DONE);
        }
        statuses.add(status);
    }

    private ByteString answer(List<LedgerStatus> each) {
        TransferReply.Builder answer = TransferReply.newBuilder();
        each.forEach(status -> answer.addStatuses(status.code()));
        if (each.isEmpty() || each.contains(LedgerStatus.COIN_MOVED_TOO_OFTEN)) {
            answer.setAgainMicros(state.periodEndsMicros());
        }
        return answer.build().toByteString();
    }

    private int begin(Ordered command) {
        receivers.resolve();
        statuses.clear();
        creditedParticipant = 0;
        pendingCredit = 0;
        debit = 0;
        return state.participants.number(command.client());
    }

    private static Stamp stamp(Ordered command) {
        return new Stamp(command.sequence(), command.index());
    }

    /** Coins lie anywhere in memory. In a loop this short, the processor waits for many cache misses at once. */
    private void prefetch(int from) {
        int end = Math.min(from + PREFETCHED_COINS, columns.count());
        long sum = 0;
        for (int i = from; i < end; i++) {
            long serial = columns.coin(i);
            sum += state.exists(serial) ? state.coins.touch((int) serial) : 0;
        }
        prefetched = sum;
    }

    private LedgerStatus transfer(int signer, int i, Stamp stamp) {
        if (i % PREFETCHED_COINS == 0) {
            prefetch(i);
        }
        long serial = columns.coin(i);
        int receiver = receivers.number(i);
        LedgerStatus status = rule.check(signer, serial, columns.hop(i), receiver);
        if (!status.isDone()) {
            return status;
        }
        int coin = (int) serial;
        if (receiver == TransferRule.NEWCOMER) {
            if (state.participants.isFull()) {
                return LedgerStatus.LEDGER_FULL;
            }
            receiver = receivers.register(i);
            state.move(coin, receiver, stamp, i, HopKind.TRANSFERRED);
            state.countNewcomer(coin);
        } else {
            state.move(coin, receiver, stamp, i, HopKind.TRANSFERRED);
        }
        long value = state.value(coin);
        debit += value;
        credit(receiver, value);
        return LedgerStatus.DONE;
    }

    /** Neighbouring transfers to one receiver touch her balance once. */
    private void credit(int receiver, long value) {
        if (receiver != creditedParticipant) {
            payPendingCredit();
            creditedParticipant = receiver;
        }
        pendingCredit += value;
    }

    private void payPendingCredit() {
        if (pendingCredit > 0) {
            state.books.credit(creditedParticipant, pendingCredit);
            pendingCredit = 0;
        }
    }

    private void end(int signer) {
        payPendingCredit();
        if (debit > 0) {
            state.books.debit(signer, debit);
        }
    }
}
