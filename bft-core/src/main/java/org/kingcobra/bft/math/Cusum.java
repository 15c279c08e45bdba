package org.kingcobra.bft.math;

import static com.google.common.base.Preconditions.checkArgument;

import java.math.BigInteger;

/**
 * Page's cumulative sum (Page 1954): a sequential test that notices when bad observations become more frequent than
 * they may be.
 *
 * <p>The record holds the test's constants, and the caller keeps one {@code int} score for each subject. A score starts
 * at 0 and counts sixteenths of a bit of evidence. The arithmetic is exact, so replicated code may use it.
 *
 * <p>Suppose that an honest observation is bad with a probability of at most p0, given any history. Then n observations
 * raise a false alarm with a probability of at most n / 2^thresholdBits, however often the score is checked. Faults
 * that come in runs break this assumption.
 *
 * @param up sixteenths of a bit that a bad observation adds; positive
 * @param down sixteenths of a bit that a good observation adds; negative
 * @param thresholdBits the evidence that raises an alarm, in whole bits, 1 to 1,000
 */
public record Cusum(int up, int down, int thresholdBits) {
    /** The units of a score that make one bit. */
    public static final int UNITS_PER_BIT = 16;

    private static final int THRESHOLD_BITS_MAX = 1_000;

    /**
     * Checks the constants.
     *
     * @throws IllegalArgumentException if one is outside its range
     */
    public Cusum {
        checkArgument(up > 0 && down < 0, "expected up above 0 and down below 0, got %s and %s", up, down);
        checkArgument(
                thresholdBits >= 1 && thresholdBits <= THRESHOLD_BITS_MAX,
                "expected a threshold from 1 to %s bits, got %s",
                THRESHOLD_BITS_MAX,
                thresholdBits);
    }

    /**
     * The test of the rate p0 against the rate p1. Both log-likelihood ratios are rounded down, which favors the
     * subject.
     *
     * @param p0 the highest probability that an honest observation is bad
     * @param p1 the rate that the test finds fastest
     * @throws IllegalArgumentException unless 0 &lt; p0 &lt; p1 &lt; 1, and p1 / p0 is at least 2^(1/16), about 1.045
     */
    public static Cusum of(Rational p0, Rational p1, int thresholdBits) {
        checkArgument(
                p0.signum() > 0 && p0.compareTo(p1) < 0 && p1.compareTo(Rational.ONE) < 0,
                "expected rates with 0 < p0 < p1 < 1, got %s and %s",
                p0,
                p1);
        int up = unitsOf(p1.dividedBy(p0));
        checkArgument(up > 0, "the rates %s and %s are too close; choose p1 at least 4.5 percent above p0", p0, p1);
        return new Cusum(up, unitsOf(p1.complement().dividedBy(p0.complement())), thresholdBits);
    }

    /** floor(16 log2(ratio)), as the binary exponent of ratio^16. */
    private static int unitsOf(Rational ratio) {
        BigInteger above = ratio.numerator().pow(UNITS_PER_BIT);
        BigInteger below = ratio.denominator().pow(UNITS_PER_BIT);
        int exponent = above.bitLength() - below.bitLength();
        boolean isReached =
                above.shiftLeft(Math.max(0, -exponent)).compareTo(below.shiftLeft(Math.max(0, exponent))) >= 0;
        return isReached ? exponent : exponent - 1;
    }

    /** The score after one more observation, from 0 to {@link #scoreMax()}. */
    public int next(int score, boolean bad) {
        return (int) Math.max(0, Math.min(scoreMax(), (long) score + (bad ? up : down)));
    }

    /** Whether the score has reached {@link #alarmScore()}. */
    public boolean isAlarm(int score) {
        return score >= alarmScore();
    }

    /** The lowest score that is an alarm. */
    public int alarmScore() {
        return UNITS_PER_BIT * thresholdBits;
    }

    /** Scores stop at twice the alarm score, so that a long fault is forgotten after a bounded number of good observations. */
    public int scoreMax() {
        return 2 * alarmScore();
    }

    /**
     * An upper bound on the probability of a false alarm, from 0 to 1, for display. Replicated state must not depend on
     * it.
     *
     * @param observations how many the subject has had; not negative
     * @throws IllegalArgumentException if the number is negative
     */
    public double falseAlarmBound(long observations) {
        checkArgument(observations >= 0, "expected at least 0 observations, got %s", observations);
        return Math.min(1, Math.scalb((double) observations, -thresholdBits));
    }
}
