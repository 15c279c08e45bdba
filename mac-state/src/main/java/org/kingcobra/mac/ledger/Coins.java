package org.kingcobra.mac.ledger;

import static org.kingcobra.bft.model.Invariants.check;

import org.kingcobra.bft.state.IntColumn;
import org.kingcobra.bft.state.LongColumn;
import org.kingcobra.bft.state.StateSpace;

/** Every coin ever minted, by serial number from 1: who holds it, what it is worth, in what condition it is, its newest hop. */
public final class Coins {
    /** Serial numbers that there are. */
    public static final int COINS_MAX = 1 << 30;
    /** Moves in a row that are counted. */
    public static final int MOVES_MAX = 255;

    static final int DENOMINATION_MASK = 0xFF;
    private static final int ESCROWED = 1 << 8;
    private static final int RETIRED = 1 << 9;
    private static final int REAPED = 1 << 10;
    static final int LOCKED = ESCROWED | RETIRED;

    private static final int POSITION_SHIFT = 8;
    private static final int HOP_SHIFT = 32;

    private final IntColumn holders;
    private final IntColumn states;
    /** Hop, position and moves in a row: 32, 24 and 8 bits, so that a move changes one number. */
    private final LongColumn newest;

    public Coins(StateSpace state) {
        holders = state.ints("coins.holder");
        states = state.ints("coins.state");
        newest = state.longs("coins.newest");
    }

    /** Coins minted so far: the highest serial number. A serial number is never given twice, so this is all the reaper must keep. */
    public int count() {
        return holders.size();
    }

    /** Adds the next serial number. */
    public int mint(int denomination, int holder, long hop) {
        check(
                denomination >= 0 && denomination <= DENOMINATION_MASK,
                "denomination %s of at most %s",
                denomination,
                255);
        states.add(denomination);
        newest.add(hop << HOP_SHIFT);
        return holders.add(holder) + 1;
    }

    /** The first coin from one serial number up to another that a participant holds or, retired, held last; the latter if none is. */
    public int find(int holder, int fromSerial, int toSerial) {
        return holders.find(holder, fromSerial - 1, toSerial - 1) + 1;
    }

    /** Participant number of the coin's holder, or of its last one if it is retired. */
    public int holder(int serial) {
        return holders.get(serial - 1);
    }

    /** Place of its value in the ledger's list. */
    public int denomination(int serial) {
        return states.get(serial - 1) & DENOMINATION_MASK;
    }

    /** Whether its holder can dispose of it. */
    public boolean isFree(int serial) {
        return (states.get(serial - 1) & LOCKED) == 0;
    }

    public boolean isEscrowed(int serial) {
        return (states.get(serial - 1) & ESCROWED) != 0;
    }

    public boolean isRetired(int serial) {
        return (states.get(serial - 1) & RETIRED) != 0;
    }

    public boolean isReaped(int serial) {
        return (states.get(serial - 1) & REAPED) != 0;
    }

    /** Holders that the coin has: one, or none once it is retired. Nothing else can be expressed. */
    public int references(int serial) {
        return isRetired(serial) ? 0 : 1;
    }

    /** Reads the first so many coins of a run, up to one that it names twice. Returns how many were read. */
    public int readAll(CoinRun run, int count) {
        int distinct = run.distinct(count);
        newest.getAll(run.indexes, distinct, run.newest);
        holders.getAll(run.indexes, distinct, run.holders);
        states.getAll(run.indexes, distinct, run.states);
        return distinct;
    }

    /** As {@link #move} for the first so many coins of a run, by consecutive hops. */
    public void moveAll(CoinRun run, int count, long firstHop, long periodHop) {
        for (int i = 0; i < count; i++) {
            run.moved[i] = moved(run.newest[i], firstHop + i, movesSince(run.newest[i], periodHop) + 1);
        }
        holders.setAll(run.indexes, count, run.receivers);
        newest.setAll(run.indexes, count, run.moved);
    }

    private static long moved(long newest, long hop, int moves) {
        return hop << HOP_SHIFT | (position(newest) + 1L) << POSITION_SHIFT | Math.min(moves, MOVES_MAX);
    }

    /** How often a coin has moved in the period that began with a hop. */
    public static int movesSince(long newest, long periodHop) {
        return hop(newest) >= periodHop ? moves(newest) : 0;
    }

    /** What {@link #hop}, {@link #position} and {@link #moves} read. */
    public long newest(int serial) {
        return newest.get(serial - 1);
    }

    /** Number of the coin's newest hop. */
    public static long hop(long newest) {
        return newest >>> HOP_SHIFT;
    }

    /** How often the coin has moved. */
    public static int position(long newest) {
        return (int) (newest >>> POSITION_SHIFT) & HopLink.POSITION_MAX;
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
        holders.set(serial - 1, holder);
        newest.set(serial - 1, moved(newest(serial), hop, moves));
    }

    /** Counts more moves in the period of the newest hop than there were. */
    public void addMoves(int serial, int moves) {
        long old = newest(serial);
        newest.set(serial - 1, (old & ~(long) MOVES_MAX) | Math.min(moves(old) + moves, MOVES_MAX));
    }

    public void escrow(int serial) {
        check(isFree(serial), "coin %s is to go into escrow, locked %s", serial, states.get(serial - 1));
        states.set(serial - 1, states.get(serial - 1) | ESCROWED);
    }

    public void free(int serial) {
        check(isEscrowed(serial), "coin %s is to leave escrow, locked %s", serial, states.get(serial - 1));
        states.set(serial - 1, states.get(serial - 1) & ~ESCROWED);
    }

    public void retire(int serial) {
        check(isFree(serial), "coin %s is to retire, locked %s", serial, states.get(serial - 1));
        states.set(serial - 1, states.get(serial - 1) | RETIRED);
    }

    public void reap(int serial) {
        check(
                isRetired(serial) && !isReaped(serial),
                "coin %s is to be reaped, locked %s",
                serial,
                states.get(serial - 1));
        states.set(serial - 1, states.get(serial - 1) | REAPED);
    }
}
