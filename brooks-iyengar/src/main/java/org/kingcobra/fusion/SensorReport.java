package org.kingcobra.fusion;

/**
 * What one sensor reported in one round. Only a {@link Reading} contributes an interval. Every other kind of report
 * counts as one of the tolerated sensor faults, whose number is tau.
 */
public sealed interface SensorReport {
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
        return Unusable.MISSING;
    }

    /** The report of a sensor that signed two different readings for the round. */
    static SensorReport equivocator() {
        return Unusable.EQUIVOCATION;
    }

    /** The report of a sensor whose signed reading breaks the channel's rules. */
    static SensorReport violator() {
        return Unusable.PROTOCOL_VIOLATION;
    }

    /** A well-formed interval. */
    record Reading(Interval interval) implements SensorReport {}

    /** A report without a usable interval. */
    enum Unusable implements SensorReport {
        /** The sensor did not report. That is never a reason to accuse it. */
        MISSING,
        /** The sensor signed two different readings for the round. */
        EQUIVOCATION,
        /** The sensor signed a reading that breaks the channel's rules. */
        PROTOCOL_VIOLATION
    }
}
