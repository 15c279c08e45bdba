package org.kingcobra.mac;

import com.google.common.collect.Lists;
import com.google.common.math.LongMath;
import java.util.List;
import org.kingcobra.bft.Answer.Done;
import org.kingcobra.bft.RefusedException;
import org.kingcobra.bft.service.Invocation;
import org.kingcobra.bft.state.Codec;
import org.kingcobra.bft.state.LongColumn;
import org.kingcobra.bft.state.ReplicatedCell;
import org.kingcobra.bft.state.StateSpace;
import org.kingcobra.mac.LedgerCommands.CoinAt;
import org.kingcobra.mac.LedgerCommands.Retire;

/**
 * Removes coins from circulation in two stages. A coin is first <i>retired</i>, which makes it unspendable. It is later
 * <i>reaped</i>, which allows its memory to be reclaimed. Coins are reaped in the order of their retirement, a bounded
 * number at a time.
 */
final class CoinReaper {
    /** The most coins that one run reaps. */
    static final int COINS_PER_RUN_MAX = 10_000;
    /** The agreed time between two automatic runs. */
    static final long INTERVAL_MICROS = 10_000_000;

    /** The most coins that wait. A command that retires more runs the reaper itself. */
    private static final int WAITING_MAX = Retire.COINS_MAX;

    /** A run also ends after it has moved this many rolls to the tile store. */
    private static final int ROLLS_PER_RUN_MAX = 512;

    private final LedgerState state;
    private final TransferRule rule;
    /** The coins that wait for the reaper, as a ring. */
    private final LongColumn waiting;

    private final ReplicatedCell<Long> retired;

    private final ReplicatedCell<Long> reaped;
    private final ReplicatedCell<Long> nextRunMicros;

    CoinReaper(LedgerState state, TransferRule rule, StateSpace space) {
        this.state = state;
        this.rule = rule;
        waiting = space.longs("reaper.waiting");
        retired = space.cell("coins.retired", Codec.LONG, 0L);
        reaped = space.cell("coins.reaped", Codec.LONG, 0L);
        nextRunMicros = space.cell("reaper.next", Codec.LONG, 0L);
    }

    /** Retires free coins of a holder, and returns their value. */
    long burn(int holder, List<Long> coins) {
        coins.forEach(state.coins::retire);
        return queue(holder, coins);
    }

    private long queue(int holder, List<Long> coins) {
        long value = state.value(coins);
        state.books.debit(holder, value);
        state.books.retire(value);
        long next = retired.get();
        while (next + coins.size() - reaped.get() > WAITING_MAX) {
            reap();
        }
        waiting.grow(Math.min(coins.size(), WAITING_MAX - waiting.size()));
        for (long coin : coins) {
            waiting.set((int) (next++ % WAITING_MAX), coin);
        }
        retired.set(next);
        return value;
    }

    /** Handles a holder's command to retire coins, all or none. */
    Done retire(Retire retire, Invocation call) {
        int signer = state.participants.number(call.client());
        for (CoinAt coin : retire.coins()) {
            // Retiring has no receiver, so the check uses the signer.
            LedgerStatus status = rule.check(signer, coin.serial(), coin.hop(), signer);
            boolean mayNotMove = status == LedgerStatus.COIN_WORN_OUT || status == LedgerStatus.COIN_MOVED_TOO_OFTEN;
            if (!status.isDone() && !mayNotMove) {
                throw new RefusedException(status, LedgerReason.COIN.with(coin.serial()));
            }
            state.coins.retire(coin.serial());
        }
        queue(signer, Lists.transform(retire.coins(), CoinAt::serial));
        return Done.DONE;
    }

    /** Returns how many coins were reaped. */
    int reap() {
        long first = reaped.get();
        long last = Math.min(retired.get(), first + COINS_PER_RUN_MAX);
        long placesMin = state.coins.places().taken() - ROLLS_PER_RUN_MAX;
        long value = 0;
        long end = first;
        for (; end < last && state.coins.places().taken() > placesMin; end++) {
            long coin = waiting.get((int) (end % WAITING_MAX));
            value += state.value(coin);
            state.coins.reap(coin);
        }
        if (end > first) {
            reaped.set(end);
            state.books.reap(value);
        }
        return (int) (end - first);
    }

    void onTime(long nowMicros) {
        if (nowMicros >= nextRunMicros.get()) {
            reap();
            nextRunMicros.set(LongMath.saturatedAdd(nowMicros, INTERVAL_MICROS));
        }
    }
}
