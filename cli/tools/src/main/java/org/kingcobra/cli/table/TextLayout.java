package org.kingcobra.cli.table;

import com.google.common.collect.Iterators;
import java.io.IOException;
import java.util.ArrayList;
import java.util.Iterator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.regex.Pattern;
import java.util.stream.IntStream;
import org.kingcobra.cli.UsageException;
import org.kingcobra.cli.table.TableHeader.Origin;
import org.kingcobra.cli.table.TextRecords.Fields;

/**
 * The form of a text table, as its first lines show it.
 *
 * @param headerLine the number of the header's line; that of the last line above the rows if there is none
 * @param linesAbove how many lines stand above the rows: a preamble, the header, and units
 */
record TextLayout(char separator, TableHeader header, long headerLine, long linesAbove) {
    /** If two separators split the lines equally well, the first wins, and commas are decimal marks. */
    private static final List<Character> SEPARATORS = List.of('\t', ';', '|', ',');

    private static final int PREAMBLE_ROWS_MAX = 50;
    private static final Pattern NO_TABLE = Pattern.compile("\\{.*|\\[\\s*(\\{.*)?|<[?!a-zA-Z].*>.*|\\*[Vv]ertices.*");
    private static final Pattern KONECT = Pattern.compile("% (a?sym|bip) .*");
    private static final String MATRIX_MARKET = "%%MatrixMarket matrix coordinate";
    private static final List<String> EDGE_COLUMNS = List.of("from", "to", "weight", "time");
    private static final Pattern UNIT = Pattern.compile("\\[.*]|\\(.*\\)|\u00b0.|%.*|deg.*|m?[VA]|[hk]?Pa|ppm|[CFK]|");

    TextLayout(char separator, TableHeader header, long headerLine) {
        this(separator, header, headerLine, headerLine);
    }

    static TextLayout of(List<String> lines, TableOptions options) throws IOException, UsageException {
        String first = lines.stream()
                .filter(line -> !line.isBlank())
                .findFirst()
                .orElseThrow(() -> new IOException("the file is empty: expected a table"))
                .strip();
        if (NO_TABLE.matcher(first).matches()) {
            throw new IOException("it is JSON, XML or Pajek text; export it as CSV or Parquet");
        }
        boolean isGraph = KONECT.matcher(first).matches() || first.startsWith(MATRIX_MARKET);
        Optional<Character> given = options.separator();
        char separator = given.isPresent() ? given.get() : isGraph ? TextRecords.BLANK : separator(lines);
        List<Fields> records = records(lines, separator);
        if (options.headerLine.isPresent()) {
            return atLine(lines, separator, options.headerLine.get());
        }
        if (records.isEmpty()) {
            throw new IOException("the file has only comments: expected a table");
        }
        if (isGraph) {
            // the first line of Matrix Market holds the sizes
            int width = Math.min(records.get(records.size() - 1).width(), EDGE_COLUMNS.size());
            long above = first.startsWith(MATRIX_MARKET) ? records.get(0).line() : 0;
            return new TextLayout(separator, TableHeader.of(EDGE_COLUMNS.subList(0, width), Origin.NAMED), above);
        }
        if (records.size() >= 4 && records.get(0).cells().get(0).equals("TOA5")) {
            // Campbell's loggers write the station, the names, the units and the kinds of processing
            return named(separator, records.get(1), Origin.NAMED)
                    .withUnits(records.get(2).cells(), records.get(3).line());
        }
        return new Guess(lines, separator, records).layout();
    }

    private static TextLayout named(char separator, Fields header, Origin origin) {
        List<String> names = new ArrayList<>(header.cells());
        names.set(0, names.get(0).replaceFirst("^#(?=.)", ""));
        return new TextLayout(separator, TableHeader.of(names, origin), header.line());
    }

    private TextLayout withUnits(List<String> units, long lastLine) {
        return new TextLayout(separator, new TableHeader(header.names(), header.origin(), units), headerLine, lastLine);
    }

