package org.kingcobra.cli.fuse;

import java.math.BigDecimal;
import java.math.RoundingMode;
import java.util.Arrays;
import java.util.List;
import org.kingcobra.cli.fuse.ReadingsFile.Ends;
import org.kingcobra.fusion.Interval;

/**
 * Converts the numbers of one round into whole units and back. Each round has its own scale, so that no reading can
 * blur another round.
 *
 * @param decimals a unit is 10^-decimals
 * @param places how many decimals are printed
 */
record UnitScale(int decimals, int places) {
    /** The minimum number of printed decimals. */
    private static final int PLACES_MIN = 6;

    /** Every number with this many digits is a legal end of an interval. */
    static final int DIGITS_MAX = 18;

    /** The digit count of zero. It is far from the limits of an int, so sums do not overflow. */
    private static final int NO_DIGITS = -1 << 20;

    /** The number of digits with which the width of an interval is printed. */
    private static final int WIDTH_DIGITS = 4;

    static final UnitScale MICROS = new UnitScale(PLACES_MIN, PLACES_MIN);

    /**
     * A scale on which every point that may qualify is a legal end. Such a point lies in more than tau readings. So the
     * (tau+1)-th largest reading limits the scale, and tau faulty sensors cannot make it coarse.
     */
    static UnitScale of(List<Ends> round, int tau) {
        if (round.size() <= tau) {
            return MICROS;
        }
        int[] digits = new int[round.size()];
        int[] widthDigits = new int[round.size()];
        int decimals = 0;
        for (int i = 0; i < digits.length; i++) {
            Ends ends = round.get(i);
            digits[i] = Math.max(digits(ends.lo()), digits(ends.hi()));
            BigDecimal width = ends.hi().subtract(ends.lo());
            widthDigits[i] = width.signum() == 0 ? -NO_DIGITS : digits(width);
            decimals = Math.max(decimals, Math.max(ends.lo().scale(), ends.hi().scale()));
        }
        Arrays.sort(digits);
        Arrays.sort(widthDigits);
        int places = Math.max(PLACES_MIN, widthDigits[tau] == -NO_DIGITS ? decimals : WIDTH_DIGITS - widthDigits[tau]);
        int fine = Math.min(Math.max(places, decimals), DIGITS_MAX - digits[digits.length - 1 - tau]);
        return new UnitScale(fine, Math.min(places, Math.max(PLACES_MIN, fine)));
    }

    /** The digits before the decimal point. The count is negative for a number below 0.1. */
    private static int digits(BigDecimal number) {
        return number.signum() == 0 ? NO_DIGITS : number.precision() - number.scale();
    }

    Interval interval(Ends ends) {
        return Interval.enclosing(ends.lo(), ends.hi(), decimals);
    }

    /** A value with {@link #places} decimals. */
    BigDecimal decimal(long units, RoundingMode rounding) {
        return BigDecimal.valueOf(units, decimals).setScale(places, rounding);
    }
}
