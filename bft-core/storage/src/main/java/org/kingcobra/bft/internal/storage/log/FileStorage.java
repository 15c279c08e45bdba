package org.kingcobra.bft.internal.storage.log;

import static com.google.common.base.Preconditions.checkArgument;

import com.google.common.collect.Maps;
import com.google.common.util.concurrent.Uninterruptibles;
import com.google.protobuf.ByteString;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.SortedSet;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.concurrent.atomic.AtomicLong;
import java.util.concurrent.locks.Condition;
import java.util.concurrent.locks.ReentrantLock;
import java.util.function.Consumer;
import org.kingcobra.bft.internal.storage.log.ReplicaFolder.GrowingFile;

/**
 * Implements {@link Storage} on a real folder, which stays locked while the storage is open.
 *
 * <p>{@link #append} and {@link #delete} only queue their work, and a background thread performs it in order.
 * {@link #sync} is a group commit: a single fsync covers everything that was queued before it.
 *
 * <p>After the first disk error, the storage writes nothing more, because the contents of the disk are then unknown.
 * The replica must stop and recover from its files.
 */
public final class FileStorage implements Storage, AutoCloseable {
    /** The queue is written when a caller waits for it, or when it reaches this size. */
    private static final int WRITE_BYTES = 1 << 20;

    /** When more is queued, {@link #append} waits for the disk. */
    private static final long QUEUE_BYTES_MAX =
            Math.clamp(Runtime.getRuntime().maxMemory() / 64, WRITE_BYTES, 64L << 20);

    /** A file is preallocated only if the free space is this many times as large as the extension. */
    private static final int PREALLOCATION_MARGIN = 64;

    /** The space for two folders and the note that accompany files that are quarantined. */
    private static final int NOTE_BYTES = 16 << 10;

    private final ReplicaFolder folder;
    private final QuarantineFolder quarantine;
    private final FileReaders readers;
    private final long bytesMax;
    private final Thread thread;

    private final ReentrantLock lock = new ReentrantLock();
    private final Condition hasWork = lock.newCondition();
    private final Condition hasWritten = lock.newCondition();
    private final Map<String, Content> files = new LinkedHashMap<>();
    private final Map<String, Content> retired = new LinkedHashMap<>();
    private final Set<Content> withQueuedPages = new LinkedHashSet<>();
    private final AtomicLong accesses = new AtomicLong();
    private List<Task> queue = new ArrayList<>();
    private List<Waiting> syncs = new ArrayList<>();
    private long queuedBytes;
    private long retiredBytes;
    private long freeBytes;
    private boolean isShort;
    private boolean isWriting;
    private boolean isClosing;
    private Optional<Throwable> failure = Optional.empty();

    /** A file, and its length including the queued bytes. */
    private static final class Content {
        private final GrowingFile file;

        /** The pieces of a page file that are not written yet, by their offsets. */
        private final TreeMap<Long, ByteString> queued = new TreeMap<>();

        private long end;

        Content(GrowingFile file) {
            this.file = file;
            this.end = file.allocated();
        }
    }

    private interface Task {
        void perform() throws IOException;
    }

    private record Waiting(Runnable synced, Consumer<Throwable> failed) {}

    private record Work(List<Task> tasks, List<Waiting> syncs, boolean isShort, boolean isLast) {}

    private FileStorage(Path name, ReplicaFolder folder, long bytesMax) throws IOException {
        this.folder = folder;
        this.quarantine = new QuarantineFolder(name.toAbsolutePath());
        this.readers = new FileReaders(name.toAbsolutePath());
        this.bytesMax = bytesMax;
        folder.files().forEach((file, found) -> files.put(file, new Content(found)));
        thread = new Thread(this::run, "kingcobra-log-" + name.getFileName());
        thread.setDaemon(true);
    }

    /**
     * Opens a replica's folder, and creates it if it is missing. The files may fill the disk.
     *
     * @throws IOException if the device fails, or another replica, in this or another process, uses the folder
     */
    public static FileStorage open(Path folder) throws IOException {
        return open(folder, Long.MAX_VALUE);
    }

