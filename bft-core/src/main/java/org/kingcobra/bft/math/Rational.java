package org.kingcobra.bft.math;

import java.math.BigDecimal;
import java.math.BigInteger;
import java.math.MathContext;
import java.math.RoundingMode;

/** An exact fraction in lowest terms, for decisions that must not depend on rounding. The denominator is positive. */
public record Rational(BigInteger numerator, BigInteger denominator) implements Comparable<Rational> {
    public static final Rational ZERO = of(0, 1);
    public static final Rational ONE = of(1, 1);

    private static final long PER_MILLE = 1_000;

    /**
     * Reduces the fraction.
     *
     * @throws IllegalArgumentException if the denominator is 0
     */
    public Rational {
        if (denominator.signum() == 0) {
            throw new IllegalArgumentException("expected a denominator other than 0");
        }
        BigInteger common = numerator.gcd(denominator);
        BigInteger divisor = denominator.signum() < 0 ? common.negate() : common;
        numerator = numerator.divide(divisor);
        denominator = denominator.divide(divisor);
    }

    /**
     * The fraction in lowest terms.
     *
     * @throws IllegalArgumentException if the denominator is 0
     */
    public static Rational of(long numerator, long denominator) {
        return new Rational(BigInteger.valueOf(numerator), BigInteger.valueOf(denominator));
    }

    /** A whole number as a fraction. */
    public static Rational of(long whole) {
        return of(whole, 1);
    }

    /** The exact value of a decimal. Time and memory grow with its exponent. */
    public static Rational of(BigDecimal decimal) {
        BigDecimal plain = decimal.setScale(Math.max(0, decimal.scale()));
        return new Rational(plain.unscaledValue(), BigInteger.TEN.pow(plain.scale()));
    }

    /** The fraction {@code thousandths} / 1000. */
    public static Rational perMille(int thousandths) {
        return of(thousandths, PER_MILLE);
    }

    public Rational plus(Rational other) {
        return new Rational(
                numerator.multiply(other.denominator).add(other.numerator.multiply(denominator)),
                denominator.multiply(other.denominator));
    }

    public Rational minus(Rational other) {
        return plus(new Rational(other.numerator.negate(), other.denominator));
    }

    public Rational times(Rational other) {
        return new Rational(numerator.multiply(other.numerator), denominator.multiply(other.denominator));
    }

    /**
     * The quotient.
     *
     * @throws IllegalArgumentException if the divisor is 0
     */
    public Rational dividedBy(Rational other) {
        return new Rational(numerator.multiply(other.denominator), denominator.multiply(other.numerator));
    }

    public Rational abs() {
        return new Rational(numerator.abs(), denominator);
    }

    /** One minus this fraction. */
    public Rational complement() {
        return ONE.minus(this);
    }

    /** -1, 0 or 1, as the fraction is negative, zero or positive. */
    public int signum() {
        return numerator.signum();
    }

    /** This fraction rounded to the given precision. */
    public BigDecimal toDecimal(MathContext precision) {
        return new BigDecimal(numerator).divide(new BigDecimal(denominator), precision);
    }

    /**
     * The nearest whole number. A tie goes to the even one.
     *
     * @throws ArithmeticException if it does not fit a long
     */
    public long roundHalfEven() {
        return new BigDecimal(numerator)
                .divide(new BigDecimal(denominator), 0, RoundingMode.HALF_EVEN)
                .longValueExact();
    }

    /** An approximation for reports and pictures. Replicated state must not depend on it. */
    public double toDouble() {
        return toDecimal(MathContext.DECIMAL128).doubleValue();
    }

    /** Whether the fraction is from 0 to 1, inclusive. */
    public boolean isProbability() {
        return numerator.signum() >= 0 && compareTo(ONE) <= 0;
    }

    @Override
    public int compareTo(Rational other) {
        return numerator.multiply(other.denominator).compareTo(other.numerator.multiply(denominator));
    }

    @Override
    public String toString() {
        return numerator + "/" + denominator;
    }
}
