package org.kingcobra.bft.internal.storage.log;

import com.google.protobuf.ByteString;
import com.google.protobuf.UnsafeByteOperations;
import java.io.Closeable;
import java.io.FileInputStream;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.io.UncheckedIOException;
import java.nio.ByteBuffer;
import java.nio.channels.FileChannel;
import java.nio.file.DirectoryStream;
import java.nio.file.FileStore;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.nio.file.StandardOpenOption;
import java.util.ArrayDeque;
import java.util.EnumSet;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;
import org.kingcobra.bft.internal.storage.FolderLock;
import org.kingcobra.bft.internal.storage.OwnerOnly;

/**
 * Provides access to the files in a replica's data folder, and locks the folder while it is open. Only one thread may
 * write.
 */
final class ReplicaFolder implements Closeable {
    static final String LOCK = "lock";

    /** The prefix of a {@linkplain Storage#retire retired} file. */
    static final String RETIRED = "retained-";

    private static final int BUFFER_BYTES = 1 << 20;

    /** The number of syncs that may skip hints before one includes them. */
    private static final int HINTS_WAIT = 64;

    /**
     * The space that stays free, because other programs may write before queued bytes do. A small disk keeps a 16th.
     */
    private static final long SPARE_BYTES_MAX = 64L << 20;

    private static final int SPARE_PART = 16;

    /** The number of deleted segments that are kept for reuse. */
    private static final int SPARES = 2;

    private static final int SPARE_FILE_BYTES_MIN = 1 << 20;
    private static final String SPARE = "spare-";

    /** A larger file is freed in steps of this size: deleting 64 MiB at once held up a sync for 50 ms. */
    private static final int FREE_STEP_BYTES = 1 << 20;

    private final Path path;
    private final FolderLock lock;
    private final FileStore device;
    private final long spareBytes;
    private final ByteBuffer buffer = ByteBuffer.allocateDirect(BUFFER_BYTES);
    private final LinkedHashSet<GrowingFile> unsynced = new LinkedHashSet<>();
    /** The files that have received only hints since their last sync. */
    private final LinkedHashSet<GrowingFile> hints = new LinkedHashSet<>();

    private int syncsWithoutHints;
    private final ArrayDeque<GrowingFile> spares = new ArrayDeque<>();

    /** The segments that have begun in this run, and after the last erasure. A reused file keeps its old end. */
    private final Set<GrowingFile> reusable = new LinkedHashSet<>();

    private long sparesSoFar;
    private long writtenBytes;

    /** Large deleted files that still take space. They have the names of spares, so a restart removes them. */
    private final ArrayDeque<GrowingFile> garbage = new ArrayDeque<>();

    private Optional<GrowingFile> buffered = Optional.empty();
    private boolean hasUnsyncedNames = true;

    private ReplicaFolder(Path path, FolderLock lock) throws IOException {
        this.path = path;
        this.lock = lock;
        this.device = Files.getFileStore(path);
        this.spareBytes = Math.min(SPARE_BYTES_MAX, device.getTotalSpace() / SPARE_PART);
    }

    /** Opens and locks a folder, and creates it if it is missing. */
    static ReplicaFolder open(Path folder) throws IOException {
        Path path = folder.toAbsolutePath().normalize();
        create(path);
        FolderLock lock = FolderLock.take(path, LOCK);
        try {
            return new ReplicaFolder(path, lock);
        } catch (IOException e) {
            lock.close();
            throw e;
        }
    }

    /** Creates a folder and its missing parents, and syncs each name. */
    static void create(Path folder) throws IOException {
        Path above = folder.getParent();
        if (above != null && !Files.isDirectory(folder)) {
            create(above);
            OwnerOnly.createFolders(folder);
            syncNames(above);
        }
    }

    static void syncNames(Path folder) throws IOException {
        try (FileChannel names =
                FileDescriptors.open(folder, () -> FileChannel.open(folder, StandardOpenOption.READ))) {
            names.force(true);
        }
    }

    /** The existing files, by name. The next sync covers them too, because a killed process leaves unsynced data. */
    SortedMap<String, GrowingFile> files() throws IOException {
        TreeMap<String, GrowingFile> files = new TreeMap<>();
        try (DirectoryStream<Path> found = Files.newDirectoryStream(path, Files::isRegularFile)) {
            for (Path file : found) {
                files.put(file.getFileName().toString(), new GrowingFile(file, Files.size(file)));
            }
        }
        files.remove(LOCK);
        for (String spare : List.copyOf(files.keySet())) {
            if (spare.startsWith(SPARE) || spare.startsWith(RETIRED)) {
                Optional.ofNullable(files.remove(spare)).orElseThrow().delete();
            }
        }
        unsynced.addAll(files.values());
        return files;
    }

    GrowingFile file(String name) {
        return new GrowingFile(path.resolve(name), 0);
    }

    /** The space that writes may reserve. Any thread may call this. */
    long freeBytes() throws IOException {
        return device.getUsableSpace() - spareBytes;
    }

