package org.kingcobra.cli.fuse;

import static java.util.Objects.requireNonNullElse;

import java.time.DateTimeException;
import java.time.Instant;
import java.time.LocalDate;
import java.time.LocalTime;
import java.time.ZoneOffset;
import java.util.List;
import java.util.Locale;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.concurrent.TimeUnit;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * How a column writes its times: ISO 8601, dates with points or slashes, or the time since 1970 in seconds, thousandths,
 * millionths or billionths.
 *
 * @param isMonthFirst whether 10/5/2025 is in October
 * @param zone of the first time; empty where times have none, which are then read as if clocks showed UTC
 * @param hasDate whether the first time has a date
 * @param hasClock whether the first time has hours
 */
record TimeText(boolean isMonthFirst, Optional<ZoneOffset> zone, boolean hasDate, boolean hasClock) {
    private static final String YEAR_FIRST = "(\\d{4})([-/.])(\\d{1,2})\\2(\\d{1,2})";
    private static final String YEAR_LAST = "(\\d{1,2})([-/.])(\\d{1,2})\\6(\\d{4}|\\d{2})";
    private static final String CLOCK =
            "(\\d{1,2}):(\\d{2})(?::(\\d{2})(?:[.,](\\d{1,9})\\d*)?)?(?:\\s*([AaPp])\\.?[Mm]\\.?)?";
    private static final String ZONE = "\\s*([Zz]|UTC|GMT|[+-]\\d{2}(?::?\\d{2})?)";
    private static final Pattern TIME = Pattern.compile(
            "(?:" + YEAR_FIRST + "|" + YEAR_LAST + ")?(?:(?:^|[Tt]|,?\\s+)" + CLOCK + "(?:" + ZONE + ")?)?");
    private static final Pattern SINCE_1970 = Pattern.compile("([1-4]\\d{9}(?:\\d{3}){0,3})(?:\\.(\\d{1,9})\\d*)?");

    private static final int NANO_DIGITS = 9;
    private static final int SINCE_1970_DIGITS = 19;
    private static final int HOURS_OF_HALF_DAY = 12;
    private static final int CENTURY = 2_000;
    private static final long SECOND_NANOS = TimeUnit.SECONDS.toNanos(1);

    /** A time and how it was written. */
    private record Moment(long nanos, TimeText text) {}

    /** How at least nine of ten cells write times; empty if they do not. */
    static Optional<TimeText> of(List<String> cells) {
        List<String> given = cells.stream().filter(cell -> !cell.isEmpty()).toList();
        // who writes AM and PM writes the month first
        boolean isHalfDays =
                given.stream().anyMatch(cell -> cell.toLowerCase(Locale.ROOT).endsWith("m"));
        for (boolean isMonthFirst : new boolean[] {isHalfDays, !isHalfDays}) {
            Optional<TimeText> format = given.stream()
                    .flatMap(cell -> moment(cell, isMonthFirst).stream())
                    .findFirst()
                    .map(Moment::text);
            long fitting = given.stream()
                    .filter(cell ->
                            format.isPresent() && format.get().parse(cell).isPresent())
                    .count();
            if (format.isPresent() && 10 * fitting >= 9L * given.size()) {
                return format;
            }
        }
        return Optional.empty();
    }

    /** Nanoseconds since 1970; empty for what is no time, has a zone where the first had none, or none where it had one. */
    OptionalLong parse(String text) {
        Optional<Moment> moment = moment(text, isMonthFirst);
        return moment.isPresent() && moment.get().text().zone().isPresent() == zone.isPresent()
                ? OptionalLong.of(moment.get().nanos())
                : OptionalLong.empty();
    }

    private static Optional<Moment> moment(String text, boolean isMonthFirst) {
        try {
            Matcher since = SINCE_1970.matcher(text);
            if (since.matches()) {
                String digits = since.group(1) + requireNonNullElse(since.group(2), "") + "0".repeat(NANO_DIGITS);
                return Optional.of(new Moment(
                        Long.parseLong(digits.substring(0, SINCE_1970_DIGITS)),
                        new TimeText(isMonthFirst, Optional.of(ZoneOffset.UTC), true, true)));
            }
            Matcher time = TIME.matcher(text);
            return text.isEmpty() || !time.matches() ? Optional.empty() : Optional.of(moment(time, isMonthFirst));
        } catch (DateTimeException | ArithmeticException e) {
            return Optional.empty(); // the 31st of February, or the year 9999
        }
    }

    private static Moment moment(Matcher time, boolean isMonthFirst) {
        boolean hasDate = time.group(1) != null || time.group(5) != null;
        boolean hasClock = time.group(9) != null;
        Optional<ZoneOffset> zone = Optional.ofNullable(time.group(14))
                .map(offset ->
                        offset.startsWith("+") || offset.startsWith("-") ? ZoneOffset.of(offset) : ZoneOffset.UTC);
        long seconds = (hasDate ? date(time, isMonthFirst).toEpochDay() * TimeUnit.DAYS.toSeconds(1) : 0)
                - zone.map(ZoneOffset::getTotalSeconds).orElse(0);
        return new Moment(
                Math.addExact(
                        Math.multiplyExact(seconds, SECOND_NANOS),
                        hasClock ? clock(time).toNanoOfDay() : 0),
                new TimeText(isMonthFirst, zone, hasDate, hasClock));
    }

    private static LocalDate date(Matcher time, boolean isMonthFirst) {
        if (time.group(1) != null) {
            return LocalDate.of(number(time, 1), number(time, 3), number(time, 4));
        }
        int year = number(time, 8) + (time.group(8).length() == 2 ? CENTURY : 0);
        boolean isAmerican = isMonthFirst && !time.group(6).equals(".");
        return LocalDate.of(year, number(time, isAmerican ? 5 : 7), number(time, isAmerican ? 7 : 5));
    }

    private static LocalTime clock(Matcher time) {
        int hour = number(time, 9);
        String half = time.group(13);
        if (half != null) {
            hour = hour % HOURS_OF_HALF_DAY + (half.equalsIgnoreCase("p") ? HOURS_OF_HALF_DAY : 0);
        }
        String fraction = requireNonNullElse(time.group(12), "") + "0".repeat(NANO_DIGITS);
        return LocalTime.of(
                hour,
                number(time, 10),
                time.group(11) == null ? 0 : number(time, 11),
                Integer.parseInt(fraction.substring(0, NANO_DIGITS)));
    }

    private static int number(Matcher time, int group) {
        return Integer.parseInt(time.group(group));
    }

    /** The start of the interval of {@code length} nanoseconds in which a time falls; days begin at midnight of {@link #zone()}. */
    long start(long nanos, long length) {
        long shift = offset().getTotalSeconds() * SECOND_NANOS;
        return Math.floorDiv(nanos + shift, length) * length - shift;
    }

    /** In ISO 8601, with a zone where the column has one. */
    String format(long nanos) {
        var time = Instant.ofEpochSecond(0, nanos).atOffset(offset());
        return zone.isPresent() ? time.toString() : time.toLocalDateTime().toString();
    }

    private ZoneOffset offset() {
        return zone.orElse(ZoneOffset.UTC);
    }
}
