package org.kingcobra.cli.table;

import com.google.common.base.CharMatcher;
import com.google.common.base.Splitter;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.regex.Pattern;
import org.apache.commons.csv.CSVFormat;
import org.apache.commons.csv.CSVParser;
import org.apache.commons.csv.CSVRecord;

/**
 * Splits lines into records. A quoted cell may span several lines. A quote that never ends spoils only its own line.
 * Empty lines, the annotations of InfluxDB, and the rulers and row counts of SQL shells are skipped.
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
    private final CSVFormat doubledQuotes;
    private final CSVFormat escapedQuotes;
    private final List<String> ahead = new ArrayList<>();
    private long line;

    TextRecords(Lines lines, char separator) {
        this.lines = lines;
        this.separator = separator;
        doubledQuotes = CSVFormat.RFC4180
                .builder()
                .setDelimiter(separator)
                .setIgnoreSurroundingSpaces(true)
                .get();
        escapedQuotes = doubledQuotes.builder().setEscape('\\').get();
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
            String text = ahead.remove(0);
            line++;
            if (!text.isEmpty() && !isDecoration(text)) {
                return Optional.of(record(text));
            }
        }
        return Optional.empty();
    }

    private boolean has(int index) throws IOException {
        if (index == ahead.size()) {
            lines.next().ifPresent(ahead::add);
        }
        return index < ahead.size();
    }

    private Fields record(String text) throws IOException {
        long first = line;
        if (text.length() >= TableLines.BYTES_MAX) {
            return new Fields(first, split(text), false, text);
        }
        Optional<List<String>> cells = cells(text);
        if (cells.isEmpty() && !isComment(text)) {
            cells = continued(text);
        }
        return new Fields(first, cells.orElseGet(() -> split(text)), cells.isPresent(), text);
    }

    /** Adds lines until the open quote ends. They stay unread if it does not. */
    private Optional<List<String>> continued(String start) throws IOException {
        StringBuilder text = new StringBuilder(start);
        for (int i = 0; i < CELL_LINES_MAX && text.length() < TableLines.BYTES_MAX && has(i); i++) {
            text.append('\n').append(ahead.get(i));
            if (CharMatcher.is('"').countIn(ahead.get(i)) % 2 == 1) {
                Optional<List<String>> cells = cells(text.toString());
                if (cells.isPresent()) {
                    ahead.subList(0, i + 1).clear();
                    line += i + 1;
                }
                return cells;
            }
        }
        return Optional.empty();
    }

    /** The cells of a record; empty if its quotes do not pair up. */
    Optional<List<String>> cells(String text) {
        if (text.indexOf('"') < 0) {
            return Optional.of(split(text));
        }
        return parse(text, doubledQuotes)
                .or(() -> text.contains("\\\"") ? parse(text, escapedQuotes) : Optional.empty());
    }

    private static Optional<List<String>> parse(String text, CSVFormat format) {
        try (CSVParser parser = CSVParser.parse(text, format)) {
            List<CSVRecord> records = parser.getRecords();
            return records.size() == 1
                    ? Optional.of(
                            records.get(0).stream().map(TextRecords::plain).toList())
                    : Optional.empty();
        } catch (IOException | UncheckedIOException e) {
            return Optional.empty();
        }
    }

    /** Exports for spreadsheets protect leading zeros as {@code ="007"}. */
    private static String plain(String cell) {
        boolean isFormula = cell.length() > 2 && cell.startsWith("=\"") && cell.endsWith("\"");
        return (isFormula ? cell.substring(2, cell.length() - 1) : cell).strip();
    }

    private List<String> split(String text) {
        if (separator == BLANK) {
            return BLANKS.splitToList(text);
        }
        List<String> cells = new ArrayList<>();
        int start = 0;
        for (int end = text.indexOf(separator); end >= 0; end = text.indexOf(separator, start)) {
            cells.add(text.substring(start, end).strip());
            start = end + 1;
        }
        cells.add(text.substring(start).strip());
        return cells;
    }
}