    /**
     * Appends to a file, at the latest when {@link #flush} returns. Consecutive pieces of one file are written
     * together.
     */
    void write(GrowingFile file, ByteString piece, boolean isHint) throws IOException {
        (isHint ? hints : unsynced).add(file);
        writtenBytes += garbage.isEmpty() ? 0 : piece.size();
        if (file.allocated() == 0) {
            hasUnsyncedNames = true;
            if (file.isSegment()) {
                reusable.add(file);
                if (!spares.isEmpty()) {
                    file.reuse(spares.remove());
                }
            }
        }
        copy(file, piece);
    }

    private void copy(GrowingFile file, ByteString piece) throws IOException {
        if (!buffered.equals(Optional.of(file))) {
            flush();
            buffered = Optional.of(file);
        }
        for (ByteBuffer bytes : piece.asReadOnlyByteBufferList()) {
            while (bytes.hasRemaining()) {
                int copied = Math.min(bytes.remaining(), buffer.remaining());
                buffer.put(bytes.slice().limit(copied));
                bytes.position(bytes.position() + copied);
                if (!buffer.hasRemaining()) {
                    flush();
                }
            }
        }
    }

    void flush() throws IOException {
        if (buffered.isPresent() && buffer.position() > 0) {
            buffered.get().write(buffer.flip());
            buffer.clear();
        }
    }

    void delete(GrowingFile file) throws IOException {
        flush();
        hasUnsyncedNames = true;
        unsynced.remove(file);
        hints.remove(file);
        if (reusable.remove(file) && file.allocated() >= SPARE_FILE_BYTES_MIN && spares.size() < SPARES) {
            file.moveTo(path.resolve(SPARE + sparesSoFar++));
            spares.add(file);
        } else if (file.allocated() > FREE_STEP_BYTES) {
            file.moveTo(path.resolve(SPARE + sparesSoFar++));
            garbage.add(file);
        } else {
            file.delete();
        }
    }

    /** Renames a complete file, so that no recovery reads it, and frees its preallocated space. */
    void retire(GrowingFile file) throws IOException {
        flush();
        hasUnsyncedNames = true;
        unsynced.remove(file);
        hints.remove(file);
        reusable.remove(file);
        file.moveTo(path.resolve(RETIRED + file.path.getFileName()));
        file.close(true);
    }

    void reuseNoPresentFile() {
        reusable.clear();
        garbage.addAll(spares);
        spares.clear();
    }

    /** The file is about to leave the folder. */
    void forget(GrowingFile file) throws IOException {
        reusable.remove(file);
        unsynced.remove(file);
        hints.remove(file);
        file.close(false);
    }

    /** A file shrinks only after its new name is on disk. Otherwise a crash could bring a part of it back. */
    boolean canFree() {
        return !garbage.isEmpty() && !hasUnsyncedNames;
    }

    /** Frees one step more than was written since the last call, so that garbage cannot pile up. */
    void freeSome() throws IOException {
        long left = FREE_STEP_BYTES + writtenBytes;
        writtenBytes = 0;
        while (left > 0 && canFree()) {
            long bytes = garbage.element().allocated();
            if (bytes > left) {
                garbage.element().truncate(bytes - left);
            } else {
                garbage.remove().delete();
            }
            left -= bytes;
        }
    }

    /** Syncs all writes so far, except perhaps hints. Returns the synced files. */
    List<GrowingFile> sync() throws IOException {
        flush();
        syncsWithoutHints++;
        if (unsynced.isEmpty() || syncsWithoutHints > HINTS_WAIT) {
            unsynced.addAll(hints);
            hints.clear();
            syncsWithoutHints = 0;
        }
        for (GrowingFile file : unsynced) {
            file.sync();
        }
        if (hasUnsyncedNames) {
            syncNames(path);
            hasUnsyncedNames = false;
        }
        List<GrowingFile> synced = List.copyOf(unsynced);
        unsynced.clear();
        return synced;
    }

    void extend(GrowingFile file, long bytes) throws IOException {
        unsynced.add(file);
        file.extend(bytes);
    }

    /** Deletes the spare files and the garbage, to free space. */
    void freeSpace() throws IOException {
        spares.addAll(garbage);
        garbage.clear();
        for (GrowingFile spare : spares) {
            spare.delete();
        }
        spares.clear();
    }

    @Override
    public void close() throws IOException {
        try {
            freeSpace();
        } finally {
            lock.close();
        }
    }

    /** Forces a file's contents to the disk. */
    interface Device {
        void force(FileChannel file) throws IOException;
    }

    /**
     * One file of a {@link FileStorage}. A file that grows between syncs is preallocated with zeros, because a sync is
     * faster if the size stays the same. One thread writes, and any thread may read the name and the allocated size.
     */
    static final class GrowingFile implements FailedSync.CachedFile {
        private static final int READ_BYTES = 64 << 10;
        private static final int AHEAD_BYTES_MIN = 64 << 10;
        private static final int AHEAD_BYTES_MAX = 1 << 20;
        private static final ByteBuffer ZEROS =
                ByteBuffer.allocateDirect(AHEAD_BYTES_MAX).asReadOnlyBuffer();

