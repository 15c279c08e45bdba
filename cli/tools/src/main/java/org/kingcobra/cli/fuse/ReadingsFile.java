package org.kingcobra.cli.fuse;

import java.math.BigDecimal;
import java.math.MathContext;
import java.math.RoundingMode;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.function.Consumer;
import java.util.regex.Pattern;
import org.kingcobra.bft.internal.text.SafeText;
import org.kingcobra.cli.UsageException;
import org.kingcobra.cli.table.NumberText;
import org.kingcobra.cli.table.Spellings;
import org.kingcobra.cli.table.Table;
import org.kingcobra.cli.table.TableRow;
import org.kingcobra.cli.table.TimeText;
import org.kingcobra.fusion.HalfWidth;

/**
 * A table of sensor readings with its interpretation. It can be read line by line any number of times. A malformed line
 * counts as a missing reading of its sensor.
 */
final class ReadingsFile {
    private final Table table;
    private final ReadingColumns columns;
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
     */
    record Wanted(ReadingColumns.Names columns, Optional<HalfWidth> halfWidth, List<String> missing) {}

    /**
     * The ends of an interval, exactly.
     *
     * @param written the number in the file: the value, or else the lower end
     */
    record Ends(BigDecimal lo, BigDecimal hi, BigDecimal written) {
        private static final MathContext DOWN = new MathContext(UnitScale.DIGITS_MAX, RoundingMode.FLOOR);
        private static final MathContext UP = new MathContext(UnitScale.DIGITS_MAX, RoundingMode.CEILING);

        Ends(BigDecimal lo, BigDecimal hi) {
            this(lo, hi, lo);
        }

        /** Rounds outward to as many digits as a {@code long} holds. */
        Ends shortened() {
            return new Ends(lo.round(DOWN), hi.round(UP));
        }

        Ends plus(Ends other) {
            return new Ends(lo.add(other.lo), hi.add(other.hi));
        }

        /** Rounds the quotients outward. */
        Ends dividedBy(long count) {
            return new Ends(lo.divide(BigDecimal.valueOf(count), DOWN), hi.divide(BigDecimal.valueOf(count), UP));
        }

        /** Whether both are the same numbers, however they are written. */
        boolean isSame(Ends other) {
            return lo.compareTo(other.lo) == 0 && hi.compareTo(other.hi) == 0;
        }
    }

    /** Receives the contents of a file in their order. */
    interface Sink {
        /** One reading. It has no ends if the sensor measured nothing or the value is unreadable. */
        void reading(Label round, String sensor, Optional<Ends> ends);

        default void malformed(long line, String expected) {}
    }

    ReadingsFile(Table table, Wanted wanted) {
        this.table = table;
        this.wanted = wanted;
        columns = ReadingColumns.of(table, wanted.columns(), wanted.missing());
        table.checkPoints(columns.values());
        table.checkUniform(Pattern.compile("(?i)^units?$"), columns.all());
        halfWidth = wanted.halfWidth();
        times = columns.areTimes() ? Optional.of(firstTime(table, columns.round())) : Optional.empty();
        missingNumbers = wanted.missing().stream()
                .flatMap(code -> NumberText.parse(code).stream())
                .toList();
        UsageException.check(
                !columns.areEnds() || halfWidth.isEmpty(), "the file has the columns lo and hi: remove --half-width");
    }

    private static TimeText firstTime(Table table, int column) {
        String first = table.firstValue(column).orElse("");
        Optional<TimeText> time = TimeText.parse(first);
        if (first.isEmpty()) {
            table.forEachOrRefuse(List.of(column), row -> {}); // says why no row counts
            throw new UsageException("there is no reading with a time in " + table.name());
        }
        return time.orElseThrow(
                () -> new UsageException("expected " + TimeText.EXPECTED + " in " + table.nameOf(column) + ", got "
                        + SafeText.of(first)
                        + ": convert the times, with date and time in one column,"
                        + " or read them as labels with --round-column"));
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
        return columns.description(table);
    }

