package org.kingcobra.cli;

import java.math.BigDecimal;
import java.time.Duration;
import java.util.Optional;
import java.util.concurrent.TimeUnit;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/** Reads the durations in options, such as {@code 500ms}, {@code 30s}, {@code 5m}, {@code 1.5h} and {@code 90d}. */
public final class DurationText {
    private static final Pattern DURATION = Pattern.compile("(\\d{1,9}(?:\\.\\d{1,9})?)(ms|s|m|h|d)");

    private DurationText() {}

    /** Empty for any other text, and for a duration that is no whole number of milliseconds. */
    public static Optional<Duration> parse(String text) {
        Matcher parts = DURATION.matcher(text);
        if (!parts.matches()) {
            return Optional.empty();
        }
        TimeUnit unit = switch (parts.group(2)) {
            case "ms" -> TimeUnit.MILLISECONDS;
            case "s" -> TimeUnit.SECONDS;
            case "m" -> TimeUnit.MINUTES;
            case "h" -> TimeUnit.HOURS;
            default -> TimeUnit.DAYS;
        };
        return Optional.of(new BigDecimal(parts.group(1)).multiply(BigDecimal.valueOf(unit.toMillis(1))))
                .filter(millis -> millis.stripTrailingZeros().scale() <= 0)
                .map(millis -> Duration.ofMillis(millis.longValueExact()));
    }
}
