package org.kingcobra.cli.fuse;

import java.math.BigDecimal;
import java.math.RoundingMode;
import org.kingcobra.fusion.Interval;

/**
 * Converts the numbers of a file into whole units and back. A value between two units is rounded outward. An interval
 * thus only grows, and rounding never makes an honest sensor miss the truth.
 *
 * @param decimals a unit is 10^-decimals
 * @param places how many decimals are printed
 */
record UnitScale(int decimals, int places) {
    /** The minimum number of printed decimals. */
    static final int PLACES_MIN = 6;

    /** Every number with this many digits is a legal end of an interval. */
    static final int DIGITS_MAX = 18;

    static final UnitScale MICROS = new UnitScale(PLACES_MIN, PLACES_MIN);

    Interval interval(BigDecimal lo, BigDecimal hi) {
        return new Interval(units(lo, RoundingMode.FLOOR), units(hi, RoundingMode.CEILING));
    }

    /** A value beyond the legal range is clamped to it, because no qualifying point lies that far out. */
    private long units(BigDecimal number, RoundingMode rounding) {
        int digits = number.precision() - number.scale() + decimals;
        if (digits > DIGITS_MAX && number.signum() != 0) {
            BigDecimal last = BigDecimal.valueOf(Interval.LIMIT, decimals);
            if (number.abs().compareTo(last) >= 0) {
                return number.signum() * Interval.LIMIT;
            }
        }
        return number.setScale(decimals, rounding).unscaledValue().longValueExact();
    }

    /** Formats a value with {@link #places} decimals, and never as a negative zero. */
    String format(long units, RoundingMode rounding) {
        return BigDecimal.valueOf(units, decimals).setScale(places, rounding).toPlainString();
    }
}
