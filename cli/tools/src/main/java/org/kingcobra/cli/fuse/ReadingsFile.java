package org.kingcobra.cli.fuse;

import java.math.BigDecimal;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.regex.Pattern;
import org.kingcobra.bft.internal.text.SafeText;
import org.kingcobra.cli.UsageException;
import org.kingcobra.cli.table.NumberText;
import org.kingcobra.cli.table.Table;
import org.kingcobra.cli.table.TableRow;
import org.kingcobra.cli.table.TimeText;
import org.kingcobra.fusion.HalfWidth;

/**
 * A table of sensor readings with its interpretation. It can be read line by line any number of times. A malformed line
 * counts as a missing reading of its sensor.
 */
final class ReadingsFile {
    /** Time formats whose text sorts in time order. */
    private static final Pattern TEXT_ORDER = Pattern.compile("\\d{4}-\\d{2}-\\d{2}|\\d{10}");

    private final Table table;
    private final ReadingColumns columns;
    private final List<Integer> quantities;
    private final NumberText numbers;
    private final Optional<TimeText> times;
    private final Wanted wanted;
    private final Optional<HalfWidth> halfWidth;
    private final List<BigDecimal> missingNumbers;

    /**
     * The label and the time of a round.
     *
     * @param nanos since 1970, if labels are times. Equal times are one round, in any zone
     */
    record Label(String text, OptionalLong nanos) {
        /** Equal for all labels of one round. */
        Object key() {
            return nanos.isPresent() ? (Object) nanos.getAsLong() : text;
        }
    }

    /**
     * The user's options for the file.
     *
     * @param missing words and numbers that stand for no reading
     * @param valid numbers that are readings, although they look like error codes
     */
    record Wanted(
            ColumnGuess.Wanted columns, Optional<HalfWidth> halfWidth, List<String> missing, List<BigDecimal> valid) {}

    /**
     * The ends of an interval, exactly.
     *
     * @param written the number in the file: the value, or else the lower end
     */
    record Ends(BigDecimal lo, BigDecimal hi, BigDecimal written) {
        /** Whether both are the same numbers, however they are written. */
        boolean isSame(Ends other) {
            return lo.compareTo(other.lo) == 0 && hi.compareTo(other.hi) == 0;
        }
    }

    /** Receives the contents of a file in their order. */
    interface Sink {
        /** One reading. It has no ends if the sensor measured nothing or the value is unreadable. */
        void reading(Label round, String sensor, Optional<Ends> ends) throws UsageException;

        /** The header appears again, because two files were concatenated. */
        default void header() {}

        default void malformed(long line, String expected) {}
    }

    /** Infers the file's layout from its first lines. */
    ReadingsFile(Table table, Wanted wanted) throws UsageException {
        if (table.header().size() < 2) {
            throw new UsageException(
                    "the header is missing: expected one such as round,sensor,value in " + table.name());
        }
        this.table = table;
        this.wanted = wanted;
        columns = ColumnGuess.find(table, wanted.columns());
        quantities = ColumnGuess.quantities(table, columns);
        halfWidth = wanted.halfWidth();
        numbers = table.numbers(columns.values());
        times = table.times(columns.round());
        missingNumbers = wanted.missing().stream()
                .flatMap(code -> NumberText.PLAIN.parse(code).stream())
                .toList();
        if (columns.areEnds() && halfWidth.isPresent()) {
            throw new UsageException("the file has the columns lo and hi: remove --half-width");
        }
    }

    /** Whether the file has values, and the user has given no half-width. */
    boolean lacksHalfWidth() {
        return !areEnds() && halfWidth.isEmpty();
    }

    /** The margin that is added to a value on both sides. */
    Optional<HalfWidth> halfWidth() {
        return halfWidth;
    }

    String name() {
        return table.name();
    }

    /** Describes in one line how the file is read. */
    String description() {
        return columns.description(table, times.isPresent()) + table.description() + numbers.description();
    }

    /** Advice on sorting the rounds: a shell command if their labels sort as text, else the column's name. */
    String sorting() {
        int column = columns.round().get(0);
        boolean isText = times.isEmpty()
                || table.sample(column).stream()
                        .allMatch(cell -> TEXT_ORDER.matcher(cell).lookingAt());
        return table.sortCommand(column)
                .filter(command -> isText && columns.round().size() == 1)
                .map(command -> "with " + command)
                .orElse("by " + roundNames());
    }

    Optional<TimeText> times() {
        return times;
    }

    /** Whether the file has intervals, and not values. */
    boolean areEnds() {
        return columns.areEnds();
    }

    /** The names of the round's columns for a message. */
    String roundNames() {
        return table.names(columns.round());
    }

    boolean isRoundNamedLikeTime() {
        return columns.round().stream().map(table.header()::get).anyMatch(ColumnGuess::isForTimes);
    }

    /** A new search for error codes among the file's values. */
    ErrorCodes errorCodes() {
        return new ErrorCodes(wanted.valid());
    }

    /** Reads the whole file. */
    void forEach(Sink sink) throws UsageException {
        List<Integer> needed = new ArrayList<>(columns.all());
        needed.addAll(quantities);
        table.forEach(needed, new Pass(sink));
    }