    /**
     * As {@link #open(Path)}, with a limit on the space.
     *
     * @param bytesMax the most bytes of all files together. Writes beyond it find no space
     */
    public static FileStorage open(Path folder, long bytesMax) throws IOException {
        checkArgument(bytesMax > 0, "expected a limit of at least 1 byte, got %s", bytesMax);
        ReplicaFolder opened = ReplicaFolder.open(folder);
        try {
            FileStorage storage = new FileStorage(folder, opened, bytesMax);
            storage.thread.start();
            return storage;
        } catch (IOException e) {
            opened.close();
            throw e;
        }
    }

    /** Queues the bytes. It blocks only if 64 MiB are queued already. */
    @Override
    public Outcome append(String file, ByteString bytes) {
        return append(file, bytes, false);
    }

    @Override
    public Outcome hint(String file, ByteString bytes) {
        return append(file, bytes, true);
    }

    private Outcome append(String file, ByteString bytes, boolean isHint) {
        accesses.incrementAndGet();
        lock.lock();
        try {
            if (!awaitQueueCapacity()) {
                return Outcome.FAILED;
            }
            Optional<Content> known = Optional.ofNullable(files.get(file));
            Content content = known.orElseGet(() -> new Content(folder.file(file)));
            long end = content.end + bytes.size();
            if (!reserveSpace(end - Math.max(content.end, content.file.allocated()))) {
                return Outcome.NO_SPACE;
            }
            if (file.startsWith(LogFiles.PAGES)) {
                content.queued.put(content.end, bytes);
                withQueuedPages.add(content);
            }
            content.end = end;
            files.put(file, content);
            return enqueue(() -> folder.write(content.file, bytes, isHint), bytes);
        } finally {
            lock.unlock();
        }
    }

    private boolean awaitQueueCapacity() {
        while (queuedBytes > QUEUE_BYTES_MAX && takesMore()) {
            hasWritten.awaitUninterruptibly();
        }
        return takesMore();
    }

    private Outcome enqueue(Task task, ByteString bytes) {
        queue.add(task);
        queuedBytes += bytes.size();
        if (queuedBytes >= WRITE_BYTES) {
            hasWork.signal();
        }
        return Outcome.WRITTEN;
    }

    /** The reads and writes that callers have begun so far. Any thread may call this. */
    public long accesses() {
        return accesses.get();
    }

    /** Waits until everything queued is written, and then moves the files itself. */
    @Override
    public Outcome quarantineFiles(String reason, long lastSequence) {
        lock.lock();
        try {
            awaitWritten();
            if (!takesMore()) {
                return Outcome.FAILED;
            }
            if (measureFreeBytes() < NOTE_BYTES) {
                return Outcome.NO_SPACE;
            }
            Path target = quarantine.begin(reason, lastSequence);
            Map<String, Content> moving = Maps.filterKeys(files, file -> !VoteRing.holds(file));
            for (Content content : moving.values()) {
                folder.forget(content.file);
            }
            moving.keySet().forEach(readers::forget);
            moving.clear();
            quarantine.finish(target);
            return Outcome.WRITTEN;
        } catch (IOException e) {
            failure = Optional.of(e);
            throw new UncheckedIOException("cannot quarantine the files: " + e, e);
        } finally {
            lock.unlock();
        }
    }

    @Override
    public void reuseNoPresentFile() {
        lock.lock();
        try {
            queue.add(folder::reuseNoPresentFile);
        } finally {
            lock.unlock();
        }
    }

    @Override
    public void discardQuarantined(long sequence) {
        lock.lock();
        try {
            queue.add(() -> quarantine.discard(sequence));
        } finally {
            lock.unlock();
        }
    }

    /** Waits until the operating system has everything queued. It then survives the end of this process, but not a power failure. */
    public void flush() {
        lock.lock();
        try {
            awaitWritten();
        } finally {
            lock.unlock();
        }
    }

    private void awaitWritten() {
        while ((isWriting || !queue.isEmpty()) && takesMore()) {
            hasWork.signal();
            hasWritten.awaitUninterruptibly();
        }
    }

