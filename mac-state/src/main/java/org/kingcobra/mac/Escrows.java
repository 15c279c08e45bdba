package org.kingcobra.mac;

import static org.kingcobra.bft.model.Invariants.check;

import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.kingcobra.bft.Answer.Done;
import org.kingcobra.bft.model.ClientId;
import org.kingcobra.bft.service.Definition;
import org.kingcobra.bft.service.ServiceMap;
import org.kingcobra.mac.internal.ledger.HopHistory.Stamp;
import org.kingcobra.mac.ledger.HopKind;

/** Open escrows, by name and by deadline. A coin in escrow stays its payer's, locked: it is never in two places. */
final class Escrows {
    /** Coins that one escrow may hold. */
    static final int COINS_MAX = 4_096;

    /** The search for a deposit pays in advance for so many coins. */
    private static final int COINS_PER_CHARGE = 4_096;

    private final LedgerState state;
    private final ServiceMap<EscrowId, Escrow> open;
    /** The ledger refunds in its own step of time, before any service above acts on that time. So these are no timers. */
    private final ServiceMap<Due, Done> deadlines;

    private record Due(long deadlineMicros, EscrowId id) {}

    Escrows(LedgerState state, Definition service) {
        this.state = state;
        open = service.map("escrows", EscrowId.class, Escrow.class);
        deadlines = service.map("escrows.deadlines", Due.class, Done.class);
    }

    Optional<Escrow> find(EscrowId id) {
        return open.get(id);
    }

    ServiceMap<EscrowId, Escrow> all() {
        return open;
    }

    /**
     * What a new escrow must lock: with half of the places taken, more than two places' share of the supply. So the other half never runs
     * out. Coins that are locked cannot back a second escrow, not even under another key.
     */
    long leastLocked() {
        return open.size() < state.configuration.budget().escrows() / 2 ? 1 : scarcityDeposit();
    }

    /** More than two places' share of the supply. */
    long scarcityDeposit() {
        Supply supply = state.books.supply();
        return (supply.minted() - supply.retired())
                        / (state.configuration.budget().escrows() / 2)
                + 1;
    }

    /** Whether an escrow of this name that locks so much can be opened. */
    LedgerStatus admits(EscrowId id, long locked) {
        if (open.contains(id)) {
            return LedgerStatus.ESCROW_ALREADY_OPEN;
        }
        boolean hasCapacity = open.size() < state.configuration.budget().escrows() && locked >= leastLocked();
        return hasCapacity ? LedgerStatus.DONE : LedgerStatus.TOO_MANY_ESCROWS;
    }

    /**
     * Locks free coins of the payer's, lowest serial number first, until they are worth an amount. Returns fewer, perhaps none, if they have
     * less or needs more coins than one escrow may hold.
     */
    List<Long> lockDeposit(Escrow escrow, long amount) {
        List<Long> deposit = new ArrayList<>();
        int end = state.coins.count() + 1;
        int remaining = COINS_MAX - escrow.coins().size();
        long left = amount;
        int paidEnd = 1;
        for (int coin = 1;
                coin < end && left > 0 && remaining > 0;
                coin = state.coins.find(escrow.payer(), coin + 1, paidEnd)) {
            if (coin == paidEnd) {
                paidEnd = Math.min(end, coin + COINS_PER_CHARGE);
                state.work.spend((paidEnd - coin) / QueryHandler.PASSED_PER_STEP);
            }
            if (state.coins.holder(coin) == escrow.payer() && state.coins.isFree(coin)) {
                state.coins.escrow(coin);
                deposit.add((long) coin);
                left -= state.value(coin);
                remaining--;
            }
        }
        return deposit;
    }

    /** Opens an escrow of coins that the caller has locked. */
    void open(EscrowId id, Escrow escrow) {
        long locked = locked(escrow);
        check(admits(id, locked).isDone(), "escrow %s cannot be opened", id);
        open.put(id, escrow);
        deadlines.put(new Due(escrow.deadlineMicros(), id), Done.DONE);
        state.books.moveToEscrow(escrow.payer(), locked);
    }

    /** The coins go to the payee; returns their value. */
    long release(EscrowId id, Escrow escrow, Stamp stamp) {
        long value = refund(id, escrow);
        pay(escrow.payer(), escrow.payee(), escrow.coins(), stamp, escrow.hopKind());
        return value;
    }

    /** Free coins of the payer's go to the payee. The caller has checked that they may. */
    void pay(int payer, ClientId payeeId, List<Long> coins, Stamp stamp, HopKind kind) {
        boolean isNew = state.participants.number(payeeId) == 0;
        int payee = state.participants.register(payeeId);
        long value = 0;
        for (int i = 0; i < coins.size(); i++) {
            state.move(coins.get(i).intValue(), payee, stamp, i, kind);
            value += state.value(coins.get(i).intValue());
        }
        if (isNew) {
            state.countNewcomer(coins.get(0).intValue());
        }
        state.books.debit(payer, value);
        state.books.credit(payee, value);
    }

    /** Frees the first so many of its coins, but not all. It keeps its place and its deposit. */
    void shrink(EscrowId id, Escrow escrow, int count) {
        Escrow rest = escrow.withoutFirst(count);
        escrow.coins().subList(0, count).forEach(coin -> state.coins.free(coin.intValue()));
        open.put(id, rest);
        state.books.moveToEscrow(escrow.payer(), value(rest) - value(escrow));
    }

    /** The coins are the payer's to dispose of again, as if nothing had been: no hop. Returns their value. */
    long refund(EscrowId id, Escrow escrow) {
        escrow.locked().forEach(coin -> state.coins.free((int) coin));
        open.remove(id);
        deadlines.remove(new Due(escrow.deadlineMicros(), id));
        state.books.moveToEscrow(escrow.payer(), -locked(escrow));
        return value(escrow);
    }

    /** What the payee would get. */
    long value(Escrow escrow) {
        return state.value(escrow.coins());
    }

    private long locked(Escrow escrow) {
        return escrow.locked().map(coin -> state.value((int) coin)).sum();
    }

    /** The escrow whose deadline is the earliest, if it has come. */
    Optional<EscrowId> due(long nowMicros) {
        return deadlines
                .first()
                .map(Map.Entry::getKey)
                .filter(due -> due.deadlineMicros <= nowMicros)
                .map(Due::id);
    }
}
