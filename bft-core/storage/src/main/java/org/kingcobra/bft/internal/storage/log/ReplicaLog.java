package org.kingcobra.bft.internal.storage.log;

import static com.google.common.base.Preconditions.checkArgument;
import static org.kingcobra.bft.model.Invariants.check;

import com.google.protobuf.ByteString;
import java.util.ArrayDeque;
import java.util.List;
import java.util.Map;
import java.util.NavigableSet;
import java.util.Optional;
import java.util.TreeMap;
import java.util.function.Consumer;
import org.kingcobra.bft.internal.message.Certificate;
import org.kingcobra.bft.internal.message.LogRecord;
import org.kingcobra.bft.internal.storage.Release;
import org.kingcobra.bft.internal.storage.log.LogFiles.SyncMarks;
import org.kingcobra.bft.internal.storage.log.RecoveryResult.LoggedIncarnation;
import org.kingcobra.bft.internal.storage.state.LostPageException;
import org.kingcobra.bft.internal.storage.state.Page;

/**
 * The write-ahead log of one replica.
 *
 * <p><b>Problem.</b> After a crash, a replica must remember every vote that it has sent, or it could contradict itself.
 * See rule 10 in {@code docs/internals/protocol.md}.
 *
 * <p><b>Steps.</b> Records are written to the {@link Storage} immediately, but become durable only through a sync that
 * starts after the write. To sync, the caller invokes {@link #beginSync}, syncs the storage, and then invokes
 * {@link #synced}.
 *
 * <p><b>Invariants.</b> A failed sync must be treated as a crash, because the contents of the disk are then unknown.
 * Any write may be refused because the disk is full. Such a refusal loses no data, and the write can be retried.
 *
 * <p><b>Threads.</b> This class is deterministic, starts no thread, and is not thread-safe.
 */
public final class ReplicaLog {
    private static final int SNAPSHOTS_KEPT = 2;

    private final Storage storage;
    private final SegmentWriter writer;
    private final SnapshotFiles snapshots;
    private final SyncMarks marks;
    private final VoteRing ring;
    private final RetainedSegments retained;

    private Optional<SnapshotFiles.Writing> writing = Optional.empty();
    private Consumer<Consumer<Page>> pagesInUse = keep -> {};
    private long sliceBytes;

    /** The writes up to the last slice of a snapshot. */
    private long sliceWrites;

    /** The position of the last frame when each sync began, by the number of writes that the sync covers. */
    private final TreeMap<Long, Long> framesAtSync = new TreeMap<>();

    private final TreeMap<Long, Unsynced> unsyncedSnapshots = new TreeMap<>();
    private final TreeMap<Long, Certificate> syncedSnapshots = new TreeMap<>();
    private final ArrayDeque<Deletion> deletions = new ArrayDeque<>();
    /**
     * The snapshot at which the log was truncated to free space. That happens once, because each truncation writes a
     * header.
     */
    private long cutForSpaceAt = -1;

    private boolean isAlive;
    private long markedFrame;
    private long writes;
    private long synced = -1;

    /** A snapshot that is durable once this number of writes is synced. */
    private record Unsynced(Certificate checkpoint, long writes) {}

    /** A file that is not needed once all writes up to a count are synced. */
    private record Deletion(long afterWrites, Runnable removal) {}

    /** An opened log, and its recovered contents. */
    public record Opened(ReplicaLog log, RecoveryResult recovered) {}

    private ReplicaLog(Storage storage, LogSettings settings, Recovery.Result found) {
        this.storage = storage;
        // The records of a damaged log belong to an earlier incarnation, so they are never served.
        this.retained = found.recovered().damage().isComplete()
                ? found.retained()
                : new RetainedSegments(storage, settings.segmentBytes());
        this.writer = new SegmentWriter(storage, settings, found.end(), retained);
        this.snapshots = found.snapshots();
        this.marks = new SyncMarks(storage);
        this.ring = new VoteRing(storage, settings, found.recovered().records());
        this.isAlive = found.recovered().damage().isComplete();
        deleteUnreadableSnapshots(found.recovered().snapshot());
        found.recovered()
                .snapshot()
                .ifPresent(
                        snapshot -> unsyncedSnapshots.put(snapshot.sequence(), new Unsynced(snapshot.checkpoint(), 0)));
        if (isAlive) {
            deleteSegmentsBefore(found.end().begin());
            found.recovered().snapshot().ifPresent(this::deleteAllSnapshotsButTwo);
        }
    }

