package org.kingcobra.sim.fault;

import static com.google.common.base.Preconditions.checkArgument;

/** A span of virtual time, in microseconds. Its end is exclusive. */
public record TimeSpan(long fromMicros, long untilMicros) {
    /** A time after the end of every run: 35 years. */
    public static final long EVER_MICROS = 1L << 50;

    /**
     * Checks the values.
     *
     * @throws IllegalArgumentException unless both times are from 0 to {@link #EVER_MICROS}, and the end is not before
     *     the start
     */
    public TimeSpan {
        checkArgument(
                fromMicros >= 0 && fromMicros <= untilMicros && untilMicros <= EVER_MICROS,
                "expected a window within 0 and %s us, got %s to %s",
                EVER_MICROS,
                fromMicros,
                untilMicros);
    }

    /** The whole run, also after the faults have ended. */
    public static TimeSpan ever() {
        return new TimeSpan(0, EVER_MICROS);
    }

    /** Whether the time is at or after the start, and before the end. */
    public boolean contains(long atMicros) {
        return atMicros >= fromMicros && atMicros < untilMicros;
    }

    public long lengthMicros() {
        return untilMicros - fromMicros;
    }

    /** As in a plan's text form: {@code 1500-9000} or {@code 1500-ever}. */
    @Override
    public String toString() {
        return fromMicros + "-" + (untilMicros == EVER_MICROS ? "ever" : Long.toString(untilMicros));
    }
}
