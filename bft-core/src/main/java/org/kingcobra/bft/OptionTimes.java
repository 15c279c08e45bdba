package org.kingcobra.bft;

import static com.google.common.base.Preconditions.checkArgument;

import java.time.Duration;
import java.time.temporal.ChronoUnit;
import java.util.concurrent.TimeUnit;

/** Validates the durations that the option classes accept. */
final class OptionTimes {
    /** Every accepted duration fits into an {@code int} of milliseconds. */
    private static final Duration MAX = Duration.ofDays(24);

    private OptionTimes() {}

    static Duration wholeMillis(Duration value, int minMillis, String subject) {
        return checked(value, minMillis, subject).truncatedTo(ChronoUnit.MILLIS);
    }

    static Duration checked(Duration value, int minMillis, String subject) {
        checkArgument(
                !value.isNegative() && TimeUnit.MILLISECONDS.convert(value) >= minMillis,
                "expected %s of at least %s ms, got %s ms",
                subject,
                minMillis,
                TimeUnit.MILLISECONDS.convert(value));
        checkArgument(
                value.compareTo(MAX) <= 0, "expected %s of at most %s days, got %s", subject, MAX.toDays(), value);
        return value;
    }
}
