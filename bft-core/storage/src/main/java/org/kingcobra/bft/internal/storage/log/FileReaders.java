package org.kingcobra.bft.internal.storage.log;

import java.io.IOException;
import java.io.RandomAccessFile;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Arrays;
import java.util.LinkedHashMap;
import java.util.SequencedMap;
import org.kingcobra.bft.internal.storage.state.Journal;

/**
 * Reads byte ranges from the files in a folder, and keeps the most recently used files open. It avoids
 * {@code FileChannel}, because interrupting a reading thread would close the channel.
 */
final class FileReaders {
    private static final int OPEN_MAX = 64;

    private final Path folder;

    /** The file that was read longest ago comes first. */
    private final SequencedMap<String, RandomAccessFile> open =
            new LinkedHashMap<>(OPEN_MAX, 0.75f, /* accessOrder= */ true);

    private int openMax = OPEN_MAX;

    FileReaders(Path folder) {
        this.folder = folder;
    }

    /** As {@link Storage#read(String, int, int)}. It throws an {@link UncheckedIOException} if the device fails. */
    synchronized byte[] read(String file, int offset, int length) {
        try {
            RandomAccessFile in = opened(file);
            // A length from a damaged file must not exhaust the heap.
            byte[] bytes = new byte[length <= Journal.PAGE_BYTES ? length : (int) Math.min(length, in.length())];
            in.seek(offset);
            int size = 0;
            for (int read = 0; read >= 0 && size < bytes.length; size += Math.max(0, read)) {
                read = in.read(bytes, size, bytes.length - size);
            }
            return size == bytes.length ? bytes : Arrays.copyOf(bytes, size);
        } catch (IOException e) {
            if (Files.notExists(folder.resolve(file))) {
                return new byte[0];
            }
            throw new UncheckedIOException("cannot read " + folder.resolve(file) + ": " + e, e);
        } finally {
            closeOldest();
        }
    }

    private RandomAccessFile opened(String file) throws IOException {
        RandomAccessFile in = open.get(file);
        if (in == null) {
            Path path = folder.resolve(file);
            in = FileDescriptors.open(path, () -> new RandomAccessFile(path.toFile(), "r"));
            open.put(file, in);
        }
        return in;
    }

    private void closeOldest() {
        while (open.size() > openMax) {
            forget(open.firstEntry().getKey());
        }
    }

    /** The file is about to leave the folder. */
    synchronized void forget(String file) {
        RandomAccessFile in = open.remove(file);
        if (in != null) {
            try {
                in.close();
            } catch (IOException e) {
                throw new UncheckedIOException("cannot close " + folder.resolve(file) + ": " + e, e);
            }
        }
    }

    /** Later reads leave no file open. */
    synchronized void close() {
        openMax = 0;
        closeOldest();
    }
}
