package org.kingcobra.bft.service;

import static com.google.common.base.Preconditions.checkArgument;
import static java.util.Objects.requireNonNull;

import com.google.common.base.Splitter;
import java.time.DayOfWeek;
import java.time.Duration;
import java.time.Instant;
import java.time.LocalDate;
import java.time.LocalDateTime;
import java.time.Month;
import java.time.OffsetDateTime;
import java.time.ZoneOffset;
import java.time.temporal.TemporalAdjusters;
import java.time.zone.ZoneOffsetTransition;
import java.time.zone.ZoneOffsetTransitionRule;
import java.time.zone.ZoneRules;
import java.util.Iterator;
import java.util.List;
import java.util.Locale;
import java.util.Objects;
import java.util.TreeMap;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * The rules of a {@link ServiceZone}: POSIX TZ strings with the extended hours of RFC 8536, section 3.3.1, and the instants at which
 * one replaces another. Replicas must accept the same texts on every JDK, so patterns decide that. Only {@link #format} uses the
 * JDK's time zone database.
 */
final class PosixZoneRules {
    private static final String NAME = "(?:[A-Za-z]{3,}|<[-+A-Za-z0-9]+>)";
    private static final String TIME = "([-+]?\\d{1,3}(?::[0-5]\\d){0,2})";
    private static final String CHANGE = ",M(1[0-2]|[1-9])\\.([1-5])\\.([0-6])(?:/" + TIME + ")?";
    private static final Pattern ERA =
            Pattern.compile(NAME + TIME + "(?:" + NAME + TIME + "?" + CHANGE + CHANGE + ")?");
    private static final Pattern INSTANT = Pattern.compile("\\d{4}-\\d\\d-\\d\\dT\\d\\d:\\d\\d:\\d\\dZ");
    private static final int START_GROUP = 3;
    private static final int END_GROUP = 7;
    private static final int LAST_WEEK = 5;
    private static final int WEEK_DAYS = 7;
    private static final int HOUR_SECONDS = 3_600;
    private static final int DAY_SECONDS = 24 * HOUR_SECONDS;

    /** A yearly change of the offset, at so many seconds after the local midnight of a weekday. */
    private record Change(int month, int week, DayOfWeek day, int seconds, ZoneOffset before, ZoneOffset after) {
        static Change of(Matcher era, int group, ZoneOffset before, ZoneOffset after) {
            return new Change(
                    Integer.parseInt(era.group(group)),
                    Integer.parseInt(era.group(group + 1)),
                    DayOfWeek.SUNDAY.plus(Integer.parseInt(era.group(group + 2))),
                    parseSeconds(Objects.requireNonNullElse(era.group(group + 3), "2")),
                    before,
                    after);
        }

        Instant in(int year) {
            return LocalDate.of(year, month, 1)
                    .with(TemporalAdjusters.dayOfWeekInMonth(week == LAST_WEEK ? -1 : week, day))
                    .atStartOfDay()
                    .toInstant(before)
                    .plusSeconds(seconds);
        }
    }

    /** One TZ string. It has no change or two. */
    private record Era(ZoneOffset standard, List<Change> changes) {}

    private final TreeMap<Instant, Era> erasByStart = new TreeMap<>();

    private PosixZoneRules() {}

    static PosixZoneRules parse(String text) {
        Iterator<String> parts = Splitter.on(';').split(text).iterator();
        PosixZoneRules rules = new PosixZoneRules();
        rules.erasByStart.put(Instant.MIN, parseEra(parts.next()));
        while (parts.hasNext()) {
            String start = parts.next();
            checkArgument(
                    INSTANT.matcher(start).matches() && parts.hasNext(),
                    "expected an instant like 2030-10-27T01:00:00Z between two rules, got '%s'",
                    start);
            Instant instant = OffsetDateTime.parse(start).toInstant();
            checkArgument(instant.isAfter(rules.erasByStart.lastKey()), "expected ascending instants, got '%s'", text);
            rules.erasByStart.put(instant, parseEra(parts.next()));
        }
        return rules;
    }

    /** POSIX counts an offset westward, so its sign is the opposite of ISO 8601. */
    private static Era parseEra(String text) {
        Matcher era = ERA.matcher(text);
        checkArgument(
                era.matches(), "expected a POSIX TZ string like CET-1CEST,M3.5.0,M10.5.0/3 or JST-9, got '%s'", text);
        ZoneOffset standard = ZoneOffset.ofTotalSeconds(-parseSeconds(era.group(1)));
        if (era.group(START_GROUP) == null) {
            return new Era(standard, List.of());
        }
        ZoneOffset summer = ZoneOffset.ofTotalSeconds(
                era.group(2) == null ? standard.getTotalSeconds() + HOUR_SECONDS : -parseSeconds(era.group(2)));
        return new Era(
                standard,
                List.of(Change.of(era, START_GROUP, standard, summer), Change.of(era, END_GROUP, summer, standard)));
    }

    private static int parseSeconds(String time) {
        int seconds = 0;
        int unit = HOUR_SECONDS;
        for (String part : Splitter.on(':').split(time)) {
            seconds += unit * Math.abs(Integer.parseInt(part));
            unit /= 60;
        }
        return time.startsWith("-") ? -seconds : seconds;
    }

    ZoneOffset offsetAt(Instant instant) {
        Era era = requireNonNull(erasByStart.floorEntry(instant)).getValue();
        int thisYear = instant.atOffset(era.standard).getYear();
        ZoneOffset offset = era.standard;
        Instant latest = Instant.MIN;
        for (int year = thisYear - 1; year <= thisYear + 1; year++) {
            for (Change change : era.changes) {
                Instant at = change.in(year);
                if (at.isAfter(latest) && !at.isAfter(instant)) {
                    latest = at;
                    offset = change.after;
                }
            }
        }
        return offset;
    }

    /** The earlier offset applies in a gap and in an overlap. */
    Instant instantOf(LocalDateTime local) {
        ZoneOffset earlier = offsetAt(local.toInstant(ZoneOffset.MAX));
        ZoneOffset later = offsetAt(local.toInstant(ZoneOffset.MIN));
        boolean isLater = !offsetAt(local.toInstant(earlier)).equals(earlier)
                && offsetAt(local.toInstant(later)).equals(later);
        return local.toInstant(isLater ? later : earlier);
    }

    /** Lists the changes that the JDK knows one by one, and then its yearly rule. */
    static String format(ZoneRules rules, Instant from, Instant until) {
        StringBuilder text = new StringBuilder();
        for (ZoneOffsetTransition change : rules.getTransitions()) {
            if (change.getInstant().isAfter(from)) {
                text.append("STD").append(formatOffset(change.getOffsetBefore()));
                if (change.getInstant().isAfter(until)) {
                    return text.toString();
                }
                text.append(';').append(change.getInstant()).append(';');
            }
        }
        List<ZoneOffsetTransitionRule> yearly = rules.getTransitionRules();
        if (yearly.isEmpty()) {
            return text + "STD" + formatOffset(rules.getOffset(until));
        }
        checkArgument(yearly.size() == 2, "expected two changes a year, got %s", yearly);
        return text + "STD" + formatOffset(yearly.get(0).getOffsetBefore()) + "DST"
                + formatOffset(yearly.get(0).getOffsetAfter()) + formatChange(yearly.get(0))
                + formatChange(yearly.get(1));
    }

    /** POSIX knows only whole weeks of a month. So "Friday from the 23rd" becomes 24 hours after the fourth Thursday. */
    private static String formatChange(ZoneOffsetTransitionRule rule) {
        int firstDay = rule.getDayOfMonthIndicator();
        DayOfWeek day = rule.getDayOfWeek();
        checkArgument(day != null && firstDay >= -1, "expected a change on a weekday, got %s", rule);
        boolean isLast = firstDay < 0
                || (rule.getMonth() != Month.FEBRUARY
                        && firstDay + WEEK_DAYS - 1 == rule.getMonth().maxLength());
        int week = isLast ? LAST_WEEK : Math.min(LAST_WEEK - 1, (firstDay - 1) / WEEK_DAYS + 1);
        int laterDays = isLast ? 0 : firstDay - 1 - (week - 1) * WEEK_DAYS;
        long wallSeconds = rule.getTimeDefinition()
                .createDateTime(
                        LocalDate.EPOCH.atTime(rule.getLocalTime()), rule.getStandardOffset(), rule.getOffsetBefore())
                .toEpochSecond(ZoneOffset.UTC);
        return ",M" + rule.getMonth().getValue() + "." + week + "."
                + day.minus(laterDays).getValue() % WEEK_DAYS + "/"
                + formatSeconds(wallSeconds + (laterDays + (rule.isMidnightEndOfDay() ? 1L : 0L)) * DAY_SECONDS);
    }

    private static String formatOffset(ZoneOffset offset) {
        return formatSeconds(-offset.getTotalSeconds());
    }

    private static String formatSeconds(long seconds) {
        Duration time = Duration.ofSeconds(seconds).abs();
        return String.format(
                        Locale.ROOT,
                        "%s%d:%02d:%02d",
                        seconds < 0 ? "-" : "",
                        time.toHours(),
                        time.toMinutesPart(),
                        time.toSecondsPart())
                .replaceFirst("(:00)+$", "");
    }
}
