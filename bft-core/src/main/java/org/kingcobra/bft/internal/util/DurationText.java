package org.kingcobra.bft.internal.util;

import com.google.common.collect.ImmutableMap;
import com.google.common.math.LongMath;
import java.time.Duration;
import java.util.Optional;
import java.util.concurrent.TimeUnit;

/** Reads the durations in options and settings, such as {@code 500ms}, {@code 30s}, {@code 5m}, {@code 1.5h} and {@code 90d}. */
public final class DurationText {
    private static final int DIGITS_MAX = 9;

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
        // Commands read settings, so this uses neither a regular expression nor a BigDecimal.
        int point = endOfDigits(text, 0);
        boolean hasFraction = text.startsWith(".", point);
        int end = hasFraction ? endOfDigits(text, point + 1) : point;
        TimeUnit unit = UNITS.get(text.substring(end));
        if (unit == null || point == 0 || end == point + 1) {
            return Optional.empty();
        }
        long scale = hasFraction ? LongMath.pow(10, end - point - 1) : 1;
        long scaledMillis = hasFraction ? unit.toMillis(Long.parseLong(text, point + 1, end, 10)) : 0;
        return scaledMillis % scale == 0
                ? Optional.of(
                        Duration.ofMillis(unit.toMillis(Long.parseLong(text, 0, point, 10)) + scaledMillis / scale))
                : Optional.empty();
    }

    private static int endOfDigits(String text, int start) {
        int end = start;
        while (end < Math.min(text.length(), start + DIGITS_MAX)
                && text.charAt(end) >= '0'
                && text.charAt(end) <= '9') {
            end++;
        }
        return end;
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
