package org.kingcobra.bench;

import org.jspecify.annotations.Nullable;
import org.kingcobra.bench.measure.Pace;

/**
 * How much is measured and for how long.
 *
 * @param pace of everything but the circulation
 * @param coins of the large ledgers
 * @param circulationPace longer, because that state fits into no cache
 * @param transfers of the capacity run
 * @param endlessTransfers of the endless run
 */
record Scale(Pace pace, int coins, Pace circulationPace, long transfers, long endlessTransfers) {
    static final Scale QUICK = new Scale(Pace.QUICK, 2_000_000, new Pace(3, 1_000, 2_000), 5_000_000, 12_000_000);
    static final Scale FULL = new Scale(Pace.LONG, 10_000_000, new Pace(6, 10_000, 10_000), 70_000_000, 300_000_000);
    /** With this number of windows, except for the circulation. */
    Scale withWindowCount(int windows) {
        return new Scale(
                new Pace(windows, pace.windowMillis(), pace.warmupMillis()),
                coins,
                circulationPace,
                transfers,
                endlessTransfers);
    }

    /** With the values that the command line gives. */
    Scale with(@Nullable Integer windowMillis, @Nullable Integer newCoins, @Nullable Long newTransfers) {
        return new Scale(
                windowMillis == null ? pace : pace.withWindows(windowMillis),
                newCoins == null ? coins : newCoins,
                windowMillis == null ? circulationPace : circulationPace.withWindows(windowMillis),
                newTransfers == null ? transfers : newTransfers,
                newTransfers == null ? endlessTransfers : newTransfers);
    }
}