    private boolean takesMore() {
        return failure.isEmpty() && !isClosing;
    }

    /** Reserves space for bytes that no file has allocated yet. */
    private boolean reserveSpace(long bytes) {
        if (bytes <= 0) {
            return true;
        }
        freeBytes = bytes <= freeBytes ? freeBytes : measureFreeBytes();
        boolean hasSpace = bytes <= freeBytes;
        freeBytes -= hasSpace ? bytes : 0;
        isShort |= !hasSpace;
        return hasSpace;
    }

    /** The free space, less the queued bytes that the device does not know of yet. */
    private long measureFreeBytes() {
        long held = retiredBytes;
        long unseen = 0;
        for (Content content : files.values()) {
            held += Math.max(content.end, content.file.allocated());
            unseen += Math.max(0, content.end - content.file.allocated());
        }
        try {
            return Math.min(bytesMax - held, folder.freeBytes() - unseen);
        } catch (IOException e) {
            return 0; // A device that cannot report its space counts as full.
        }
    }

    @Override
    public void delete(String file) {
        lock.lock();
        try {
            readers.forget(file);
            withQueuedPages.remove(files.get(file));
            Optional.ofNullable(files.remove(file)).ifPresent(content -> queue.add(() -> folder.delete(content.file)));
            Optional.ofNullable(retired.remove(file)).ifPresent(content -> {
                readers.forget(ReplicaFolder.RETIRED + file);
                retiredBytes -= content.end;
                queue.add(() -> folder.delete(content.file));
            });
        } finally {
            lock.unlock();
        }
    }

    @Override
    public void retire(String file) {
        lock.lock();
        try {
            Optional.ofNullable(files.remove(file)).ifPresent(content -> {
                retired.put(file, content);
                retiredBytes += content.end;
                queue.add(() -> folder.retire(content.file));
            });
        } finally {
            lock.unlock();
        }
    }

    @Override
    public long freeBytes() {
        lock.lock();
        try {
            return measureFreeBytes();
        } finally {
            lock.unlock();
        }
    }

    @Override
    public SortedSet<String> files() {
        lock.lock();
        try {
            return new TreeSet<>(files.keySet());
        } finally {
            lock.unlock();
        }
    }

    /**
     * Waits until everything queued is written.
     *
     * @throws java.io.UncheckedIOException if the device cannot read the file. The file may be intact, so it does not
     *     count as lost
     */
    @Override
    public ByteString read(String file) {
        accesses.incrementAndGet();
        lock.lock();
        try {
            awaitWritten();
            Content content = files.get(file);
            return content == null ? ByteString.EMPTY : content.file.read(content.end);
        } finally {
            lock.unlock();
        }
    }

    @Override
    public long size(String file) {
        lock.lock();
        try {
            Content content = files.get(file);
            return content == null ? 0 : content.end;
        } finally {
            lock.unlock();
        }
    }

    /** The read never waits for the writing thread. */
    @Override
    public byte[] read(String file, int offset, int length) {
        accesses.incrementAndGet();
        boolean isRetired;
        String name;
        lock.lock();
        try {
            Content content = files.getOrDefault(file, retired.get(file));
            if (content == null) {
                return new byte[0];
            }
            isRetired = retired.containsKey(file);
            name = isRetired ? content.file.name() : file;
            Map.Entry<Long, ByteString> piece = content.queued.floorEntry((long) offset);
            if (piece != null) {
                return Storage.slice(piece.getValue(), (int) (offset - piece.getKey()), length);
            }
        } finally {
            lock.unlock();
        }
        // The writing thread renames a retired file at some time, perhaps just now.
        byte[] bytes = readers.read(name, offset, length);
        return isRetired && bytes.length == 0 ? readers.read(ReplicaFolder.RETIRED + file, offset, length) : bytes;
    }

