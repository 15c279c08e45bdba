package org.kingcobra.sim.internal.kernel;

import static java.util.Objects.requireNonNull;

import com.google.common.collect.Maps;
import com.google.common.collect.Range;
import com.google.protobuf.ByteString;
import com.google.protobuf.UnsafeByteOperations;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.Optional;
import java.util.SortedMap;
import java.util.SortedSet;
import java.util.TreeMap;
import java.util.TreeSet;
import org.jspecify.annotations.Nullable;
import org.kingcobra.bft.internal.storage.log.FailedSync;
import org.kingcobra.bft.internal.storage.log.Storage;
import org.kingcobra.bft.internal.storage.log.VoteRing;
import org.kingcobra.bft.model.Digest;
import org.kingcobra.sim.fault.DiskOutcome;
import org.kingcobra.sim.random.RandomStream;

/**
 * One replica's disk. Written data is durable once a later sync is confirmed, which takes some virtual time. A
 * {@link DiskOutcome} decides how much of the rest survives a crash.
 */
public final class SimDisk implements Storage {
    /** The size of a segment of a replica's log. It is small, so that a run has several. */
    public static final int SEGMENT_BYTES = 1 << 14;

    /** A replica's ring of votes: small, so that long runs overwrite it. */
    public static final VoteRing.Capacity RING = new VoteRing.Capacity(4, 1 << 17, 1 << 13);

    private static final long SYNC_LEAST_MICROS = 50;
    private static final long SYNC_MEAN_MICROS = 100;
    private static final long SLOWER = 100;
    private static final long STALL_MICROS = 300_000;
    private static final long RETRY_MICROS = 10_000;
    /** The most bytes that a lost sync takes from the end of a file. */
    private static final int LOST_MAX_BYTES = 4_096;

    /** The part of a file's name before this character is its kind. */
    private static final char KIND_ENDS = '-';

    /** The prefix of the files with pages of a state. */
    private static final String PAGES = "pages-";

    /** The written files at the time when a sync was requested. */
    private record Content(long run, long number, NavigableMap<String, Writes> files) {}

    /** A file as the chain of its writes. Few files are ever read, so their bytes are joined only then. */
    private record Writes(@Nullable Writes before, ByteString last, int size) {
        static final Writes NONE = of(ByteString.EMPTY);

        static Writes of(ByteString bytes) {
            return new Writes(null, bytes, bytes.size());
        }

        /** The file after the first write that has given it this size. */
        Writes upTo(int bytes) {
            Writes write = this;
            while (write.before != null && write.before.size >= bytes) {
                write = write.before;
            }
            return write;
        }

        ByteString bytes() {
            byte[] all = new byte[size];
            for (Writes write = this; write != null; write = write.before) {
                write.last.copyTo(all, write.size - write.last.size());
            }
            return UnsafeByteOperations.unsafeWrap(all);
        }
    }

    /** Files whose names begin alike. */
    private static final class Kind {
        private final String prefix;
        private int largestWrite;
        private int largestFile;

        Kind(String prefix) {
            this.prefix = prefix;
        }

        void grew(int by, int to) {
            largestWrite = Math.max(largestWrite, by);
            largestFile = Math.max(largestFile, to);
        }
    }

    private final EventQueue queue;
    private ByteString breakers = ByteString.EMPTY;
    private final RandomStream random;
    private NavigableMap<String, Writes> written = new TreeMap<>();
    private NavigableMap<String, Writes> synced = new TreeMap<>();
    /** The creation time of each file, also of deleted ones, which a crash may bring back. */
    private final Map<String, Long> begunMicros = new HashMap<>(); // never iterated

    /** For each file, the number of the first sync that covers its beginning. */
    private final Map<String, Long> begunBeforeSync = new HashMap<>(); // never iterated

    /** The files that were retired in the current run of the process. */
    private final TreeMap<String, Writes> retired = new TreeMap<>();

    /** The files at the last {@link #keepCopy}. */
    private Optional<NavigableMap<String, Writes>> copy = Optional.empty();

    /** The bytes of failed syncs that are still cached, by file. The disk has zeros there. */
    private final Map<String, Range<Integer>> onlyCached = new TreeMap<>();

