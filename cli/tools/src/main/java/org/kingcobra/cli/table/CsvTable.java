package org.kingcobra.cli.table;

import static java.nio.charset.StandardCharsets.UTF_8;
import static java.util.Objects.requireNonNull;

import java.io.FilterReader;
import java.io.IOException;
import java.io.InputStreamReader;
import java.io.UncheckedIOException;
import java.nio.charset.CharacterCodingException;
import java.util.Arrays;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import org.apache.commons.csv.CSVException;
import org.apache.commons.csv.CSVFormat;
import org.apache.commons.csv.CSVParser;
import org.kingcobra.cli.UsageException;

/** A CSV table as in RFC 4180, in UTF-8 and with a header. Memory does not grow with its rows. */
final class CsvTable implements TableFormat {
    /** Without a limit, a quote that is never closed would load the rest of the file into memory. */
    private static final int ROW_CHARACTERS_MAX = 1 << 20;

    private final SourceFile source;
    private final CSVFormat format;
    private final List<String> header;

    CsvTable(SourceFile source, char separator) throws IOException {
        this.source = source;
        format = CSVFormat.RFC4180
                .builder()
                .setDelimiter(separator)
                .setIgnoreSurroundingSpaces(true)
                .get();
        header = new RowReader().next().orElseThrow(() -> new IOException("the file is empty"));
    }

    String separator() {
        return format.getDelimiterString();
    }

    @Override
    public List<String> header() {
        return header;
    }

    @Override
    public void scan(Set<Integer> columns, Visitor visitor) throws UsageException, IOException {
        RowReader rows = new RowReader();
        Set<String> names = Set.copyOf(rows.next().orElse(header));
        for (Optional<List<String>> next = rows.next(); next.isPresent(); next = rows.next()) {
            List<String> cells = next.get();
            if (names.containsAll(cells) && Set.copyOf(cells).equals(names)) {
                throw new IOException("line " + rows.line + " repeats the header; merge the files into one table");
            }
            Optional<String> defect = cells.size() == header.size()
                    ? Optional.empty()
                    : Optional.of("expected " + header.size() + " cells, got " + cells.size());
            if (!visitor.row(new TableRow(rows.line, cells, defect))) {
                return;
            }
        }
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

        RowReader() throws IOException {
            parser = format.parse(new FilterReader(new InputStreamReader(source.text(), UTF_8.newDecoder())) {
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
                Arrays.setAll(cells, column -> cells[column].strip());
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
                if (e.getCause() instanceof CharacterCodingException) {
                    throw new IOException("it is not UTF-8 text; save it as CSV in UTF-8, or as Parquet", e);
                }
                if (e.getCause() instanceof CSVException) {
                    throw new IOException(
                            "a quoted cell in line " + line + " does not end at a separator;"
                                    + " check --separator, and write a quote inside a cell as \"\"",
                            e);
                }
                throw requireNonNull(e.getCause());
            }
        }
    }
}
