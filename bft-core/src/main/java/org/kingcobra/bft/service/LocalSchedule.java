package org.kingcobra.bft.service;

import java.time.Instant;
import java.time.LocalDate;
import java.time.LocalDateTime;
import java.time.LocalTime;
import java.time.temporal.ChronoUnit;
import org.apiguardian.api.API;

/**
 * A daily, weekly or monthly schedule at a local time, for recurring timers. Create one with {@link ServiceZone#daily},
 * {@link ServiceZone#weekly} or {@link ServiceZone#monthly}, and pass it to
 * {@link Invocation#every(LocalSchedule, Object)}.
 *
 * <p>A schedule is immutable and thread-safe, so a service may keep it in a field.
 */
@API(status = API.Status.STABLE)
public final class LocalSchedule {
    static final int ANY_DAY = 0;

    /**
     * One run of a schedule, as a timer stores it. At least one of the two day fields is {@link #ANY_DAY}.
     */
    record Occurrence(String zone, int dayOfWeek, int dayOfMonth, long nanoOfDay, long epochDay) {
        LocalDateTime dateTime() {
            return LocalDate.ofEpochDay(epochDay).atTime(LocalTime.ofNanoOfDay(nanoOfDay));
        }

        Occurrence next() {
            LocalDate date = LocalDate.ofEpochDay(epochDay + 1);
            while ((dayOfWeek != ANY_DAY && date.getDayOfWeek().getValue() != dayOfWeek)
                    || (dayOfMonth != ANY_DAY && date.getDayOfMonth() != Math.min(dayOfMonth, date.lengthOfMonth()))) {
                date = date.plusDays(1);
            }
            return new Occurrence(zone, dayOfWeek, dayOfMonth, nanoOfDay, date.toEpochDay());
        }
    }

    private final ServiceZone zone;
    private final int dayOfWeek;
    private final int dayOfMonth;
    private final long nanoOfDay;

    LocalSchedule(ServiceZone zone, int dayOfWeek, int dayOfMonth, LocalTime time) {
        this.zone = zone;
        this.dayOfWeek = dayOfWeek;
        this.dayOfMonth = dayOfMonth;
        this.nanoOfDay = time.truncatedTo(ChronoUnit.MICROS).toNanoOfDay();
    }

    ServiceZone zone() {
        return zone;
    }

    /** The search begins yesterday, because a gap in local time can move a run past midnight. */
    Occurrence firstAfter(Instant time) {
        Occurrence run = new Occurrence(
                zone.name(), dayOfWeek, dayOfMonth, nanoOfDay, zone.dateAt(time).toEpochDay() - 2);
        do {
            run = run.next();
        } while (!zone.instantOf(run.dateTime()).isAfter(time));
        return run;
    }
}
