package org.kingcobra.mac;

import org.kingcobra.mac.internal.ledger.CoinRun;
import org.kingcobra.mac.internal.ledger.Coins;
import org.kingcobra.mac.ledger.Hop;

/** Whether a participant may give a coin away, as they signed it: coin, hop and receiver. Changes nothing. */
class TransferRule {
    /** Receiver of a transfer that names nobody. */
    static final int NOBODY = -1;
    /** Receiver that has no number yet. */
    static final int NEWCOMER = 0;
    /** Hops that a transfer's status looks back at most: before that, it is not known who got the coin. */
    static final int LOOKED_BACK_MAX = 1_024;

    /** What it costs to follow a trail by one hop, which lies anywhere in memory. */
    private static final int HOP_STEPS = 4;

    /** How a ledger makes its rule. */
    @FunctionalInterface
    interface Factory {
        TransferRule create(LedgerState state);
    }

    final LedgerState state;

    TransferRule(LedgerState state) {
        this.state = state;
    }

    LedgerStatus check(int signer, long serial, int hop, int receiver) {
        if (!state.exists(serial)) {
            return LedgerStatus.COIN_UNKNOWN;
        }
        if (receiver == NOBODY) {
            return LedgerStatus.RECEIVER_UNKNOWN;
        }
        int coin = (int) serial;
        long newest = state.coins.newest(coin);
        int position = state.position(coin);
        if (hop != position) {
            return hop > position ? LedgerStatus.HOP_NOT_REACHED : checkPastHop(signer, coin, hop, receiver);
        }
        if (state.coins.holder(coin) != signer) {
            return LedgerStatus.NOT_THE_OWNER;
        }
        return state.coins.isFree(coin) && position < Hop.POSITION_MAX && state.mayMove(newest, receiver == NEWCOMER)
                ? LedgerStatus.DONE
                : checkLocked(coin, position);
    }

    /**
     * How many transfers at the start of a run {@link #check} would answer with DONE. Their coins exist and differ, and
     * their receivers have numbers.
     *
     * @param from the run's place in the columns
     */
    int allowed(int signer, CoinRun run, int count, SpendColumns columns, int from) {
        int movable = state.mayMove(run, count);
        for (int i = 0; i < movable; i++) {
            int position = run.position(i);
            boolean isHeld = columns.hop(from + i) == position && run.holder(i) == signer && run.isFree(i);
            if (!isHeld || position >= Hop.POSITION_MAX) {
                return i;
            }
        }
        return movable;
    }

    private LedgerStatus checkLocked(int coin, int position) {
        if (state.coins.isRetired(coin)) {
            return LedgerStatus.COIN_RETIRED;
        }
        if (state.coins.isEscrowed(coin)) {
            return LedgerStatus.COIN_IN_ESCROW;
        }
        return position < Hop.POSITION_MAX ? LedgerStatus.COIN_MOVED_TOO_OFTEN : LedgerStatus.COIN_WORN_OUT;
    }

    /**
     * A spend of a hop gone by harms nobody, and has innocent causes: two devices of one owner, a repetition after an answer
     * that was lost. It is told what it needs to know, and that is all.
     */
    private LedgerStatus checkPastHop(int signer, int coin, int hop, int receiver) {
        if (state.position(coin) - hop > LOOKED_BACK_MAX) {
            return LedgerStatus.HOP_TOO_LONG_AGO;
        }
        long next = hopAfter(coin, hop);
        int received = state.hops.receiver(next);
        if (signer == 0 || state.hops.receiver(state.hops.previous(next)) != signer) {
            return LedgerStatus.NOT_THE_OWNER;
        }
        // A coin that a service took is not the signer's payment, even if it has the same receiver.
        return received == receiver && state.hops.kind(next).isSpentByHolder()
                ? LedgerStatus.ALREADY_TRANSFERRED
                : LedgerStatus.HOP_GONE_BY;
    }

    /** Number of the hop by which a coin left its holder at a hop gone by. */
    long hopAfter(int coin, int hop) {
        long newest = state.coins.newest(coin);
        int steps = state.position(coin) - hop - 1;
        state.work.spend((long) HOP_STEPS * (steps + 1));
        long found = Coins.hop(newest);
        for (int step = 0; step < steps; step++) {
            state.work.spend(state.hops.archiveSteps(found));
            found = state.hops.previous(found);
        }
        // callers read this hop and the one before
        state.work.spend(state.hops.archiveSteps(found));
        state.work.spend(state.hops.archiveSteps(state.hops.previous(found)));
        return found;
    }
}
