package org.kingcobra.bft.math;

import static java.util.Objects.requireNonNull;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.util.Locale;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.aggregator.ArgumentsAccessor;
import org.junit.jupiter.params.provider.CsvSource;

/** The constants are exact, the score is a test martingale, and a Markov chain gives the documented error rates. */
class CusumTest {
    private static final Cusum SELLER = seller(20);

    @Test
    void theDocumentedRatesGiveTheDocumentedSteps() {
        assertEquals(new Cusum(58, -7, 20), SELLER);
        assertEquals(new Cusum(83, -3, 20), Cusum.of(Rational.of(27, 10_000), Rational.of(1, 10), 20));
        assertEquals(new Cusum(32, -16, 24), Cusum.of(Rational.of(1, 7), Rational.of(4, 7), 24));
    }

    @Test
    void stepsAreRoundedDownWhereADoubleCannotSeeTheDifference() {
        Rational p1 = Rational.of(4, 7).minus(Rational.of(1, Long.MAX_VALUE));
        assertEquals(new Cusum(31, -16, 24), Cusum.of(Rational.of(1, 7), p1, 24));
    }

    @Test
    void honestEvidenceDoesNotGrowInExpectation() {
        for (int low = 1; low < 95; low += 3) {
            for (int high = low + 5; high < 100; high += 2) {
                double p0 = low / 100.0;
                double p1 = high / 100.0;
                Cusum test = Cusum.of(Rational.of(low, 100), Rational.of(high, 100), 20);
                String rates = p0 + " and " + p1;
                assertTrue(p0 * factor(test.up()) + (1 - p0) * factor(test.down()) <= 1 + 1e-12, rates);
                assertTrue(factor(test.up() + 1) > p1 / p0 && factor(test.down() + 1) > (1 - p1) / (1 - p0), rates);
            }
        }
    }

    @ParameterizedTest
    @CsvSource({"12, 97.1, 99.7, 4, 1.3, 12", "16, 92.5, 99.0, 5, 0.068, 0.69", "20, 84.8, 97.5, 6, 0.0037, 0.038"})
    void aMarkovChainGivesTheTableForSellers(ArgumentsAccessor row) {
        Cusum test = seller(requireNonNull(row.getInteger(0)));
        int alwaysCheating = requireNonNull(row.getInteger(3));
        assertEquals(row.getString(1), percent("%.1f", alarmWithin(test, 0.25, 50)));
        assertEquals(row.getString(2), percent("%.1f", alarmWithin(test, 0.25, 75)));
        assertEquals(0, alarmWithin(test, 1, alwaysCheating - 1));
        assertEquals(1, alarmWithin(test, 1, alwaysCheating));
        assertEquals(row.getString(4), percent("%.2g", alarmWithin(test, 0.02, 1_000)));
        assertEquals(row.getString(5), percent("%.2g", alarmWithin(test, 0.02, 10_000)));
        assertTrue(alarmWithin(test, 0.02, 1_000) <= test.falseAlarmBound(1_000));
    }

    @Test
    void theScoreStaysBetweenZeroAndTwiceTheAlarm() {
        assertEquals(0, SELLER.next(3, false));
        assertEquals(640, SELLER.next(639, true));
        assertEquals(640, SELLER.next(Integer.MAX_VALUE, true));
        assertEquals(32, new Cusum(Integer.MAX_VALUE, -1, 1).next(32, true));
        assertFalse(SELLER.isAlarm(319));
        assertTrue(SELLER.isAlarm(320));
    }

    @Test
    void theBoundIsAProbability() {
        assertEquals(1.0 / 1024, SELLER.falseAlarmBound(1024));
        assertEquals(1, SELLER.falseAlarmBound(Long.MAX_VALUE));
    }

    @ParameterizedTest
    @CsvSource({"0, 250, 20", "250, 250, 20", "250, 20, 20", "20, 1000, 20", "500, 510, 20", "20, 250, 0"})
    void ratesThatMakeNoTestAreRefused(int p0, int p1, int bits) {
        assertThrows(
                IllegalArgumentException.class, () -> Cusum.of(Rational.perMille(p0), Rational.perMille(p1), bits));
    }

    private static Cusum seller(int bits) {
        return Cusum.of(Rational.of(1, 50), Rational.of(1, 4), bits);
    }

    private static double factor(int units) {
        return Math.pow(2, units / 16.0);
    }

    private static String percent(String format, double probability) {
        return String.format(Locale.ROOT, format, 100 * probability);
    }

    /**
     * The probability of an alarm among independent observations. The states of the chain are the scores below the
     * alarm.
     */
    private static double alarmWithin(Cusum test, double badRate, int observations) {
        double[] probabilities = new double[test.alarmScore()];
        probabilities[0] = 1;
        double alarm = 0;
        for (int observed = 0; observed < observations; observed++) {
            double[] next = new double[probabilities.length];
            for (int score = 0; score < probabilities.length; score++) {
                next[test.next(score, false)] += probabilities[score] * (1 - badRate);
                int raised = test.next(score, true);
                if (test.isAlarm(raised)) {
                    alarm += probabilities[score] * badRate;
                } else {
                    next[raised] += probabilities[score] * badRate;
                }
            }
            probabilities = next;
        }
        return alarm;
    }
}
