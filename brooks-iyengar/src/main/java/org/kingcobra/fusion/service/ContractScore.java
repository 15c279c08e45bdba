package org.kingcobra.fusion.service;

import static com.google.common.base.Preconditions.checkArgument;

import org.kingcobra.bft.Statuses;
import org.kingcobra.bft.model.Cusum;
import org.kingcobra.bft.model.Rational;

/**
 * The sequential test of one sensor's contract (docs/explanation/fusion.md, section 8). A sensor misses in a round if its reading meets no
 * qualifying point. Four misses close together raise an alarm, and the alarm lasts until the score is 0 again.
 *
 * <p>While at most tau sensors are faulty, a sensor whose interval holds the truth never misses. A sensor that misses
 * with a chance of at most 0.27 %, given any history, raises an alarm within n rounds with a chance of at most n /
 * 2^20. Real misses come in runs, so the intervals must cover the differences between the sensors' locations.
 *
 * @param score in sixteenths of a bit, from 0 to {@link Cusum#scoreMax()}
 * @param isAlarmed whether the score has reached {@link Cusum#alarmScore()} and has not been 0 since
 */
public record ContractScore(int score, boolean isAlarmed) {
    /** Tests a rate of 0.27 %, which is three sigma, against one of 10 %. A miss adds 83, another round -3, and 320 is an alarm. */
    public static final Cusum TEST = Cusum.of(Rational.of(27, 10_000), Rational.of(1, 10), 20);

    /** The state before any round. */
    public static final ContractScore START = new ContractScore(0, false);

    /**
     * Checks the values.
     *
     * @throws IllegalArgumentException if the score is out of range, or does not fit {@code isAlarmed}
     */
    public ContractScore {
        checkArgument(
                isAlarmed ? score > 0 && score <= TEST.scoreMax() : score >= 0 && !TEST.isAlarm(score),
                "expected a score that fits its state, got %s %s an alarm",
                score,
                isAlarmed ? "with" : "without");
    }

    /** The state after one more round in which the sensor was compared with the others. */
    public ContractScore next(boolean isMiss) {
        int next = TEST.next(score, isMiss);
        return new ContractScore(next, TEST.isAlarm(next) || (isAlarmed && next > 0));
    }

    /** The premise of an alarm in a channel with this tau, as a clause for people. */
    public static String premise(int tau) {
        return Statuses.render(FusionReason.ALARM_PREMISE.with(tau));
    }
}
