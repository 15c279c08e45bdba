package org.kingcobra.fusion;

/**
 * What one sensor reported in one round. Only a {@link Reading} contributes an interval. Every other kind of report
 * counts as one of the tolerated sensor faults, whose number is tau.
 */
public sealed interface SensorReport {
    /** Calls the one method of {@code cases} that fits this value, and returns its result. */
    <R> R match(Cases<R> cases);

    /**
     * The report of the interval {@code [lo, hi]}, in whole units of the channel.
     *
     * @throws IllegalArgumentException if it is not a legal {@link Interval}
     */
    static SensorReport reading(long lo, long hi) {
        return new Reading(new Interval(lo, hi));
    }

    /** The report of a sensor that sent nothing. */
    static SensorReport missing() {
        return Missing.INSTANCE;
    }

    /** The report of a sensor that signed two different readings for the round. */
    static SensorReport equivocator() {
        return Equivocator.INSTANCE;
    }

    /** The report of a sensor whose signed reading breaks the channel's rules. */
    static SensorReport violator() {
        return Violator.INSTANCE;
    }

    /** One branch for each kind of report. */
    interface Cases<R> {
        R reading(Interval interval);

        R missing();

        R equivocator();

        R violator();
    }

    /** A well-formed interval. */
    record Reading(Interval interval) implements SensorReport {
        @Override
        public <R> R match(Cases<R> cases) {
            return cases.reading(interval);
        }
    }

    /** The sensor did not report. That is never a reason to accuse it. */
    enum Missing implements SensorReport {
        INSTANCE;

        @Override
        public <R> R match(Cases<R> cases) {
            return cases.missing();
        }
    }

    /** The sensor signed two different readings for the round. */
    enum Equivocator implements SensorReport {
        INSTANCE;

        @Override
        public <R> R match(Cases<R> cases) {
            return cases.equivocator();
        }
    }

    /** The sensor signed a reading that breaks the channel's rules. */
    enum Violator implements SensorReport {
        INSTANCE;

        @Override
        public <R> R match(Cases<R> cases) {
            return cases.violator();
        }
    }
}