    /** Advice on sorting the rounds: a shell command for CSV, else the column's name. */
    String sorting() {
        return table.sortCommand(columns.round())
                .map(command -> "with " + command)
                .orElse("by " + roundName());
    }

    /** The first time, whose zone applies to the output; empty if the rounds have labels. */
    Optional<TimeText> times() {
        return times;
    }

    /** Whether the file has intervals, and not values. */
    boolean areEnds() {
        return columns.areEnds();
    }

    /** The name of the round's column for a message. */
    String roundName() {
        return table.nameOf(columns.round());
    }

    /** Whether the labels are times in a local format, such as Oct 26, which must not be taken for round numbers. */
    boolean isRoundNamedLikeTime() {
        return table.header().get(columns.round()).matches("(?i).*(time|date).*");
    }

    /** Reads the whole file. */
    void forEach(Sink sink) {
        table.forEach(columns.all(), new Pass(sink));
    }

    /** One pass through the file. */
    private final class Pass implements Consumer<TableRow> {
        private final Sink sink;
        private final Spellings sensors = table.spellings();
        private final List<Optional<BigDecimal>> measured = new ArrayList<>();
        private Label last = new Label("", OptionalLong.empty());

        Pass(Sink sink) {
            this.sink = sink;
        }

        @Override
        public void accept(TableRow row) {
            Optional<Label> label = label(row.cell(columns.round()));
            Optional<String> wrong = read(row);
            if (label.isEmpty() || wrong.isPresent()) {
                sink.malformed(row.line(), wrong.orElseGet(() -> expectedLabel(row)));
            }
            if (label.isPresent()) {
                handOn(label.get(), row);
            }
        }

        private Optional<Label> label(String text) {
            if (!text.equals(last.text())) {
                OptionalLong nanos = times.flatMap(first -> TimeText.parse(text)
                                .filter(time ->
                                        time.zone().isPresent() == first.zone().isPresent()))
                        .map(TimeText::nanos)
                        .orElse(OptionalLong.empty());
                if (TableRow.NO_LABEL.matcher(text).matches()
                        || !SafeText.isHarmless(text)
                        || nanos.isPresent() != times.isPresent()) {
                    return Optional.empty();
                }
                last = new Label(text, nanos);
            }
            return text.isEmpty() ? Optional.empty() : Optional.of(last);
        }

        private String expectedLabel(TableRow row) {
            return "expected " + (times.isPresent() ? "a time like the first" : "a round") + ", got "
                    + SafeText.of(row.cell(columns.round()));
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
                Optional<BigDecimal> number = NumberText.parse(cell);
                measured.add(
                        number.filter(value -> missingNumbers.stream().noneMatch(code -> code.compareTo(value) == 0)));
                if (number.isEmpty()
                        && !NumberText.isMissing(cell)
                        && !wanted.missing().contains(cell)
                        && wrong.isEmpty()) {
                    wrong = Optional.of("expected " + NumberText.EXPECTED + ", got " + SafeText.of(cell));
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
        private void handOn(Label label, TableRow row) {
            if (columns.sensor().isPresent()) {
                String sensor = row.cell(columns.sensor().get());
                if (!sensor.isEmpty() && SafeText.isHarmless(sensor)) {
                    sink.reading(label, sensors.id(sensor, row), ends());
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
            if (measured.isEmpty() || measured.getFirst().isEmpty()) {
                return Optional.empty();
            }
            BigDecimal lo = measured.getFirst().get();
            Optional<BigDecimal> hi = measured.getLast();
            return hi.filter(end -> end.compareTo(lo) >= 0).map(end -> widened(lo, end));
        }

        private Ends widened(BigDecimal lo, BigDecimal hi) {
            return halfWidth
                    .map(width -> width.at(lo))
                    .map(margin -> new Ends(lo.subtract(margin), hi.add(margin), lo))
                    .orElseGet(() -> new Ends(lo, hi));
        }
    }
}
