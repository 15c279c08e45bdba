package org.kingcobra.bft.internal.util;

import java.time.Duration;
import java.time.Instant;
import java.util.concurrent.TimeUnit;

/** Converts the instants of the API to the microseconds since 1970 that the protocol uses. */
public final class EpochMicros {
    private EpochMicros() {}

    /** Returns the instant in microseconds since 1970, saturating at the limits of {@code long}. */
    public static long of(Instant time) {
        return TimeUnit.MICROSECONDS.convert(Duration.ofSeconds(time.getEpochSecond(), time.getNano()));
    }
}
