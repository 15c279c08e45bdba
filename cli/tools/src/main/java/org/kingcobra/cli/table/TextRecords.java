package org.kingcobra.cli.table;

import static java.util.Objects.requireNonNull;

import com.google.common.base.CharMatcher;
import com.google.common.base.Splitter;
import java.io.IOException;
import java.io.Reader;
import java.io.UncheckedIOException;
import java.nio.CharBuffer;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Iterator;
import java.util.List;
import java.util.Optional;
import java.util.regex.Pattern;
import org.apache.commons.csv.CSVException;
import org.apache.commons.csv.CSVFormat;
import org.apache.commons.csv.CSVRecord;

/**
 * Has Commons CSV split lines into records. A quoted cell may span several lines. A quote that never ends spoils only
 * its own line. Empty lines, the annotations of InfluxDB, and the rulers and row counts of SQL shells are skipped.
 */
final class TextRecords {
    /** As a separator it stands for any run of blanks and tabs. */
    static final char BLANK = ' ';

    private static final int CELL_LINES_MAX = 100;
    private static final Splitter BLANKS = Splitter.on(CharMatcher.anyOf(" \t")).omitEmptyStrings();
    private static final Pattern COMMENT = Pattern.compile("[#%]+(\\s.*)?|%%.*", Pattern.DOTALL);
    private static final Pattern DECORATION = Pattern.compile(
            "#(group|datatype|default),.*|(?=.*---|\\|.*--)[-+|:,;= \t]+|\\(\\d+ rows?( affected)?\\)|\\d+ rows? (in set|selected).*");

    /** Gives the next line, or nothing at the end. */
    interface Lines {
        Optional<String> next() throws IOException;
    }

    /**
     * One record.
     *
     * @param line the number of its first line, from 1
     * @param isCsv false if its quotes do not pair up or it is too long; it is then split at every separator
     * @param text as it stands in its first line
     */
    record Fields(long line, List<String> cells, boolean isCsv, String text) {
        /** Whether it begins like a comment. It may still be a row, with an id such as #1001. */
        boolean isMarked() {
            return text.startsWith("#") || isComment(text);
        }

        Fields with(List<String> others) {
            return new Fields(line, others, isCsv, text);
        }

        int width() {
            return cells.size();
        }
    }

    private final Lines lines;
    private final char separator;
    private final Dialect doubledQuotes;
    private final Dialect escapedQuotes;
    private final Dialect withoutQuotes;

    /** The lines that were read, and are in no record yet. */
    private final List<String> ahead = new ArrayList<>();

    private long line;

    TextRecords(Lines lines, char separator) {
        this.lines = lines;
        this.separator = separator;
        CSVFormat format = CSVFormat.RFC4180
                .builder()
                .setDelimiter(separator)
                .setIgnoreSurroundingSpaces(true)
                .get();
        doubledQuotes = new Dialect(format);
        escapedQuotes = new Dialect(format.builder().setEscape('\\').get());
        withoutQuotes = new Dialect(format.builder().setQuote(null).get());
    }

    static boolean isComment(String line) {
        return (line.startsWith("#") || line.startsWith("%"))
                && COMMENT.matcher(line).matches();
    }

    private static boolean isDecoration(String line) {
        return (line.startsWith("#") || line.contains("--") || line.contains(" row"))
                && DECORATION.matcher(line).matches();
    }

    Optional<Fields> next() throws IOException {
        while (has(0)) {
            String text = ahead.get(0);
            if (!text.isEmpty() && !isDecoration(text)) {
                return Optional.of(record(text));
            }
            drop(1);
        }
        return Optional.empty();
    }

    private boolean has(int index) throws IOException {
        if (index == ahead.size()) {
            lines.next().ifPresent(ahead::add);
        }
        return index < ahead.size();
    }

    private void drop(int count) {
        ahead.subList(0, count).clear();
        line += count;
    }

    private Fields record(String text) throws IOException {
        long first = line + 1;
        Optional<List<String>> cells = text.length() < TableLines.BYTES_MAX ? cells(text) : Optional.empty();
        return new Fields(first, cells.isPresent() ? cells.get() : unquoted(text), cells.isPresent(), text);
    }