    /** Deletes the torn snapshots of a crash, which would take the space of later ones. */
    private void deleteUnreadableSnapshots(Optional<RecoveryResult.Snapshot> newestIntact) {
        long newest = newestIntact.map(RecoveryResult.Snapshot::sequence).orElse(-1L);
        snapshots.sequences().tailSet(newest, false).forEach(sequence -> storage.delete(SnapshotFiles.name(sequence)));
        snapshots.collect(pagesInUse).forEach(storage::delete);
    }

    /**
     * Repeats deletions that a crash has prevented. A full disk may have no space for the checkpoint that would do
     * them.
     */
    private void deleteAllSnapshotsButTwo(RecoveryResult.Snapshot newest) {
        NavigableSet<Long> older = snapshots.sequences().headSet(newest.sequence(), false);
        older.pollLast();
        older.forEach(this::drop);
    }

    /**
     * Reads a replica's files. A {@link RecoveryResult#damage() complete} log continues. Any other takes no record
     * until {@link #beginIncarnation an incarnation begins}.
     */
    public static Opened open(Storage storage, LogSettings settings) {
        return read(storage, settings).open();
    }

    /** Reads a replica's files, and changes none. */
    public static Unopened read(Storage storage, LogSettings settings) {
        return new Unopened(storage, settings);
    }

    /** A log that was read. Opening it deletes the leftovers of a crash, so a replica first judges its contents. */
    public static final class Unopened {
        private final Storage storage;
        private final LogSettings settings;
        private final Recovery.Result found;

        private Unopened(Storage storage, LogSettings settings) {
            this.storage = storage;
            this.settings = settings;
            this.found = new Recovery(storage, settings).read();
        }

        public RecoveryResult recovered() {
            return found.recovered();
        }

        /** The files of snapshots that are newer than the newest intact one. */
        public List<String> damagedSnapshots() {
            long intact = recovered()
                    .snapshot()
                    .map(RecoveryResult.Snapshot::sequence)
                    .orElse(-1L);
            return found.snapshots().sequences().tailSet(intact, false).stream()
                    .map(SnapshotFiles::name)
                    .toList();
        }

        public Opened open() {
            return new Opened(new ReplicaLog(storage, settings, found), found.recovered());
        }
    }

    /** The contents of a log. Unlike {@link #open}, this changes no file. */
    public static RecoveryResult inspect(Storage storage, ByteString owner) {
        return read(storage, new LogSettings(owner, ~Frame.OPENING, LogSettings.SEGMENT_BYTES))
                .recovered();
    }

    /**
     * Begins the log of a replica's first incarnation at a checkpoint, in an empty storage. The log is truncated at it,
     * so a replica that loses this state never continues from an empty one. The caller must sync the storage
     * afterwards.
     */
    public static Storage.Outcome seed(Storage storage, LogSettings settings, RecoveryResult.Snapshot state) {
        ReplicaLog log = open(storage, settings).log();
        Storage.Outcome outcome = log.beginIncarnation(FirstBoot.FIRST_INCARNATION, LogMode.DURABLE);
        outcome = outcome == Storage.Outcome.WRITTEN ? log.checkpoint(state) : outcome;
        return outcome == Storage.Outcome.WRITTEN ? log.cut(Optional.of(state.checkpoint())) : outcome;
    }

    /** The decided batches of this log, for lagging peers. */
    public RetainedSegments decisions() {
        return retained;
    }

    /** The store for the pages of the replica's maps and downloads. */
    public PageFiles pages() {
        return snapshots.pages();
    }

    /** Names the pages that must stay readable beside those of the newest snapshot. The log asks before it deletes any. */
    public void keepPages(Consumer<Consumer<Page>> inUse) {
        pagesInUse = inUse;
    }

