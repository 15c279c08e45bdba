package org.kingcobra.cli.table;

import java.math.BigDecimal;
import java.time.DateTimeException;
import java.time.Instant;
import java.time.LocalDate;
import java.time.LocalTime;
import java.time.ZoneOffset;
import java.time.temporal.ChronoUnit;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.concurrent.TimeUnit;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * A time that was written in ISO 8601 or in Unix seconds.
 *
 * @param zone the offset from UTC; empty if the text has none, and is therefore read as UTC
 */
public record TimeText(Instant instant, Optional<ZoneOffset> zone) {
    /** Describes the formats in an error message. */
    public static final String EXPECTED = "a time in ISO 8601 (2026-01-31T14:00Z) or Unix seconds (1769868000)";

    private static final Pattern ISO = Pattern.compile("(\\d{4}-\\d\\d-\\d\\d)(?:[T ]([\\d:.]+)(Z|[+-][\\d:]+)?)?");

    /** The digit count excludes milliseconds, counters, and dates such as 20260131. */
    private static final Pattern UNIX_SECONDS = Pattern.compile("[1-9]\\d{8,9}(\\.\\d{1,9})?");

    /** The time; empty if the text is in another format or out of range. */
    public static Optional<TimeText> parse(String text) {
        try {
            if (UNIX_SECONDS.matcher(text).matches()) {
                long nanos = new BigDecimal(text).movePointRight(9).longValueExact();
                return Optional.of(new TimeText(Instant.ofEpochSecond(0, nanos), Optional.of(ZoneOffset.UTC)));
            }
            Matcher iso = ISO.matcher(text);
            if (!iso.matches()) {
                return Optional.empty();
            }
            Optional<ZoneOffset> zone = Optional.ofNullable(iso.group(3)).map(ZoneOffset::of);
            Instant instant = LocalDate.parse(iso.group(1))
                    .atTime(iso.group(2) == null ? LocalTime.MIDNIGHT : LocalTime.parse(iso.group(2)))
                    .toInstant(zone.orElse(ZoneOffset.UTC));
            return Optional.of(new TimeText(instant, zone));
        } catch (DateTimeException | ArithmeticException e) {
            return Optional.empty();
        }
    }

    /** Nanoseconds since 1970; empty if they do not fit a long, as after the year 2262. */
    public OptionalLong nanos() {
        try {
            return OptionalLong.of(ChronoUnit.NANOS.between(Instant.EPOCH, instant));
        } catch (ArithmeticException e) {
            return OptionalLong.empty();
        }
    }

    /** The start of the interval that contains another time. Days begin at midnight of this time's zone. */
    public long start(long otherNanos, long lengthNanos) {
        long shift = TimeUnit.SECONDS.toNanos(zone.orElse(ZoneOffset.UTC).getTotalSeconds());
        return Math.floorDiv(otherNanos + shift, lengthNanos) * lengthNanos - shift;
    }

    /** Writes another time in ISO 8601, in this time's zone if it has one. */
    public String format(long otherNanos) {
        var time = Instant.ofEpochSecond(0, otherNanos).atOffset(zone.orElse(ZoneOffset.UTC));
        return zone.isPresent() ? time.toString() : time.toLocalDateTime().toString();
    }
}
