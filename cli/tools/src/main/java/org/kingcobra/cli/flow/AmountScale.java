package org.kingcobra.cli.flow;

import static com.google.common.base.Preconditions.checkArgument;

import java.math.BigDecimal;
import java.math.RoundingMode;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * Turns a table's amounts into the whole units of a graph.
 *
 * @param decimals a unit is 10^-decimals
 * @param isRounding whether finer amounts are rounded to the nearest unit; they are refused otherwise
 */
record AmountScale(int decimals, boolean isRounding) {
    static final int DECIMALS_MAX = 30;

    /** A sum with this number of digits is exact in the doubles of programs that read our JSON. */
    private static final int ROUNDED_DIGITS = 15;

    private static final int DOUBLE_DIGITS = 16;
    private static final BigDecimal UNITS_MAX = BigDecimal.valueOf(Long.MAX_VALUE);
    private static final Pattern NOISE = Pattern.compile("(\\d*?)(?:0{6,}|9{6,})\\d{1,7}");

    /** The coarsest scale that keeps all amounts exact, or a rounding one if their sum would then reach 2^63. */
    static AmountScale fitting(int decimals, BigDecimal sum) {
        return sum.movePointRight(decimals).compareTo(UNITS_MAX) <= 0
                ? new AmountScale(decimals, false)
                : new AmountScale(ROUNDED_DIGITS - (sum.precision() - sum.scale()), true);
    }

    /** Turns 0.30000000000000004 into 0.3. Only a printed double changes, and by less than a billionth of itself. */
    static BigDecimal withoutFloatNoise(BigDecimal amount) {
        if (amount.precision() < DOUBLE_DIGITS || amount.scale() <= 0) {
            return amount;
        }
        String text = amount.toPlainString();
        Matcher noise = NOISE.matcher(text.substring(text.indexOf('.') + 1));
        BigDecimal error = new BigDecimal(amount.doubleValue()).subtract(amount).abs();
        if (!noise.matches() || error.compareTo(amount.ulp()) >= 0) {
            return amount;
        }
        BigDecimal meant = amount.setScale(noise.group(1).length(), RoundingMode.HALF_EVEN);
        BigDecimal change = meant.subtract(amount).abs().movePointRight(9);
        return change.compareTo(amount.abs()) < 0 ? meant : amount;
    }

    /** @throws IllegalArgumentException if the positive amount is not a whole number of units below 2^63 */
    long units(BigDecimal amount) {
        BigDecimal units = amount.movePointRight(decimals);
        if (units.scale() > 0 && units.stripTrailingZeros().scale() > 0) {
            units = withoutFloatNoise(amount).movePointRight(decimals);
            checkArgument(
                    isRounding || units.stripTrailingZeros().scale() <= 0,
                    "expected an amount with at most %s decimals, got %s: see --decimals and --round",
                    decimals,
                    amount.toPlainString());
        }
        units = units.setScale(0, RoundingMode.HALF_EVEN);
        checkArgument(
                units.signum() > 0 && units.compareTo(UNITS_MAX) <= 0,
                "expected an amount from 1 to 2^63 - 1 units of %s, got %s: see --decimals",
                this,
                amount);
        return units.longValueExact();
    }

    /** The unit, such as 0.01. */
    @Override
    public String toString() {
        return BigDecimal.valueOf(1, decimals).toPlainString();
    }
}
