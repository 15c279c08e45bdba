package org.kingcobra.cli.flow;

import com.google.common.primitives.Longs;
import java.math.BigDecimal;
import java.math.RoundingMode;
import java.time.Instant;
import java.util.List;
import java.util.Locale;
import java.util.Optional;
import java.util.function.Function;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.kingcobra.bft.internal.text.SafeText;
import org.kingcobra.cli.UsageException;
import org.kingcobra.cli.flow.PaymentOptions.EpochUnit;
import org.kingcobra.cli.table.NumberText;
import org.kingcobra.cli.table.Table;
import org.kingcobra.cli.table.TableRow;
import org.kingcobra.cli.table.TimeText;

/**
 * Reads the times of a table. Dates become seconds since 1970. Other numbers, such as steps or blocks, stay as they are.
 *
 * @param description how they are read, each part after a comma
 */
record PaymentTimes(
        List<Integer> columns, boolean areDates, String description, Function<String, Optional<Long>> parser) {
    private static final Pattern NUMBER = Pattern.compile("\\d{1,19}(\\.\\d{1,30})?([eE]\\+?\\d{1,2})?");
    private static final Pattern COMPACT_DATE =
            Pattern.compile("((?:19|20)\\d\\d)(0[1-9]|1[0-2])([0-3]\\d)(?:T?(\\d\\d)(\\d\\d)(\\d\\d))?");

    /** Since 2001, a time in seconds since 1970 has this number of digits. Each finer unit adds three. */
    private static final int SECONDS_DIGITS = 10;

    /**
     * How these columns are read; empty if they hold no times and none are needed.
     *
     * @param areNeeded whether times change the answer, so that a guess is refused
     */
    static Optional<PaymentTimes> of(Table table, List<Integer> columns, Optional<EpochUnit> unit, boolean areNeeded)
            throws UsageException {
        List<String> cells = table.sample(columns.get(0)).stream()
                .filter(cell -> !NumberText.isMissing(cell))
                .toList();
        boolean isCompact = table.header().get(columns.get(0)).matches("(?i).*(dat[eu]|day|tag|time).*")
                && !cells.isEmpty()
                && cells.stream().allMatch(COMPACT_DATE.asMatchPredicate());
        if (isCompact && unit.isEmpty()) {
            return Optional.of(new PaymentTimes(columns, true, ", as YYYYMMDD", PaymentTimes::compact));
        }
        List<BigDecimal> numbers = cells.stream()
                .filter(NUMBER.asMatchPredicate())
                .map(BigDecimal::new)
                .sorted()
                .toList();
        if (2 * numbers.size() >= cells.size()) {
            Optional<EpochUnit> shown = unit.isPresent() ? Optional.empty() : epochUnit(numbers);
            PaymentTimes times = ofNumbers(columns, unit.or(() -> shown));
            return Optional.of(shown.isPresent() ? times.inOneUnit() : times);
        }
        Optional<TimeText> times = table.times(columns).filter(TimeText::hasDate);
        if (times.isEmpty() && areNeeded) {
            throw new UsageException(
                    "the times are unreadable: expected dates such as 2026-01-31 14:00, or numbers, in "
                            + table.names(columns)
                            + ", whose first cell is " + SafeText.of(cells.get(0))
                            + ": see --date-order, or choose another column with --columns time=NAME");
        }
        if (times.isPresent() && areNeeded) {
            times.get().checkOrder(table.names(columns));
        }
        return times.map(format ->
                new PaymentTimes(columns, true, "", text -> format.instant(text).map(Instant::getEpochSecond)));
    }

    private static Optional<EpochUnit> epochUnit(List<BigDecimal> sorted) {
        if (sorted.isEmpty()) {
            return Optional.empty();
        }
        BigDecimal median = sorted.get(sorted.size() / 2);
        int finer = median.precision() - median.scale() - SECONDS_DIGITS;
        return Stream.of(EpochUnit.values())
                .filter(unit -> unit.decimals == finer)
                .findFirst();
    }

    private static PaymentTimes ofNumbers(List<Integer> columns, Optional<EpochUnit> unit) {
        int shift = unit.map(given -> given.decimals).orElse(0);
        String description = unit.map(given -> ", as " + given.name().toLowerCase(Locale.ROOT) + " since 1970")
                .orElse("");
        return new PaymentTimes(columns, unit.isPresent(), description, text -> {
            Long whole = shift == 0 ? Longs.tryParse(text) : null;
            if (whole != null || !NUMBER.matcher(text).matches()) {
                return Optional.ofNullable(whole);
            }
            BigDecimal floor = new BigDecimal(text).movePointLeft(shift).setScale(0, RoundingMode.FLOOR);
            return Optional.ofNullable(Longs.tryParse(floor.toPlainString()));
        });
    }

    /** Refuses a number that is about a thousand times too large or too small for a time of our age. */
    private PaymentTimes inOneUnit() {
        return new PaymentTimes(
                columns,
                areDates,
                description,
                parser.andThen(time -> time.filter(seconds -> seconds >= 10_000_000L && seconds < 100_000_000_000L)));
    }

    private static Optional<Long> compact(String text) {
        return date(COMPACT_DATE.matcher(text).replaceFirst("$1-$2-$3 $4:$5:$6").replace(" ::", ""));
    }

    /** The seconds since 1970 of a date that can mean only one day, or of a time since 1970. */
    static Optional<Long> date(String text) {
        return TimeText.of(List.of(text))
                .filter(format -> format.hasDate() && !format.isOrderGuessed())
                .flatMap(format -> format.instant(text))
                .map(Instant::getEpochSecond);
    }

    /** @throws IllegalArgumentException if the row has no time */
    long time(TableRow row) {
        String text = row.joined(columns).strip();
        return parser.apply(text)
                .filter(time -> time >= 0)
                .orElseThrow(() -> new IllegalArgumentException("expected "
                        + (areDates ? "a time like the others, from 1970 on" : "a time of at least 0") + ", got "
                        + SafeText.of(text)));
    }
}
