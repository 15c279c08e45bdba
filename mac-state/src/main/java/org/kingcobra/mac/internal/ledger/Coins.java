package org.kingcobra.mac.internal.ledger;

import static org.kingcobra.bft.model.Invariants.check;

import org.kingcobra.bft.state.LongColumn;
import org.kingcobra.bft.state.StateSpace;

/** Every coin ever minted, by serial number from 1: its holder, its denomination, its condition and its newest hop. */
public final class Coins {
    /** The highest serial number. */
    public static final int COINS_MAX = (1 << 30) - 8;
    /** The count of moves in one period saturates here. */
    public static final int MOVES_MAX = 255;

    static final int HOLDER_MASK = (1 << 28) - 1;
    static final int DENOMINATION_SHIFT = 32;
    static final int DENOMINATION_MASK = 0xFF;
    static final int POSITION_SHIFT = 40;

    private static final long ESCROWED = 1 << 28;
    private static final long RETIRED = 1 << 29;
    private static final long REAPED = 1 << 30;
    private static final long EXCHANGED = 1L << 31;
    static final long LOCKED = ESCROWED | RETIRED;
    private static final int HOP_SHIFT = 8;

    /**
     * Two numbers for each coin, so that a transfer misses the cache once. The state has position, denomination, flags and
     * holder in 24, 8, 4 and 28 bits. The second has the newest hop and the moves in its period, in 56 and 8 bits.
     */
    private final LongColumn pairs;

    public Coins(StateSpace space) {
        pairs = space.longs("coins");
    }

    private long state(int serial) {
        return pairs.get(2 * serial - 2);
    }

    /** The number of coins minted so far, which is also the highest serial number. */
    public int count() {
        return pairs.size() / 2;
    }

    /** Adds a coin, and returns its serial number. */
    public int mint(int denomination, int holder, long hop) {
        check(
                denomination >= 0 && denomination <= DENOMINATION_MASK,
                "denomination %s of at most %s",
                denomination,
                255);
        pairs.add((long) denomination << DENOMINATION_SHIFT | holder);
        pairs.add(hop << HOP_SHIFT);
        return count();
    }

    /**
     * Returns the first coin in a range whose current or last holder is this participant, or {@code toSerial} if there
     * is none.
     */
    public int find(int holder, int fromSerial, int toSerial) {
        for (int serial = fromSerial; serial < toSerial; serial++) {
            if (holder(serial) == holder) {
                return serial;
            }
        }
        return toSerial;
    }

    /** Participant number of the coin's holder, or of its last one if it is retired. */
    public int holder(int serial) {
        return (int) state(serial) & HOLDER_MASK;
    }

    /** The index of the coin's value in the ledger's denominations. */
    public int denomination(int serial) {
        return (int) (state(serial) >>> DENOMINATION_SHIFT) & DENOMINATION_MASK;
    }

    /** Whether the coin is neither in escrow nor retired. */
    public boolean isFree(int serial) {
        return (state(serial) & LOCKED) == 0;
    }

    public boolean isEscrowed(int serial) {
        return (state(serial) & ESCROWED) != 0;
    }

    public boolean isRetired(int serial) {
        return (state(serial) & RETIRED) != 0;
    }

    public boolean isReaped(int serial) {
        return (state(serial) & REAPED) != 0;
    }

    /** The coin's reference count: 1, or 0 once it is retired. No other count can be stored. */
    public int references(int serial) {
        return isRetired(serial) ? 0 : 1;
    }

    /** Reads the first {@code count} coins of a run, but stops before a repeated coin. Returns how many it has read. */
    public int readAll(CoinRun run, int count) {
        int distinct = run.distinct(count);
        pairs.getPairs(run.indexes, distinct, run.states, run.newest);
        return distinct;
    }

    /** As {@link #move} for the first {@code count} coins of a run, by consecutive hops. */
    public void moveAll(CoinRun run, int count, long firstHop, long periodHop) {
        for (int i = 0; i < count; i++) {
            run.states[i] = moved(run.states[i], run.receivers[i]);
            run.newest[i] = newestOf(firstHop + i, movesSince(run.newest[i], periodHop) + 1);
        }
        pairs.setPairs(run.indexes, count, run.states, run.newest);
    }

    private static long moved(long state, int holder) {
        return ((state & ~(long) HOLDER_MASK) | holder) + (1L << POSITION_SHIFT);
    }

    private static long newestOf(long hop, int moves) {
        return hop << HOP_SHIFT | Math.min(moves, MOVES_MAX);
    }

    /** How often a coin has moved in the period that began with a hop. */
    public static int movesSince(long newest, long periodHop) {
        // without a branch, which the processor could not predict
        return moves(newest) & (int) ((periodHop - 1 - hop(newest)) >> (Long.SIZE - 1));
    }

    /** The packed word that {@link #hop} and {@link #moves} decode. */
    public long newest(int serial) {
        return pairs.get(2 * serial - 1);
    }

    /** Number of the coin's newest hop. */
    public static long hop(long newest) {
        return newest >>> HOP_SHIFT;
    }

    /** How often the coin has moved. */
    public int position(int serial) {
        return (int) (state(serial) >>> POSITION_SHIFT);
    }

    /** How often it has moved in the period of its newest hop. */
    public static int moves(long newest) {
        return (int) newest & MOVES_MAX;
    }

    /**
     * Gives the coin a new holder, by a hop that is already in the history.
     *
     * @param moves in this period, this one included; counted up to {@link #MOVES_MAX}
     */
    public void move(int serial, int holder, long hop, int moves) {
        pairs.set(2 * serial - 2, moved(state(serial), holder));
        pairs.set(2 * serial - 1, newestOf(hop, moves));
    }

    /** Adds extra moves to the count for the period of the newest hop. */
    public void addMoves(int serial, int moves) {
        long old = newest(serial);
        pairs.set(2 * serial - 1, newestOf(hop(old), moves(old) + moves));
    }

    public void escrow(int serial) {
        check(isFree(serial), "coin %s is to go into escrow, locked %s", serial, state(serial));
        pairs.set(2 * serial - 2, state(serial) | ESCROWED);
    }

    public void free(int serial) {
        check(isEscrowed(serial), "coin %s is to leave escrow, locked %s", serial, state(serial));
        pairs.set(2 * serial - 2, state(serial) & ~ESCROWED);
    }

    public void retire(int serial) {
        check(isFree(serial), "coin %s is to retire, locked %s", serial, state(serial));
        pairs.set(2 * serial - 2, state(serial) | RETIRED);
    }

    public void reap(int serial) {
        check(isRetired(serial) && !isReaped(serial), "coin %s is to be reaped, locked %s", serial, state(serial));
        pairs.set(2 * serial - 2, state(serial) | REAPED);
    }

    /** Whether the coin was handed in for change. Until it is issued again, it also counts as retired. */
    public boolean isExchanged(int serial) {
        return (state(serial) & EXCHANGED) != 0;
    }

    public void handIn(int serial) {
        check(isFree(serial), "coin %s is to be handed in, locked %s", serial, state(serial));
        pairs.set(2 * serial - 2, state(serial) | RETIRED | EXCHANGED);
    }

    /** Frees a coin that was handed in, and gives it a holder by a hop that is already in the history. */
    public void reissue(int serial, int holder, long hop) {
        check(isExchanged(serial), "coin %s is to be issued again, locked %s", serial, state(serial));
        pairs.set(2 * serial - 2, moved(state(serial), holder) & ~(RETIRED | EXCHANGED));
        pairs.set(2 * serial - 1, newestOf(hop, 0));
    }
}
