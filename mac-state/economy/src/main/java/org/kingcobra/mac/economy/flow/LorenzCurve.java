package org.kingcobra.mac.economy.flow;

import static com.google.common.base.Preconditions.checkArgument;
import static com.google.common.base.Preconditions.checkState;

import java.math.BigInteger;
import java.util.Collection;
import org.kingcobra.bft.math.Rational;

/** The share of all money that the poorest parties hold (Lorenz, Methods of Measuring the Concentration of Wealth, 1905). */
public final class LorenzCurve {
    /** Element i is the sum of the i smallest amounts. */
    private final long[] sums;

    private LorenzCurve(long[] sums) {
        this.sums = sums;
    }

    /**
     * The curve of one amount for each party, in any order.
     *
     * @throws IllegalArgumentException if an amount is negative, or their sum exceeds 2^63 - 1
     */
    public static LorenzCurve of(Collection<Long> amounts) {
        long[] sorted = amounts.stream().mapToLong(amount -> amount).sorted().toArray();
        long[] sums = new long[sorted.length + 1];
        for (int i = 0; i < sorted.length; i++) {
            checkArgument(sorted[i] >= 0, "expected amounts of at least 0, got %s", sorted[i]);
            checkArgument(sorted[i] <= Long.MAX_VALUE - sums[i], "expected amounts that sum to less than 2^63");
            sums[i + 1] = sums[i] + sorted[i];
        }
        return new LorenzCurve(sums);
    }

    /** The number of parties. */
    public int parties() {
        return sums.length - 1;
    }

    /** The sum of all amounts. */
    public long total() {
        return sums[parties()];
    }

    /** The share of the poorest 0 to {@link #parties} parties. Without any money, all parties count as equal. */
    public Rational share(int poorest) {
        return total() == 0 ? Rational.of(poorest, Math.max(1, parties())) : Rational.of(sums[poorest], total());
    }

    /**
     * The Gini coefficient of the population: 0 if all are equal, (n - 1) / n if one party holds everything. It is
     * computed from the area under the curve, and checked against the mean absolute difference.
     *
     * @throws IllegalStateException if the two forms differ, which would be a bug in this class
     */
    public Rational gini() {
        BigInteger whole = BigInteger.valueOf(total()).multiply(BigInteger.valueOf(parties()));
        BigInteger gap = whole;
        BigInteger differences = BigInteger.ZERO;
        for (int i = 1; i <= parties(); i++) {
            gap = gap.subtract(BigInteger.valueOf(sums[i - 1])).subtract(BigInteger.valueOf(sums[i]));
            differences = differences.add(
                    BigInteger.valueOf(sums[i] - sums[i - 1]).multiply(BigInteger.valueOf(2L * i - parties() - 1)));
        }
        checkState(gap.equals(differences), "expected two equal forms of the Gini coefficient");
        return total() == 0 ? Rational.ZERO : new Rational(gap, whole);
    }
}