    /** The files that the current run of the process has found, until it has synced them. */
    private Map<String, Writes> found = Map.of();

    private final List<Kind> kinds = new ArrayList<>();
    private long failures;
    private long refusals;
    private long delays;
    private long run;
    private long asked;
    private long syncedNext;
    private long busyUntilMicros;
    private boolean full;
    private long capacityBytes = Long.MAX_VALUE;
    private boolean failing;
    private boolean slow;
    private boolean stalling;
    private boolean hung;
    private long stalls;
    private boolean foundAllSynced = true;

    public SimDisk(EventQueue queue, RandomStream random) {
        this.queue = queue;
        this.random = random;
    }

    @Override
    public Outcome append(String file, ByteString bytes) {
        if (full || (capacityBytes < Long.MAX_VALUE && bytes.size() > freeBytes())) {
            refusals++;
            return Outcome.NO_SPACE;
        }
        ByteString part = failing ? bytes.substring(0, random.below(bytes.size() + 1)) : bytes;
        Writes before = written.get(file);
        if (before == null) {
            begunMicros.put(file, queue.nowMicros());
            begunBeforeSync.put(file, asked);
        }
        Writes after = before == null ? Writes.of(part) : new Writes(before, part, before.size() + part.size());
        written.put(file, after);
        kind(file).grew(part.size(), after.size());
        failures += failing ? 1 : 0;
        return failing ? Outcome.FAILED : Outcome.WRITTEN;
    }

    /** The kind of a file, or of a prefix. */
    private Kind kind(String file) {
        for (Kind kind : kinds) {
            if (file.startsWith(kind.prefix)) {
                return kind;
            }
        }
        Kind another = new Kind(file.substring(0, file.indexOf(KIND_ENDS) + 1));
        kinds.add(another);
        return another;
    }

    @Override
    public void delete(String file) {
        written.remove(file);
        retired.remove(file);
        onlyCached.remove(file);
    }

    @Override
    public void retire(String file) {
        Optional.ofNullable(written.remove(file)).ifPresent(content -> retired.put(file, content));
    }

    /** The contents of the retired files, by name. */
    public SortedMap<String, ByteString> retiredFiles() {
        return new TreeMap<>(Maps.transformValues(retired, Writes::bytes));
    }

    public int retiredCount() {
        return retired.size();
    }

    /** The size of the retired files, which {@link #use} does not count. */
    public long retiredBytes() {
        return retired.values().stream().mapToLong(Writes::size).sum();
    }

    @Override
    public long freeBytes() {
        return full ? 0 : capacityBytes - use().bytes() - retiredBytes();
    }

    private void endRun() {
        run++;
        retired.clear();
    }

    @Override
    public SortedSet<String> files() {
        return new TreeSet<>(written.navigableKeySet());
    }

    @Override
    public ByteString read(String file) {
        return written.getOrDefault(file, Writes.NONE).bytes();
    }

    @Override
    public long size(String file) {
        return written.getOrDefault(file, Writes.NONE).size();
    }

    @Override
    public byte[] read(String file, int offset, int length) {
        Writes write = written.getOrDefault(file, retired.getOrDefault(file, Writes.NONE))
                .upTo(offset + 1);
        return Storage.slice(write.last, offset - (write.size - write.last.size()), length);
    }

    /** Only {@code recover} reads such files again, so the simulated disk forgets them. */
    @Override
    public Outcome quarantineFiles(String reason, long lastSequence) {
        if (!takesWrites()) {
            return full ? Outcome.NO_SPACE : Outcome.FAILED;
        }
        written.keySet().removeIf(file -> !VoteRing.holds(file));
        synced = new TreeMap<>(Maps.filterKeys(synced, VoteRing::holds));
        return Outcome.WRITTEN;
    }

    @Override
    public void discardQuarantined(long sequence) {
        // They were forgotten when they were moved.
    }

