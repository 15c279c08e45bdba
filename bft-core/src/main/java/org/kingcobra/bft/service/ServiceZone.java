package org.kingcobra.bft.service;

import static com.google.common.base.Preconditions.checkArgument;

import java.time.DayOfWeek;
import java.time.Instant;
import java.time.LocalDate;
import java.time.LocalDateTime;
import java.time.LocalTime;
import java.time.OffsetDateTime;
import java.time.ZoneId;
import java.time.temporal.ChronoField;
import org.apiguardian.api.API;

/**
 * A time zone whose rules are replicated state. A handler must not use {@code ZoneId.of("Europe/Zurich")}, because each JDK brings
 * its own copy of the rules. {@link Definition#zone} makes a zone on which all replicas agree.
 *
 * <pre>{@code
 * ServiceZone zurich = service.zone("Europe/Zurich", "CET-1CEST,M3.5.0,M10.5.0/3");
 * service.command(Subscribe.class, (subscribe, call) -> call.every(zurich.daily(LocalTime.MIDNIGHT), new Bill()));
 * service.timer(Bill.class, (bill, call) -> charge(zurich.dateAt(call.scheduledTime())));
 * }</pre>
 *
 * <p>The rules are a POSIX TZ string, which is the last line of the zone's file in {@code /usr/share/zoneinfo}. Rules that change at an
 * instant have the form {@code CET-1CEST,M3.5.0,M10.5.0/3;2030-10-27T01:00:00Z;CET-1}. {@link #rulesOf} writes such a text.
 *
 * <p>Only handlers may convert times or set rules; the constructor gets an {@link IllegalStateException}. An index or a migration
 * must not depend on a zone, because its rules can change.
 */
@API(status = API.Status.STABLE)
public final class ServiceZone {
    /** The work of parsing the rules and of one conversion, beside the length of their text. */
    private static final int CONVERSION_STEPS = 256;

    private final TypedService service;
    private final String name;
    private final int since;
    private final GroupSetting<PosixZoneRules> setting;

    ServiceZone(TypedService service, String name, int since, String rules) {
        var unused = PosixZoneRules.parse(rules); // Its message says more than that of a setting.
        this.service = service;
        this.name = name;
        this.since = since;
        this.setting = service.groupSettings().declare(name, since, rules, PosixZoneRules::parse);
    }

    /**
     * The text of this JDK's rules for a zone. Call it in a client or a tool, and never in a service, because JDKs differ.
     *
     * @param from the first instant for which the text must be right
     * @param until the last such instant. It matters for a zone without a yearly rule, whose changes are listed one by one
     */
    public static String rulesOf(ZoneId zone, Instant from, Instant until) {
        return PosixZoneRules.format(zone.getRules(), from, until);
    }

    /** The name of the zone, which is also the name of its {@link GroupSetting}. */
    public String name() {
        return name;
    }

    /** The local date, time and offset at an instant, such as {@link Invocation#now()}. */
    public OffsetDateTime timeAt(Instant instant) {
        return instant.atOffset(rules().offsetAt(instant));
    }

    /** The local date at an instant. */
    public LocalDate dateAt(Instant instant) {
        return timeAt(instant).toLocalDate();
    }

    /**
     * The instant of a local time, as in {@code java.time}. A time that the clocks skip moves later by the length of the gap. A time
     * that occurs twice means the first one.
     */
    public Instant instantOf(LocalDateTime local) {
        return rules().instantOf(local);
    }

    /** Every day at a local time. */
    public LocalSchedule daily(LocalTime time) {
        return new LocalSchedule(this, LocalSchedule.ANY_DAY, LocalSchedule.ANY_DAY, time);
    }

    /** Every week on a day, at a local time. */
    public LocalSchedule weekly(DayOfWeek day, LocalTime time) {
        return new LocalSchedule(this, day.getValue(), LocalSchedule.ANY_DAY, time);
    }

    /**
     * Every month on a day, at a local time. A shorter month uses its last day.
     *
     * @throws IllegalArgumentException unless the day is from 1 to 31
     */
    public LocalSchedule monthly(int dayOfMonth, LocalTime time) {
        checkArgument(
                ChronoField.DAY_OF_MONTH.range().isValidValue(dayOfMonth),
                "expected a day from 1 to 31, got %s",
                dayOfMonth);
        return new LocalSchedule(this, LocalSchedule.ANY_DAY, dayOfMonth, time);
    }

    /**
     * Replaces the rules, as the authority can with {@link ChangeSetting}. This suits a group without an authority. Call it in a
     * command that only an administrator may give. Recurring timers move to their new local times.
     *
     * @throws org.kingcobra.bft.RefusedException if the text is malformed, or has more than 1,024 characters
     */
    public void setRules(String rules) {
        if (service.state().admitsWrite(name, since)) {
            var unused = service.groupSettings().apply(new ChangeSetting(name, rules));
        }
    }

    private PosixZoneRules rules() {
        PosixZoneRules rules = setting.get();
        if (since <= service.state().version()) { // A release without this zone must count the same work.
            service.state().space().work().spend(CONVERSION_STEPS);
        }
        return rules;
    }
}
