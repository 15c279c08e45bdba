package org.kingcobra.bft.internal.archive.history;

import static java.util.Objects.requireNonNull;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.OptionalLong;
import java.util.TreeMap;
import java.util.concurrent.TimeUnit;
import org.kingcobra.bft.ReplicaOptions;

/**
 * Deletes the oldest files of a history folder when they exceed an age or a total size. That needs no free space.
 *
 * <p>The newest checkpoint in the folder and all later batches stay, so the rest can be verified. A file's age counts from its
 * modification time, which is the agreed time of its last batch. So neither a peer nor a step of this host's clock expires a file.
 *
 * <p>The thread of the {@link HistoryUpkeep} owns it. Any thread may call {@link #firstBatch} and {@link #endsFile}.
 */
final class HistoryRetention {
    /** A file ends with the entry that makes it larger than this many pages of the state, which is 2 MiB at most. */
    private static final int FILE_PAGES = 32;

    /** Only whole files are deleted, so a file also ends at this fraction of a limit. */
    private static final int FILES_PER_LIMIT = 8;

    private record KeptFile(long lastBatch, long bytes, long datedMicros) {}

    private final HistoryFolder folder;
    private final long ageMicrosMax;
    private final long bytesMax;
    private final long fileBytesMax;

    /** Oldest first: the files of lost groups, and then this group's. */
    private final TreeMap<Path, KeptFile> files;

    private volatile long firstBatch;
    private long markedBatch;
    private long bytes;
    private long checkpoint;

    HistoryRetention(HistoryFolder folder, ReplicaOptions options, int pageBytes) throws IOException {
        this.folder = folder;
        files = new TreeMap<>(Comparator.comparing((Path file) -> file.startsWith(folder.path()))
                .thenComparing(HistoryFolder::name)
                .thenComparing(Comparator.naturalOrder()));
        ageMicrosMax =
                options.historyMaxAge().map(TimeUnit.MICROSECONDS::convert).orElse(Long.MAX_VALUE);
        bytesMax = options.historyMaxBytes().orElse(Long.MAX_VALUE);
        fileBytesMax = Math.min((long) FILE_PAGES * pageBytes, bytesMax / FILES_PER_LIMIT);
        markedBatch = folder.markedFirstBatch();
        firstBatch = markedBatch;
    }

    boolean hasLimit() {
        return ageMicrosMax != Long.MAX_VALUE || bytesMax != Long.MAX_VALUE;
    }

    /** Earlier batches were deleted on purpose, and are neither written nor fetched again. */
    long firstBatch() {
        return firstBatch;
    }

    boolean endsFile(long fileBytes, long ageMicros) {
        return fileBytes >= fileBytesMax || ageMicros >= ageMicrosMax / FILES_PER_LIMIT;
    }

    /** The size of all closed files. */
    long bytes() {
        return bytes;
    }

    /** On a file that was closed, fetched or compacted. */
    void add(Path file, BatchRange range) {
        keep(file, range.end().sequence());
        range.checkpoint()
                .ifPresent(last -> onCheckpoint(last.getCertificate().getSlot().getSequence()));
    }

    /** Counts a history from before a recovery. It holds no batch of this group, so any checkpoint lets its files expire. */
    void addLost(HistoryFolder lost) throws IOException {
        lost.files().forEach(file -> keep(file, 0));
    }

    private void keep(Path file, long lastBatch) {
        KeptFile kept = new KeptFile(
                lastBatch,
                file.toFile().length(),
                TimeUnit.MILLISECONDS.toMicros(file.toFile().lastModified()));
        KeptFile replaced = files.put(file, kept);
        bytes += kept.bytes() - (replaced == null ? 0 : replaced.bytes());
    }

    void onCheckpoint(long sequence) {
        checkpoint = Math.max(checkpoint, sequence);
    }

    /** The sequence of the newest checkpoint in the folder; 0 if there is none. */
    long checkpoint() {
        return checkpoint;
    }

    /** The date of this file. A fetched file takes that of the next one, because its batches are at least as old. */
    OptionalLong datedMicros(Path file) {
        Map.Entry<Path, KeptFile> next = files.ceilingEntry(file);
        return next == null
                ? OptionalLong.empty()
                : OptionalLong.of(next.getValue().datedMicros());
    }

    /** Deletes what exceeds a limit. After a failure, the next call continues. */
    void enforce(long agreedMicros, long openBytes) throws IOException {
        List<Path> expired = expired(agreedMicros, openBytes);
        firstBatch = expired.stream()
                .mapToLong(file -> requireNonNull(files.get(file)).lastBatch() + 1)
                .reduce(firstBatch, Math::max);
        try {
            if (markedBatch < firstBatch) {
                folder.markFirstBatch(firstBatch);
                markedBatch = firstBatch;
            }
        } finally { // A full disk may refuse even the empty marker.
            for (Path file : expired) {
                Files.deleteIfExists(file);
                bytes -= requireNonNull(files.remove(file)).bytes();
            }
        }
    }

    /** A date in the future comes from a wrong clock. Such a file expires with the next one. */
    private List<Path> expired(long agreedMicros, long openBytes) {
        Path last = null;
        long leftBytes = bytes + openBytes;
        for (Map.Entry<Path, KeptFile> entry : files.entrySet()) {
            KeptFile file = entry.getValue();
            long ageMicros = agreedMicros - file.datedMicros();
            boolean isOverLimit = leftBytes > bytesMax || ageMicros > ageMicrosMax;
            if (file.lastBatch() >= checkpoint || (!isOverLimit && ageMicros >= 0)) {
                break;
            }
            last = isOverLimit ? entry.getKey() : last;
            leftBytes -= file.bytes();
        }
        return last == null ? List.of() : List.copyOf(files.headMap(last, true).keySet());
    }
}