    /** Makes all written data durable, and confirms that later unless a crash comes first. A failing disk retries. */
    public void sync(Runnable confirmed) {
        Content content = new Content(run, asked++, new TreeMap<>(written));
        long micros = SYNC_LEAST_MICROS + random.exponential(SYNC_MEAN_MICROS);
        delays += slow ? 1 : 0;
        stalls += stalling ? 1 : 0;
        busyUntilMicros = Math.max(
                busyUntilMicros, queue.nowMicros() + (slow ? micros * SLOWER : micros) + (stalling ? STALL_MICROS : 0));
        queue.after(busyUntilMicros - queue.nowMicros(), () -> confirm(content, confirmed));
    }

    private void confirm(Content content, Runnable confirmed) {
        if (content.run != run) {
            return;
        }
        stalls += hung ? 1 : 0;
        if (failing || hung) {
            queue.after(RETRY_MICROS, () -> confirm(content, confirmed));
            return;
        }
        if (content.number >= syncedNext) { // Otherwise a later sync, which covers this one, was faster.
            syncedNext = content.number + 1;
            synced = content.files;
            found = Map.of();
        }
        confirmed.run();
    }

    /** Makes all written data durable at once, as the contents from before the run. */
    public void settle() {
        synced = new TreeMap<>(written);
    }

    /** The present contents of the disk, durable or not. */
    public DiskUse use() {
        long bytes = 0;
        long oldestMicros = Long.MAX_VALUE;
        for (Map.Entry<String, Writes> file : written.entrySet()) {
            bytes += file.getValue().size();
            if (!file.getKey().startsWith(PAGES) && !VoteRing.holds(file.getKey())) {
                oldestMicros = Math.min(oldestMicros, begunMicros.getOrDefault(file.getKey(), 0L));
            }
        }
        return new DiskUse(bytes, written.size(), oldestMicros);
    }

    /** The part of {@link #use} that is the ring of votes. */
    public DiskUse ringUse() {
        Map<String, Writes> ring = Maps.filterKeys(written, VoteRing::holds);
        return new DiskUse(ring.values().stream().mapToLong(Writes::size).sum(), ring.size(), Long.MAX_VALUE);
    }

    /** How many syncs were asked for. */
    public long syncsAsked() {
        return asked;
    }

    /** Whether the file is there, and a confirmed sync covers its beginning. */
    public boolean isBegunAndSynced(String file) {
        return written.containsKey(file) && begunBeforeSync.getOrDefault(file, -1L) < syncedNext;
    }

    /** The number of requested syncs that a confirmed sync covers. */
    public long syncsDone() {
        return syncedNext;
    }

    /** Whether it is neither full nor failing. */
    public boolean takesWrites() {
        return !full && !failing;
    }

    /** The largest single write to a file of a kind, in bytes. */
    public int largestWrite(String kind) {
        return kind(kind).largestWrite;
    }

    /** The largest size that a file of a kind has had, in bytes. */
    public int largestFile(String kind) {
        return kind(kind).largestFile;
    }

    /** How many writes have failed. */
    public long failures() {
        return failures;
    }

    /** How many writes a full disk has refused. */
    public long refusals() {
        return refusals;
    }

    /** How many syncs took longer since the disk was slow. */
    public long delays() {
        return delays;
    }

    /** A full disk refuses all writes. */
    public void setFull(boolean isFull) {
        full = isFull;
    }

    /** Limits the total size of all files. Deleting a file frees its bytes. */
    public void setCapacity(long bytes) {
        capacityBytes = bytes;
    }

    /** A failing disk writes only a part of each append, and reports a failure. */
    public void setFailing(boolean isFailing) {
        failing = isFailing;
    }

    public void setStalling(boolean isStalling) {
        stalling = isStalling;
    }

    public void setHung(boolean isHung) {
        hung = isHung;
    }

    /** How often a stalling or hung disk has delayed a sync. */
    public long stalls() {
        return stalls;
    }

    public void setSlow(boolean isSlow) {
        slow = isSlow;
    }

    /** The process dies, and no pending sync is confirmed. {@link #apply} then decides which data is left. */
    public void halt() {
        endRun();
    }

    /** The process dies, and exactly the synced data is left. */
    public void crash() {
        endRun();
        dropCache();
        written = new TreeMap<>(synced);
        foundAllSynced = true;
    }

