package org.kingcobra.mac.economy.price;

import java.math.BigDecimal;
import java.math.MathContext;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.function.BiPredicate;
import java.util.function.BinaryOperator;
import java.util.function.Function;
import java.util.function.ToDoubleFunction;
import org.jspecify.annotations.Nullable;
import org.kingcobra.bft.math.Rational;

/**
 * A number system for the equilibrium solver. Overflow and division by zero throw {@link ArithmeticException}.
 *
 * @param tolerance a relative difference up to this size counts as a tie
 */
record Arithmetic<T>(
        T zero,
        T one,
        T tolerance,
        Function<Input, T> reader,
        BinaryOperator<T> sum,
        BinaryOperator<T> difference,
        BinaryOperator<T> product,
        BinaryOperator<T> quotient,
        BiPredicate<T, T> order,
        ToDoubleFunction<T> rounding) {
    /** A number as the user gave it. Without a decimal, the double is exact. */
    record Input(double value, @Nullable BigDecimal decimal) {
        BigDecimal exact() {
            return decimal == null ? new BigDecimal(value) : decimal;
        }

        int compare(Input other) {
            return value == other.value && (decimal != null || other.decimal != null)
                    ? exact().compareTo(other.exact())
                    : Double.compare(value, other.value);
        }
    }

    private static final MathContext DIGITS = new MathContext(80);

    static final Arithmetic<Double> DOUBLE = new Arithmetic<>(
            0.0,
            1.0,
            1e-12,
            Input::value,
            (a, b) -> finite(a + b),
            (a, b) -> finite(a - b),
            (a, b) -> finite(a * b),
            (a, b) -> finite(a / b),
            (a, b) -> a < b,
            Double::doubleValue);

    static final Arithmetic<BigDecimal> DECIMAL = new Arithmetic<>(
            BigDecimal.ZERO,
            BigDecimal.ONE,
            new BigDecimal("1e-12"),
            Input::exact,
            (a, b) -> a.add(b, DIGITS),
            (a, b) -> a.subtract(b, DIGITS),
            (a, b) -> a.multiply(b, DIGITS),
            (a, b) -> a.divide(b, DIGITS),
            (a, b) -> a.compareTo(b) < 0,
            BigDecimal::doubleValue);

    static final Arithmetic<Rational> EXACT = new Arithmetic<>(
            Rational.ZERO,
            Rational.ONE,
            Rational.ZERO,
            input -> Rational.of(input.exact()),
            Rational::plus,
            Rational::minus,
            Rational::times,
            Rational::dividedBy,
            (a, b) -> a.compareTo(b) < 0,
            Rational::toDouble);

    T of(Input input) {
        return reader.apply(input);
    }

    T plus(T a, T b) {
        return sum.apply(a, b);
    }

    T minus(T a, T b) {
        return difference.apply(a, b);
    }

    T times(T a, T b) {
        return product.apply(a, b);
    }

    T over(T a, T b) {
        return quotient.apply(a, b);
    }

    boolean isLess(T a, T b) {
        return order.test(a, b);
    }

    double toDouble(T a) {
        return rounding.applyAsDouble(a);
    }

    boolean isPositive(T a) {
        return isLess(zero, a);
    }

    T min(T a, T b) {
        return isLess(b, a) ? b : a;
    }

    List<T> zeros(int count) {
        return new ArrayList<>(Collections.nCopies(count, zero));
    }

    void add(List<T> sums, int index, T term) {
        sums.set(index, plus(sums.get(index), term));
    }

    private static double finite(double result) {
        if (!Double.isFinite(result)) {
            throw new ArithmeticException("a result is outside the range of a double");
        }
        return result;
    }
}
