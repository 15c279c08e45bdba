package org.kingcobra.mac;

import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.Optional;
import java.util.TreeMap;
import java.util.function.ToLongFunction;
import java.util.stream.Collectors;

/**
 * Chooses coins that add up to an amount exactly, large ones first. A client's own payment gets no change from the
 * ledger.
 */
public final class ExactCoins {
    /** Bounds the search on a ledger with unusual denominations. The usual twelve need at most half as many steps. */
    private static final int STEPS_MAX = 1 << 14;

    private int steps;

    private ExactCoins() {}

    /**
     * Returns coins worth exactly the amount, or empty if it finds none. If the values are of the series 1, 2, 5, 10,
     * 20 and so on, it finds a selection whenever one exists.
     */
    public static <C> Optional<List<C>> exactly(long amount, List<C> coins, ToLongFunction<C> value) {
        NavigableMap<Long, List<C>> byValue =
                coins.stream().collect(Collectors.groupingBy(value::applyAsLong, TreeMap::new, Collectors.toList()));
        List<C> chosen = new ArrayList<>();
        return new ExactCoins().choose(amount, byValue, chosen) ? Optional.of(chosen) : Optional.empty();
    }

    /** Takes as many of the largest as fit, or one fewer: 6 is 2+2+2, although a 5 fits. */
    private <C> boolean choose(long amount, NavigableMap<Long, List<C>> byValue, List<C> chosen) {
        Map.Entry<Long, List<C>> largest = byValue.floorEntry(amount);
        if (largest == null || ++steps > STEPS_MAX) {
            return amount == 0;
        }
        long value = largest.getKey();
        int most = (int) Math.min(largest.getValue().size(), amount / value);
        for (int count = most; count >= most - 1; count--) {
            if (choose(amount - count * value, byValue.headMap(value, false), chosen)) {
                chosen.addAll(largest.getValue().subList(0, count));
                return true;
            }
        }
        return false;
    }
}
