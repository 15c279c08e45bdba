package org.kingcobra.cli.fuse;

import java.math.BigDecimal;
import java.math.RoundingMode;
import org.kingcobra.fusion.Interval;

/**
 * Turns the numbers of a file into whole units and back. What no whole unit hits is rounded outward: an interval only grows, so
 * rounding never makes an honest sensor miss the truth.
 *
 * @param decimals a unit is 10^-decimals
 * @param places how many decimals are printed
 */
record UnitScale(int decimals, int places) {
    /** So many decimals are printed at least. */
    static final int PLACES_MIN = 6;

    /** All numbers of so many digits are legal ends of an interval. */
    static final int DIGITS_MAX = 18;

    static final UnitScale MICROS = new UnitScale(PLACES_MIN, PLACES_MIN);

    Interval interval(BigDecimal lo, BigDecimal hi) {
        return new Interval(units(lo, RoundingMode.FLOOR), units(hi, RoundingMode.CEILING));
    }

    /** What lies beyond all legal ends is taken for the last of them: no point that qualifies is so far out. */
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

    /** With {@link #places} decimals, never a negative zero. */
    String format(long units, RoundingMode rounding) {
        return BigDecimal.valueOf(units, decimals).setScale(places, rounding).toPlainString();
    }
}
