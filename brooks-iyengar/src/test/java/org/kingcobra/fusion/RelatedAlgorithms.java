package org.kingcobra.fusion;

import java.math.BigInteger;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.function.Predicate;
import org.kingcobra.bft.math.Rational;

/** The algorithms that docs/internals/fusion-derivations.md compares with ours. The tests check its claims about them. */
final class RelatedAlgorithms {
    private RelatedAlgorithms() {}

    /**
     * The intersection algorithm of NTP (RFC 5905, 11.2.1): tolerates the fewest faults {@code f} below half for which
     * the hull of the points of n - f readings leaves at most f midpoints outside. It can miss the true value.
     */
    static Optional<Interval> ntpIntersection(List<Interval> readings) {
        EdgeSweep sweep = new EdgeSweep(readings);
        for (int faults = 0; 2 * faults < readings.size(); faults++) {
            Optional<Interval> hull = sweep.hullOf(readings.size() - faults);
            if (hull.isPresent() && midpointsOutside(readings, hull.get()) <= faults) {
                return hull;
            }
        }
        return Optional.empty();
    }

    private static long midpointsOutside(List<Interval> readings, Interval hull) {
        Predicate<Interval> outside = reading -> {
            long twiceMidpoint = reading.lo() + reading.hi();
            return twiceMidpoint < 2 * hull.lo() || twiceMidpoint > 2 * hull.hi();
        };
        return readings.stream().filter(outside).count();
    }

    /**
     * F of Schmid and Schossmaier (2001): from the (tau + 1)-th largest low to the (tau + 1)-th smallest high; empty if
     * that is inverted. It can exist although no point qualifies.
     */
    static Optional<Interval> faultTolerantInterval(List<Interval> readings, int tau) {
        requireBetween(tau, readings.size() - 1);
        long[] lows = readings.stream().mapToLong(Interval::lo).sorted().toArray();
        long[] highs = readings.stream().mapToLong(Interval::hi).sorted().toArray();
        long lo = lows[lows.length - 1 - tau];
        long hi = highs[tau];
        return lo <= hi ? Optional.of(new Interval(lo, hi)) : Optional.empty();
    }

    /**
     * One round of approximate agreement (Dolev, Lynch, Pinter, Stark, Weihl, JACM 1986): drops the tau lowest and
     * highest values and averages every tau-th of the rest; without tolerance, the mean.
     */
    static Rational approximateAgreement(List<Rational> values, int tau) {
        List<Rational> rest = trimmed(values, tau);
        int step = Math.max(1, tau);
        List<Rational> selected = new ArrayList<>();
        for (int i = 0; i < rest.size(); i += step) {
            selected.add(rest.get(i));
        }
        return mean(selected);
    }

    /** The mean without the tau lowest and the tau highest values. */
    static Rational trimmedMean(List<Rational> values, int tau) {
        return mean(trimmed(values, tau));
    }

    /**
     * The fast convergence algorithm (Mahaney and Schneider, PODC 1985): a value within {@code delta} of at least
     * n - tau values is acceptable; the others are replaced by the mean of the acceptable ones; the mean of all n.
     * Empty if no value is acceptable, which proves more than tau faults.
     */
    static Optional<Rational> fastConvergence(List<Rational> values, int tau, Rational delta) {
        requireBetween(tau, values.size() - 1);
        Predicate<Rational> acceptable = value ->
                values.stream().filter(other -> isWithin(value, other, delta)).count() >= values.size() - tau;
        List<Rational> accepted = values.stream().filter(acceptable).toList();
        // Replacing the other values by the mean of the accepted ones does not change that mean.
        return accepted.isEmpty() ? Optional.empty() : Optional.of(mean(accepted));
    }

    /**
     * The arithmetic mean.
     *
     * @throws IllegalArgumentException for an empty list
     */
    static Rational mean(List<Rational> values) {
        requireSome(values.size());
        Rational sum = new Rational(BigInteger.ZERO, BigInteger.ONE);
        for (Rational value : values) {
            sum = sum.plus(value);
        }
        return sum.dividedBy(Rational.of(values.size()));
    }

    private static boolean isWithin(Rational value, Rational other, Rational delta) {
        return value.minus(other).abs().compareTo(delta) <= 0;
    }

    private static List<Rational> trimmed(List<Rational> values, int tau) {
        requireBetween(tau, (values.size() - 1) / 2);
        return values.stream().sorted().toList().subList(tau, values.size() - tau);
    }

    private static void requireBetween(int tau, int largest) {
        if (tau < 0 || tau > largest) {
            throw new IllegalArgumentException("expected tau between 0 and " + largest + ", got " + tau);
        }
    }

    private static void requireSome(int size) {
        if (size == 0) {
            throw new IllegalArgumentException("expected at least one value");
        }
    }
}