    /** Whether further pages may be stored. If too many wait for space, the log frees what it can. */
    public boolean takesPages() {
        if (!pages().isBackedUp()) {
            return true;
        }
        freeSpace();
        return false;
    }

    /** The number of writes so far, which a sync that begins now covers. */
    public long writes() {
        return writes;
    }

    /**
     * The number of durable writes. It is negative before the first sync, which covers the files found at the start.
     */
    public long synced() {
        return synced;
    }

    /** Whether a sync would make progress, whether or not anything waits for it. */
    public boolean wantsSync() {
        return synced < writes || !deletions.isEmpty();
    }

    /** Whether a file still waits to be deleted. */
    public boolean hasDeletions() {
        return !deletions.isEmpty();
    }

    /**
     * Begins the log of another incarnation. The old records are deleted once that is on disk.
     *
     * @param mode whether its votes will wait for the disk
     */
    public Storage.Outcome beginIncarnation(ByteString nonce, LogMode mode) {
        NavigableSet<Long> old = LogFiles.numbers(storage, LogFiles.SEGMENT);
        Storage.Outcome outcome = writer.reset(LoggedIncarnation.of(nonce, mode));
        if (outcome == Storage.Outcome.WRITTEN) {
            writes++;
            isAlive = true;
            old.headSet(writer.index()).forEach(this::releaseOnceSynced);
            deleteMarksBefore(writer.index());
            deleteAllSnapshotsButTheNewest();
        }
        return outcome;
    }

    /** The records between an older snapshot and the newest are gone, so the older one would only take space. */
    private void deleteAllSnapshotsButTheNewest() {
        NavigableSet<Long> old = snapshots.sequences();
        old.pollLast();
        old.forEach(this::drop);
    }

    /**
     * Records whether the log holds every sent vote. That is always so if votes wait for the disk. Otherwise it holds
     * from a clean stop until the next start.
     */
    public Storage.Outcome vouch(boolean isWhole) {
        Storage.Outcome outcome = writer.vouch(isWhole);
        writes += outcome == Storage.Outcome.WRITTEN ? 1 : 0;
        return outcome;
    }

    public Storage.Outcome append(LogRecord entry) {
        check(
                isAlive,
                "a record of kind %s in a log without an incarnation",
                entry.getClass().getSimpleName());
        Storage.Outcome outcome = pages().flush() ? writer.append(entry) : Storage.Outcome.NO_SPACE;
        if (outcome == Storage.Outcome.NO_SPACE) {
            freeSpace();
        } else {
            writes++; // A failed write counts too: the sync that follows reports the failure.
        }
        if (outcome == Storage.Outcome.WRITTEN && ring.add(entry)) {
            writeRing();
        }
        return outcome;
    }

    private void writeRing() {
        writes += ring.write() ? 1 : 0;
    }

    /**
     * The replica has diverged at a checkpoint, so its ring of votes must not be overwritten.
     *
     * @return the name of the note for the operator; empty if the disk has refused it
     */
    public Optional<String> keepVotes(long checkpoint) {
        writes++;
        return ring.keep(checkpoint);
    }

    /** Whether a full or failing disk has cost the ring of votes some records since the start. */
    public boolean hasDroppedVotes() {
        return ring.hasDroppedVotes();
    }

    /**
     * Writes the state of a stable checkpoint. The log keeps two snapshots and the records from the older one on, and
     * deletes the rest later.
     */
    public Storage.Outcome checkpoint(RecoveryResult.Snapshot snapshot) {

        snapshot.lostPages().stream().findFirst().ifPresent(lost -> {
            throw new LostPageException(lost + " of a fetched state is damaged already: check the disk", null);
        });
        writing = Optional.empty();
        return beginCheckpoint(snapshot, Long.MAX_VALUE);
    }

    /**
     * As {@link #checkpoint}, but writes only the first slice, so that votes never wait for a whole snapshot. The
     * previous snapshot is finished first.
     */
    public Storage.Outcome beginCheckpoint(RecoveryResult.Snapshot snapshot, long bytesPerSlice) {
        check(isAlive, "a snapshot at %s in a log without an incarnation", snapshot.sequence());
        finishCheckpoint();
        if (isKept(snapshot.sequence())) {
            return Storage.Outcome.WRITTEN;
        }
        writing = Optional.of(snapshots.begin(snapshot));
        sliceBytes = bytesPerSlice;
        return writeSlice();
    }

