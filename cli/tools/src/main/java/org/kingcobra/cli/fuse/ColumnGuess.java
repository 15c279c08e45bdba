package org.kingcobra.cli.fuse;

import com.google.common.collect.Range;
import java.math.BigDecimal;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.function.Predicate;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.kingcobra.cli.UsageException;
import org.kingcobra.cli.table.CellKind;
import org.kingcobra.cli.table.NumberText;
import org.kingcobra.cli.table.Table;

/** Finds the columns of a table: by the user's options, else by common names, else by their contents. */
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

    /** Numeric columns that number the rows and hold no measurement. */
    private static final List<String> COUNTERS = List.of(
            "",
            "id",
            "entry_id",
            "index",
            "table",
            "no",
            "no.",
            "nr",
            "nr.",
            "#",
            "record",
            "scan",
            "sample",
            "unnamed: 0",
            "__index_level_0__");

    /** Columns that name the measured quantity. */
    private static final List<String> QUANTITIES = List.of(
            "unit",
            "units",
            "unit_of_measurement",
            "uom",
            "_field",
            "_measurement",
            "measurement",
            "metric",
            "parameter",
            "variable",
            "quantity");

    /** The columns that the user named. */
    record Wanted(List<String> round, Optional<String> sensor, List<String> values) {}

    private final Table table;

    private ColumnGuess(Table table) {
        this.table = table;
    }

    static ReadingColumns find(Table table, Wanted wanted) throws UsageException {
        ColumnGuess guess = new ColumnGuess(table);
        List<Integer> values = guess.columns(wanted.values());
        List<Integer> round = wanted.round().isEmpty() ? guess.round() : guess.columns(wanted.round());
        Optional<Integer> sensor = wanted.sensor().isPresent() || values.size() > 1
                ? guess.columns(wanted.sensor().stream().toList()).stream().findFirst()
                : guess.sensor(round);
        return guess.values(round, sensor, values);
    }

    /** Whether this is a common name for a column of times. */
    static boolean isForTimes(String name) {
        return TIMES.contains(name.toLowerCase(Locale.ROOT));
    }

    /** The columns that name the quantity or its unit, except those that the user filters by. */
    static List<Integer> quantities(Table table, ReadingColumns columns) {
        ColumnGuess guess = new ColumnGuess(table);
        return guess.those(column ->
                guess.isOneOf(QUANTITIES, column) && !columns.all().contains(column) && !table.isFiltered(column));
    }

    private List<Integer> columns(List<String> names) throws UsageException {
        List<Integer> columns = new ArrayList<>();
        for (String name : names) {
            columns.add(table.column(name));
        }
        return columns;
    }

    private List<Integer> round() throws UsageException {
        List<Integer> dates = those(CellKind.DATES);
        List<Integer> clocks = those(CellKind.TIMES_OF_DAY);
        List<Integer> times = those(CellKind.TIMES);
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
                .orElseThrow(
                        () -> missing("--round-column", "the round or time of each reading", those(column -> true))));
    }

    private Optional<Integer> sensor(List<Integer> round) throws UsageException {
        Predicate<Integer> isFree = column -> !round.contains(column);
        List<Integer> texts = those(CellKind.TEXT);
        texts.removeIf(column -> !isFree.test(column) || isConstant(column));
        if (texts.size() > 1) {
            texts.removeIf(column -> isOneOf(QUANTITIES, column));
        }
        Optional<Integer> found = named(SENSORS, isFree).or(() -> only(texts));
        if (found.isEmpty() && !texts.isEmpty()) {
            throw missing("--sensor-column", "the sensor of each reading", texts);
        }
        return found;
    }

    private ReadingColumns values(List<Integer> round, Optional<Integer> sensor, List<Integer> wanted)
            throws UsageException {
        List<Integer> taken = new ArrayList<>(round);
        sensor.ifPresent(taken::add);
        if (wanted.stream().anyMatch(taken::contains)
                || sensor.filter(round::contains).isPresent()
                || wanted.stream().distinct().count() < wanted.size()) {
            throw new UsageException("one column has two roles: give different columns for round, sensor and value");
        }
        List<Integer> numbers = those(CellKind.NUMBERS);
        numbers.removeIf(column -> taken.contains(column) || isOneOf(COUNTERS, column));
        if (sensor.isEmpty()) {
            List<Integer> columns = wanted.isEmpty() ? ofCommonUnit(numbers) : wanted;
            if (columns.size() < 2) {
                throw new UsageException("there is only one sensor, with values in " + table.names(columns)
                        + ": merge the files of several sensors");
            }
            if (wanted.isEmpty()) {
                checkOneQuantity(columns);
            }
            return new ReadingColumns(round, sensor, columns, false);
        }
        if (wanted.size() > 1) {
            throw new UsageException("--sensor-column allows one column of values: give --value-column once");
        }
        if (wanted.isEmpty() && table.header().containsAll(ENDS)) {
            return new ReadingColumns(round, sensor, columns(ENDS), true);
        }
        Predicate<Integer> isFree = column -> !taken.contains(column);
        int value = wanted.stream()
                .findFirst()
                .or(() -> named(VALUES, isFree))
                .or(() -> only(numbers))
                .or(() -> only(those(isFree)))
                .orElseThrow(() ->
                        missing("--value-column", "the values (repeat it if each sensor has its own column)", numbers));
        return new ReadingColumns(round, sensor, List.of(value), false);
    }

    /** The columns in the unit that most of them have. The others measure something else. */
    private List<Integer> ofCommonUnit(List<Integer> numbers) throws UsageException {
        Map<String, List<Integer>> byUnit = new LinkedHashMap<>();
        numbers.forEach(column -> byUnit.computeIfAbsent(table.unit(column), unused -> new ArrayList<>())
                .add(column));
        int most = byUnit.values().stream().mapToInt(List::size).max().orElse(0);
        byUnit.values().removeIf(columns -> columns.size() < most);
        if (byUnit.size() > 1) {
            throw missing("--value-column", "each sensor, since the columns have different units", numbers);
        }
        return byUnit.values().stream().findFirst().orElse(numbers);
    }

    /**
     * All numeric columns were taken for sensors of one quantity. That is refused if their names form groups, such as
     * S1_Temp, S2_Temp, S1_Sound and S2_Sound, whose typical values lie further apart than they vary.
     */
    private void checkOneQuantity(List<Integer> columns) throws UsageException {
        Map<String, List<Integer>> byStem = new LinkedHashMap<>();
        columns.forEach(column -> byStem.computeIfAbsent(
                        table.header().get(column).replaceAll("\\d", ""), unused -> new ArrayList<>())
                .add(column));
        List<List<Integer>> groups =
                byStem.values().stream().filter(group -> group.size() > 1).toList();
        List<Range<Double>> ranges =
                groups.stream().flatMap(group -> typicalRange(group).stream()).toList();
        for (Range<Double> low : ranges) {
            for (Range<Double> high : ranges) {
                if (high.lowerEndpoint() - low.upperEndpoint() > Math.max(width(low), width(high))) {
                    throw differentQuantities(groups.stream().map(table::names).collect(Collectors.joining("; ")));
                }
            }
        }
        if (byStem.size() > 1) {
            checkMostAreNear(columns);
        }
    }

    /** A minority of distant columns may be faulty sensors. Without a majority, nothing shows one quantity. */
    private void checkMostAreNear(List<Integer> columns) throws UsageException {
        List<Range<Double>> ranges = columns.stream()
                .flatMap(column -> typicalRange(List.of(column)).stream())
                .toList();
        boolean hasMajority = ranges.stream()
                .anyMatch(one ->
                        2 * ranges.stream().filter(other -> areNear(one, other)).count() > ranges.size());
        if (!hasMajority && !ranges.isEmpty()) {
            throw differentQuantities(table.names(columns));
        }
    }

    /** Whether the gap is within the width of a range, or within a quarter of the values at its ends. */
    private static boolean areNear(Range<Double> one, Range<Double> other) {
        double from = Math.min(one.upperEndpoint(), other.upperEndpoint());
        double to = Math.max(one.lowerEndpoint(), other.lowerEndpoint());
        return to - from <= Math.max(width(one), width(other))
                || to - from <= Math.max(Math.abs(from), Math.abs(to)) / 4;
    }

    private static UsageException differentQuantities(String names) {
        return new UsageException("the columns seem to measure different quantities: " + names
                + ". Give --value-column NAME for each sensor of one quantity");
    }

    /** The first readings of these columns, without the lowest and the highest tenth; empty if there are none. */
    private Optional<Range<Double>> typicalRange(List<Integer> columns) {
        double[] values = columns.stream()
                .map(table::sample)
                .flatMap(cells -> NumberText.of(cells).stream()
                        .flatMap(format -> cells.stream().flatMap(cell -> format.parse(cell).stream())))
                .mapToDouble(BigDecimal::doubleValue)
                .sorted()
                .toArray();
        int tenth = values.length / 10;
        return values.length == 0
                ? Optional.empty()
                : Optional.of(Range.closed(values[tenth], values[values.length - 1 - tenth]));
    }

    private static double width(Range<Double> range) {
        return range.upperEndpoint() - range.lowerEndpoint();
    }

    /** Whether the column has the same value in every row, as a quantity's name or a location has. */
    private boolean isConstant(int column) {
        List<String> cells = table.sample(column);
        return cells.stream().distinct().count() == 1 && cells.size() > 1;
    }

    private boolean isOneOf(List<String> names, int column) {
        return names.contains(table.header().get(column).toLowerCase(Locale.ROOT));
    }

    private List<Integer> those(CellKind kind) {
        return those(column -> table.kind(column) == kind);
    }

    private List<Integer> those(Predicate<Integer> test) {
        return new ArrayList<>(
                IntStream.range(0, table.header().size()).boxed().filter(test).toList());
    }

    /** The column with the first of these names that exists, ignoring case. */
    private Optional<Integer> named(List<String> names, Predicate<Integer> isFree) {
        return names.stream()
                .flatMap(name -> those(isFree).stream().filter(column -> isOneOf(List.of(name), column)))
                .findFirst();
    }

    private static Optional<Integer> only(List<Integer> columns) {
        return columns.size() == 1 ? Optional.of(columns.get(0)) : Optional.empty();
    }

    private UsageException missing(String option, String what, List<Integer> candidates) {
        return new UsageException("a column is unclear: give " + option + " NAME for " + what + ", one of "
                + Table.listed(candidates.stream().map(table.header()::get).toList()));
    }
}
