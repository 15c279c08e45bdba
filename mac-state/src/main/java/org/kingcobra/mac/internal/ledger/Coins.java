package org.kingcobra.mac.internal.ledger;

import static org.kingcobra.bft.model.Invariants.check;

import java.util.function.LongConsumer;
import org.kingcobra.bft.service.Definition;
import org.kingcobra.bft.state.LongColumn;

/**
 * Every coin ever issued, by serial number from 1: its holder, its denomination, its condition and its newest hop. The heap has the
 * {@link CoinLocator rolls} in use. Reading any other coin reads the {@link Tombstones}, and costs work.
 */
public final class Coins {
    /** The highest serial number. The hops of that many coins would take more than 50 terabytes. */
    public static final long SERIAL_MAX = (1L << 44) - 1;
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

    private final CoinLocator rolls;
    private final Tombstones tombstones;

    /** Its one element is the highest serial number. */
    private final LongColumn issued;

    public Coins(Definition service) {
        pairs = service.space().longs("coins");
        issued = service.space().longs("coins.issued");
        rolls = new CoinLocator(service.space());
        tombstones = new Tombstones(service);
    }

    /** The index of an existing coin's pair. It is negative if the coin has left the heap. */
    public int index(long serial) {
        return rolls.place(CoinLocator.of(serial)) * CoinLocator.COINS + CoinLocator.offset(serial);
    }

    private long word(long serial, int word) {
        int index = index(serial);
        return index < 0 ? tombstones.word(serial, word) : pairs.get(2 * index + word);
    }

    private long state(long serial) {
        return word(serial, 0);
    }

    /** As {@link #state}, but a coin that has left the heap is only known to be reaped. It never reads the tile store. */
    private long stateInHeap(long serial) {
        int index = index(serial);
        return index < 0 ? RETIRED | REAPED : pairs.get(2 * index);
    }

    /** The number of coins issued so far, which is also the highest serial number. */
    public long count() {
        return issued.size() == 0 ? 0 : issued.get(0);
    }

    /** The coins for which the column has room, in use or not. */
    public int columnCoins() {
        return pairs.size() / 2;
    }

    /** The places of the rolls. */
    public TableQuota places() {
        return rolls.places;
    }

    /** The places that this many new coins would take. */
    public long placesFor(int coins) {
        return CoinLocator.of(count() + coins) - CoinLocator.of(count());
    }

    /** Adds equal coins with consecutive hops, and returns the serial number of the first. */
    public long mint(int denomination, int holder, long firstHop, int coins) {
        check(
                denomination >= 0 && denomination <= DENOMINATION_MASK,
                "denomination %s of at most %s",
                denomination,
                255);
        long first = count() + 1;
        for (int i = 0; i < coins; i++) {
            if (CoinLocator.offset(first + i) == 0) {
                rolls.open(CoinLocator.of(first + i));
            }
            int index = index(first + i);
            put(pairs, 2 * index, (long) denomination << DENOMINATION_SHIFT | holder);
            put(pairs, 2 * index + 1, (firstHop + i) << HOP_SHIFT);
        }
        put(issued, 0, first + coins - 1);
        return first;
    }

    private static void put(LongColumn column, int index, long value) {
        if (index == column.size()) {
            column.add(value);
        } else {
            column.set(index, value);
        }
    }

    /**
     * The roll with the fewest living coins in a pseudorandom sample, or -1. It ignores a roll that cannot be emptied now, and one that
     * consists mostly of the largest denomination, which no merge shrinks.
     */
    public long sparsestRoll(long seed, int samples, int livingMax, int largestDenomination) {
        long sparsest = -1;
        int fewest = livingMax + 1;
        for (int i = 0; i < samples; i++) {
            long roll = rolls.sample(seed * samples + i);
            int living = 0;
            int largest = 0;
            boolean canEmpty = roll >= 0 && roll < CoinLocator.of(count() + 1);
            for (long coin = CoinLocator.firstSerial(roll); canEmpty && CoinLocator.of(coin) == roll; coin++) {
                canEmpty = isFree(coin) || isReaped(coin) || isExchanged(coin);
                living += isFree(coin) ? 1 : 0;
                largest += isFree(coin) && denomination(coin) == largestDenomination ? 1 : 0;
            }
            if (canEmpty && living < fewest && largest <= CoinLocator.COINS / 2) {
                sparsest = roll;
                fewest = living;
            }
        }
        return sparsest;
    }

    /** Skips coins that have left the heap. A scan calls it between two strides, and so takes no longer as history grows. */
    public long skipReaped(long serial) {
        return Math.max(
                serial, CoinLocator.firstSerial(rolls.skipFrom(CoinLocator.of(serial), CoinLocator.of(count()) + 1)));
    }

    /** Passes on a holder's free coins among existing ones, from a serial number to just before another. Returns how many. */
    public int scan(int holder, long from, long to, LongConsumer found) {
        int count = 0;
        for (long start = from; start < to; start += CoinLocator.COINS - CoinLocator.offset(start)) {
            int index = index(start);
            int length = index < 0 ? 0 : (int) Math.min(to - start, CoinLocator.COINS - CoinLocator.offset(start));
            for (int i = 0; i < length; i++) {
                if ((pairs.get(2 * (index + i)) & (LOCKED | HOLDER_MASK)) == holder) {
                    found.accept(start + i);
                    count++;
                }
            }
        }
        return count;
    }