    private static TextLayout atLine(List<String> lines, char separator, int line) throws IOException, UsageException {
        if (line == 0) {
            return new TextLayout(separator, TableHeader.numbered(commonWidth(records(lines, separator))), 0);
        }
        List<String> names = line < 0 || line > lines.size() ? List.of() : names(lines.get(line - 1), separator);
        if (names.isEmpty()) {
            throw new UsageException("invalid --header-line: expected 0, or a line with names among the first "
                    + lines.size() + ", got " + line);
        }
        return new TextLayout(separator, TableHeader.of(names, Origin.NAMED), line);
    }

    /** The cells of a line that may be a comment. */
    private static List<String> names(String line, char separator) throws IOException {
        return reader(List.of(line.replaceFirst("^[#%]+ +", "")), separator)
                .next()
                .filter(Fields::isCsv)
                .map(Fields::cells)
                .orElse(List.of());
    }

    private static TextRecords reader(List<String> lines, char separator) {
        Iterator<String> rest = lines.iterator();
        return new TextRecords(() -> Optional.ofNullable(Iterators.getNext(rest, null)), separator);
    }

    static List<Fields> records(List<String> lines, char separator) throws IOException {
        TextRecords reader = reader(lines, separator);
        List<Fields> records = new ArrayList<>();
        for (Optional<Fields> next = reader.next(); next.isPresent(); next = reader.next()) {
            next.filter(fields -> fields.isCsv() && fields.width() > 0 && !TextRecords.isComment(fields.text()))
                    .ifPresent(records::add);
        }
        return records;
    }

    /**
     * The separator that splits most lines into the same number of cells. Blanks win only if they split twice as many.
     */
    private static char separator(List<String> lines) throws IOException {
        char best = ',';
        long most = 0;
        for (char candidate : SEPARATORS) {
            long alike = linesAlike(records(lines, candidate));
            if (alike > most) {
                best = candidate;
                most = alike;
            }
        }
        return linesAlike(records(lines, TextRecords.BLANK)) > 2 * most ? TextRecords.BLANK : best;
    }

    private static long linesAlike(List<Fields> records) {
        int width = commonWidth(records);
        return records.stream()
                .filter(fields -> width > 1 && fields.width() == width)
                .count();
    }

    /** The width that holds most cells, so that a short table outweighs a long preamble. A lone line counts as one cell. */
    private static int commonWidth(List<Fields> records) {
        Map<Integer, Long> widths = new LinkedHashMap<>();
        records.forEach(fields -> widths.merge(fields.width(), 1L, Long::sum));
        int mostCommon = 1;
        long most = 0;
        for (Map.Entry<Integer, Long> width : widths.entrySet()) {
            long cells = width.getValue() > 1 ? width.getValue() * width.getKey() : 1;
            if (cells > most) {
                mostCommon = width.getKey();
                most = cells;
            }
        }
        return mostCommon;
    }

    /** Finds the header: it has text where the rows below have numbers and times. */
    private static final class Guess {
        private final List<String> lines;
        private final char separator;
        private final List<Fields> records;
        private final int width;
        private final List<Fields> whole;
        private final List<Integer> valueColumns;

        Guess(List<String> lines, char separator, List<Fields> records) {
            this.lines = lines;
            this.separator = separator;
            this.records = records;
            width = widthBelowSummary(records).orElse(commonWidth(records));
            whole = records.stream().filter(fields -> fields.width() == width).toList();
            List<Fields> body = whole.subList(whole.size() / 2, whole.size());
            valueColumns = IntStream.range(0, width)
                    .filter(column -> CellKind.of(body.stream()
                                    .map(fields -> fields.cells().get(column))
                                    .toList())
                            .isValue())
                    .boxed()
                    .toList();
        }

        /** A summary may be longer than the wider table that ends the file. That table begins with its own names. */
        private static Optional<Integer> widthBelowSummary(List<Fields> records) {
            int last = records.size() - 1;
            int width = records.get(last).width();
            int first = last;
            while (first > 0 && records.get(first - 1).width() == width) {
                first--;
            }
            boolean isTable = width > commonWidth(records)
                    && isNames(records.get(first).cells())
                    && !isNames(records.get(last).cells());
            return isTable ? Optional.of(width) : Optional.empty();
        }