    /** Whether a snapshot is being written, and its last slice is on disk. */
    public boolean isSliceDue() {
        return writing.isPresent() && synced >= sliceWrites;
    }

    /** Writes the next slice, if a snapshot is being written. */
    public Storage.Outcome writeSlice() {
        if (writing.isEmpty()) {
            return Storage.Outcome.WRITTEN;
        }
        RecoveryResult.Snapshot snapshot = writing.get().snapshot();
        Optional<Storage.Outcome> end = writing.get().write(sliceBytes);
        if (end.isEmpty()) {
            sliceWrites = ++writes;
            return Storage.Outcome.WRITTEN;
        }
        writing = Optional.empty();
        if (end.get() == Storage.Outcome.WRITTEN) {
            writes++;
            unsyncedSnapshots.put(snapshot.sequence(), new Unsynced(snapshot.checkpoint(), writes));
            return cut();
        }
        if (end.get() == Storage.Outcome.NO_SPACE) {
            freeSpace();
        }
        deleteUnusedPages();
        return end.get();
    }

    /** Whether the next slice waits for the sync of the previous one. */
    boolean awaitsSlice() {
        return writing.isPresent() && synced < sliceWrites;
    }

    /** Writes the rest of the current snapshot. */
    public void finishCheckpoint() {
        sliceBytes = Long.MAX_VALUE;
        writeSlice();
    }

    /**
     * Frees space by deleting everything before the newest snapshot. Otherwise a disk with space for only two snapshots
     * would never take another. The segments for lagging peers go first.
     */
    private void freeSpace() {
        if (dropRetained()) {
            return;
        }
        if (deletions.isEmpty() && !syncedSnapshots.isEmpty()) {
            long newest = syncedSnapshots.lastKey();
            if (newest > cutForSpaceAt && cut() == Storage.Outcome.WRITTEN) {
                cutForSpaceAt = newest;
            }
            syncedSnapshots.headMap(newest).clear();
            snapshots.sequences().headSet(newest).forEach(this::drop);
        }
        if (deletions.isEmpty()) {
            deleteUnusedPages();
        }
        if (deletions.isEmpty() && ring.shrink()) {
            writes++;
        }
    }

    /** Deletes the segments that only lagging peers need, to free space. Returns whether there was one. */
    public boolean dropRetained() {
        boolean hasDropped = retained.dropAll();
        writes += hasDropped ? 1 : 0;
        return hasDropped;
    }

    private boolean isKept(long sequence) {
        return syncedSnapshots.containsKey(sequence) || unsyncedSnapshots.containsKey(sequence);
    }

    private Storage.Outcome cut() {
        return cut(Optional.ofNullable(syncedSnapshots.lastEntry()).map(Map.Entry::getValue));
    }

    private Storage.Outcome cut(Optional<Certificate> checkpoint) {
        writeRing();
        Storage.Outcome outcome = checkpoint.map(writer::cut).orElseGet(writer::nextSegment);
        if (outcome == Storage.Outcome.WRITTEN) {
            writes++;
            deleteSegmentsBefore(writer.begin());
        }
        return outcome;
    }

    private void deleteSegmentsBefore(long begin) {
        LogFiles.numbers(storage, LogFiles.SEGMENT).headSet(begin).forEach(this::releaseOnceSynced);
        deleteMarksBefore(begin);
    }

    private void deleteMarksBefore(long segment) {
        marks.files().headSet(segment).forEach(old -> deleteOnceSynced(LogFiles.name(LogFiles.MARKS, old)));
    }

    private void drop(long snapshot) {
        deleteOnceSynced(snapshots.drop(snapshot));
        deleteUnusedPages();
    }

    private void deleteUnusedPages() {
        List<Page> unfinished =
                writing.map(open -> open.snapshot().state().pages()).orElse(List.of());
        snapshots.collect(pagesInUse.andThen(unfinished::forEach)).forEach(this::deleteOnceSynced);
    }

