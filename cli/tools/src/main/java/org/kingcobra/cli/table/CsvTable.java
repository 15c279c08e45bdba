package org.kingcobra.cli.table;

import static java.util.Objects.requireNonNull;

import com.google.common.collect.Iterables;
import com.google.common.collect.Lists;
import java.io.FilterReader;
import java.io.IOException;
import java.io.InputStreamReader;
import java.io.UncheckedIOException;
import java.nio.charset.Charset;
import java.nio.charset.CharsetDecoder;
import java.nio.charset.CodingErrorAction;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Collections;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import org.apache.commons.csv.CSVException;
import org.apache.commons.csv.CSVFormat;
import org.apache.commons.csv.CSVParser;

/**
 * A CSV table as in RFC 4180. Its header is the row with the most names that a command looks for, and decides the
 * separator. Memory does not grow with the rows.
 */
final class CsvTable implements TableFormat {
    /** Without a limit, a quote that is never closed would load the rest of the file into memory. */
    private static final int ROW_CHARACTERS_MAX = 1 << 20;

    private static final int HEADER_LINE_MAX = 50;

    /** Stands for bytes that the character set lacks. Unlike U+FFFD, this noncharacter is in no real text. */
    static final String UNDECODED = "\uFDD0";

    private record Header(char separator, long line, List<String> cells, long knownNames) {
        /** Without a known name, a message should list the row that looks most like a header. */
        long width() {
            return cells.stream()
                    .filter(cell -> !cell.isEmpty()
                            && (knownNames > 0 || NumberText.parse(cell).isEmpty()))
                    .count();
        }
    }

    private final SourceFile source;
    private final Charset encoding;
    private final Header header;

    /** @param names of columns; without any, the header is the first row */
    CsvTable(SourceFile source, Charset encoding, String separators, List<String> names) throws IOException {
        this.source = source;
        this.encoding = encoding;
        List<Header> candidates = new ArrayList<>();
        IOException failure = new IOException("the file is empty");
        for (char separator : Lists.charactersOf(separators)) {
            RowReader rows = new RowReader(separator);
            try {
                for (var next = rows.next();
                        next.isPresent();
                        next = names.isEmpty() || rows.line >= HEADER_LINE_MAX ? Optional.empty() : rows.next()) {
                    List<String> cells = next.get();
                    long known = names.stream()
                            .filter(name -> cells.stream().anyMatch(name::equalsIgnoreCase))
                            .count();
                    candidates.add(new Header(separator, rows.line, cells, known));
                }
            } catch (IOException e) {
                failure = e; // With the right separator, a scan meets it again.
            }
        }
        if (candidates.isEmpty()) {
            throw failure;
        }
        header = Collections.max(
                candidates, Comparator.comparingLong(Header::knownNames).thenComparingLong(Header::width));
    }

    char separator() {
        return header.separator;
    }

    @Override
    public long headerLine() {
        return header.line;
    }

    @Override
    public List<String> header() {
        return header.cells;
    }

    @Override
    public void scan(Set<Integer> columns, Visitor visitor) throws IOException {
        RowReader rows = new RowReader(header.separator);
        for (var above = rows.next(); above.isPresent() && rows.line < header.line; above = rows.next()) {
            List<String> values =
                    above.get().stream().filter(cell -> !cell.isEmpty()).toList();
            if (header.knownNames > 0
                    && 2L * values.size() > header.width()
                    && values.stream().anyMatch(cell -> NumberText.parse(cell).isPresent())) {
                throw new IOException("line " + rows.line + " has values above the header in line " + header.line
                        + "; move or remove it");
            }
        }
        Set<String> names = Set.copyOf(header.cells);

        Optional<List<String>> next = rows.next();
        // Only if all rows end with a further separator is that no sign of shifted cells.
        int most = next.filter(first -> filled(first) <= header.cells.size())
                .map(List::size)
                .filter(size -> size > header.cells.size())
                .orElse(header.cells.size());
        int least = most > header.cells.size() ? most : filled(header.cells);
        for (; next.isPresent(); next = rows.next()) {
            List<String> cells = next.get();
            if (names.containsAll(cells) && Set.copyOf(cells).equals(names)) {
                throw new IOException("line " + rows.line + " repeats the header; merge the files into one table");
            }
            Optional<String> defect =
                    cells.size() >= least && cells.size() <= most && filled(cells) <= header.cells.size()
                            ? Optional.empty()
                            : Optional.of("expected " + (cells.size() == most ? header.cells.size() : most)
                                    + " cells, got " + cells.size());
            if (!visitor.row(new TableRow(rows.line, cells, defect))) {
                return;
            }
        }
    }

    /** The number of cells without the empty ones at the end. */
    private static int filled(List<String> cells) {
        return cells.size() - Iterables.indexOf(cells.reversed(), cell -> !cell.isEmpty());
    }

    @Override
    public int percentRead() throws IOException {
        return source.percentRead();
    }

    /** One pass through the file. It is never closed, because that would close the source. */
    private final class RowReader {
        private final CSVParser parser;
        private long line;
        private int rowCharacters;

        RowReader(char separator) throws IOException {
            CSVFormat format = CSVFormat.RFC4180
                    .builder()
                    .setDelimiter(separator)
                    .setIgnoreSurroundingSpaces(true)
                    .get();
            CharsetDecoder decoder = encoding.newDecoder()
                    .onMalformedInput(CodingErrorAction.REPLACE)
                    .onUnmappableCharacter(CodingErrorAction.REPLACE)
                    .replaceWith(UNDECODED);
            parser = format.parse(new FilterReader(new InputStreamReader(source.text(), decoder)) {
                @Override
                public int read(char[] buffer, int offset, int length) throws IOException {
                    if (rowCharacters > ROW_CHARACTERS_MAX) {
                        throw new IOException("the row in line " + line + " has more than " + ROW_CHARACTERS_MAX
                                + " characters; check its quotes");
                    }
                    int count = in.read(buffer, offset, length);
                    rowCharacters += count;
                    return count;
                }
            });
        }

        /** The cells of the next row that is not blank. */
        Optional<List<String>> next() throws IOException {
            while (advance()) {
                String[] cells = parser.iterator().next().values();
                Arrays.setAll(
                        cells,
                        column -> TableWriter.unguarded(cells[column].strip()).strip());
                if (!Arrays.stream(cells).allMatch(String::isEmpty)) {
                    return Optional.of(List.of(cells));
                }
            }
            return Optional.empty();
        }

        private boolean advance() throws IOException {
            line = parser.getCurrentLineNumber() + 1;
            rowCharacters = 0;
            try {
                return parser.iterator().hasNext();
            } catch (UncheckedIOException e) {
                if (e.getCause() instanceof CSVException) {
                    throw new IOException(
                            "a quoted cell in line " + line + " does not end at a separator;"
                                    + " check --separator and --encoding, and write a quote inside a cell as \"\"",
                            e);
                }
                throw requireNonNull(e.getCause());
            }
        }
    }
}
