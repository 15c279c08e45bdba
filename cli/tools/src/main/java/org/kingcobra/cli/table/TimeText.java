package org.kingcobra.cli.table;

import static java.util.Objects.requireNonNullElse;

import java.time.DateTimeException;
import java.time.Instant;
import java.time.LocalDate;
import java.time.LocalTime;
import java.time.ZoneOffset;
import java.util.HashSet;
import java.util.List;
import java.util.Locale;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.Set;
import java.util.concurrent.TimeUnit;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.kingcobra.cli.UsageException;

/**
 * How a column writes its times: ISO 8601, dates with points, slashes or English months, or the time since 1970 in
 * seconds, thousandths, millionths or billionths.
 *
 * @param order how 10/5/2025 is read
 * @param isOrderGuessed whether the cells leave that order ambiguous
 * @param zone of the first time; empty where times have none, which are then read as if clocks showed UTC
 * @param hasDate whether the first time has a date
 * @param hasClock whether the first time has hours
 */
public record TimeText(
        DateOrder order, boolean isOrderGuessed, Optional<ZoneOffset> zone, boolean hasDate, boolean hasClock) {
    /** The order of day, month and year in a date that does not begin with four digits. */
    public enum DateOrder {
        DMY,
        MDY,
        YMD
    }

    private static final String YEAR_FIRST = "(\\d{4})([-/.])(\\d{1,2})\\2(\\d{1,2})";
    private static final String YEAR_LAST = "(\\d{1,2})([-/.])(\\d{1,2})\\6(\\d{4}|\\d{2})";
    private static final String CLOCK =
            "(\\d{1,2}):(\\d{2})(?::(\\d{2})(?:[.,](\\d{1,9})\\d*)?)?(?:\\h*([AaPp])\\.?[Mm]\\.?)?";
    private static final String ZONE =
            "\\s*([Zz]|\\+?UTC|GMT|(?:UTC|GMT)?[+-]\\d{2}(?::?\\d{2})?)(?: UTC|\\[[\\w/+-]+])?";
    private static final Pattern TIME = Pattern.compile(
            "(?:" + YEAR_FIRST + "|" + YEAR_LAST + ")?(?:(?:^|[Tt]|,?\\s+)" + CLOCK + "(?:" + ZONE + ")?)?");
    private static final Pattern SINCE_1970 = Pattern.compile("([1-4]\\d{9}(?:\\d{3}){0,3})(?:\\.(\\d{1,9})\\d*)?");
    private static final Pattern OPEN_ORDER = Pattern.compile("(\\d{1,2})[-/]\\d{1,2}[-/](\\d{4}|\\d{2})\\b");
    private static final List<String> MONTHS =
            List.of("jan", "feb", "mar", "apr", "may", "jun", "jul", "aug", "sep", "oct", "nov", "dec");
    private static final Pattern NAMED_MONTH = Pattern.compile(
            "(?:(\\d{1,2})[ -]([A-Za-z]{3})[a-z]*|([A-Za-z]{3})[a-z]*[ -](\\d{1,2})),?[ -](\\d{4}|\\d{2})\\b(?!:)");

    private static final int NANO_DIGITS = 9;
    private static final int SINCE_1970_DIGITS = 19;
    private static final int HOURS_OF_HALF_DAY = 12;
    private static final long SECOND_NANOS = TimeUnit.SECONDS.toNanos(1);

    /** A year of two digits is in the last century from here on, as in POSIX. */
    private static final int PIVOT_YEAR = 69;

    /** A time and how it was written. */
    private record Moment(Instant instant, Optional<ZoneOffset> zone, boolean hasDate, boolean hasClock) {}

    /** How most cells write times; empty if they do not. */
    public static Optional<TimeText> of(List<String> cells) {
        List<String> open = cells.stream().filter(TimeText::hasOpenOrder).toList();
        long dayFirst =
                open.stream().filter(cell -> fitsOnly(cell, DateOrder.DMY)).count();
        long monthFirst =
                open.stream().filter(cell -> fitsOnly(cell, DateOrder.MDY)).count();
        boolean isHalfDays =
                open.stream().anyMatch(cell -> cell.toLowerCase(Locale.ROOT).endsWith("m"));
        boolean isMonthFirst = monthFirst == dayFirst ? isHalfDays : monthFirst > dayFirst;
        boolean isGuessed = !open.isEmpty() && ((dayFirst > 0) == (monthFirst > 0) || mayBeginWithYear(open));
        return of(cells, isMonthFirst ? DateOrder.MDY : DateOrder.DMY, isGuessed);
    }

    static Optional<TimeText> of(List<String> cells, DateOrder order, boolean isGuessed) {
        List<String> given =
                cells.stream().filter(cell -> !NumberText.isMissing(cell)).toList();
        List<Moment> fitting =
                given.stream().flatMap(cell -> moment(cell, order).stream()).toList();
        return fitting.stream()
                .findFirst()
                .filter(first -> 2L * fitting.size() > given.size())
                .map(first -> new TimeText(order, isGuessed, first.zone(), first.hasDate(), first.hasClock()));
    }

    static boolean hasOpenOrder(String cell) {
        return OPEN_ORDER.matcher(cell).lookingAt();
    }

    /** Whether the cell is a date in this order, and none with day and month swapped. */
    static boolean fitsOnly(String cell, DateOrder order) {
        return moment(cell, order).isPresent()
                && moment(cell, order == DateOrder.DMY ? DateOrder.MDY : DateOrder.DMY)
                        .isEmpty();
    }

    /** In 25/03/01, 25/03/02 the last number changes more often than the first, as days do. */
    static boolean mayBeginWithYear(List<String> cells) {
        Set<String> firsts = new HashSet<>();
        Set<String> lasts = new HashSet<>();
        for (String cell : cells) {
            Matcher date = OPEN_ORDER.matcher(cell);
            if (date.lookingAt() && date.group(2).length() == 2) {
                firsts.add(date.group(1));
                lasts.add(date.group(2));
            }
        }
        return lasts.size() > firsts.size();
    }

    /** The moment of any time in this order of dates, with a zone or without. */
    public Optional<Instant> instant(String text) {
        return moment(text, order).map(Moment::instant);
    }

    /**
     * Nanoseconds since 1970. The result is empty if the text is not a time, or differs from the first time in having a
     * zone.
     */
    public OptionalLong parse(String text) {
        Optional<Moment> moment = moment(text, order);
        if (moment.isEmpty() || moment.get().zone().isPresent() != zone.isPresent()) {
            return OptionalLong.empty();
        }
        Instant instant = moment.get().instant();
        return Math.abs(instant.getEpochSecond()) < Long.MAX_VALUE / SECOND_NANOS
                ? OptionalLong.of(instant.getEpochSecond() * SECOND_NANOS + instant.getNano())
                : OptionalLong.empty();
    }

    private static Optional<Moment> moment(String text, DateOrder order) {
        try {
            Matcher since = SINCE_1970.matcher(text);
            if (since.matches()) {
                String digits = since.group(1) + requireNonNullElse(since.group(2), "") + "0".repeat(NANO_DIGITS);
                Instant instant = Instant.ofEpochSecond(0, Long.parseLong(digits.substring(0, SINCE_1970_DIGITS)));
                return Optional.of(new Moment(instant, Optional.of(ZoneOffset.UTC), true, true));
            }
            Matcher time = TIME.matcher(text);
            boolean isTime = !text.isEmpty()
                    && (time.matches() || time.reset(withNumberedMonth(text)).matches());
            return isTime ? Optional.of(moment(time, order)) : Optional.empty();
        } catch (DateTimeException e) {
            return Optional.empty(); // the 31st of February
        }
    }

    /** Turns 5 Oct 2025 and Oct 5, 2025 into 2025-10-5. */
    private static String withNumberedMonth(String text) {
        Matcher date = NAMED_MONTH.matcher(text);
        if (!date.lookingAt()) {
            return text;
        }
        String month = requireNonNullElse(date.group(2), date.group(3)).toLowerCase(Locale.ROOT);
        return year(date.group(5)) + "-" + (MONTHS.indexOf(month) + 1) + "-"
                + requireNonNullElse(date.group(1), date.group(4)) + text.substring(date.end());
    }

    private static Moment moment(Matcher time, DateOrder order) {
        boolean hasDate = time.group(1) != null || time.group(5) != null;
        boolean hasClock = time.group(9) != null;
        Optional<ZoneOffset> zone = Optional.ofNullable(time.group(14))
                .map(name -> name.replace("UTC", "").replace("GMT", ""))
                .map(offset -> offset.length() > 1 ? ZoneOffset.of(offset) : ZoneOffset.UTC);
        Instant instant = (hasDate ? date(time, order) : LocalDate.EPOCH)
                .atTime(hasClock ? clock(time) : LocalTime.MIDNIGHT)
                .toInstant(zone.orElse(ZoneOffset.UTC));
        return new Moment(instant, zone, hasDate, hasClock);
    }

    private static LocalDate date(Matcher time, DateOrder order) {
        if (time.group(1) != null) {
            return LocalDate.of(number(time, 1), number(time, 3), number(time, 4));
        }
        if (order == DateOrder.YMD) {
            return LocalDate.of(year(time.group(5)), number(time, 7), number(time, 8));
        }
        boolean isAmerican = order == DateOrder.MDY;
        return LocalDate.of(year(time.group(8)), number(time, isAmerican ? 5 : 7), number(time, isAmerican ? 7 : 5));
    }

    private static int year(String digits) {
        int year = Integer.parseInt(digits);
        return digits.length() > 2 ? year : year + (year < PIVOT_YEAR ? 2_000 : 1_900);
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
    public long start(long nanos, long length) {
        long shift = offset().getTotalSeconds() * SECOND_NANOS;
        return Math.floorDiv(nanos + shift, length) * length - shift;
    }

    /** In ISO 8601, with a zone where the column has one. */
    public String format(long nanos) {
        var time = Instant.ofEpochSecond(0, nanos).atOffset(offset());
        return zone.isPresent() ? time.toString() : time.toLocalDateTime().toString();
    }

    /** Refuses dates whose order is a guess. Call it where the order changes the answer. */
    public void checkOrder(String columns) throws UsageException {
        if (isOrderGuessed) {
            throw new UsageException("the dates in " + columns
                    + " do not show which number is the day: give --date-order dmy, mdy or ymd");
        }
    }

    private ZoneOffset offset() {
        return zone.orElse(ZoneOffset.UTC);
    }
}
