package org.kingcobra.fusion;

import org.apiguardian.api.API;

/**
 * Detects a sensor that consistently reads higher or lower than the others, with a two-sided CUSUM test (Page, 1954).
 *
 * <p>The test accumulates deviations over many rounds, so it finds a bias that is too small to show in a single round.
 * Its two sums, for upward and downward drift, are measured in millionths of the half-width of the sensor's interval.
 *
 * <p>Drift is a maintenance hint, and is never punished. A correct interval need not be centered on the true value: a
 * thermometer next to a window may always read low. See {@code docs/explanation/fusion.md}, section 8.
 */
@API(status = API.Status.INTERNAL)
public record DriftCusum(long aboveMicros, long belowMicros) {
    /** k = 0.35 half-widths: half of the smallest bias worth finding. */
    public static final long ALLOWANCE_MICROS = 350_000;

    /** h = 3 half-widths: while a sum is beyond it, the sensor drifts. */
    public static final long DRIFTS_ABOVE_MICROS = 3_000_000;

    /** The cap of the sums, so that a repaired sensor stops drifting within nine rounds. */
    public static final long SUM_MAX_MICROS = 2 * DRIFTS_ABOVE_MICROS;

    /** The cap of one reading's deviation, so that a single spike does not count as drift. */
    public static final long DEVIATION_MAX_MICROS = 2_000_000;

    private static final long ONE_MICROS = 1_000_000;

    /**
     * Checks the values.
     *
     * @throws IllegalArgumentException unless both sums are from 0 to {@link #SUM_MAX_MICROS}
     */
    public DriftCusum {
        if (Math.min(aboveMicros, belowMicros) < 0 || Math.max(aboveMicros, belowMicros) > SUM_MAX_MICROS) {
            throw new IllegalArgumentException("expected sums from 0 to " + SUM_MAX_MICROS + " micros, got "
                    + aboveMicros + " and " + belowMicros);
        }
    }

    /** The state before any reading. */
    public static DriftCusum start() {
        return new DriftCusum(0, 0);
    }

    /**
     * The state after one more round.
     *
     * @param reference the round's fault-tolerant interval, whose middle faulty sensors cannot drag beyond the honest
     *     readings
     */
    public DriftCusum next(Interval reading, Interval reference) {
        long deviation = deviationMicros(reading, reference);
        return new DriftCusum(advance(aboveMicros, deviation), advance(belowMicros, -deviation));
    }

    /** Whether a sum exceeds {@link #DRIFTS_ABOVE_MICROS}. */
    public boolean isDrifting() {
        return Math.max(aboveMicros, belowMicros) > DRIFTS_ABOVE_MICROS;
    }

    /**
     * The distance from the middle of the reference to that of the reading, in half-widths of the reading, rounded
     * towards 0. It uses the sums of the ends, because a rounded middle is biased by up to half a unit, which matters
     * for narrow readings.
     */
    static long deviationMicros(Interval reading, Interval reference) {
        long offset = Math.subtractExact(reading.lo() + reading.hi(), reference.lo() + reference.hi());
        long width = reading.width();
        if (width == 0 || Math.abs(offset / width) >= DEVIATION_MAX_MICROS / ONE_MICROS) {
            return Long.signum(offset) * DEVIATION_MAX_MICROS;
        }
        return offset / width * ONE_MICROS + scaled(offset % width, width, ONE_MICROS);
    }

    /** {@code part * scale / whole} towards 0, for {@code |part| <= whole}; a whole near the limit of longs loses its last digits. */
    static long scaled(long part, long whole, long scale) {
        return whole <= Long.MAX_VALUE / scale ? part * scale / whole : part / (whole / scale);
    }

    private static long advance(long sum, long deviation) {
        return Math.max(0, Math.min(SUM_MAX_MICROS, sum + deviation - ALLOWANCE_MICROS));
    }
}