    /** Only the process dies. All written data is left, and the unsynced part stays unsynced. */
    public void keepAll() {
        endRun();
        foundAllSynced =
                Maps.transformValues(written, Writes::bytes).equals(Maps.transformValues(synced, Writes::bytes));
    }

    /** The sync of about half of the files fails. The process repairs them as a real one does, and dies. */
    public void failSync() {
        for (String file : files()) {
            ByteString whole = read(file);
            int syncedBytes = sharedBytes(synced.get(file), whole);
            if (syncedBytes < whole.size() && random.below(2) == 0) {
                onlyCached.merge(file, Range.closedOpen(syncedBytes, whole.size()), Range::span);
                int keptBytes = Math.max(syncedBytes, sharedBytes(found.get(file), whole));
                try {
                    FailedSync.repair(new CachedFile(file), keptBytes, !found.containsKey(file));
                } catch (IOException e) {
                    throw new UncheckedIOException(e);
                }
            }
        }
        keepAll();
    }

    /** Whether a file shows bytes that no sync will write, and that the next power failure destroys. */
    public boolean showsBytesOfAFailedSync() {
        return !onlyCached.isEmpty();
    }

    /** The length of an earlier state of a file; 0 if the file has been replaced since. */
    private static int sharedBytes(@Nullable Writes earlier, ByteString whole) {
        return earlier != null && whole.startsWith(earlier.bytes()) ? earlier.size() : 0;
    }

    private final class CachedFile implements FailedSync.CachedFile {
        private final String name;

        CachedFile(String name) {
            this.name = name;
        }

        @Override
        public void truncate(long bytes) {
            int kept = (int) bytes;
            written.put(name, Writes.of(read(name).substring(0, kept)));
            onlyCached.computeIfPresent(
                    name,
                    (_, lost) -> lost.lowerEndpoint() < kept ? Range.closedOpen(lost.lowerEndpoint(), kept) : null);
        }

        @Override
        public void rewrite() {
            onlyCached.remove(name);
        }
    }

    /** The machine loses its cache, and with it the bytes of failed syncs. */
    private void dropCache() {
        onlyCached.forEach((file, lost) -> {
            written.computeIfPresent(file, (_, cached) -> zeroed(cached, lost));
            synced.computeIfPresent(file, (_, safe) -> zeroed(safe, lost));
        });
        onlyCached.clear();
    }

    private static Writes zeroed(Writes file, Range<Integer> lost) {
        byte[] bytes = file.bytes().toByteArray();
        Arrays.fill(
                bytes,
                Math.min(lost.lowerEndpoint(), bytes.length),
                Math.min(lost.upperEndpoint(), bytes.length),
                (byte) 0);
        return Writes.of(UnsafeByteOperations.unsafeWrap(bytes));
    }

    /** Whether all data that the last crash left had been synced. */
    public boolean hasFoundAllSynced() {
        return foundAllSynced;
    }

    /**
     * The process dies. Each file keeps some of its unsynced data, with a damaged end. Some deleted files come back.
     */
    public void tear() {
        endRun();
        dropCache();
        TreeMap<String, Writes> left = new TreeMap<>();
        for (String file : allFiles()) {
            ByteString safe = synced.getOrDefault(file, Writes.NONE).bytes();
            ByteString whole = read(file);
            boolean grew = whole.startsWith(safe);
            ByteString torn = grew ? safe.concat(damaged(part(whole.substring(safe.size())))) : safe;
            boolean isDeleted = synced.containsKey(file) && !written.containsKey(file) && random.below(2) == 0;
            if (!isDeleted && (synced.containsKey(file) || !torn.isEmpty())) {
                left.put(file, Writes.of(torn));
            }
        }
        settle(left);
    }

    private SortedSet<String> allFiles() {
        TreeSet<String> files = new TreeSet<>(written.keySet());
        files.addAll(synced.keySet());
        return files;
    }

    private ByteString part(ByteString bytes) {
        return bytes.substring(0, random.below(bytes.size() + 1));
    }

