package org.kingcobra.mac.internal.ledger;

import static org.kingcobra.bft.model.Invariants.check;

import org.kingcobra.bft.state.LongColumn;
import org.kingcobra.bft.state.StateSpace;

/** Every coin ever minted, by serial number from 1: who holds it, what it is worth, in what condition it is, its newest hop. */
public final class Coins {
    /** Serial numbers that there are. */
    public static final int COINS_MAX = (1 << 30) - 8;
    /** Moves in a row that are counted. */
    public static final int MOVES_MAX = 255;

    static final int HOLDER_MASK = (1 << 28) - 1;
    static final int DENOMINATION_SHIFT = 32;
    static final int DENOMINATION_MASK = 0xFF;
    static final int POSITION_SHIFT = 40;

    private static final long ESCROWED = 1 << 28;
    private static final long RETIRED = 1 << 29;
    private static final long REAPED = 1 << 30;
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

    /** Coins minted so far: the highest serial number. A serial number is never given twice, so this is all the reaper must keep. */
    public int count() {
        return pairs.size() / 2;
    }

    /** Adds the next serial number. */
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

    /** The first coin from one serial number up to another that a participant holds or, retired, held last; the latter if none is. */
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

    /** Place of its value in the ledger's list. */
    public int denomination(int serial) {
        return (int) (state(serial) >>> DENOMINATION_SHIFT) & DENOMINATION_MASK;
    }

    /** Whether its holder can dispose of it. */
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

    /** Holders that the coin has: one, or none once it is retired. Nothing else can be expressed. */
    public int references(int serial) {
        return isRetired(serial) ? 0 : 1;
    }

    /** Reads the first so many coins of a run, up to one that it names twice. Returns how many were read. */
    public int readAll(CoinRun run, int count) {
        int distinct = run.distinct(count);
        pairs.getPairs(run.indexes, distinct, run.states, run.newest);
        return distinct;
    }

    /** As {@link #move} for the first so many coins of a run, by consecutive hops. */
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

    /** What {@link #hop} and {@link #moves} read. */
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
     * The coin changes hands, by a hop that is in the history already.
     *
     * @param moves in this period, this one included; counted up to {@link #MOVES_MAX}
     */
    public void move(int serial, int holder, long hop, int moves) {
        pairs.set(2 * serial - 2, moved(state(serial), holder));
        pairs.set(2 * serial - 1, newestOf(hop, moves));
    }

    /** Counts more moves in the period of the newest hop than there were. */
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
}
