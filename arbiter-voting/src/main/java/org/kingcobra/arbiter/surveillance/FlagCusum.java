package org.kingcobra.arbiter.surveillance;

import static com.google.common.base.Preconditions.checkArgument;

import org.kingcobra.bft.model.Rational;

/**
 * A cumulative-sum test on flagged rounds, in whole bits. A flag multiplies the likelihood ratio by 4, and a clean round
 * halves it. If an honest member's chance of a flag is at most 1/7, given any history, that ratio is a
 * supermartingale. Ville's inequality then bounds the false alarms. Source: Page, Biometrika 41, 1954.
 *
 * @param alarmBits the score that raises an alarm, from 4 to 62
 */
public record FlagCusum(int alarmBits) {
    /** Twelve flags in a row raise an alarm. The false-alarm rate is below 6e-8 a round. */
    public static final FlagCusum USUAL = new FlagCusum(24);

    public FlagCusum {
        checkArgument(alarmBits >= 4 && alarmBits <= 62, "expected 4 to 62 bits, got %s", alarmBits);
    }

    /** The score after one more round. After an alarm, the test starts again. */
    public int next(int scoreBits, boolean flagged) {
        return Math.max(0, (isAlarm(scoreBits) ? 0 : scoreBits) + (flagged ? 2 : -1));
    }

    public boolean isAlarm(int scoreBits) {
        return scoreBits >= alarmBits;
    }

    /** A bound on the expected false alarms per round, for one honest member and one indicator. */
    public Rational falseAlarmRate() {
        return Rational.of(1, 1L << alarmBits);
    }
}
