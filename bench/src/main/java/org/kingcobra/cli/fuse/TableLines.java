package org.kingcobra.cli.fuse;

import static java.nio.charset.StandardCharsets.ISO_8859_1;
import static java.nio.charset.StandardCharsets.UTF_8;

import java.io.IOException;
import java.io.InputStream;
import java.io.UncheckedIOException;
import java.nio.charset.Charset;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Optional;
import org.apache.commons.csv.CSVFormat;
import org.apache.commons.csv.CSVParser;
import org.apache.commons.csv.CSVRecord;

/**
 * The lines of a table, one after the other, in memory that does not grow with them. A line ends with LF, CR or both. One that
 * is no UTF-8 is read as Windows-1252, which spreadsheets in Western Europe write.
 */
final class TableLines {
    /** Of a longer line only so much is kept. */
    static final int BYTES_MAX = 1 << 20;

    private static final Charset WINDOWS = Charset.forName("windows-1252");
    /** Stands after the fields of a line that is none of the table. */
    private static final String NO_CSV = "\u0000";

    private static final char UNREADABLE = '\uFFFD';

    private final InputStream in;
    private final byte[] buffer = new byte[1 << 16];
    private byte[] line = new byte[256];
    private int at;
    private int end;
    private int length;
    private boolean isAscii;
    private long number;

    /** @param in UTF-8, or text in Windows-1252 */
    TableLines(InputStream in) {
        this.in = in;
    }

    /** Goes to the next line; false if there is none. */
    boolean next() throws IOException {
        if (at == end && !fill()) {
            return false;
        }
        length = 0;
        isAscii = true;
        boolean goesOn = true;
        while (goesOn && (at < end || fill())) {
            byte character = buffer[at++];
            if (character == '\n') {
                goesOn = false;
            } else if (character == '\r') {
                goesOn = false;
                at += (at < end || fill()) && buffer[at] == '\n' ? 1 : 0;
            } else {
                keep(character);
            }
        }
        number++;
        return true;
    }

    private boolean fill() throws IOException {
        at = 0;
        end = Math.max(0, in.read(buffer));
        return end > 0;
    }

    private void keep(byte character) {
        if (length == line.length) {
            if (length == BYTES_MAX) {
                return;
            }
            line = Arrays.copyOf(line, 2 * length);
        }
        line[length++] = character;
        isAscii &= character >= 0;
    }

    /** Whether the line is longer than what is kept of it. */
    boolean isCut() {
        return length == BYTES_MAX;
    }

    String text() {
        if (isAscii) {
            return new String(line, 0, length, ISO_8859_1);
        }
        String text = new String(line, 0, length, UTF_8);
        return text.indexOf(UNREADABLE) >= 0 ? new String(line, 0, length, WINDOWS) : text;
    }

    /**
     * The fields of the line, without blanks around them. A line that is no CSV, because it is too long or a quote does not end,
     * has one field more than stands there: so it is malformed in any case, and still names its sensor.
     */
    List<String> fields(char separator) {
        return isCut() ? rawFields(text(), separator) : fields(text(), separator);
    }

    static List<String> fields(String line, char separator) {
        return csv(line, separator).orElseGet(() -> rawFields(line, separator));
    }

    /** The fields of a line; empty if it is no CSV with this separator. */
    static Optional<List<String>> csv(String line, char separator) {
        if (line.indexOf('"') < 0) {
            return Optional.of(split(line, separator));
        }
        CSVFormat format = CSVFormat.RFC4180.builder().setDelimiter(separator).get();
        try (CSVParser parser = CSVParser.parse(line, format)) {
            List<CSVRecord> records = parser.getRecords();
            return Optional.of(records)
                    .filter(some -> some.size() == 1)
                    .map(some -> some.get(0).stream().map(String::strip).toList());
        } catch (IOException | UncheckedIOException e) {
            return Optional.empty(); // a quote that does not end, or ends too early
        }
    }

    private static List<String> rawFields(String line, char separator) {
        List<String> fields = split(line, separator);
        fields.add(NO_CSV);
        return fields;
    }

    private static List<String> split(String line, char separator) {
        List<String> fields = new ArrayList<>();
        int start = 0;
        for (int end = line.indexOf(separator); end >= 0; end = line.indexOf(separator, start)) {
            fields.add(line.substring(start, end).strip());
            start = end + 1;
        }
        fields.add(line.substring(start).strip());
        return fields;
    }

    /** Of the line, from 1. */
    long number() {
        return number;
    }
}
