package org.kingcobra.mac;

import static org.kingcobra.bft.model.Invariants.check;

import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import org.kingcobra.bft.Ordered;
import org.kingcobra.bft.RefusedException;
import org.kingcobra.bft.model.ClientId;
import org.kingcobra.bft.service.Invocation;
import org.kingcobra.mac.LedgerCommands.Mint;
import org.kingcobra.mac.LedgerCommands.Minted;
import org.kingcobra.mac.internal.ledger.HopHistory;
import org.kingcobra.mac.ledger.HopKind;

/** Issues new coins for the mint. Serial numbers are consecutive and never reused. */
final class Minting {
    /** The most coins that one command may issue, which is about 40 ms of work. */
    static final int COINS_MAX = 1 << 19;

    private final LedgerState state;
    private final PaymentBook book;
    private final ChangeMaker change;
    private final CoinIndex index;

    Minting(LedgerState state, PaymentBook book, ChangeMaker change, CoinIndex index) {
        this.change = change;
        this.index = index;
        this.state = state;
        this.book = book;
    }

    Minted mint(Mint mint, Invocation call) {
        Ordered command = call.ordered();
        check(mint).orRefuse();
        LedgerState.requireInUse(mint.receiver(), call);
        long first = state.coins.count() + 1;
        ProofOfWork work = state.configuration.proofOfWork();
        if (work.digits() > 0 && !work.isProved(mint, state.group(command), first, state.work)) {
            throw new RefusedException(
                    LedgerStatus.WORK_NOT_PROVED, LedgerReason.PROOF_OF_WORK_DIGITS.with(work.digits()));
        }
        int denomination = state.configuration.denominations().indexOf(mint.denomination());
        int holder = credit(mint.receiver(), mint.denomination() * mint.count(), mint.count(), call);
        state.arrivals.add(holder, first, mint.count(), 0);
        return new Minted(new CoinId(issue(denomination, holder, 0, mint.count(), call)), mint.count());
    }

    Minted mintAmount(LedgerCommands.MintAmount mint, Invocation call) {
        call.require(mint.amount() > 0, LedgerStatus.AMOUNT_NOT_POSITIVE);
        call.require(
                mint.amount() <= mintable(),
                LedgerStatus.SUPPLY_CAP_EXCEEDED,
                LedgerReason.MINT_LIMIT.with(mintable()));
        call.require(
                state.configuration.proofOfWork().digits() == 0,
                LedgerStatus.WORK_NOT_PROVED,
                LedgerReason.PROOF_OF_WORK_REQUIRED.with());
        LedgerState.requireInUse(mint.receiver(), call);
        List<Integer> pieces = change.split(mint.amount());
        call.require(
                change.sum(pieces) == mint.amount(),
                LedgerStatus.DENOMINATION_UNKNOWN,
                LedgerReason.AMOUNT_NOT_MINTABLE.with(change.sum(pieces)));
        index.compact(LedgerState.stamp(call));
        int holder = credit(mint.receiver(), mint.amount(), pieces.size(), call);
        List<Long> coins = new ArrayList<>();
        for (int denomination : pieces) {
            coins.add(issue(denomination, holder, coins.size(), 1, call));
        }
        index.receive(holder, coins, Optional.of(LedgerState.stamp(call)));
        return new Minted(new CoinId(coins.get(0)), coins.size());
    }

    /** Books the coins that are about to be issued, and returns their holder's number. */
    private int credit(ClientId receiver, long value, int coins, Invocation call) {
        call.require(state.admitsMint(coins), LedgerStatus.LEDGER_FULL, LedgerState.NO_ROOM_FOR_COINS);
        call.require(state.hasCapacity(coins, receiver), LedgerStatus.LEDGER_FULL, LedgerState.NO_ROOM_FOR_KEYS);
        int holder = state.participants.register(receiver);
        state.books.mint(value);
        state.books.credit(holder, value);
        book.addMinted(holder, value, coins, call);
        return holder;
    }

    /** Returns the serial number of the first coin. */
    private long issue(int denomination, int holder, int firstElement, int count, Invocation call) {
        long first = state.coins.mint(denomination, holder, state.hops.size() + 1, count);
        HopHistory.Stamp stamp = LedgerState.stamp(call);
        HopHistory.Link link = new HopHistory.Link(0, 0, HopKind.MINTED);
        for (int i = 0; i < count; i++) {
            state.hops.append(first + i, holder, stamp, firstElement + i, link);
        }
        return first;
    }

    private LedgerStatus check(Mint mint) {
        if (mint.count() < 1 || mint.count() > COINS_MAX) {
            return LedgerStatus.COIN_COUNT_OUT_OF_RANGE;
        }
        if (!state.configuration.denominations().contains(mint.denomination())) {
            return LedgerStatus.DENOMINATION_UNKNOWN;
        }
        if (mint.firstSerial() != 0 && mint.firstSerial() != state.coins.count() + 1L) {
            return state.exists(mint.firstSerial()) ? LedgerStatus.SERIAL_ALREADY_MINTED : LedgerStatus.SERIAL_NOT_NEXT;
        }
        // This divides, because a product could overflow.
        return mint.count() > mintable() / mint.denomination() ? LedgerStatus.SUPPLY_CAP_EXCEEDED : LedgerStatus.DONE;
    }

    private long mintable() {
        Supply supply = state.books.supply();
        return Math.min(supply.cap() - (supply.minted() - supply.retired()), Long.MAX_VALUE - supply.minted());
    }
}
