package org.kingcobra.mac.internal.ledger;

import java.util.Objects;
import java.util.Optional;
import org.kingcobra.bft.state.Codec;
import org.kingcobra.bft.state.LongColumn;
import org.kingcobra.bft.state.ReplicatedCell;
import org.kingcobra.bft.state.ReplicatedMap;
import org.kingcobra.bft.state.StateSpace;
import org.kingcobra.bft.state.StorageBudget;

/**
 * Says where a coin lies in the heap. Serial numbers are never used again, but memory must be. So 32 consecutive coins form a
 * <i>roll</i>, which takes a place in the column of coins, and gives it back when all of them are reaped.
 */
public final class CoinLocator {
    /** The coins of a roll, which fill one block of the tile store. */
    public static final int COINS = 32;

    /** The heap of a roll: its coins, and its entries here. */
    public static final int BYTES = 640;

    static final int NOWHERE = -1;

    private static final int SHIFT = 5;
    private static final long SCATTER = 0x9E3779B97F4A7C15L;
    private static final int PLACES_MAX = 1 << 24;

    /** Checkpoints under full load hold up to four copies of the coins, so the coins get an eighth of the heap. */
    private static final int HEAP_PARTS = 8;

    final TableQuota places;

    /** The roll in each place. A free place holds -2 minus the next free place, which is always negative. */
    private final LongColumn rolls;

    private final ReplicatedCell<Long> firstFree;

    /** The places of the rolls whose number differs from their place. */
    private final ReplicatedMap<Long, Long> displaced;

    /** Guesses at {@link #displaced}, by the low bits of a roll. Each is checked, so they need not be replicated or undone. */
    private int[] guesses = new int[1];

    CoinLocator(StateSpace space) {
        StorageBudget group = space.journal().storage();
        places = new TableQuota(space, "rolls", () -> Math.min(PLACES_MAX, group.heapBytes() / HEAP_PARTS / BYTES))
                .reportedAs("coins", BYTES);
        rolls = space.longs("rolls");
        firstFree = space.cell("rolls.free", Codec.LONG, (long) NOWHERE);
        displaced = space.map("rolls.displaced", Codec.LONG, Codec.LONG);
    }

    public static long of(long serial) {
        return (serial - 1) >> SHIFT;
    }

    static int offset(long serial) {
        return (int) (serial - 1) & (COINS - 1);
    }

    public static long firstSerial(long roll) {
        return roll * COINS + 1;
    }

    /** The place of a roll, or {@link #NOWHERE}. */
    int place(long roll) {
        return holds(roll, roll) ? (int) roll : displacedPlace(roll);
    }

    private boolean holds(long place, long roll) {
        return place < rolls.size() && rolls.get((int) place) == roll;
    }

    private int displacedPlace(long roll) {
        if (guesses.length < displaced.size()) {
            guesses = new int[4 * Integer.highestOneBit(displaced.size())];
        }
        int at = (int) roll & (guesses.length - 1);
        if (!holds(guesses[at], roll)) {
            Optional<Long> found = displaced.get(roll);
            if (found.isEmpty()) {
                return NOWHERE;
            }
            guesses[at] = found.get().intValue();
        }
        return guesses[at];
    }

    /** Skips rolls that have left the heap, though not always all of them. Returns at most {@code end}. */
    long skipFrom(long roll, long end) {
        return Math.min(
                end,
                roll < rolls.size()
                        ? roll
                        : Objects.requireNonNullElse(displaced.view().ceilingKey(roll), end));
    }

    /** The roll in a pseudorandom place. It is negative if that place is free. */
    long sample(long seed) {
        long fraction = (seed * SCATTER) >>> Integer.SIZE;
        return rolls.get((int) ((fraction * rolls.size()) >>> Integer.SIZE));
    }

    void open(long roll) {
        int place = firstFree.get().intValue();
        if (place == NOWHERE) {
            place = rolls.add(roll);
        } else {
            firstFree.set(-2 - rolls.get(place));
            rolls.set(place, roll);
        }
        places.take(TableQuota.NO_PARTY);
        if (place != roll) {
            displaced.put(roll, (long) place);
        }
    }

    void close(long roll) {
        int place = place(roll);
        if (place != roll) {
            displaced.remove(roll);
        }
        rolls.set(place, -2 - firstFree.get());
        firstFree.set((long) place);
        places.giveBack(TableQuota.NO_PARTY);
    }
}
