package org.kingcobra.mac;

import com.google.common.math.LongMath;
import org.kingcobra.bft.Answer.Done;
import org.kingcobra.bft.RefusedException;
import org.kingcobra.bft.service.Invocation;
import org.kingcobra.bft.state.Codec;
import org.kingcobra.bft.state.IntColumn;
import org.kingcobra.bft.state.ReplicatedCell;
import org.kingcobra.bft.state.StateSpace;
import org.kingcobra.mac.LedgerCommands.CoinAt;
import org.kingcobra.mac.LedgerCommands.Retire;

/** Harvests coins whose reference count is 0, in the order in which they were retired, a bounded number at a time. */
final class Reaper {
    /** Coins harvested in one go. */
    static final int COINS_PER_RUN_MAX = 10_000;
    /** Agreed time between two runs that nobody asks for. */
    static final long INTERVAL_MICROS = 10_000_000;

    private final LedgerState state;
    private final TransferRule rule;
    /** Every serial number ever retired: 4 bytes each, for ever. */
    private final IntColumn retired;

    private final ReplicatedCell<Long> reaped;
    private final ReplicatedCell<Long> nextRunMicros;

    Reaper(LedgerState state, TransferRule rule, StateSpace space) {
        this.state = state;
        this.rule = rule;
        retired = space.ints("coins.retired");
        reaped = space.cell("coins.reaped", Codec.LONG, 0L);
        nextRunMicros = space.cell("reaper.next", Codec.LONG, 0L);
    }

    /** The coin's reference count goes from 1 to 0. */
    void retire(int coin) {
        state.coins.retire(coin);
        retired.add(coin);
    }

    /** A holder gives coins up for good, all or none. */
    Done retire(Retire retire, Invocation call) {
        int signer = state.participants.number(call.client());
        long value = 0;
        for (CoinAt coin : retire.coins()) {
            // to the signer: giving a coin up is no spend to anybody
            LedgerStatus status = rule.check(signer, coin.serial(), coin.hop(), signer);
            boolean mayNotMove = status == LedgerStatus.COIN_WORN_OUT || status == LedgerStatus.COIN_MOVED_TOO_OFTEN;
            if (!status.isDone() && !mayNotMove) {
                throw new RefusedException(status, "coin " + coin.serial());
            }
            retire((int) coin.serial());
            value += state.value((int) coin.serial());
        }
        state.books.debit(signer, value);
        state.books.retire(value);
        return Done.DONE;
    }

    /** Returns how many coins were harvested. */
    int reap() {
        int first = Math.toIntExact(reaped.get());
        int end = Math.min(retired.size(), first + COINS_PER_RUN_MAX);
        long value = 0;
        for (int i = first; i < end; i++) {
            int coin = retired.get(i);
            state.coins.reap(coin);
            value += state.value(coin);
        }
        if (end > first) {
            reaped.set((long) end);
            state.books.reap(value);
        }
        return end - first;
    }

    void onTime(long nowMicros) {
        if (nowMicros >= nextRunMicros.get()) {
            reap();
            nextRunMicros.set(LongMath.saturatedAdd(nowMicros, INTERVAL_MICROS));
        }
    }
}
