package org.kingcobra.bench;

import org.jspecify.annotations.Nullable;
import org.kingcobra.bench.measure.WindowPlan;

/**
 * The size and the duration of the measurements.
 *
 * @param coins the number of coins in a large ledger
 * @param payloadBytes the size of a request to the echo service
 */
public record Scale(WindowPlan pace, int coins, int payloadBytes) {
    public static final Scale QUICK = new Scale(WindowPlan.QUICK, 2_000_000, 0);
    public static final Scale FULL = new Scale(WindowPlan.LONG, 10_000_000, 0);

    public Scale withWindowCount(int windows) {
        return new Scale(new WindowPlan(windows, pace.windowMillis(), pace.warmupMillis()), coins, payloadBytes);
    }

    public Scale withPayloadBytes(int bytes) {
        return new Scale(pace, coins, bytes);
    }

    /** Returns a copy with the values that are not null. */
    public Scale with(@Nullable Integer windowMillis, @Nullable Integer newCoins) {
        return new Scale(
                windowMillis == null ? pace : pace.withWindows(windowMillis),
                newCoins == null ? coins : newCoins,
                payloadBytes);
    }
}
