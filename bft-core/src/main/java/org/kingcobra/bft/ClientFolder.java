package org.kingcobra.bft;

import static org.kingcobra.bft.internal.util.ByteStrings.checksum;

import com.google.protobuf.ByteString;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.ByteBuffer;
import java.nio.channels.FileChannel;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.nio.file.StandardOpenOption;
import java.util.ArrayList;
import java.util.List;
import org.kingcobra.bft.internal.util.FolderLock;

/**
 * A {@link ClientMemory} in a folder of its own. Each entry has a checksum, and is synced to the device before it
 * counts as written. A torn entry at the end of the file is dropped. Damage before the end is an error, because it may
 * hide signed entries.
 */
public final class ClientFolder implements ClientMemory, AutoCloseable {
    private static final String FILE = "signed";
    private static final String NEXT_FILE = "signed.next";
    private static final String LOCK_FILE = "signed.lock";

    /** Length and checksum. */
    private static final int HEADER_BYTES = 2 * Integer.BYTES;

    private final Path folder;
    private final FolderLock lock;
    private FileChannel file;

    private ClientFolder(Path folder, FolderLock lock) throws IOException {
        this.folder = folder;
        this.lock = lock;
        this.file = open(folder.resolve(FILE));
    }

    /**
     * Opens the memory in a folder, and creates the folder if it is missing.
     *
     * @throws IOException if the device fails, or another program uses the folder
     */
    public static ClientFolder in(Path folder) throws IOException {
        Files.createDirectories(folder);
        FolderLock lock = FolderLock.take(folder, LOCK_FILE, "client");
        try {
            return new ClientFolder(folder, lock);
        } catch (IOException e) {
            lock.close();
            throw e;
        }
    }

    private static FileChannel open(Path path) throws IOException {
        return FileChannel.open(path, StandardOpenOption.CREATE, StandardOpenOption.READ, StandardOpenOption.WRITE);
    }

    @Override
    public List<ByteString> read() {
        try {
            ByteString bytes = ByteString.copyFrom(Files.readAllBytes(folder.resolve(FILE)));
            List<ByteString> entries = new ArrayList<>();
            int at = 0;
            while (isEntry(bytes, at)) {
                int end = at
                        + HEADER_BYTES
                        + bytes.substring(at).asReadOnlyByteBuffer().getInt();
                entries.add(bytes.substring(at + HEADER_BYTES, end));
                at = end;
            }
            for (int later = at + 1; later < bytes.size(); later++) {
                if (isEntry(bytes, later)) {
                    throw new IOException("the client's file " + folder.resolve(FILE) + " is damaged at byte " + at
                            + ": restore the file");
                }
            }
            file.truncate(at);
            file.position(at);
            file.force(true);
            return entries;
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    private static boolean isEntry(ByteString bytes, int at) {
        if (bytes.size() - at < HEADER_BYTES) {
            return false;
        }
        ByteBuffer header = bytes.substring(at, at + HEADER_BYTES).asReadOnlyByteBuffer();
        int length = header.getInt();
        int checksum = header.getInt();
        return length > 0
                && length <= bytes.size() - at - HEADER_BYTES
                && checksum == checksum(bytes.substring(at + HEADER_BYTES, at + HEADER_BYTES + length));
    }

    @Override
    public void append(ByteString entry) {
        try {
            long end = file.position();
            try {
                write(file, entry);
                file.force(false);
            } catch (IOException e) {
                file.truncate(end); // Otherwise a partial entry would lie between two whole ones.
                throw e;
            }
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    private static void write(FileChannel to, ByteString entry) throws IOException {
        ByteBuffer bytes = ByteBuffer.allocate(HEADER_BYTES + entry.size());
        bytes.putInt(entry.size()).putInt(checksum(entry)).put(entry.asReadOnlyByteBuffer());
        bytes.flip();
        while (bytes.hasRemaining()) {
            to.write(bytes);
        }
    }

    @Override
    public void replace(List<ByteString> entries) {
        Path next = folder.resolve(NEXT_FILE);
        try {
            Files.deleteIfExists(next);
            FileChannel written = open(next);
            for (ByteString entry : entries) {
                write(written, entry);
            }
            written.force(true);
            Files.move(next, folder.resolve(FILE), StandardCopyOption.ATOMIC_MOVE, StandardCopyOption.REPLACE_EXISTING);
            file.close();
            file = written;
            try (FileChannel directory = FileChannel.open(folder)) {
                directory.force(true);
            }
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    @Override
    public void close() throws IOException {
        file.close();
        lock.close();
    }
}