        private volatile Path path;
        private volatile long allocated;
        private long written;
        private long synced;
        private boolean hasSynced;
        private boolean wasSynced;
        private Optional<FileChannel> channel = Optional.empty();

        /** @param bytes the file's current size */
        GrowingFile(Path path, long bytes) {
            this.path = path;
            this.allocated = bytes;
            this.written = bytes;
            this.synced = bytes;
        }

        /** The file's size on the device, including preallocated zeros. */
        long allocated() {
            return allocated;
        }

        void write(ByteBuffer bytes) throws IOException {
            FileChannel open = open();
            while (bytes.hasRemaining()) {
                written += open.write(bytes, written);
            }
            allocated = Math.max(allocated, written);
        }

        private FileChannel open() throws IOException {
            if (channel.isEmpty()) {
                channel = Optional.of(FileDescriptors.open(
                        path,
                        () -> FileChannel.open(
                                path,
                                EnumSet.of(StandardOpenOption.CREATE, StandardOpenOption.WRITE),
                                OwnerOnly.file(path))));
            }
            return channel.get();
        }

        /** Syncs the contents. The name is durable only after a sync of the folder. */
        void sync() throws IOException {
            sync(open -> open.force(false));
        }

        void sync(Device device) throws IOException {
            try {
                device.force(open());
            } catch (IOException failed) {
                try {
                    written = synced;
                    FailedSync.repair(this, synced, hasSynced);
                } catch (IOException e) {
                    failed.addSuppressed(e);
                }
                throw failed;
            }
            synced = written;
            hasSynced = true;
            if (!wasSynced) {
                close(false); // Most files are written only once.
            }
        }

        /** The number of zeros to preallocate after this sync. */
        long bytesToPreallocate() {
            String name = name();
            if (name.startsWith(LogFiles.PAGES) || VoteRing.holds(name)) {
                return 0; // Such a file grows in large steps, so zeros would double the writes.
            }
            long ahead = Math.clamp(written, AHEAD_BYTES_MIN, AHEAD_BYTES_MAX);
            boolean isOfUse = wasSynced && allocated - written < ahead / 2;
            wasSynced = true;
            return isOfUse ? ahead : 0;
        }

        void extend(long bytes) throws IOException {
            ByteBuffer zeros = ZEROS.duplicate().limit((int) bytes);
            while (zeros.hasRemaining()) {
                long extended = allocated + open().write(zeros, allocated);
                allocated = extended; // Only one thread writes this field.
            }
        }

        /**
         * @throws UncheckedIOException if the device cannot read the file. It may be intact, so it does not count as
         *     lost
         */
        ByteString read(long bytes) {
            try (InputStream in = FileDescriptors.open(
                    path, () -> new FileInputStream(path.toFile()))) { // An interrupt would close a channel.
                byte[] all = new byte[(int) Math.min(bytes, Integer.MAX_VALUE)];
                int size = 0;
                for (int read = 1; read > 0 && size < all.length; size += read) { // The JDK copies each read once more.
                    read = in.readNBytes(all, size, Math.min(READ_BYTES, all.length - size));
                }
                return UnsafeByteOperations.unsafeWrap(all, 0, size);
            } catch (IOException e) {
                throw new UncheckedIOException("cannot read " + path + ": " + e.getMessage(), e);
            }
        }

        String name() {
            return path.getFileName().toString();
        }

        boolean isSegment() {
            return name().startsWith(LogFiles.SEGMENT);
        }

        /** Renames the file. */
        void moveTo(Path to) throws IOException {
            Files.move(path, to, StandardCopyOption.REPLACE_EXISTING);
            path = to;
        }

        /** Reuses a spare file, because overwriting is faster than growing. */
        void reuse(GrowingFile spare) throws IOException {
            spare.moveTo(path);
            channel = spare.channel;
            allocated = spare.allocated;
        }

        @Override
        public void truncate(long bytes) throws IOException {
            open().truncate(bytes);
            allocated = bytes;
        }

        @Override
        public void rewrite() throws IOException {
            try (InputStream cached = new FileInputStream(path.toFile());
                    OutputStream same = Files.newOutputStream(path, StandardOpenOption.WRITE)) {
                cached.transferTo(same);
            }
        }

        void delete() throws IOException {
            close(false);
            Files.deleteIfExists(path);
        }

        /** @param dropsZeros whether to remove the preallocated zeros */
        void close(boolean dropsZeros) throws IOException {
            if (dropsZeros && allocated > written) {
                open().truncate(written);
            }
            if (channel.isPresent()) {
                channel.get().close();
                channel = Optional.empty();
            }
        }
    }
}
