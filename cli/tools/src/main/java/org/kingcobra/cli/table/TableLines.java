package org.kingcobra.cli.table;

import static java.nio.charset.StandardCharsets.ISO_8859_1;
import static java.nio.charset.StandardCharsets.UTF_8;

import java.io.IOException;
import java.io.InputStream;
import java.nio.charset.Charset;
import java.util.Arrays;

/**
 * Reads the lines of a table in constant memory. A line ends with LF, CR or both. A line that is not UTF-8 is read as
 * Windows-1252, which spreadsheets in Western Europe write.
 */
final class TableLines {
    /** A longer line is truncated to this length. */
    static final int BYTES_MAX = 1 << 20;

    private static final Charset WINDOWS = Charset.forName("windows-1252");
    private static final char UNREADABLE = '\uFFFD';

    private final InputStream in;
    private final byte[] buffer = new byte[1 << 16];
    private byte[] line = new byte[256];
    private int at;
    private int end;
    private int length;
    private boolean isAscii;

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
        boolean continues = true;
        while (continues && (at < end || fill())) {
            byte character = buffer[at++];
            if (character == '\n') {
                continues = false;
            } else if (character == '\r') {
                continues = false;
                at += (at < end || fill()) && buffer[at] == '\n' ? 1 : 0;
            } else {
                keep(character);
            }
        }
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

    String text() {
        if (isAscii) {
            return new String(line, 0, length, ISO_8859_1);
        }
        String text = new String(line, 0, length, UTF_8);
        return text.indexOf(UNREADABLE) >= 0 ? new String(line, 0, length, WINDOWS) : text;
    }
}
