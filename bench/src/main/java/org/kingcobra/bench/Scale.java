package org.kingcobra.bench;

import org.jspecify.annotations.Nullable;
import org.kingcobra.bench.measure.WindowPlan;

/**
 * The size and the duration of the measurements.
 *
 * @param pace the windows of all parts except the circulation
 * @param coins the number of coins in a large ledger
 * @param circulationPace longer windows, because that state fits into no cache
 */
record Scale(WindowPlan pace, int coins, WindowPlan circulationPace) {
    static final Scale QUICK = new Scale(WindowPlan.QUICK, 2_000_000, new WindowPlan(3, 1_000, 2_000));
    static final Scale FULL = new Scale(WindowPlan.LONG, 10_000_000, new WindowPlan(6, 10_000, 10_000));

    /** Returns a copy with this number of windows, except for the circulation. */
    Scale withWindowCount(int windows) {
        return new Scale(new WindowPlan(windows, pace.windowMillis(), pace.warmupMillis()), coins, circulationPace);
    }

    /** Returns a copy with the values that are not null. */
    Scale with(@Nullable Integer windowMillis, @Nullable Integer newCoins) {
        return new Scale(
                windowMillis == null ? pace : pace.withWindows(windowMillis),
                newCoins == null ? coins : newCoins,
                windowMillis == null ? circulationPace : circulationPace.withWindows(windowMillis));
    }
}
