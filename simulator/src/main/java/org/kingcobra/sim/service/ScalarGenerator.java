package org.kingcobra.sim.service;

import java.math.BigDecimal;
import java.time.Instant;
import java.time.OffsetDateTime;
import java.time.ZoneOffset;
import java.time.temporal.ChronoUnit;
import java.time.temporal.TemporalAdjusters;
import java.util.List;
import org.kingcobra.sim.random.RandomStream;

/** Generates numbers, durations and dates. Most are small, so that requests concern the same entries. The others lie on boundaries. */
record ScalarGenerator(RandomStream random, Magnitude magnitude) {
    /**
     * The numbers of one run. Most runs have no extreme values, because one huge balance hides all bugs that need an empty
     * account.
     */
    enum Magnitude {
        /** Only 1 and 2, so that values tie, and few requests are refused for their amounts. */
        TINY,
        SMALL,
        EVERYDAY,
        EXTREME
    }

    static final long SECOND_MICROS = 1_000_000;
    static final long DAY_MICROS = 86_400 * SECOND_MICROS;

    private static final List<Integer> SMALL_NUMBERS = List.of(1, 1, 1, 2, 2, 2, 3, 3, 4, 5, 10, 100, 0, -1);
    private static final List<Integer> ROUND_NUMBERS = List.of(
            7, 10, 12, 20, 25, 30, 50, 60, 100, 100, 128, 200, 256, 365, 500, 1_000, 1_000, 5_000, 10_000, 100_000,
            1_000_000);
    private static final List<Double> EXTREME_FRACTIONS =
            List.of(Double.NaN, Double.POSITIVE_INFINITY, Double.MAX_VALUE, -Double.MAX_VALUE, Double.MIN_VALUE, -0.0);
    private static final List<Long> SHORT_MICROS =
            List.of(0L, 1_000L, 500_000L, 1_000_000L, 2_000_000L, 10_000_000L, 60_000_000L, 60_000_000L);
    private static final List<Integer> MINUTES = List.of(1, 5, 10, 15, 30, 60, 120, 720);
    private static final List<Integer> DAYS = List.of(1, 1, 2, 3, 7, 14, 30, 31, 90, 365);

    private static final List<String> OFFSETS = List.of("Z", "Z", "+01:00", "-08:00", "+05:45", "+14:00");

    private boolean takesLarge() {
        return magnitude.compareTo(Magnitude.SMALL) > 0 && random.below(3) == 0;
    }

    private boolean takesExtreme() {
        return magnitude == Magnitude.EXTREME && random.below(6) == 0;
    }

    /** Most often 0, and otherwise 1 or -1. */
    int offByOne() {
        return random.pick(List.of(0, 0, 1, -1));
    }

    /** A value of the two's-complement type that has this maximum. */
    long integer(long max) {
        if (magnitude == Magnitude.TINY) {
            return random.pick(List.of(1, 1, 2));
        } else if (takesExtreme()) {
            return random.pick(List.of(max, max, max - 1, max / 2 + 1, -max - 1, Math.min(max, 1L << 31)));
        } else if (!takesLarge()) {
            return random.pick(SMALL_NUMBERS);
        }
        int round = random.pick(ROUND_NUMBERS);
        return Math.min(max, random.below(3) == 0 ? random.below(round) : round + offByOne());
    }

    /** A whole amount in one of two scales, an amount with cents, or rarely one with a fraction of a cent. */
    BigDecimal decimal() {
        BigDecimal whole = BigDecimal.valueOf(integer(Long.MAX_VALUE));
        return switch (random.below(6)) {
            case 0, 1 -> whole;
            case 2 -> whole.add(BigDecimal.valueOf(offByOne(), 2));
            case 3 -> whole.movePointLeft(takesLarge() ? 3 : 2);
            default -> whole.add(BigDecimal.valueOf(random.below(100), 2));
        };
    }

    double fraction() {
        return takesExtreme() ? random.pick(EXTREME_FRACTIONS) : decimal().doubleValue();
    }

    long durationMicros() {
        return takesLarge() ? longMicros() : random.pick(SHORT_MICROS);
    }

    /** A round number of minutes or days. */
    long longMicros() {
        return random.below(2) == 0 ? random.pick(MINUTES) * 60 * SECOND_MICROS : random.pick(DAYS) * DAY_MICROS;
    }

    /** A moment around the agreed time, most often after it. */
    Instant instant(long nowMicros) {
        Instant now = Instant.EPOCH.plus(nowMicros, ChronoUnit.MICROS);
        return switch (random.below(8)) {
            case 0 -> now.minus(durationMicros(), ChronoUnit.MICROS);
            case 1 -> midnight(nowMicros).toInstant();
            default -> now.plus(durationMicros(), ChronoUnit.MICROS);
        };
    }

    /** An {@link #instant} at an offset, which often has another date than UTC. */
    OffsetDateTime dateTime(long nowMicros) {
        return instant(nowMicros).atOffset(ZoneOffset.of(random.pick(OFFSETS)));
    }

    /** The start of a day in UTC: one around the agreed time, or around the end of a month, of a year or of a leap February. */
    OffsetDateTime midnight(long nowMicros) {
        OffsetDateTime today =
                Instant.EPOCH.plus(nowMicros / DAY_MICROS, ChronoUnit.DAYS).atOffset(ZoneOffset.UTC);
        return switch (random.below(12)) {
            case 0, 1 -> aroundMonthEnd(today.plusMonths(random.below(2)));
            case 2 -> aroundMonthEnd(today.plusMonths(random.below(12)));
            case 3 ->
                aroundMonthEnd(
                        random.below(2) == 0
                                ? today.withMonth(12)
                                : today.withMonth(2).plusYears(4 - today.getYear() % 4));
            case 4 -> today.minusDays(random.pick(DAYS));
            case 5, 6 -> today.plusDays(random.pick(DAYS) + offByOne());
            default -> today.plusDays(random.below(5));
        };
    }

    private OffsetDateTime aroundMonthEnd(OffsetDateTime day) {
        return day.with(TemporalAdjusters.lastDayOfMonth()).plusDays(offByOne());
    }
}
