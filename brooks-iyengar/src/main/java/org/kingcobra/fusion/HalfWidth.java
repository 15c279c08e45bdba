package org.kingcobra.fusion;

import java.math.BigDecimal;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.apiguardian.api.API;

/**
 * How far a correct sensor's reading may be from the true value, in the form that data sheets use. For example, an
 * accuracy of &plusmn;(0.5 + 2 % of reading) is {@code HalfWidth.parse("0.5+2%")}. A reading of 100 then stands for the
 * interval from 97.5 to 102.5.
 *
 * @param absolute the fixed part, in the physical unit of the readings, from 0
 * @param percent the part that grows with the reading, in percent of its magnitude, from 0 and below 100
 */
@API(status = API.Status.STABLE)
public record HalfWidth(BigDecimal absolute, BigDecimal percent) {
    private static final int DIGITS_MAX = 100;
    private static final BigDecimal HUNDRED = BigDecimal.valueOf(100);
    private static final String NUMBER = "((?:\\d{1,100}(?:\\.\\d{0,100})?|\\.\\d{1,100})(?:[eE][-+]?\\d{1,2})?)";
    private static final Pattern ABSOLUTE = Pattern.compile(NUMBER);
    private static final Pattern RELATIVE = Pattern.compile("(?:" + NUMBER + " ?\\+ ?)?" + NUMBER + " ?%");

    /**
     * Checks the values, and removes their trailing zeros, so that equal half-widths are equal records.
     *
     * @param absolute the fixed part, in the physical unit
     * @param percent the relative part, in percent
     * @throws IllegalArgumentException if a part is negative or has over 100 digits, or the percentage is 100 or more
     */
    public HalfWidth {
        absolute = normalized(absolute);
        percent = normalized(percent);
        if (percent.compareTo(HUNDRED) >= 0) {
            throw new IllegalArgumentException(
                    "expected a half-width below 100% of the reading, got " + percent.toPlainString() + "%");
        }
    }

    private static BigDecimal normalized(BigDecimal part) {
        if (Math.abs((long) part.scale()) > DIGITS_MAX
                || part.unscaledValue().bitLength() > 4 * DIGITS_MAX
                || part.precision() - part.scale() > DIGITS_MAX) {
            throw new IllegalArgumentException("expected a half-width of at most " + DIGITS_MAX + " digits");
        }
        if (part.signum() < 0) {
            throw new IllegalArgumentException("expected a half-width from 0, got " + part.toPlainString());
        }
        BigDecimal shortest = part.stripTrailingZeros();
        return shortest.setScale(Math.max(0, shortest.scale()));
    }

    /**
     * Returns a half-width that is the same for all readings.
     *
     * @param absolute in the physical unit of the readings
     * @return a half-width without a percentage
     * @throws IllegalArgumentException if it is negative
     */
    public static HalfWidth of(BigDecimal absolute) {
        return new HalfWidth(absolute, BigDecimal.ZERO);
    }

    /**
     * Reads a half-width such as {@code 0.5}, {@code 2%} or {@code 0.5+2%}.
     *
     * @param text a number, a percentage, or both with a plus sign between them
     * @return the half-width
     * @throws IllegalArgumentException if the text has another form, or as the constructor does
     */
    public static HalfWidth parse(String text) {
        if (ABSOLUTE.matcher(text).matches()) {
            return of(new BigDecimal(text));
        }
        Matcher parts = RELATIVE.matcher(text);
        if (!parts.matches()) {
            throw new IllegalArgumentException("expected a half-width such as 0.5, 2% or 0.5+2%");
        }
        String absolute = parts.group(1);
        return new HalfWidth(
                absolute == null ? BigDecimal.ZERO : new BigDecimal(absolute), new BigDecimal(parts.group(2)));
    }

    /**
     * Returns the exact half-width of a reading. Both are in the physical unit.
     *
     * @param reading the measured value
     * @return the fixed part plus the percentage of the reading's magnitude
     */
    public BigDecimal at(BigDecimal reading) {
        return percent.signum() == 0
                ? absolute
                : absolute.add(reading.abs().multiply(percent).movePointLeft(2));
    }

    /** Returns the form that {@link #parse} reads. */
    @Override
    public String toString() {
        if (percent.signum() == 0) {
            return absolute.toPlainString();
        }
        return (absolute.signum() == 0 ? "" : absolute.toPlainString() + "+") + percent.toPlainString() + "%";
    }
}