    /** One pass through the file. */
    private final class Pass implements Table.RowSink {
        private final Sink sink;
        private final List<Optional<BigDecimal>> measured = new ArrayList<>();
        private final Map<Integer, String> firstQuantities = new HashMap<>();
        private Label last = new Label("", OptionalLong.empty());

        Pass(Sink sink) {
            this.sink = sink;
        }

        @Override
        public void header() {
            sink.header();
        }

        @Override
        public void row(TableRow row) throws UsageException {
            Optional<Label> label = label(row.joined(columns.round()));
            Optional<String> wrong = read(row);
            if (label.isEmpty() || wrong.isPresent()) {
                sink.malformed(row.line(), wrong.orElseGet(() -> expectedLabel(row)));
            } else {
                checkQuantity(row);
            }
            if (label.isPresent()) {
                handOn(label.get(), row);
            }
        }

        /** Readings of two quantities, or in two units, must not meet in one round. */
        private void checkQuantity(TableRow row) throws UsageException {
            for (int column : quantities) {
                String cell = row.cell(column);
                String first = cell.isEmpty() ? cell : firstQuantities.computeIfAbsent(column, unused -> cell);
                if (!first.equals(cell)) {
                    throw new UsageException("there are several quantities or units: "
                            + Table.quoted(List.of(first, cell)) + " in " + table.names(List.of(column))
                            + ": choose one, as with " + table.whereOption(column, "=", first));
                }
            }
        }

        private Optional<Label> label(String text) {
            if (!text.equals(last.text())) {
                OptionalLong nanos = times.isPresent() ? times.get().parse(text) : OptionalLong.empty();
                if (text.isEmpty() || !SafeText.isHarmless(text) || nanos.isPresent() != times.isPresent()) {
                    return Optional.empty();
                }
                last = new Label(text, nanos);
            }
            return text.isEmpty() ? Optional.empty() : Optional.of(last);
        }

        private String expectedLabel(TableRow row) {
            return "expected " + (times.isPresent() ? "a time like the first" : "a round") + ", got "
                    + SafeText.of(row.joined(columns.round()));
        }

        /** Reads the line's measurements. Returns the error message for its first defect. */
        private Optional<String> read(TableRow row) {
            measured.clear();
            if (row.defect().isPresent()) {
                return row.defect();
            }
            String sensor = columns.sensor().map(row::cell).orElse("each");
            if (sensor.isEmpty() || !SafeText.isHarmless(sensor)) {
                return Optional.of("expected the id of a sensor, got " + SafeText.of(sensor));
            }
            Optional<String> wrong = Optional.empty();
            for (int column : columns.values()) {
                String cell = row.cell(column);
                Optional<BigDecimal> number = numbers.parse(cell);
                measured.add(
                        number.filter(value -> missingNumbers.stream().noneMatch(code -> code.compareTo(value) == 0)));
                if (number.isEmpty()
                        && !NumberText.isMissing(cell)
                        && !wanted.missing().contains(cell)
                        && wrong.isEmpty()) {
                    wrong = Optional.of("expected a number" + numbers.description() + ", got " + SafeText.of(cell));
                }
            }
            return wrong.or(() -> areEnds() ? wrongEnds() : Optional.empty());
        }

        private Optional<String> wrongEnds() {
            Optional<BigDecimal> lo = measured.get(0);
            Optional<BigDecimal> hi = measured.get(1);
            if (lo.isPresent() && hi.isPresent() && lo.get().compareTo(hi.get()) > 0) {
                return Optional.of("expected lo <= hi, got " + lo.get() + " > " + hi.get());
            }
            return lo.isPresent() == hi.isPresent()
                    ? Optional.empty()
                    : Optional.of("expected both ends of an interval or none, got one");
        }

        /** Passes on every reading of the line. A malformed reading counts as missing. */
        private void handOn(Label label, TableRow row) throws UsageException {
            if (columns.sensor().isPresent()) {
                String sensor = row.cell(columns.sensor().get());
                if (!sensor.isEmpty() && SafeText.isHarmless(sensor)) {
                    sink.reading(label, sensor, ends());
                }
                return;
            }
            for (int i = 0; i < columns.values().size(); i++) {
                Optional<BigDecimal> value = i < measured.size() ? measured.get(i) : Optional.empty();
                sink.reading(
                        label,
                        table.header().get(columns.values().get(i)),
                        value.map(middle -> widened(middle, middle)));
            }
        }

        /** The one reading of the line. */
        private Optional<Ends> ends() {
            if (measured.isEmpty() || measured.get(0).isEmpty()) {
                return Optional.empty();
            }
            BigDecimal lo = measured.get(0).get();
            Optional<BigDecimal> hi = measured.get(measured.size() - 1);
            return hi.filter(end -> end.compareTo(lo) >= 0).map(end -> widened(lo, end));
        }

        private Ends widened(BigDecimal lo, BigDecimal hi) {
            return halfWidth
                    .map(width -> width.at(lo))
                    .map(margin -> new Ends(lo.subtract(margin), hi.add(margin), lo))
                    .orElseGet(() -> new Ends(lo, hi, lo));
        }
    }
}
