package org.kingcobra.cli.fuse;

import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.function.Predicate;
import java.util.stream.IntStream;
import org.kingcobra.cli.SafeText;
import org.kingcobra.cli.UsageException;
import org.kingcobra.cli.fuse.ReadingColumns.Names;
import org.kingcobra.cli.fuse.TableSample.Kind;

/** Finds the columns of a table: those that were asked for, else by usual names, else by what they hold. */
final class ColumnGuess {
    private static final String ROUND = "round";
    private static final List<String> TIMES = List.of(
            "_time",
            "timestamp",
            "datetime",
            "time",
            "date",
            "last_changed",
            "last_updated",
            "created_at",
            "zeit",
            "datum",
            "ts",
            "day",
            "hour",
            "stunde");
    private static final List<String> SENSORS = List.of(
            "sensor",
            "sensor_id",
            "entity_id",
            "statistic_id",
            "device",
            "device_id",
            "mote_id",
            "node_id",
            "node",
            "topic");
    private static final List<String> VALUES = List.of("value", "_value", "state", "mean");
    private static final List<String> ENDS = List.of("lo", "hi");

    /** Columns of numbers that count rows and measure nothing. */
    private static final List<String> COUNTERS =
            List.of("", "id", "entry_id", "index", "table", "no", "no.", "nr", "nr.");

    /**
     * The columns that the user named.
     *
     * @param where what other columns must hold, by name
     */
    record Wanted(List<String> round, Optional<String> sensor, List<String> values, Map<String, String> where) {}

    private final TableSample table;
    private final Wanted wanted;
    private final List<Kind> kinds;

    private ColumnGuess(TableSample table, Wanted wanted) {
        this.table = table;
        this.wanted = wanted;
        kinds = IntStream.range(0, table.header().size()).mapToObj(table::kind).toList();
    }

    static ReadingColumns find(TableSample table, Wanted wanted) throws UsageException {
        ColumnGuess guess = new ColumnGuess(table, wanted);
        for (String name : guess.wantedNames()) {
            if (!table.header().contains(name)) {
                throw new UsageException(
                        "expected a column " + SafeText.of(name) + ", got " + ReadingColumns.quoted(table.header()));
            }
        }
        List<String> round = guess.round();
        Optional<String> sensor = guess.sensor(round);
        Names names = guess.values(round, sensor);
        return ReadingColumns.in(table.header(), names).orElseThrow();
    }

    /** Whether a column is usually called so that holds times. */
    static boolean isForTimes(String name) {
        return TIMES.contains(name.toLowerCase(Locale.ROOT));
    }

    private List<String> wantedNames() {
        List<String> names = new ArrayList<>(wanted.round());
        wanted.sensor().ifPresent(names::add);
        names.addAll(wanted.values());
        names.addAll(wanted.where().keySet());
        return names;
    }

    private List<String> round() throws UsageException {
        if (!wanted.round().isEmpty()) {
            return wanted.round();
        }
        List<String> dates = those(Kind.DATES);
        List<String> clocks = those(Kind.TIMES_OF_DAY);
        List<String> times = those(Kind.TIMES);
        if (times.isEmpty()
                && dates.size() == 1
                && clocks.size() == 1
                && !table.header().contains(ROUND)) {
            return List.of(dates.get(0), clocks.get(0));
        }
        times.addAll(dates);
        times.addAll(clocks);
        return List.of(named(List.of(ROUND), column -> true)
                .or(() -> named(TIMES, column -> true))
                .or(() -> only(times))
                .orElseThrow(() -> missing("--round-column", "the round or time of each reading", table.header())));
    }

    private Optional<String> sensor(List<String> round) throws UsageException {
        if (wanted.sensor().isPresent() || wanted.values().size() > 1) {
            return wanted.sensor();
        }
        Predicate<String> isFree = column -> !round.contains(column);
        List<String> texts = those(Kind.TEXT);
        texts.removeIf(column -> !isFree.test(column) || isConstant(column));
        Optional<String> found = named(SENSORS, isFree).or(() -> only(texts));
        if (found.isEmpty() && !texts.isEmpty()) {
            throw missing("--sensor-column", "the sensor of each reading", texts);
        }
        return found;
    }

    private Names values(List<String> round, Optional<String> sensor) throws UsageException {
        List<String> taken = new ArrayList<>(round);
        sensor.ifPresent(taken::add);
        if (wanted.values().stream().anyMatch(taken::contains)
                || sensor.filter(round::contains).isPresent()) {
            throw new UsageException("expected different columns for round, sensor and value");
        }
        List<String> numbers = numbers(taken);
        if (sensor.isEmpty()) {
            List<String> columns = wanted.values().isEmpty() ? numbers : wanted.values();
            if (columns.size() < 2) {
                throw new UsageException("expected readings of several sensors, got values in "
                        + ReadingColumns.quoted(columns) + " alone: put the files of the sensors together");
            }
            return new Names(round, sensor, columns, false, wanted.where());
        }
        if (wanted.values().isEmpty() && table.header().containsAll(ENDS)) {
            return new Names(round, sensor, ENDS, true, wanted.where());
        }
        Predicate<String> isFree = column -> !taken.contains(column);
        Optional<String> value = wanted.values().stream()
                .findFirst()
                .or(() -> named(VALUES, isFree))
                .or(() -> only(numbers))
                .or(() -> only(table.header().stream().filter(isFree).toList()));
        return new Names(
                round,
                sensor,
                List.of(value.orElseThrow(() -> missing(
                        "--value-column", "the values (again for another, if each sensor has its column)", numbers))),
                false,
                wanted.where());
    }

    /** Columns that may hold values: those of numbers in the unit of the first. */
    private List<String> numbers(List<String> taken) {
        List<String> numbers = those(Kind.NUMBERS);
        numbers.removeAll(taken);
        numbers.removeIf(column -> COUNTERS.contains(column.toLowerCase(Locale.ROOT)));
        Optional<String> unit = numbers.stream().findFirst().map(this::unit);
        numbers.removeIf(column -> !unit.equals(Optional.of(unit(column))));
        return numbers;
    }

    /** Whether it says the same in every row, as what is measured and where it is kept do. */
    private boolean isConstant(String column) {
        return cells(column).stream().distinct().count() == 1 && table.rows().size() > 1;
    }

    private List<String> cells(String column) {
        return table.cells(table.header().indexOf(column));
    }

    private String unit(String column) {
        return NumberText.of(cells(column)).map(NumberText::unit).orElse("");
    }

    private List<String> those(Kind kind) {
        return new ArrayList<>(IntStream.range(0, table.header().size())
                .filter(column -> kinds.get(column) == kind)
                .mapToObj(table.header()::get)
                .toList());
    }

    /** The column with the first of these names that there is, in any case of letters. */
    private Optional<String> named(List<String> names, Predicate<String> isFree) {
        return names.stream()
                .flatMap(name -> table.header().stream().filter(isFree).filter(name::equalsIgnoreCase))
                .findFirst();
    }

    private static Optional<String> only(List<String> columns) {
        return columns.size() == 1 ? Optional.of(columns.get(0)) : Optional.empty();
    }

    private static UsageException missing(String option, String what, List<String> candidates) {
        return new UsageException(
                "expected " + option + " NAME for " + what + ", one of " + ReadingColumns.quoted(candidates));
    }
}
