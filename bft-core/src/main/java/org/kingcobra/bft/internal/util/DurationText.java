package org.kingcobra.bft.internal.util;

import static java.util.Objects.requireNonNull;

import com.google.common.collect.ImmutableMap;
import java.math.BigDecimal;
import java.time.Duration;
import java.util.Optional;
import java.util.concurrent.TimeUnit;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/** Reads the durations in options and settings, such as {@code 500ms}, {@code 30s}, {@code 5m}, {@code 1.5h} and {@code 90d}. */
public final class DurationText {
    private static final Pattern DURATION = Pattern.compile("(\\d{1,9}(?:\\.\\d{1,9})?)(ms|s|m|h|d)");

    private static final ImmutableMap<String, TimeUnit> UNITS = ImmutableMap.of(
            "d",
            TimeUnit.DAYS,
            "h",
            TimeUnit.HOURS,
            "m",
            TimeUnit.MINUTES,
            "s",
            TimeUnit.SECONDS,
            "ms",
            TimeUnit.MILLISECONDS);

    private DurationText() {}

    /** Empty for any other text, and for a duration that is no whole number of milliseconds. */
    public static Optional<Duration> parse(String text) {
        Matcher parts = DURATION.matcher(text);
        if (!parts.matches()) {
            return Optional.empty();
        }
        TimeUnit unit = requireNonNull(UNITS.get(parts.group(2)));
        return Optional.of(new BigDecimal(parts.group(1)).multiply(BigDecimal.valueOf(unit.toMillis(1))))
                .filter(millis -> millis.stripTrailingZeros().scale() <= 0)
                .map(millis -> Duration.ofMillis(millis.longValueExact()));
    }

    /** Writes a whole number of milliseconds in the largest unit that divides it. */
    public static String of(Duration duration) {
        long millis = duration.toMillis();
        return UNITS.entrySet().stream()
                .filter(unit -> millis % unit.getValue().toMillis(1) == 0)
                .map(unit -> millis / unit.getValue().toMillis(1) + unit.getKey())
                .findFirst()
                .orElseThrow();
    }
}