    /** Takes the record that begins with this line. If its quotes do not pair up, it takes nothing. */
    private Optional<List<String>> cells(String text) throws IOException {
        if (separator == BLANK && text.indexOf('"') < 0) {
            return Optional.of(unquoted(text));
        }
        Optional<List<String>> cells = Optional.empty();
        if (text.contains("\\\"")) { // A backslash may escape a quote, so a quote that stays open proves nothing yet.
            cells = doubledQuotes.take(1);
            cells = cells.isPresent() ? cells : escapedQuotes.take(1);
        }
        int linesMax = isComment(text) ? 1 : 1 + CELL_LINES_MAX;
        cells = cells.isPresent() ? cells : doubledQuotes.take(linesMax);
        return cells.isEmpty() && ahead.stream().anyMatch(read -> read.contains("\\\""))
                ? escapedQuotes.take(linesMax)
                : cells;
    }

    /** Takes one line, in which a quote means nothing. */
    private List<String> unquoted(String text) throws IOException {
        if (separator != BLANK) {
            return withoutQuotes.take(1).orElseThrow();
        }
        drop(1);
        return BLANKS.splitToList(text);
    }

    /** Whether a line ahead has this many cells if its quotes mean nothing. */
    private boolean isRow(int index, int width) {
        Splitter splitter = separator == BLANK ? BLANKS : Splitter.on(separator);
        return width > 1 && splitter.splitToList(ahead.get(index)).size() == width;
    }

    /** Exports for spreadsheets protect leading zeros as {@code ="007"}. */
    private static String plain(String cell) {
        boolean isFormula = cell.length() > 2 && cell.startsWith("=\"") && cell.endsWith("\"");
        return (isFormula ? cell.substring(2, cell.length() - 1) : cell).strip();
    }

    /** A parser for one way to quote, and its input. It gets one line at a time, so it reads no further than its record. */
    private final class Dialect extends Reader {
        private final CSVFormat format;
        private Optional<Iterator<CSVRecord>> records = Optional.empty();
        private CharBuffer rest = CharBuffer.allocate(0);
        private int linesMax;
        private int linesGiven;
        private int charactersGiven;

        Dialect(CSVFormat format) {
            this.format = format;
        }

        /** Takes the next record, if it is well-formed and ends within this many lines. */
        Optional<List<String>> take(int most) throws IOException {
            linesMax = most;
            linesGiven = 0;
            charactersGiven = 0;
            if (records.isEmpty()) {
                rest = CharBuffer.allocate(0);
                records = Optional.of(format.parse(this).iterator());
            }
            try {
                String[] cells = records.orElseThrow().next().values();
                if (linesGiven > 1 && charactersGiven > TableLines.BYTES_MAX) {
                    return Optional.empty(); // Its last line may be truncated.
                }
                if (linesGiven > 1 && isRow(0, cells.length) && isRow(linesGiven - 1, cells.length)) {
                    return Optional.empty(); // Two stray quotes may have joined several rows.
                }
                drop(linesGiven);
                Arrays.setAll(cells, column -> plain(cells[column]));
                return Optional.of(List.of(cells));
            } catch (UncheckedIOException e) {
                records = Optional.empty();
                if (e.getCause() instanceof CSVException) {
                    return Optional.empty();
                }
                throw requireNonNull(e.getCause());
            }
        }

        @Override
        public int read(char[] buffer, int offset, int length) throws IOException {
            if (!rest.hasRemaining()) {
                if (linesGiven == linesMax || charactersGiven >= TableLines.BYTES_MAX || !has(linesGiven)) {
                    return -1;
                }
                rest = CharBuffer.wrap((ahead.get(linesGiven++) + '\n').toCharArray());
                charactersGiven += rest.length();
            }
            int count = Math.min(length, rest.remaining());
            rest.get(buffer, offset, count);
            return count;
        }

        @Override
        public void close() {
            // The lines belong to the caller.
        }
    }
}