    /** In half of the cases zeroes some bytes, like sectors that were never written. */
    private ByteString damaged(ByteString bytes) {
        if (bytes.isEmpty() || random.below(2) == 0) {
            return bytes;
        }
        int from = random.below(bytes.size());
        int to = random.below(2) == 0 ? bytes.size() : from + random.below(bytes.size() - from);
        return bytes.substring(0, from)
                .concat(ByteString.copyFrom(new byte[to - from]))
                .concat(bytes.substring(to));
    }

    /** The process dies, and one bit flips in the synced files. */
    public void rot() {
        crash();
        List<String> files =
                written.keySet().stream().filter(file -> !read(file).isEmpty()).toList();
        if (!files.isEmpty()) {
            String file = random.pick(files);
            written.put(file, Writes.of(BitFlips.flipOne(read(file), random)));
        }
        settle(written);
    }

    /** A bit flips in one of these pages, or in its index, while the process runs. A page from before a torn write is left alone. */
    public void rotPage(List<Digest> pages) {
        Digest page = random.pick(pages);
        boolean hitsIndex = random.below(3) == 0;
        for (String file : List.copyOf(written.keySet())) {
            if (file.startsWith(PAGES)) {
                Writes after = rotten(requireNonNull(written.get(file)), page, hitsIndex);
                written.put(file, after);
                synced.computeIfPresent(file, (name, safe) -> after.upTo(safe.size));
            }
        }
    }

    /** An index is the write that follows its page. */
    private Writes rotten(Writes file, Digest page, boolean hitsIndex) {
        ArrayDeque<ByteString> pieces = new ArrayDeque<>();
        for (Writes write = file; write != null; write = write.before) {
            Writes named = hitsIndex ? write.before : write;
            boolean isHit = named != null
                    && !write.last.isEmpty()
                    && Digest.of(named.last).equals(page);
            pieces.push(isHit ? BitFlips.flipOne(write.last, random) : write.last);
        }
        Writes after = Writes.of(pieces.pop());
        for (ByteString piece : pieces) {
            after = new Writes(after, piece, after.size + piece.size());
        }
        return after;
    }

    /** The process dies, and each file loses the end of its data, although the sync was confirmed. */
    public void loseSynced() {
        crash();
        for (String file : new ArrayList<>(written.keySet())) {
            ByteString safe = read(file);
            int lost = random.below(Math.min(safe.size(), LOST_MAX_BYTES) + 1);
            written.put(file, Writes.of(safe.substring(0, safe.size() - lost)));
        }
        settle(written);
    }

    /** The process dies, and everything is gone. */
    public void loseAll() {
        endRun();
        dropCache();
        settle(new TreeMap<>());
    }

    /** The replica's file of circuit breakers. It is no part of the log, and each write is synced at once. */
    public ByteString breakers() {
        return breakers;
    }

    public void storeBreakers(ByteString file) {
        breakers = file;
    }

    /** Copies all written data at one instant, as a snapshot of a volume does. */
    public void keepCopy() {
        copy = Optional.of(new TreeMap<>(written));
    }

    /** The process dies, and the copy replaces all data. Without a copy, the synced data is left. */
    private void restoreCopy() {
        crash();
        copy.ifPresent(old -> {
            settle(new TreeMap<>(old));
            written.keySet().forEach(file -> begunMicros.put(file, queue.nowMicros()));
        });
    }

    private void settle(NavigableMap<String, Writes> left) {
        written = left;
        synced = new TreeMap<>(left);
        foundAllSynced = true;
    }

    /**
     * The usage of a disk.
     *
     * @param oldestMicros the creation time of its oldest file, except pages of a state and the ring of votes, which
     *     stay longer
     */
    public record DiskUse(long bytes, int files, long oldestMicros) {}

    /** Leaves the contents that a restarted replica finds after this outcome. */
    public void apply(DiskOutcome outcome) {
        breakers = outcome.forgetsVotes() ? ByteString.EMPTY : breakers;
        switch (outcome) {
            case SYNCED_PREFIX, FULL -> crash();
            case KILLED -> keepAll();
            case TORN -> tear();
            case ROT -> rot();
            case LOST_FSYNC -> loseSynced();
            case LOST_DIRECTORY -> loseAll();
            case OLD_COPY -> restoreCopy();
            case FAILED_SYNC -> failSync();
        }
        found = new TreeMap<>(written);
    }
}
