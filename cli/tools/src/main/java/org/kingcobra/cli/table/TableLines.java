package org.kingcobra.cli.table;

import static java.nio.charset.StandardCharsets.ISO_8859_1;
import static java.nio.charset.StandardCharsets.UTF_8;

import java.io.BufferedReader;
import java.io.FilterReader;
import java.io.IOException;
import java.io.InputStream;
import java.io.InputStreamReader;
import java.io.Reader;
import java.nio.charset.Charset;
import java.util.Optional;

/**
 * Decodes the lines that a {@link BufferedReader} finds, in constant memory. A line that is not UTF-8 is read as
 * Windows-1252, which spreadsheets in Western Europe write.
 */
final class TableLines implements TextRecords.Lines {
    /** A longer line is truncated to this length. */
    static final int BYTES_MAX = 1 << 20;

    private static final Charset WINDOWS = Charset.forName("windows-1252");
    private static final char UNREADABLE = '\uFFFD';

    /** Each of its characters is one byte of the input. */
    private final BufferedReader bytes;

    /** @param in UTF-8, or text in Windows-1252 */
    TableLines(InputStream in) {
        bytes = new BufferedReader(new Truncating(new InputStreamReader(in, ISO_8859_1)));
    }

    @Override
    public Optional<String> next() throws IOException {
        return Optional.ofNullable(bytes.readLine()).map(TableLines::decoded);
    }

    /** A truncated line keeps its length, by which it is known. */
    private static String decoded(String line) {
        byte[] raw = line.getBytes(ISO_8859_1);
        String text = new String(raw, UTF_8);
        return raw.length >= BYTES_MAX || text.indexOf(UNREADABLE) >= 0 ? new String(raw, WINDOWS) : text;
    }

    /** Leaves out what a line has beyond {@link #BYTES_MAX}. */
    private static final class Truncating extends FilterReader {
        private long lineLength;

        Truncating(Reader in) {
            super(in);
        }

        /** It may return 0, after which a {@link BufferedReader} reads again. */
        @Override
        public int read(char[] buffer, int offset, int length) throws IOException {
            int count = in.read(buffer, offset, length);
            int kept = 0;
            for (int i = 0; i < count; i++) {
                char character = buffer[offset + i];
                lineLength = character == '\n' || character == '\r' ? 0 : lineLength + 1;
                if (lineLength <= BYTES_MAX) {
                    buffer[offset + kept++] = character;
                }
            }
            return count < 0 ? count : kept;
        }
    }
}