    /**
     * Requests a sync of all appends and deletions so far. The writing thread calls one of the two callbacks once, so
     * they must neither block nor throw. Neither is called after {@link #close}.
     *
     * @param failed is called if the device has failed, now or earlier. The replica must then stop
     */
    public void sync(Runnable synced, Consumer<Throwable> failed) {
        lock.lock();
        try {
            syncs.add(new Waiting(synced, failed));
            hasWork.signal();
        } finally {
            lock.unlock();
        }
    }

    /** Writes and syncs the queue, and unlocks the folder. */
    @Override
    public void close() {
        lock.lock();
        try {
            isClosing = true;
            hasWork.signal();
        } finally {
            lock.unlock();
        }
        if (Thread.currentThread() != thread) {
            Uninterruptibles.joinUninterruptibly(thread);
        }
    }

    private void run() {
        boolean isOpen = true;
        while (isOpen) {
            Work work = take();
            List<GrowingFile> synced = new ArrayList<>();
            Optional<Throwable> failed = failure.or(() -> perform(work, synced));
            settle(failed);
            work.syncs().forEach(sync -> failed.ifPresentOrElse(sync.failed(), sync.synced()));
            tidy(synced);
            isOpen = !work.isLast();
        }
        end();
    }

    private Work take() {
        lock.lock();
        try {
            // Other threads wait for this one when they read, or have queued too much.
            while (syncs.isEmpty()
                    && queuedBytes < WRITE_BYTES
                    && !lock.hasWaiters(hasWritten)
                    && !isClosing
                    && !canFree()) {
                hasWork.awaitUninterruptibly();
            }
            Work work = new Work(queue, syncs, isShort, isClosing);
            isShort = false;
            queue = new ArrayList<>();
            syncs = new ArrayList<>();
            queuedBytes = 0;
            isWriting = true;
            return work;
        } finally {
            lock.unlock();
        }
    }

    private void settle(Optional<Throwable> failed) {
        lock.lock();
        try {
            failure = failed;
            isWriting = false;
            if (failed.isEmpty()) { // Page files are never preallocated.
                withQueuedPages.forEach(content ->
                        content.queued.headMap(content.file.allocated()).clear());
                withQueuedPages.removeIf(content -> content.queued.isEmpty());
            }
            freeBytes = 0; // Other programs write to the device too, so the free space is measured again.
            hasWritten.signalAll();
        } finally {
            lock.unlock();
        }
    }

    /** Any error is reported to the waiting callers as a failure of the device. */
    @SuppressWarnings(
            "IllegalCatch") // This is the bottom of a thread. The failure is reported, and nothing is written any more.
    private Optional<Throwable> perform(Work work, List<GrowingFile> synced) {
        try {
            if (work.isShort()) {
                folder.freeSpace();
            }
            for (Task task : work.tasks()) {
                task.perform();
            }
            folder.flush();
            if (work.isLast() || !work.syncs().isEmpty()) {
                synced.addAll(folder.sync());
            }
            return Optional.empty();
        } catch (IOException | RuntimeException | Error e) {
            return Optional.of(e);
        }
    }

    private boolean canFree() {
        return failure.isEmpty() && folder.canFree();
    }

    /** Work that no sync waits for. */
    private void tidy(List<GrowingFile> synced) {
        try {
            for (GrowingFile file : synced) {
                long ahead = file.bytesToPreallocate();
                if (ahead > 0 && canPreallocate(ahead)) {
                    folder.extend(file, ahead);
                }
            }
            if (canFree()) {
                folder.freeSome();
            }
        } catch (IOException e) {
            settle(Optional.of(e));
        }
    }

    private boolean canPreallocate(long bytes) {
        lock.lock();
        try {
            return measureFreeBytes() / PREALLOCATION_MARGIN >= bytes;
        } finally {
            lock.unlock();
        }
    }

    private void end() {
        try (folder) {
            readers.close();
            for (Content content : retired.values()) {
                content.file.delete();
            }
            for (Content content : files.values()) {
                content.file.close(failure.isEmpty());
            }
        } catch (IOException e) {
            failure = failure.or(() -> Optional.of(e)); // No caller is left to report to, and the synced data is safe.
        }
    }
}
