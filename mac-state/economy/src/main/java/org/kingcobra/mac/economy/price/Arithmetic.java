package org.kingcobra.mac.economy.price;

import java.math.BigDecimal;
import java.math.MathContext;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import org.jspecify.annotations.Nullable;
import org.kingcobra.bft.model.Rational;

/** A number system for the equilibrium solver. Overflow and division by zero throw {@link ArithmeticException}. */
abstract class Arithmetic<T> {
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

    static final Arithmetic<Double> DOUBLE = new Arithmetic<>(0.0, 1.0, 1e-12) {
        @Override
        Double of(Input input) {
            return input.value();
        }

        @Override
        Double plus(Double a, Double b) {
            return finite(a + b);
        }

        @Override
        Double minus(Double a, Double b) {
            return finite(a - b);
        }

        @Override
        Double times(Double a, Double b) {
            return finite(a * b);
        }

        @Override
        Double over(Double a, Double b) {
            return finite(a / b);
        }

        @Override
        boolean isLess(Double a, Double b) {
            return a < b;
        }

        @Override
        double toDouble(Double a) {
            return a;
        }
    };

    static final Arithmetic<BigDecimal> DECIMAL =
            new Arithmetic<>(BigDecimal.ZERO, BigDecimal.ONE, new BigDecimal("1e-12")) {
                @Override
                BigDecimal of(Input input) {
                    return input.exact();
                }

                @Override
                BigDecimal plus(BigDecimal a, BigDecimal b) {
                    return a.add(b, DIGITS);
                }

                @Override
                BigDecimal minus(BigDecimal a, BigDecimal b) {
                    return a.subtract(b, DIGITS);
                }

                @Override
                BigDecimal times(BigDecimal a, BigDecimal b) {
                    return a.multiply(b, DIGITS);
                }

                @Override
                BigDecimal over(BigDecimal a, BigDecimal b) {
                    return a.divide(b, DIGITS);
                }

                @Override
                boolean isLess(BigDecimal a, BigDecimal b) {
                    return a.compareTo(b) < 0;
                }

                @Override
                double toDouble(BigDecimal a) {
                    return a.doubleValue();
                }
            };

    static final Arithmetic<Rational> EXACT = new Arithmetic<>(Rational.ZERO, Rational.ONE, Rational.ZERO) {
        @Override
        Rational of(Input input) {
            return Rational.of(input.exact());
        }

        @Override
        Rational plus(Rational a, Rational b) {
            return a.plus(b);
        }

        @Override
        Rational minus(Rational a, Rational b) {
            return a.minus(b);
        }

        @Override
        Rational times(Rational a, Rational b) {
            return a.times(b);
        }

        @Override
        Rational over(Rational a, Rational b) {
            return a.dividedBy(b);
        }

        @Override
        boolean isLess(Rational a, Rational b) {
            return a.compareTo(b) < 0;
        }

        @Override
        double toDouble(Rational a) {
            return a.toDouble();
        }
    };

    final T zero;
    final T one;
    /** A relative difference up to this size counts as a tie. */
    final T tolerance;

    private Arithmetic(T zero, T one, T tolerance) {
        this.zero = zero;
        this.one = one;
        this.tolerance = tolerance;
    }

    abstract T of(Input input);

    abstract T plus(T a, T b);

    abstract T minus(T a, T b);

    abstract T times(T a, T b);

    abstract T over(T a, T b);

    abstract boolean isLess(T a, T b);

    abstract double toDouble(T a);

    final boolean isPositive(T a) {
        return isLess(zero, a);
    }

    final T min(T a, T b) {
        return isLess(b, a) ? b : a;
    }

    final List<T> zeros(int count) {
        return new ArrayList<>(Collections.nCopies(count, zero));
    }

    final void add(List<T> sums, int index, T term) {
        sums.set(index, plus(sums.get(index), term));
    }

    private static double finite(double result) {
        if (!Double.isFinite(result)) {
            throw new ArithmeticException("a result is outside the range of a double");
        }
        return result;
    }
}