    /** Whether this participant holds the coin, outside any escrow. */
    public boolean isFreeWith(int holder, long serial) {
        return (stateInHeap(serial) & (LOCKED | HOLDER_MASK)) == holder;
    }

    /** Participant number of the coin's holder, or of its last one if it is retired. */
    public int holder(long serial) {
        return (int) state(serial) & HOLDER_MASK;
    }

    /** The index of the coin's value in the ledger's denominations. */
    public int denomination(long serial) {
        return (int) (state(serial) >>> DENOMINATION_SHIFT) & DENOMINATION_MASK;
    }

    /** Whether the coin is neither in escrow nor retired. */
    public boolean isFree(long serial) {
        return (stateInHeap(serial) & LOCKED) == 0;
    }

    public boolean isEscrowed(long serial) {
        return (stateInHeap(serial) & ESCROWED) != 0;
    }

    public boolean isRetired(long serial) {
        return (stateInHeap(serial) & RETIRED) != 0;
    }

    public boolean isReaped(long serial) {
        return (stateInHeap(serial) & REAPED) != 0;
    }

    /** The coin's reference count: 1, or 0 once it is retired. No other count can be stored. */
    public int references(long serial) {
        return isRetired(serial) ? 0 : 1;
    }

    /** Reads the first {@code count} coins of a run, but stops before a repeated coin. Returns how many it has read. */
    public int readAll(TransferRun run, int count) {
        int distinct = run.distinct(count);
        pairs.getPairs(run.indexes, distinct, run.states, run.newest);
        return distinct;
    }

    /** As {@link #move} for the first {@code count} coins of a run, by consecutive hops. */
    public void moveAll(TransferRun run, int count, long firstHop, long periodHop) {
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
    public long newest(long serial) {
        return word(serial, 1);
    }

    /** Number of the coin's newest hop. */
    public static long hop(long newest) {
        return newest >>> HOP_SHIFT;
    }

    /** How often the coin has moved. */
    public int position(long serial) {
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
    public void move(long serial, int holder, long hop, int moves) {
        pairs.set(2 * index(serial), moved(state(serial), holder));
        pairs.set(2 * index(serial) + 1, newestOf(hop, moves));
    }

    /** Adds extra moves to the count for the period of the newest hop. */
    public void addMoves(long serial, int moves) {
        long old = newest(serial);
        pairs.set(2 * index(serial) + 1, newestOf(hop(old), moves(old) + moves));
    }

    public void escrow(long serial) {
        check(isFree(serial), "coin %s is to go into escrow, locked %s", serial, state(serial));
        pairs.set(2 * index(serial), state(serial) | ESCROWED);
    }

    public void free(long serial) {
        check(isEscrowed(serial), "coin %s is to leave escrow, locked %s", serial, state(serial));
        pairs.set(2 * index(serial), state(serial) & ~ESCROWED);
    }

    public void retire(long serial) {
        check(isFree(serial), "coin %s is to retire, locked %s", serial, state(serial));
        pairs.set(2 * index(serial), state(serial) | RETIRED);
    }

    /** Ends a coin that is retired or handed in. The last one of a roll moves the roll to the tile store. */
    public void reap(long serial) {
        check(isRetired(serial) && !isReaped(serial), "coin %s is to be reaped, locked %s", serial, state(serial));
        pairs.set(2 * index(serial), state(serial) | REAPED);
        long roll = CoinLocator.of(serial);
        int start = 2 * CoinLocator.COINS * rolls.place(roll);
        boolean hasEnded = CoinLocator.firstSerial(roll + 1) <= count() + 1;
        for (int i = CoinLocator.COINS - 1; i >= 0 && hasEnded; i--) {
            hasEnded = (pairs.get(start + 2 * i) & REAPED) != 0;
        }
        if (hasEnded) {
            tombstones.add(roll, i -> pairs.get(start + i));
            rolls.close(roll);
        }
    }

    /** Whether the coin was handed in for change. Until it is issued again, it also counts as retired. */
    public boolean isExchanged(long serial) {
        return (state(serial) & EXCHANGED) != 0;
    }

    public void handIn(long serial) {
        check(isFree(serial), "coin %s is to be handed in, locked %s", serial, state(serial));
        pairs.set(2 * index(serial), state(serial) | RETIRED | EXCHANGED);
    }

    /** Frees a coin that was handed in, and gives it a holder by a hop that is already in the history. */
    public void reissue(long serial, int holder, long hop) {
        check(isExchanged(serial), "coin %s is to be issued again, locked %s", serial, state(serial));
        pairs.set(2 * index(serial), moved(state(serial), holder) & ~(RETIRED | EXCHANGED));
        pairs.set(2 * index(serial) + 1, newestOf(hop, 0));
    }
}