    /** Removes a file when everything that was written up to now is on disk. */
    void deleteOnceSynced(String file) {
        onceSynced(() -> storage.delete(file));
    }

    private void releaseOnceSynced(long segment) {
        onceSynced(() -> retained.release(segment));
    }

    private void onceSynced(Runnable removal) {
        deletions.add(new Deletion(writes, removal));
    }

    /** Notes that a sync of the storage begins now. Pass the result to {@link #synced}. */
    public long beginSync() {
        framesAtSync.put(writes, writer.position());
        return writes;
    }

    /** Confirms the sync for which {@link #beginSync()} returned this number. */
    public void synced(long upTo) {
        check(upTo <= writes, "a sync of %s writes of %s", upTo, writes);
        synced = Math.max(synced, upTo);
        markProgress(upTo);
        if (!unsyncedSnapshots.isEmpty()) {
            settleSnapshots();
        }
        deleteDueFiles();
    }

    private void settleSnapshots() {
        Map<Long, Unsynced> arrived = new TreeMap<>(unsyncedSnapshots);
        arrived.values().removeIf(snapshot -> snapshot.writes() > synced);
        arrived.forEach((sequence, snapshot) -> {
            unsyncedSnapshots.remove(sequence);
            syncedSnapshots.put(sequence, snapshot.checkpoint());
        });
        if (!arrived.isEmpty()) {
            dropOldSnapshots();
            snapshots.synced(syncedSnapshots.lastKey());
            storage.discardQuarantined(syncedSnapshots.lastKey());
        }
    }

    private void markProgress(long upTo) {
        Map.Entry<Long, Long> covered = framesAtSync.floorEntry(upTo);
        if (covered != null && covered.getValue() > markedFrame && isAlive) {
            markedFrame = covered.getValue();
            writer.mark(markedFrame);
            marks.mark(writer.index(), markedFrame);
            writes++;
        }
        while (!framesAtSync.isEmpty() && framesAtSync.firstKey() <= upTo) {
            framesAtSync.pollFirstEntry();
        }
    }

    private void dropOldSnapshots() {
        while (syncedSnapshots.size() > SNAPSHOTS_KEPT) {
            syncedSnapshots.pollFirstEntry();
        }
        if (syncedSnapshots.size() == SNAPSHOTS_KEPT) {
            snapshots.sequences().headSet(syncedSnapshots.firstKey()).forEach(this::drop);
            Certificate older = syncedSnapshots.firstEntry().getValue();
            if (isAlive && writer.isBehind(older)) { // That snapshot was not synced yet when the newer one was written.
                var _ = cut(Optional.of(older)); // If this is refused, the next checkpoint truncates.
            }
        }
    }

    private void deleteDueFiles() {
        while (!deletions.isEmpty() && deletions.peek().afterWrites() <= synced) {
            deletions.remove().removal().run();
            writes++;
        }
    }

    /**
     * The owner and the layout of a log.
     *
     * @param owner distinguishes this replica's files from others, for example by the group's id and the replica id
     * @param salt a secret random number, generated at every start. A client that knew it could send bytes that pass
     *     for frames
     * @param segmentBytes the size at which a segment ends
     * @param ring the capacity for votes that outlive the log
     * @param release the release that reads and writes the log
     */
    public record LogSettings(ByteString owner, long salt, int segmentBytes, VoteRing.Capacity ring, int release) {
        public static final int SEGMENT_BYTES = 64 << 20;

        public LogSettings {
            checkArgument(!owner.isEmpty(), "expected an owner");
            checkArgument(segmentBytes >= 1, "expected segments of at least 1 byte, got %s", segmentBytes);
            checkArgument(salt != Frame.OPENING, "expected a salt that is not the opening of files");
        }

        public LogSettings(ByteString owner, long salt, int segmentBytes, VoteRing.Capacity ring) {
            this(owner, salt, segmentBytes, ring, Release.NUMBER);
        }

        public LogSettings(ByteString owner, long salt, int segmentBytes) {
            this(owner, salt, segmentBytes, VoteRing.Capacity.DEFAULT);
        }
    }
}
