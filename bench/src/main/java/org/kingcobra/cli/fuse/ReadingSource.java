package org.kingcobra.cli.fuse;

import static java.nio.charset.StandardCharsets.UTF_16BE;
import static java.nio.charset.StandardCharsets.UTF_16LE;
import static java.nio.charset.StandardCharsets.UTF_8;

import com.google.common.io.ByteStreams;
import com.google.common.io.CharSource;
import java.io.BufferedInputStream;
import java.io.Closeable;
import java.io.IOException;
import java.io.InputStream;
import java.io.InputStreamReader;
import java.io.Reader;
import java.io.UncheckedIOException;
import java.nio.channels.Channels;
import java.nio.channels.FileChannel;
import java.nio.charset.Charset;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.util.Arrays;
import java.util.zip.GZIPInputStream;
import org.kingcobra.cli.UsageException;

/**
 * The bytes of a table, which are read more than once. What can be read only once, as standard input can, is copied to a
 * temporary file, which is gone when the process ends, however it ends.
 */
final class ReadingSource implements Closeable {
    private static final Path STANDARD_INPUT = Path.of("-");
    private static final int BUFFER_BYTES = 1 << 16;
    private static final byte[] GZIP = {0x1f, (byte) 0x8b};
    private static final byte[] ZIP = {'P', 'K', 3, 4};
    private static final byte[] UTF_8_MARK = {(byte) 0xef, (byte) 0xbb, (byte) 0xbf};
    private static final byte[] UTF_16LE_MARK = {(byte) 0xff, (byte) 0xfe};
    private static final byte[] UTF_16BE_MARK = {(byte) 0xfe, (byte) 0xff};

    private final String name;
    private final FileChannel content;
    private final long bytes;

    private ReadingSource(String name, FileChannel content) throws IOException {
        this.name = name;
        this.content = content;
        this.bytes = content.size();
    }

    /** Opens a file, or standard input where the path is {@code -}. */
    static ReadingSource open(Path input) throws UsageException {
        String name = input.equals(STANDARD_INPUT) ? "standard input" : input.toString();
        try {
            if (input.equals(STANDARD_INPUT)) {
                return new ReadingSource(name, copyOf(System.in));
            }
            if (Files.isRegularFile(input)) {
                return new ReadingSource(name, FileChannel.open(input, StandardOpenOption.READ));
            }
            if (Files.isDirectory(input) || !Files.exists(input)) {
                throw new IOException(Files.exists(input) ? "it is a directory" : "there is none");
            }
            try (InputStream once = Files.newInputStream(input)) {
                return new ReadingSource(name, copyOf(once));
            }
        } catch (IOException e) {
            throw unreadable(name, e);
        }
    }

    static UsageException unreadable(String name, IOException cause) {
        return new UsageException("expected a readable file " + name + ": " + cause.getMessage());
    }

    private static FileChannel copyOf(InputStream once) throws IOException {
        Path file = Files.createTempFile("kingcobra", ".csv");
        FileChannel copy = FileChannel.open(
                file, StandardOpenOption.READ, StandardOpenOption.WRITE, StandardOpenOption.DELETE_ON_CLOSE);
        long most = Files.getFileStore(file.toAbsolutePath().getParent()).getUsableSpace() / 2;
        long copied = ByteStreams.copy(ByteStreams.limit(once, most), Channels.newOutputStream(copy));
        if (copied == most) {
            copy.close();
            throw new IOException("it takes more than half of the free space for temporary files, " + most + " bytes");
        }
        return copy;
    }

    /** What messages call it. */
    String name() {
        return name;
    }

    /** How much of it has been read since {@link #lines()}. */
    int percentRead() throws IOException {
        return bytes == 0 ? 100 : (int) (100 * content.position() / bytes);
    }

    /** Its lines from the first; those that were asked for before end. What was appended since it was opened is left out. */
    TableLines lines() throws IOException {
        content.position(0);
        InputStream stored = buffered(ByteStreams.limit(Channels.newInputStream(content), bytes));
        InputStream plain = startsWith(stored, GZIP) ? buffered(new GZIPInputStream(stored, BUFFER_BYTES)) : stored;
        if (startsWith(plain, ZIP)) {
            throw new IOException("it is a workbook or an archive; save the sheet as CSV");
        }
        return new TableLines(utf8(plain));
    }

    private static InputStream buffered(InputStream stream) {
        return new BufferedInputStream(stream, BUFFER_BYTES);
    }

    /** The same text in UTF-8 without a byte order mark. */
    private static InputStream utf8(InputStream stream) throws IOException {
        if (startsWith(stream, UTF_8_MARK)) {
            stream.skipNBytes(UTF_8_MARK.length);
            return stream;
        }
        if (startsWith(stream, UTF_16LE_MARK) || startsWith(stream, UTF_16BE_MARK)) {
            Charset charset = startsWith(stream, UTF_16LE_MARK) ? UTF_16LE : UTF_16BE;
            stream.skipNBytes(UTF_16LE_MARK.length);
            return recoded(stream, charset);
        }
        byte[] start = peek(stream, 2);
        boolean isWide = start.length == 2 && (start[0] == 0) != (start[1] == 0);
        return isWide ? recoded(stream, start[1] == 0 ? UTF_16LE : UTF_16BE) : stream;
    }

    private static InputStream recoded(InputStream stream, Charset charset) throws IOException {
        CharSource text = new CharSource() {
            @Override
            public Reader openStream() {
                return new InputStreamReader(stream, charset);
            }
        };
        return buffered(text.asByteSource(UTF_8).openStream());
    }

    private static boolean startsWith(InputStream stream, byte[] mark) throws IOException {
        return Arrays.equals(peek(stream, mark.length), mark);
    }

    private static byte[] peek(InputStream stream, int length) throws IOException {
        stream.mark(length);
        byte[] start = stream.readNBytes(length);
        stream.reset();
        return start;
    }

    @Override
    public void close() {
        try {
            content.close();
        } catch (IOException e) {
            throw new UncheckedIOException(e); // nothing was written
        }
    }
}
