package org.kingcobra.bft.internal.execution.typed;

import java.time.Instant;
import java.time.LocalDate;
import java.time.LocalDateTime;
import java.time.LocalTime;
import java.time.MonthDay;
import java.time.OffsetDateTime;
import java.time.OffsetTime;
import java.time.Year;
import java.time.YearMonth;
import java.time.ZoneOffset;
import java.time.temporal.TemporalAccessor;
import java.util.List;
import java.util.function.LongSupplier;

/** Converts dates and times to numbers that sort as their {@code compareTo} does, which their texts do not. */
final class TimeKeys {
    private static final long NANOS_PER_SECOND = 1_000_000_000;

    private TimeKeys() {}

    static List<Long> numbersOf(Object value) {
        return switch (value) {
            case LocalDate date -> List.of(date.toEpochDay());
            case LocalTime time -> List.of(time.toNanoOfDay());
            case LocalDateTime time ->
                List.of(time.toLocalDate().toEpochDay(), time.toLocalTime().toNanoOfDay());
            case OffsetDateTime time ->
                List.of(time.toEpochSecond(), (long) time.getNano(), (long)
                        time.getOffset().getTotalSeconds());
            case OffsetTime time -> {
                long offset = time.getOffset().getTotalSeconds();
                yield List.of(time.toLocalTime().toNanoOfDay() - offset * NANOS_PER_SECOND, offset);
            }
            case Year year -> numbersOf(year.atDay(1));
            case YearMonth month -> numbersOf(month.atDay(1));
            case MonthDay day -> numbersOf(day.atYear(0)); // a leap year
            default -> List.of((long) -((ZoneOffset) value).getTotalSeconds());
        };
    }

    static Object read(Class<?> type, LongSupplier numbers) {
        long first = numbers.getAsLong();
        if (type == LocalDate.class) {
            return LocalDate.ofEpochDay(first);
        } else if (type == LocalTime.class) {
            return LocalTime.ofNanoOfDay(first);
        } else if (type == LocalDateTime.class) {
            return LocalDate.ofEpochDay(first).atTime(LocalTime.ofNanoOfDay(numbers.getAsLong()));
        } else if (type == OffsetDateTime.class) {
            return Instant.ofEpochSecond(first, numbers.getAsLong())
                    .atOffset(ZoneOffset.ofTotalSeconds((int) numbers.getAsLong()));
        } else if (type == OffsetTime.class) {
            int offset = (int) numbers.getAsLong();
            return LocalTime.ofNanoOfDay(first + offset * NANOS_PER_SECOND).atOffset(ZoneOffset.ofTotalSeconds(offset));
        } else if (type == ZoneOffset.class) {
            return ZoneOffset.ofTotalSeconds((int) -first);
        }
        LocalDate date = LocalDate.ofEpochDay(first);
        return type == Year.class
                ? Year.from(date)
                : type == YearMonth.class ? YearMonth.from(date) : MonthDay.from(date);
    }

    static boolean covers(Class<?> type) {
        return TemporalAccessor.class.isAssignableFrom(type);
    }
}
