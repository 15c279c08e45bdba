package org.kingcobra.arbiter.tally;

import static com.google.common.base.Preconditions.checkArgument;

import java.math.BigInteger;
import org.kingcobra.bft.model.Rational;

/** Condorcet's jury: how often a panel of arbiters is right who err independently of each other. */
public final class Jury {
    private Jury() {}

    /**
     * The probability that more than half are right. Grows with the panel when an arbiter is right more often than not, and
     * shrinks with it when they are not.
     */
    public static Rational majorityIsRight(int arbiters, Rational competence) {
        return atLeast(Math.floorDiv(arbiters, 2) + 1, arbiters, competence);
    }

    /** The probability that a panel convicts a guilty party: at least 2g+1 of 3g+1 are right. */
    public static Rational sensitivity(PanelSize panel, Rational competence) {
        return atLeast(panel.deciding(), panel.seats(), competence);
    }

    /** The probability that a panel does not find guilty who is innocent: fewer than 2g+1 of 3g+1 are wrong. */
    public static Rational specificity(PanelSize panel, Rational competence) {
        return atLeast(panel.deciding(), panel.seats(), competence.complement()).complement();
    }

    /** The probability of at least so many successes in independent trials. */
    public static Rational atLeast(int successes, int trials, Rational probability) {
        checkArgument(probability.isProbability(), "expected a probability from 0 to 1, got %s", probability);
        checkArgument(trials >= 1, "expected at least one trial, got %s", trials);
        BigInteger success = probability.numerator();
        BigInteger failure = probability.denominator().subtract(success);
        BigInteger ways = BigInteger.ONE; // to choose as many of all
        BigInteger sum = BigInteger.ZERO;
        for (int k = 0; k <= trials; k++) {
            if (k >= successes) {
                sum = sum.add(ways.multiply(success.pow(k)).multiply(failure.pow(trials - k)));
            }
            ways = ways.multiply(BigInteger.valueOf((long) trials - k)).divide(BigInteger.valueOf(k + 1L));
        }
        return new Rational(sum, probability.denominator().pow(trials));
    }
}
