package org.kingcobra.bench;

import org.jspecify.annotations.Nullable;
import org.kingcobra.bench.measure.WindowPlan;

/**
 * The size and the duration of the measurements.
 *
 * @param payloadBytes the size of a request to the echo service
 */
public record MeasurementScale(WindowPlan pace, int payloadBytes) {
    public static final MeasurementScale QUICK = new MeasurementScale(WindowPlan.QUICK, 0);
    public static final MeasurementScale FULL = new MeasurementScale(WindowPlan.LONG, 0);

    public MeasurementScale withWindowCount(int windows) {
        return new MeasurementScale(new WindowPlan(windows, pace.windowMillis(), pace.warmupMillis()), payloadBytes);
    }

    public MeasurementScale withPayloadBytes(int bytes) {
        return new MeasurementScale(pace, bytes);
    }

    /** Returns a copy with windows of this length, unless it is null. */
    public MeasurementScale withWindowMillis(@Nullable Integer millis) {
        return millis == null ? this : new MeasurementScale(pace.withWindows(millis), payloadBytes);
    }
}
