package org.kingcobra.cli.fuse;

import java.io.IOException;
import java.math.BigDecimal;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.regex.Pattern;
import org.kingcobra.cli.ProgressPrinter;
import org.kingcobra.cli.SafeText;
import org.kingcobra.cli.UsageException;

/**
 * A table of sensor readings and how it is understood. Goes through it line by line, as often as it is asked to; a malformed line
 * costs its sensor the round.
 */
final class ReadingsFile {
    /** Often enough for a person who waits, seldom enough to cost nothing. */
    private static final int LINES_BETWEEN_LOOKS = 1_000;

    /** Times that come in order where their texts do. */
    private static final Pattern TEXT_ORDER = Pattern.compile("\\d{4}-\\d{2}-\\d{2}|\\d{10}");

    /** Of files that a shell takes as they are. */
    private static final Pattern PLAIN_NAME = Pattern.compile("[A-Za-z0-9_./-]+");

    private final ReadingSource source;
    private final TableSample sample;
    private final ReadingColumns columns;
    private final NumberText numbers;
    private final Optional<TimeText> times;
    private final Optional<BigDecimal> halfWidth;
    private final ProgressPrinter progress;

    /**
     * What a round is called, and when it was.
     *
     * @param nanos since 1970, where labels are times: equal times are one round, whatever their zones
     */
    record Label(String text, OptionalLong nanos) {
        /** Equal for all labels of one round. */
        Object key() {
            return nanos.isPresent() ? (Object) nanos.getAsLong() : text;
        }
    }

    /** What the user says about the file. */
    record Wanted(ColumnGuess.Wanted columns, Optional<BigDecimal> halfWidth) {}

    /** The ends of an interval, exactly. */
    record Ends(BigDecimal lo, BigDecimal hi) {
        /** Whether both are the same numbers, however they are written. */
        boolean isSame(Ends other) {
            return lo.compareTo(other.lo) == 0 && hi.compareTo(other.hi) == 0;
        }
    }

    /** Takes what a file holds, in its order. */
    interface Sink {
        /** One reading; without ends where the sensor measured nothing, or nobody can say what. */
        void reading(Label round, String sensor, Optional<Ends> ends) throws UsageException;

        /** The header stands there again: two files were put together. */
        default void header() {}

        default void malformed(long line, String expected) {}
    }

    private ReadingsFile(ReadingSource source, TableSample sample, Wanted wanted, ProgressPrinter progress)
            throws UsageException {
        this.source = source;
        this.sample = sample;
        this.columns = ColumnGuess.find(sample, wanted.columns());
        this.halfWidth = wanted.halfWidth();
        this.progress = progress;
        numbers = columns.values().stream()
                .flatMap(column -> NumberText.of(sample.cells(column)).stream())
                .findFirst()
                .orElse(NumberText.PLAIN);
        times = TimeText.of(sample.rows().stream().map(columns::label).toList());
    }

    /** Looks at the first lines. */
    static ReadingsFile open(ReadingSource source, Wanted wanted, ProgressPrinter progress) throws UsageException {
        TableSample sample;
        try {
            sample = TableSample.of(source.lines());
        } catch (IOException e) {
            throw ReadingSource.unreadable(source.name(), e);
        }
        if (sample.header().size() < 2) {
            throw new UsageException("expected a table with a header such as round,sensor,value in " + source.name());
        }
        ReadingsFile file = new ReadingsFile(source, sample, wanted, progress);
        if (file.names().areEnds() && wanted.halfWidth().isPresent()) {
            throw new UsageException("expected no --half-width for a file with columns lo and hi");
        }
        return file;
    }

    /** Whether it has values and nobody has said how far from the truth they may be. */
    boolean lacksHalfWidth() {
        return !names().areEnds() && halfWidth.isEmpty();
    }

    /** What is added to values on both sides. */
    BigDecimal halfWidth() {
        return halfWidth.orElse(BigDecimal.ZERO);
    }

    String name() {
        return source.name();
    }

    /** How the file is understood, in a line for people. */
    String description() {
        String separator = switch (sample.separator()) {
            case '\t' -> ", tabs";
            case ',' -> "";
            default -> ", separator " + sample.separator();
        };
        return columns.names().description(times.isPresent()) + separator + numbers.description();
    }

    /** How to bring the rounds in order: a command where their labels sort as text, else the column. */
    String sorting() {
        List<String> round = names().round();
        boolean isText = times.isEmpty()
                || sample.rows().stream()
                        .allMatch(row -> TEXT_ORDER.matcher(columns.label(row)).lookingAt());
        if (!isText || round.size() > 1) {
            return "by " + ReadingColumns.quoted(round);
        }
        String file = PLAIN_NAME.matcher(name()).matches() ? name() : "FILE";
        String separator = sample.separator() == '\t' ? "$'\\t'" : "'" + sample.separator() + "'";
        int column = columns.round().get(0) + 1;
        return String.format(
                Locale.ROOT,
                "with (head -n %d %s; tail -n +%d %s | LC_ALL=C sort -s -t %s -k %d,%d) > sorted.csv",
                sample.headerLine(),
                file,
                sample.headerLine() + 1,
                file,
                separator,
                column,
                column);
    }

    Optional<TimeText> times() {
        return times;
    }