        TextLayout layout() throws IOException {
            List<Fields> above = whole.stream()
                    .limit(PREAMBLE_ROWS_MAX)
                    .takeWhile(fields -> !isRow(fields))
                    .toList();
            if (above.isEmpty()) {
                return withoutWholeHeader();
            }
            // spreadsheets pad the lines of a preamble with empty cells
            Fields header = above.get(0);
            for (Fields other : above) {
                boolean isPadded = header.cells().get(width - 1).isEmpty();
                header = isPadded && texts(other) > texts(header) ? other : header;
            }
            boolean isCertain = !valueColumns.isEmpty() && values(header) == 0;
            TextLayout layout = named(separator, header, isCertain ? Origin.NAMED : Origin.ASSUMED);
            int next = above.indexOf(header) + 1;
            return next < above.size() && isUnits(above.get(next))
                    ? layout.withUnits(above.get(next).cells(), above.get(next).line())
                    : layout;
        }

        /**
         * The first line of the most common width is a row. The names may stand in a comment, or in a line of another
         * width.
         */
        private TextLayout withoutWholeHeader() throws IOException {
            Fields first = whole.get(0);
            int index = records.indexOf(first);
            if (index > 0 && isNames(records.get(index - 1).cells())) {
                Fields header = records.get(index - 1);
                if (header.width() == width - 1 && areRowsNumbered()) {
                    // R writes no name above its row numbers
                    List<String> names = new ArrayList<>(header.cells());
                    names.add(0, "");
                    return named(separator, header.with(names), Origin.NAMED);
                }
                if (Math.abs(header.width() - width) == 1
                        || filled(header) == width
                        || filled(first) == header.width()) {
                    List<String> names =
                            header.cells().subList(0, Math.max(filled(header), Math.min(width, header.width())));
                    return named(separator, header.with(names), Origin.NAMED);
                }
            }
            String before = first.line() > 1 ? lines.get((int) first.line() - 2) : "";
            List<String> names = TextRecords.isComment(before) ? names(before, separator) : List.of();
            TableHeader header = names.size() == width && isNames(names)
                    ? TableHeader.of(names, Origin.NAMED)
                    : TableHeader.numbered(width);
            // titles and comments stand above the first line with several cells
            long firstLine = records.stream()
                    .filter(fields -> fields.width() > 1)
                    .findFirst()
                    .orElse(first)
                    .line();
            return new TextLayout(separator, header, firstLine - 1);
        }

        private boolean areRowsNumbered() {
            return IntStream.range(0, whole.size())
                    .allMatch(i -> whole.get(i).cells().get(0).equals(Integer.toString(i + 1))
                            && whole.get(i).text().startsWith("\""));
        }

        private boolean isRow(Fields fields) {
            // pandas numbers columns without names, and leaves the cell above its index empty
            boolean isRange = width > 2
                    && IntStream.range(0, width)
                            .allMatch(i -> fields.cells().get(i).equals(i == 0 ? "" : Integer.toString(i - 1)));
            return !isRange
                    && values(fields) > 0
                    && 2 * filled(fields) >= filled(whole.get(whole.size() / 2))
                    && valueColumns.stream()
                            .noneMatch(column -> kind(fields.cells().get(column)) == CellKind.TEXT);
        }

        private boolean isUnits(Fields fields) {
            long units = valueColumns.stream()
                    .filter(column -> UNIT.matcher(fields.cells().get(column)).matches())
                    .count();
            return values(fields) == 0 && 2 * units > valueColumns.size() && texts(fields) > 1 && units > 1;
        }

        private long values(Fields fields) {
            return valueColumns.stream()
                    .filter(column -> kind(fields.cells().get(column)).isValue())
                    .count();
        }

        private static long texts(Fields fields) {
            return fields.cells().stream()
                    .filter(cell -> kind(cell) == CellKind.TEXT)
                    .count();
        }

        private static boolean isNames(List<String> cells) {
            return cells.size() > 1
                    && cells.stream().noneMatch(cell -> kind(cell).isValue());
        }

        /** The width without empty cells at the end. */
        private static int filled(Fields fields) {
            int filled = fields.width();
            while (filled > 1 && fields.cells().get(filled - 1).isEmpty()) {
                filled--;
            }
            return filled;
        }

        private static CellKind kind(String cell) {
            return CellKind.of(List.of(cell));
        }
    }
}
