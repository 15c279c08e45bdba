package org.kingcobra.bench;

import org.jspecify.annotations.Nullable;
import org.kingcobra.bench.measure.WindowPlan;

/**
 * The size and the duration of the measurements.
 *
 * @param coins the number of coins in a large ledger
 * @param payloadBytes the size of a request to the echo service
 */
public record MeasurementScale(WindowPlan pace, int coins, int payloadBytes) {
    public static final MeasurementScale QUICK = new MeasurementScale(WindowPlan.QUICK, 2_000_000, 0);
    public static final MeasurementScale FULL = new MeasurementScale(WindowPlan.LONG, 10_000_000, 0);

    public MeasurementScale withWindowCount(int windows) {
        return new MeasurementScale(
                new WindowPlan(windows, pace.windowMillis(), pace.warmupMillis()), coins, payloadBytes);
    }

    public MeasurementScale withPayloadBytes(int bytes) {
        return new MeasurementScale(pace, coins, bytes);
    }

    /** Returns a copy with the values that are not null. */
    public MeasurementScale with(@Nullable Integer windowMillis, @Nullable Integer newCoins) {
        return new MeasurementScale(
                windowMillis == null ? pace : pace.withWindows(windowMillis),
                newCoins == null ? coins : newCoins,
                payloadBytes);
    }
}
