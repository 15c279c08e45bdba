package org.kingcobra.mac;

import static org.kingcobra.bft.model.Invariants.check;

import org.kingcobra.bft.Ordered;
import org.kingcobra.bft.RefusedException;
import org.kingcobra.bft.service.Invocation;
import org.kingcobra.mac.LedgerCommands.Mint;
import org.kingcobra.mac.LedgerCommands.Minted;
import org.kingcobra.mac.internal.ledger.Coins;
import org.kingcobra.mac.internal.ledger.HopHistory;
import org.kingcobra.mac.ledger.HopKind;

/** Issues new coins for the mint. Serial numbers are consecutive and never reused. */
final class Minting {
    /** The most coins that one command may issue, which is about 40 ms of work. */
    static final int COINS_MAX = 1 << 19;

    private final LedgerState state;
    private final PaymentBook book;

    Minting(LedgerState state, PaymentBook book) {
        this.state = state;
        this.book = book;
    }

    Minted mint(Mint mint, Invocation call) {
        Ordered command = call.ordered();
        check(mint).orRefuse();
        LedgerState.requireInUse(mint.receiver(), call);
        int first = state.coins.count() + 1;
        ProofOfWork work = state.configuration.proofOfWork();
        if (work.digits() > 0 && !work.isProved(mint, state.group(command), first, state.work)) {
            throw new RefusedException(
                    LedgerStatus.WORK_NOT_PROVED,
                    "expected proof of work of " + work.digits() + " digits for each coin");
        }
        int denomination = state.configuration.denominations().indexOf(mint.denomination());
        int holder = state.participants.register(mint.receiver());
        long value = mint.denomination() * mint.count();
        state.books.mint(value);
        state.books.credit(holder, value);
        book.addMinted(holder, value, mint.count(), call);
        HopHistory.Stamp stamp = LedgerState.stamp(call);
        HopHistory.Link link = new HopHistory.Link(0, 0, HopKind.MINTED);
        for (int i = 0; i < mint.count(); i++) {
            long hop = state.hops.append(first + i, holder, stamp, i, link);
            state.coins.mint(denomination, holder, hop);
        }
        return new Minted(new CoinId(first), mint.count());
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
        return checkCapacity(mint);
    }

    private LedgerStatus checkCapacity(Mint mint) {
        Supply supply = state.books.supply();
        long remaining = supply.cap() - (supply.minted() - supply.retired());
        // This divides, because a product could overflow.
        if (mint.count() > remaining / mint.denomination()
                || mint.count() > (Long.MAX_VALUE - supply.minted()) / mint.denomination()) {
            return LedgerStatus.SUPPLY_CAP_EXCEEDED;
        }
        boolean fits = mint.count() <= Math.min(Coins.COINS_MAX - state.coins.count(), state.hops.remaining())
                && !state.participants.isFull();
        return fits ? LedgerStatus.DONE : LedgerStatus.LEDGER_FULL;
    }
}
