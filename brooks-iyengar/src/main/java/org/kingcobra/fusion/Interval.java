package org.kingcobra.fusion;

import java.math.BigDecimal;
import java.math.RoundingMode;
import org.apiguardian.api.API;

/**
 * A closed interval {@code [lo, hi]} of fixed-point values, such as a sensor's measurement with its uncertainty. The
 * unit is typically a millionth of the physical unit.
 *
 * <p>The magnitude of each endpoint is at most {@link #LIMIT}, so adding or subtracting two endpoints cannot overflow a
 * {@code long}.
 *
 * @param lo the lower end, inclusive
 * @param hi the upper end, inclusive
 */
@API(status = API.Status.STABLE)
public record Interval(long lo, long hi) implements Comparable<Interval> {
    /** The largest magnitude of an end: a value and a half-width of 10^12 each, in units of 10^-6. */
    public static final long LIMIT = 2_000_000_000_000_000_000L;

    /** The result of checking two ends, in order of precedence. */
    public enum Status {
        /** The ends form an interval. */
        LEGAL,
        /** The ends are in the wrong order. */
        LOWER_END_ABOVE_UPPER_END,
        /** An end is beyond {@link Interval#LIMIT}. */
        END_OUT_OF_RANGE
    }

    /**
     * Checks the values.
     *
     * @param lo the lower end, in whole units
     * @param hi the upper end, in whole units
     * @throws IllegalArgumentException unless {@link #check} finds them legal
     */
    public Interval {
        Status status = check(lo, hi);
        if (status != Status.LEGAL) {
            throw new IllegalArgumentException(
                    "expected lo <= hi, both within +-" + LIMIT + ", got [" + lo + ", " + hi + "]: " + status);
        }
    }

    /**
     * The interval of width 0 at this value.
     *
     * @param value the point, in whole units
     * @return the interval whose ends are both this value
     */
    public static Interval point(long value) {
        return new Interval(value, value);
    }

    /**
     * Converts decimal ends to whole units. It rounds outward, so the interval keeps every value that lay between them.
     * An end beyond {@link #LIMIT} becomes that limit.
     *
     * @param lo the lower end, in the physical unit
     * @param hi the upper end, in the physical unit
     * @param decimals a whole unit is 10^-decimals of the physical unit
     * @return the narrowest interval of whole units around these ends
     */
    @API(status = API.Status.INTERNAL)
    public static Interval enclosing(BigDecimal lo, BigDecimal hi, int decimals) {
        return new Interval(units(lo, decimals, RoundingMode.FLOOR), units(hi, decimals, RoundingMode.CEILING));
    }

    private static long units(BigDecimal end, int decimals, RoundingMode rounding) {
        return end.abs().compareTo(BigDecimal.valueOf(LIMIT, decimals)) >= 0
                ? end.signum() * LIMIT
                : end.setScale(decimals, rounding).unscaledValue().longValueExact();
    }

    /**
     * Checks the arguments of the constructor, without throwing.
     *
     * @param lo the lower end, in whole units
     * @param hi the upper end, in whole units
     * @return the first defect, or {@link Status#LEGAL}
     */
    public static Status check(long lo, long hi) {
        if (lo > hi) {
            return Status.LOWER_END_ABOVE_UPPER_END;
        }
        return lo < -LIMIT || hi > LIMIT ? Status.END_OUT_OF_RANGE : Status.LEGAL;
    }

    /**
     * The distance between the ends, which is 0 for a point.
     *
     * @return the width in whole units
     */
    public long width() {
        return hi - lo;
    }

    /**
     * Tests whether a point lies in this interval, including its ends.
     *
     * @param x the point, in whole units
     * @return true if it does
     */
    public boolean contains(long x) {
        return lo <= x && x <= hi;
    }

    /**
     * Tests whether another interval lies wholly in this one.
     *
     * @param other the other interval
     * @return true if it does
     */
    public boolean contains(Interval other) {
        return lo <= other.lo && other.hi <= hi;
    }

    /**
     * Whether the intervals share a point. Intervals that touch do.
     *
     * @param other the other interval
     * @return false if there is a gap between them
     */
    public boolean intersects(Interval other) {
        return lo <= other.hi && other.lo <= hi;
    }

    @Override
    public int compareTo(Interval other) {
        int byLo = Long.compare(lo, other.lo);
        return byLo != 0 ? byLo : Long.compare(hi, other.hi);
    }

    @Override
    public String toString() {
        return "[" + lo + ", " + hi + "]";
    }
}
