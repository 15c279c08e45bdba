package org.kingcobra.fusion.service;

import java.time.Instant;
import java.util.Optional;
import org.kingcobra.fusion.Drift;

/**
 * The accumulated statistics of one sensor in one channel. Each count is maintained independently.
 *
 * @param lastCompared for a sensor behind a bridge, the measurement that was scored last; repeats of it are not scored
 *     again
 * @param silentRounds how many of the newest rounds in a row had no usable reading of it, up to {@value #SILENT_ROUNDS}
 */
public record SensorRecord(
        Counts counts, ContractScore contract, Drift drift, Optional<Measurement> lastCompared, int silentRounds) {
    /** A sensor is silent if so many rounds in a row have closed without it. */
    public static final int SILENT_ROUNDS = 5;

    /**
     * Identifies a measurement. It includes the value, so a bridge cannot pass a new value off as a held one.
     *
     * @param lo the lower end of its interval, in whole units of the channel
     */
    public record Measurement(Instant time, long lo) {}

    /**
     * The counts of a sensor's rounds and offenses.
     *
     * @param compared rounds in which its reading was compared with the others
     * @param omitted rounds that closed without a reading of it
     * @param refused rounds in which its reading broke the channel's limits and did not count
     * @param broken rounds in which its reading met none of the points on which the others agree
     * @param alarms alarms that the contract test has raised
     * @param equivocations proofs that it signed another reading to a receiver than the ordered one
     * @param informationPermilleSum the sum, over all compared rounds, of the width of the agreed bounds in thousandths
     *     of the reading's width. Its average is near 0 if the sensor's intervals are too wide to be useful
     */
    public record Counts(
            long compared,
            long omitted,
            long refused,
            long broken,
            long alarms,
            long equivocations,
            long informationPermilleSum) {
        static final Counts NONE = new Counts(0, 0, 0, 0, 0, 0, 0);
        static final Counts OMITTED = new Counts(0, 1, 0, 0, 0, 0, 0);
        static final Counts REFUSED = new Counts(0, 0, 1, 0, 0, 0, 0);
        static final Counts ALARMED = new Counts(0, 0, 0, 0, 1, 0, 0);
        static final Counts EQUIVOCATED = new Counts(0, 0, 0, 0, 0, 1, 0);

        static Counts compared(boolean isBroken, long informationPermille) {
            return new Counts(1, 0, 0, isBroken ? 1 : 0, 0, 0, informationPermille);
        }

        private Counts plus(Counts more) {
            return new Counts(
                    compared + more.compared,
                    omitted + more.omitted,
                    refused + more.refused,
                    broken + more.broken,
                    alarms + more.alarms,
                    equivocations + more.equivocations,
                    Math.addExact(informationPermilleSum, more.informationPermilleSum));
        }
    }

    static final SensorRecord NEW =
            new SensorRecord(Counts.NONE, ContractScore.START, Drift.START, Optional.empty(), 0);

    SensorRecord plus(Counts more) {
        return new SensorRecord(counts.plus(more), contract, drift, lastCompared, silentRounds);
    }

    SensorRecord with(Drift next) {
        return new SensorRecord(counts, contract, next, lastCompared, silentRounds);
    }

    SensorRecord afterRound(boolean wasSilent) {
        return new SensorRecord(
                counts, contract, drift, lastCompared, wasSilent ? Math.min(silentRounds + 1, SILENT_ROUNDS) : 0);
    }

    public boolean isSilent() {
        return silentRounds == SILENT_ROUNDS;
    }

    /** A copy with the same counts, and with both tests reset. */
    SensorRecord untested() {
        return new SensorRecord(counts, ContractScore.START, Drift.START, Optional.empty(), 0);
    }
}
