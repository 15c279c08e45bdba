package org.kingcobra.bft.internal.log;

import com.google.protobuf.ByteString;
import com.google.protobuf.UnsafeByteOperations;
import java.io.EOFException;
import java.io.IOException;
import java.io.RandomAccessFile;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.util.Map;
import java.util.concurrent.ConcurrentSkipListMap;
import org.jspecify.annotations.Nullable;
import org.kingcobra.bft.state.TileStore;

/**
 * Manages the tile files (immutable parts of Merkle logs) of a {@link FileStorage}. The first two characters of a
 * file's name select its subfolder. Only one thread may write.
 */
final class TileFolder {
    private final Path path;

    /** Files that wait for the writing thread. */
    private final Map<String, ByteString> queued = new ConcurrentSkipListMap<>();

    /** The file that was read last. It is not a channel, because an interrupt would close one. */
    private @Nullable RandomAccessFile open;

    private String openName = "";
    private long openBytes;
    private boolean isClosed;

    TileFolder(Path replica) {
        path = replica.toAbsolutePath().resolve("tiles");
    }

    Path subfolder(String file) {
        return path.resolve(file.substring(0, 2));
    }

    void queue(String file, ByteString bytes) {
        queued.put(file, bytes);
    }

    long queuedBytes() {
        return queued.values().stream().mapToLong(ByteString::size).sum();
    }

    /** Writes a queued file under another name first, so that a crash leaves all of it or nothing. */
    void write(String file, ByteString bytes, ReplicaFolder folder) throws IOException {
        ReplicaFolder.create(subfolder(file));
        Path partial = path.resolve("partial");
        Files.deleteIfExists(partial);
        folder.writeWhole(new ReplicaFolder.GrowingFile(partial, 0), bytes);
        Files.move(partial, subfolder(file).resolve(file), StandardCopyOption.ATOMIC_MOVE);
        ReplicaFolder.syncNames(subfolder(file));
        closeOpenFile(); // The open file may be the one that was replaced.
        queued.remove(file);
    }

    synchronized ByteString read(String file, int offset, int length) {
        ByteString waiting = queued.get(file);
        if (waiting != null) {
            return TileStore.slice(waiting, offset, length);
        }
        try {
            RandomAccessFile in = open(file);
            byte[] bytes = new byte[(int) Math.max(0, Math.min(length, openBytes - offset))];
            in.seek(offset);
            in.readFully(bytes);
            if (isClosed) {
                closeOpenFile();
            }
            return UnsafeByteOperations.unsafeWrap(bytes);
        } catch (IOException e) {
            if (e instanceof EOFException || Files.notExists(subfolder(file).resolve(file))) {
                return ByteString.EMPTY;
            }
            throw new UncheckedIOException("cannot read " + subfolder(file).resolve(file) + ": " + e, e);
        }
    }

    private RandomAccessFile open(String file) throws IOException {
        if (open == null || !openName.equals(file)) {
            closeOpenFile();
            Path name = subfolder(file).resolve(file);
            open = FileDescriptors.open(name, () -> new RandomAccessFile(name.toFile(), "r"));
            openBytes = open.length();
            openName = file;
        }
        return open;
    }

    /** Renames a damaged file instead of deleting it, because most of its bytes may still be good. */
    synchronized void quarantine(String file) {
        Path damaged = subfolder(file).resolve(file);
        try {
            closeOpenFile();
            if (Files.exists(damaged)) {
                Files.move(damaged, damaged.resolveSibling(file + ".damaged"), StandardCopyOption.REPLACE_EXISTING);
            }
        } catch (IOException e) {
            throw new UncheckedIOException("cannot rename the damaged file " + damaged + ": " + e, e);
        }
    }

    private synchronized void closeOpenFile() throws IOException {
        if (open != null) {
            open.close();
            open = null;
        }
    }

    /** Later reads leave no file open. */
    synchronized void close() throws IOException {
        isClosed = true;
        closeOpenFile();
    }
}
