package org.kingcobra.mac;

import org.kingcobra.mac.internal.ledger.Coins;
import org.kingcobra.mac.internal.ledger.TransferRun;

/**
 * Validates a single coin transfer without changing any state. It checks the coin, its transfer count (hop) and the
 * receiver, as the sender has signed them.
 */
class TransferRule {
    /** The receiver of a transfer with an invalid receiver number. */
    static final int NOBODY = -1;
    /** A receiver that has no number yet. */
    static final int NEWCOMER = 0;
    /** The most hops that a check looks back. For an older hop, the status does not say who got the coin. */
    static final int LOOKED_BACK_MAX = 1_024;

    /** The cost of following a trail by one hop, with a likely cache miss. */
    private static final int HOP_STEPS = 4;

    /** Creates the rule of a ledger. */
    @FunctionalInterface
    interface Factory {
        TransferRule create(LedgerState state);
    }

    final LedgerState state;

    TransferRule(LedgerState state) {
        this.state = state;
    }

    LedgerStatus check(int signer, long coin, int hop, int receiver) {
        if (!state.exists(coin)) {
            return LedgerStatus.COIN_UNKNOWN;
        }
        if (receiver == NOBODY) {
            return LedgerStatus.RECEIVER_UNKNOWN;
        }

        long newest = state.coins.newest(coin);
        int position = state.position(coin);
        if (hop != position) {
            return hop > position ? LedgerStatus.HOP_NOT_REACHED : checkPastHop(signer, coin, hop, receiver);
        }
        if (state.coins.holder(coin) != signer) {
            return LedgerStatus.NOT_THE_OWNER;
        }
        return state.coins.isFree(coin)
                        && position < LedgerState.WORN_POSITION
                        && state.mayMove(newest, receiver == NEWCOMER)
                ? LedgerStatus.DONE
                : checkLocked(coin, position);
    }

    /**
     * How many transfers at the start of a run {@link #check} would answer with DONE. Their coins exist and differ, and
     * their receivers have numbers.
     *
     * @param from the run's offset in the columns
     */
    int allowed(int signer, TransferRun run, int count, SpendColumns columns, int from) {
        int movable = state.mayMove(run, count);
        for (int i = 0; i < movable; i++) {
            int position = run.position(i);
            boolean isHeld = columns.hop(from + i) == position && run.holder(i) == signer && run.isFree(i);
            if (!isHeld || position >= LedgerState.WORN_POSITION) {
                return i;
            }
        }
        return movable;
    }

    private LedgerStatus checkLocked(long coin, int position) {
        if (state.coins.isRetired(coin)) {
            return LedgerStatus.COIN_RETIRED;
        }
        if (state.coins.isEscrowed(coin)) {
            return LedgerStatus.COIN_IN_ESCROW;
        }
        return position < LedgerState.WORN_POSITION ? LedgerStatus.COIN_MOVED_TOO_OFTEN : LedgerStatus.COIN_WORN_OUT;
    }

    /**
     * Finds the status of a spend at a past hop, without accusing anybody. Such a spend is harmless and has innocent
     * causes: two devices of one owner, or a retry after a lost answer.
     */
    private LedgerStatus checkPastHop(int signer, long coin, int hop, int receiver) {
        if (state.position(coin) - hop > LOOKED_BACK_MAX) {
            return LedgerStatus.HOP_TOO_LONG_AGO;
        }
        long next = hopAfter(coin, hop);
        int received = state.hops.receiver(next);
        if (signer == 0 || state.hops.receiver(state.hops.previous(next)) != signer) {
            return LedgerStatus.NOT_THE_OWNER;
        }
        // A coin that the ledger or a service chose is not this transfer, even if it has the same receiver.
        return received == receiver && state.hops.kind(next).isNamedByHolder()
                ? LedgerStatus.ALREADY_TRANSFERRED
                : LedgerStatus.HOP_GONE_BY;
    }

    /** The number of the hop by which a coin left the holder of a past hop. */
    long hopAfter(long coin, int hop) {
        long newest = state.coins.newest(coin);
        int steps = state.position(coin) - hop - 1;
        state.work.spend((long) HOP_STEPS * (steps + 1));
        long found = Coins.hop(newest);
        for (int step = 0; step < steps; step++) {
            state.work.spend(state.hops.tileSteps(found));
            found = state.hops.previous(found);
        }
        // Callers read this hop and the one before.
        state.work.spend(state.hops.tileSteps(found));
        state.work.spend(state.hops.tileSteps(state.hops.previous(found)));
        return found;
    }
}
