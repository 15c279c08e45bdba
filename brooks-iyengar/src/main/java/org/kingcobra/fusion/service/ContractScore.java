package org.kingcobra.fusion.service;

import static com.google.common.base.Preconditions.checkArgument;

import org.apiguardian.api.API;
import org.kingcobra.bft.Statuses;
import org.kingcobra.bft.math.Cusum;
import org.kingcobra.bft.math.Rational;

/**
 * One sensor's score in a CUSUM test of its <i>contract</i>, which is the promise that its intervals contain the true
 * value.
 *
 * <p>A sensor <i>misses</i> in a round if its interval contains no point on which enough sensors agree. Four misses in
 * close succession raise an alarm, which stays active until the score returns to 0.
 *
 * <p>While at most tau sensors are faulty, an interval that contains the true value never misses. Suppose that a sensor
 * misses with a probability of at most 0.34 %, regardless of earlier rounds. The probability of a false alarm within n
 * rounds is then at most n / 2^20. Real misses are correlated, so intervals must be wide enough to cover the
 * differences between the sensors' locations. See {@code docs/internals/fusion-derivations.md#the-alarm}.
 *
 * @param score in sixteenths of a bit, from 0 to {@link Cusum#scoreMax()}
 * @param isAlarmed whether the score has reached {@link Cusum#alarmScore()} and has not been 0 since
 */
@API(status = API.Status.INTERNAL)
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
