package org.kingcobra.mac.internal.ledger;

import java.util.function.LongPredicate;
import org.kingcobra.bft.state.LongColumn;

/** Numbers under a few keys, as pairs in a column. Each payment changes some, and a map would cost it far more. */
public final class KeyedCounters {
    private final LongColumn pairs;

    /** Takes a new column, and gives it the key 0, which most groups use alone. */
    public KeyedCounters(LongColumn pairs) {
        this.pairs = pairs;
        pairs.grow(2);
    }

    private int indexOf(long key) {
        int at = 0;
        while (at < pairs.size() && pairs.get(at) != key) {
            at += 2;
        }
        return at;
    }

    /** The number under a key; 0 if there is none. */
    public long get(long key) {
        int at = indexOf(key);
        return at < pairs.size() ? pairs.get(at + 1) : 0;
    }

    public void add(long key, long change) {
        int at = indexOf(key);
        if (at == pairs.size()) {
            pairs.add(key);
            pairs.add(0);
        }
        pairs.set(at + 1, pairs.get(at + 1) + change);
    }

    long sum() {
        long sum = 0;
        for (int at = 1; at < pairs.size(); at += 2) {
            sum += pairs.get(at);
        }
        return sum;
    }

    /** The key with the largest number among some keys, of which one must exist. */
    public long largest(LongPredicate isAmong) {
        int best = -1;
        for (int at = 0; at < pairs.size(); at += 2) {
            if (isAmong.test(pairs.get(at)) && (best < 0 || pairs.get(at + 1) > pairs.get(best + 1))) {
                best = at;
            }
        }
        return pairs.get(best);
    }
}