    ReadingColumns.Names names() {
        return columns.names();
    }

    /** Goes through the whole file. */
    void forEach(Sink sink) throws UsageException {
        try {
            TableLines lines = source.lines();
            Pass pass = new Pass(sink, columns);
            while (lines.next()) {
                if (lines.number() % LINES_BETWEEN_LOOKS == 0) {
                    progress.at("read " + source.percentRead() + " % of " + source.name());
                }
                if (lines.number() > sample.headerLine()) {
                    pass.line(lines);
                }
            }
        } catch (IOException e) {
            throw ReadingSource.unreadable(source.name(), e);
        }
    }

    /** One way through the file. */
    private final class Pass {
        private final Sink sink;
        private ReadingColumns places;
        private final List<Optional<BigDecimal>> measured = new ArrayList<>();
        private Label last = new Label("", OptionalLong.empty());

        Pass(Sink sink, ReadingColumns places) {
            this.sink = sink;
            this.places = places;
        }

        void line(TableLines lines) throws UsageException {
            List<String> fields = lines.fields(sample.separator());
            if (saysNothing(lines, fields)) {
                return;
            }
            if (!places.count(fields)) {
                takeHeader(fields);
                return;
            }
            Optional<Label> label = label(places.label(fields));
            Optional<String> wrong = read(fields);
            if (label.isEmpty() || wrong.isPresent()) {
                if (takeHeader(fields)) {
                    return;
                }
                sink.malformed(lines.number(), wrong.orElseGet(() -> expectedLabel(fields)));
            }
            if (label.isPresent()) {
                handOn(label.get(), fields);
            }
        }

        private boolean saysNothing(TableLines lines, List<String> fields) {
            if (fields.size() == 1) {
                return lines.text().isEmpty() || TableSample.isComment(lines.text());
            }
            // a comment may have commas, and the first id of a row may begin like a comment
            boolean isComment = TableSample.isComment(fields.get(0)) && !(isWhole(fields) && places.isRead(0));
            return isComment || fields.stream().allMatch(String::isEmpty);
        }

        /** Spreadsheets end some rows with separators that nothing follows. */
        private boolean isWhole(List<String> fields) {
            return fields.size() == places.width()
                    || (fields.size() > places.width()
                            && fields.subList(places.width(), fields.size()).stream()
                                    .allMatch(String::isEmpty));
        }

        /** Whether the line is a header, which says from now on where what stands. */
        private boolean takeHeader(List<String> fields) throws UsageException {
            if (!fields.contains(names().values().get(0))) {
                return false;
            }
            Optional<ReadingColumns> found = ReadingColumns.in(fields, names());
            if (found.isPresent()) {
                places = found.get();
                sink.header();
            }
            return found.isPresent();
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

        private String expectedLabel(List<String> fields) {
            return "expected " + (times.isPresent() ? "a time like the first" : "a round") + ", got "
                    + SafeText.of(places.label(fields));
        }

        /** Reads what the line measured. Returns what was expected instead of the first thing that is wrong. */
        private Optional<String> read(List<String> fields) {
            measured.clear();
            if (!isWhole(fields)) {
                return Optional.of("expected " + places.width() + " fields, got " + fields.size());
            }
            String sensor = places.sensor().map(fields::get).orElse("each");
            if (sensor.isEmpty() || !SafeText.isHarmless(sensor)) {
                return Optional.of("expected the id of a sensor, got " + SafeText.of(sensor));
            }
            Optional<String> wrong = Optional.empty();
            for (int column : places.values()) {
                String cell = fields.get(column);
                Optional<BigDecimal> number = numbers.parse(cell);
                measured.add(number);
                if (number.isEmpty() && !NumberText.isMissing(cell) && wrong.isEmpty()) {
                    wrong = Optional.of("expected a number" + numbers.description() + ", got " + SafeText.of(cell));
                }
            }
            return wrong.or(() -> names().areEnds() ? wrongEnds() : Optional.empty());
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

        /** Hands on every reading of the line; one that is wrong as one that is missing. */
        private void handOn(Label label, List<String> fields) throws UsageException {
            if (places.sensor().isPresent()) {
                String sensor = ReadingColumns.field(fields, places.sensor().get());
                if (!sensor.isEmpty() && SafeText.isHarmless(sensor)) {
                    sink.reading(label, sensor, ends());
                }
                return;
            }
            for (int i = 0; i < places.values().size(); i++) {
                Optional<BigDecimal> value = i < measured.size() ? measured.get(i) : Optional.empty();
                sink.reading(label, names().values().get(i), value.map(middle -> around(middle, middle)));
            }
        }

        /** The one reading of the line. */
        private Optional<Ends> ends() {
            if (measured.isEmpty() || measured.get(0).isEmpty()) {
                return Optional.empty();
            }
            BigDecimal lo = measured.get(0).get();
            Optional<BigDecimal> hi = measured.get(measured.size() - 1);
            return hi.filter(end -> end.compareTo(lo) >= 0).map(end -> around(lo, end));
        }

        private Ends around(BigDecimal lo, BigDecimal hi) {
            return halfWidth.isEmpty()
                    ? new Ends(lo, hi)
                    : new Ends(lo.subtract(halfWidth.get()), hi.add(halfWidth.get()));
        }
    }
}
