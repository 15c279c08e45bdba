package org.kingcobra.cli.fuse;

import java.io.IOException;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.IntStream;
import org.kingcobra.cli.SafeText;

/**
 * The first lines of a table, from which its form is told: what separates its columns, which line is the header, and what each
 * column holds.
 *
 * @param header the names of the columns; their numbers from 1 where the table has no names
 * @param headerLine the number of the header's line, or of the line before the first row where there is none
 * @param rows those that have as many fields as the header
 */
record TableSample(char separator, List<String> header, long headerLine, List<List<String>> rows) {
    private static final int LINES_MAX = 500;
    private static final int CHARACTERS_MAX = 1 << 18;

    /** Where two separate the same lines alike, the first is meant: commas then are decimal marks. */
    private static final List<Character> SEPARATORS = List.of('\t', ';', '|', ',');

    /** What most cells of a column hold. */
    enum Kind {
        NOTHING,
        NUMBERS,
        DATES,
        TIMES_OF_DAY,
        TIMES,
        TEXT
    }

    /** How many fields most lines have, and how many lines those are. */
    private record Width(int fields, int lines) {}

    static TableSample of(TableLines lines) throws IOException {
        List<String> first = new ArrayList<>();
        int characters = 0;
        while (first.size() < LINES_MAX && characters < CHARACTERS_MAX && lines.next()) {
            first.add(lines.text());
            characters += lines.text().length();
        }
        char separator = ',';
        Width widest = new Width(1, 0);
        for (char candidate : SEPARATORS) {
            Width width = usualWidth(first, candidate);
            if (width.fields() > 1 && width.lines() > widest.lines()) {
                separator = candidate;
                widest = width;
            }
        }
        return of(first, separator, widest.fields());
    }

    private static TableSample of(List<String> lines, char separator, int width) {
        List<List<String>> rows = new ArrayList<>();
        long headerLine = 0;
        for (int i = 0; i < lines.size(); i++) {
            List<String> fields = TableLines.fields(lines.get(i), separator);
            // a header may stand there again
            boolean isRow = rows.isEmpty() || !fields.equals(rows.get(0));
            if (isRow && fields.size() == width && !isComment(lines.get(i))) {
                headerLine = rows.isEmpty() ? i + 1 : headerLine;
                rows.add(fields);
            }
        }
        if (rows.isEmpty()) {
            return new TableSample(separator, List.of(), 0, rows);
        }
        TableSample named = new TableSample(separator, unique(rows.get(0)), headerLine, rows.subList(1, rows.size()));
        List<String> numbers =
                IntStream.rangeClosed(1, width).mapToObj(Integer::toString).toList();
        return named.isHeaderData() ? new TableSample(separator, numbers, headerLine - 1, rows) : named;
    }

    private static Width usualWidth(List<String> lines, char separator) {
        Map<Integer, Integer> linesByWidth = new LinkedHashMap<>();
        lines.stream()
                .filter(line -> !line.isEmpty() && !isComment(line))
                .flatMap(line -> TableLines.csv(line, separator).stream())
                .forEach(fields -> linesByWidth.merge(fields.size(), 1, Integer::sum));
        Width usual = new Width(1, 0);
        for (Map.Entry<Integer, Integer> width : linesByWidth.entrySet()) {
            usual = width.getValue() > usual.lines() ? new Width(width.getKey(), width.getValue()) : usual;
        }
        return usual;
    }

    /** Lines between which a program writes what it thinks of its columns. */
    static boolean isComment(String line) {
        return line.startsWith("#");
    }

    /** The names as they can be printed, with its number after each that stands there twice. */
    private static List<String> unique(List<String> cells) {
        List<String> header = cells.stream()
                .map(name -> SafeText.isHarmless(name) ? name : SafeText.line(name))
                .toList();
        return IntStream.range(0, header.size())
                .mapToObj(i -> header.indexOf(header.get(i)) == header.lastIndexOf(header.get(i))
                        ? header.get(i)
                        : header.get(i) + "#" + (i + 1))
                .toList();
    }

    /** Whether the first line is a row like the others: a number or a time wherever they have one. */
    private boolean isHeaderData() {
        List<Integer> telling = IntStream.range(0, header.size())
                .filter(column -> kind(column) != Kind.TEXT && kind(column) != Kind.NOTHING)
                .boxed()
                .toList();
        return !telling.isEmpty()
                && telling.stream().allMatch(column -> kind(List.of(header.get(column))) == kind(column));
    }

    List<String> cells(int column) {
        return rows.stream().map(row -> row.get(column)).toList();
    }

    Kind kind(int column) {
        return kind(cells(column));
    }

    private static Kind kind(List<String> cells) {
        List<String> given =
                cells.stream().filter(cell -> !NumberText.isMissing(cell)).toList();
        if (given.isEmpty()) {
            return Kind.NOTHING;
        }
        Optional<TimeText> times = TimeText.of(given);
        if (times.isEmpty()) {
            return NumberText.of(given).isPresent() ? Kind.NUMBERS : Kind.TEXT;
        }
        if (times.get().hasDate()) {
            return times.get().hasClock() ? Kind.TIMES : Kind.DATES;
        }
        return Kind.TIMES_OF_DAY;
    }
}
