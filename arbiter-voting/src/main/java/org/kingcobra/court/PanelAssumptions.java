package org.kingcobra.court;

import static com.google.common.base.Preconditions.checkArgument;

import com.google.common.math.BigIntegerMath;
import java.math.BigInteger;
import org.apiguardian.api.API;
import org.kingcobra.bft.math.Rational;

/**
 * The assumptions from which the court computes the probability that a panel reaches a wrong verdict.
 *
 * <p>In this model, corrupt arbiters always vote wrongly, while honest arbiters always vote and make independent
 * mistakes. Real judges tend to fail on the same cases, so the true error rate can be several times higher.
 *
 * @param corruptPermille the share of the whole roll that is corrupt, in thousandths, below 500. The resulting count is
 *     rounded down. It does not fall when some arbiters cannot sit on a panel
 * @param honestErrorPermille the probability that an honest vote is wrong, in thousandths, below 500
 */
@API(status = API.Status.STABLE)
public record PanelAssumptions(int corruptPermille, int honestErrorPermille) {
    /** A quarter of the roll is corrupt, and 5 % of the honest votes are wrong. */
    public static final PanelAssumptions DEFAULT = new PanelAssumptions(250, 50);

    private static final int MILLE = 1_000;
    private static final Rational APPEAL_ERROR_MAX = Rational.perMille(1);

    /** The search for the size of an appeal ends here, which bounds its time. */
    private static final int APPEAL_SEATS_MAX = 151;

    /**
     * Checks the values.
     *
     * @param corruptPermille the corrupt share of the arbiters, in thousandths
     * @param honestErrorPermille the wrong share of honest votes, in thousandths
     * @throws IllegalArgumentException unless both shares are from 0 to 499
     */
    public PanelAssumptions {
        checkArgument(
                corruptPermille >= 0
                        && corruptPermille < MILLE / 2
                        && honestErrorPermille >= 0
                        && honestErrorPermille < MILLE / 2,
                "expected shares of 0 to 499 in a thousand, got %s and %s",
                corruptPermille,
                honestErrorPermille);
    }

    /**
     * The {@linkplain #error(int, int, int) error} of a panel if the whole roll is eligible.
     *
     * @param rollSize the number of enrolled arbiters
     * @param seats the size of the panel
     * @return a probability from 0 to 1
     * @throws IllegalArgumentException unless the seats are from 0 to the size of the roll
     */
    @API(status = API.Status.EXPERIMENTAL)
    public Rational error(int rollSize, int seats) {
        return error(rollSize, corrupt(rollSize), seats);
    }

    /**
     * The exact probability that a majority of the seats votes wrongly. The corrupt seats are hypergeometric, and the
     * wrong honest votes are binomial.
     *
     * @param rollSize the number of eligible arbiters
     * @param corrupt how many of them are corrupt, such as {@link Panel#corruptMax}
     * @param seats the size of the panel
     * @return a probability from 0 to 1
     * @throws IllegalArgumentException unless the corrupt arbiters and the seats are each from 0 to {@code rollSize}
     */
    @API(status = API.Status.EXPERIMENTAL)
    public Rational error(int rollSize, int corrupt, int seats) {
        checkArgument(seats >= 0 && seats <= rollSize, "expected 0 to %s seats, got %s", rollSize, seats);
        checkArgument(
                corrupt >= 0 && corrupt <= rollSize, "expected 0 to %s corrupt arbiters, got %s", rollSize, corrupt);
        int majority = seats / 2 + 1;
        BigInteger sum = BigInteger.ZERO;
        for (int k = Math.max(0, seats - (rollSize - corrupt)); k <= Math.min(seats, corrupt); k++) {
            sum = sum.add(BigIntegerMath.binomial(corrupt, k)
                    .multiply(BigIntegerMath.binomial(rollSize - corrupt, seats - k))
                    .multiply(weightOfAtLeast(majority - k, seats - k))
                    .multiply(BigInteger.valueOf(MILLE).pow(k)));
        }
        return new Rational(
                sum,
                BigIntegerMath.binomial(rollSize, seats)
                        .multiply(BigInteger.valueOf(MILLE).pow(seats)));
    }

    int corrupt(int rollSize) {
        return rollSize * corruptPermille / MILLE;
    }

    /** The probability of at least this many wrong honest votes, times 1,000 to the power of the honest votes. */
    private BigInteger weightOfAtLeast(int wrong, int honest) {
        BigInteger sum = BigInteger.ZERO;
        BigInteger term = BigInteger.valueOf(MILLE - honestErrorPermille).pow(honest);
        for (int count = 0; count <= honest; count++) {
            sum = count >= wrong ? sum.add(term) : sum;
            term = term.multiply(BigInteger.valueOf((long) honestErrorPermille * (honest - count)))
                    .divide(BigInteger.valueOf((MILLE - honestErrorPermille) * (count + 1L)));
        }
        return sum;
    }

    /**
     * The least odd number of seats with an error of at most 0.1 %. It is the whole roll if none up to 151 will do.
     *
     * @param rollSize the number of enrolled arbiters
     * @return the size of an appeal panel if all of them are eligible
     */
    public int appealSeats(int rollSize) {
        return appealSeats(rollSize, corrupt(rollSize));
    }

    int appealSeats(int rollSize, int corrupt) {
        for (int seats = 1; seats <= Math.min(rollSize, APPEAL_SEATS_MAX); seats += 2) {
            if (error(rollSize, corrupt, seats).compareTo(APPEAL_ERROR_MAX) <= 0) {
                return seats;
            }
        }
        return rollSize;
    }

    @Override
    public String toString() {
        return "at most " + Verdict.percent(corruptPermille * 1_000L)
                + " of the roll are corrupt, and honest arbiters err independently in "
                + Verdict.percent(honestErrorPermille * 1_000L) + " of their votes";
    }
}
