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

/** Retires coins, and later reaps them in the same order, a bounded number at a time. */
final class Reaper {
    /** The most coins that one run reaps. */
    static final int COINS_PER_RUN_MAX = 10_000;
    /** The agreed time between two automatic runs. */
    static final long INTERVAL_MICROS = 10_000_000;

    private final LedgerState state;
    private final TransferRule rule;
    /** The serial numbers of all retired coins. Each takes 4 bytes permanently. */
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

    /** Takes a coin from its holder, and queues it for reaping. */
    void retire(int coin) {
        state.coins.retire(coin);
        retired.add(coin);
    }

    /** Handles a holder's command to retire coins, all or none. */
    Done retire(Retire retire, Invocation call) {
        int signer = state.participants.number(call.client());
        long value = 0;
        for (CoinAt coin : retire.coins()) {
            // Retiring has no receiver, so the check uses the signer.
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

    /** Returns how many coins were reaped. */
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
