package org.kingcobra.mac.internal.ledger;

import com.google.common.primitives.Ints;
import java.util.Arrays;

/**
 * Consecutive transfers of one command, as columns. Their coins are scattered in memory. Short loops over a run let the
 * processor overlap many cache misses.
 */
public final class TransferRun {
    /** The longest run, which stays in the cache between reading and writing. */
    public static final int COINS_MAX = 128;

    private static final int SEEN_BITS = 15;
    private static final int WORD_SHIFT = 6;
    private static final int SCATTER = 0x9E3779B9;

    final long[] serials = new long[COINS_MAX];

    /** See {@link Coins#index}. */
    final int[] indexes = new int[COINS_MAX];

    final int[] receivers = new int[COINS_MAX];
    // the two numbers of each coin: before the run, and after it once they have moved
    final long[] states = new long[COINS_MAX];
    final long[] newest = new long[COINS_MAX];

    /** A filter that spares most searches for an earlier transfer of the same coin. */
    private final long[] seen = new long[(1 << SEEN_BITS) / Long.SIZE];

    public void set(int i, long serial, int index, int receiver) {
        serials[i] = serial;
        indexes[i] = index;
        receivers[i] = receiver;
    }

    /** The length of the longest prefix, up to {@code count}, in which no coin occurs twice. */
    int distinct(int count) {
        Arrays.fill(seen, 0);
        for (int i = 0; i < count; i++) {
            int bit = (indexes[i] * SCATTER) >>> (Integer.SIZE - SEEN_BITS);
            long word = seen[bit >>> WORD_SHIFT];
            if ((word >>> bit & 1) != 0 && Ints.indexOf(indexes, indexes[i]) < i) {
                return i;
            }
            seen[bit >>> WORD_SHIFT] = word | 1L << bit;
        }
        return count;
    }

    public long serial(int i) {
        return serials[i];
    }

    public int receiver(int i) {
        return receivers[i];
    }

    public int holder(int i) {
        return (int) states[i] & Coins.HOLDER_MASK;
    }

    public int position(int i) {
        return (int) (states[i] >>> Coins.POSITION_SHIFT);
    }

    public boolean isFree(int i) {
        return (states[i] & Coins.LOCKED) == 0;
    }

    public int denomination(int i) {
        return (int) (states[i] >>> Coins.DENOMINATION_SHIFT) & Coins.DENOMINATION_MASK;
    }

    public long newest(int i) {
        return newest[i];
    }
}
