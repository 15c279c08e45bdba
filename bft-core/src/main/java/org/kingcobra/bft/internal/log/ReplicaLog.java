package org.kingcobra.bft.internal.log;

import static com.google.common.base.Preconditions.checkArgument;
import static org.kingcobra.bft.model.Invariants.check;

import com.google.protobuf.ByteString;
import java.util.ArrayDeque;
import java.util.List;
import java.util.Map;
import java.util.NavigableSet;
import java.util.Optional;
import java.util.TreeMap;
import org.kingcobra.bft.Durability;
import org.kingcobra.bft.internal.log.LogFiles.SyncMarks;
import org.kingcobra.bft.internal.log.Recovered.LoggedIncarnation;
import org.kingcobra.bft.internal.message.Certificate;
import org.kingcobra.bft.internal.message.LogRecord;
import org.kingcobra.bft.model.FormatVersion;
import org.kingcobra.bft.state.ArchiveStore;

/**
 * The durable log of one replica (rule 10). Writes go to the storage at once; what they are worth is known when a sync
 * that began after them is confirmed: {@link #beginSync()}, have the storage synced, {@link #synced}. A sync that
 * fails is a crash: nobody can tell any more what the disk holds. Every write may be refused for want of space; then
 * nothing is lost and it may be tried again. Pure; one thread at a time.
 */
public final class ReplicaLog {
    private static final int SNAPSHOTS_KEPT = 2;

    private final Storage storage;
    private final SegmentWriter writer;
    private final SnapshotFiles snapshots;
    private final SyncMarks marks;
    private final ArchiveFiles archive;
    private final VoteRing ring;

    private Optional<SnapshotFiles.Writing> writing = Optional.empty();
    private long sliceBytes;

    /** The writes up to the last slice of a snapshot. */
    private long sliceWrites;

    /** Where the frames were when a sync began, by the writes that it covers. */
    private final TreeMap<Long, Long> framesAtSync = new TreeMap<>();

    private final TreeMap<Long, Unsynced> unsyncedSnapshots = new TreeMap<>();
    private final TreeMap<Long, Certificate> syncedSnapshots = new TreeMap<>();
    private final ArrayDeque<Deletion> deletions = new ArrayDeque<>();
    /** The snapshot for which the log was cut to make room: once, as each cut takes some itself. */
    private long cutInNeedFor = -1;

    private boolean isAlive;
    private long markedFrame;
    private long writes;
    private long synced = -1;

    /** A snapshot that is certainly on disk when so many writes are. */
    private record Unsynced(Certificate checkpoint, long writes) {}

    /** A file that is not needed once all writes up to a count are synced. */
    private record Deletion(long afterWrites, String file) {}

    /** A log that was opened, and what it holds. */
    public record Opened(ReplicaLog log, Recovered recovered) {}

    private ReplicaLog(Storage storage, LogSettings settings, Recovery.Result found) {
        this.storage = storage;
        this.writer = new SegmentWriter(storage, settings, found.end());
        this.snapshots = found.snapshots();
        this.marks = new SyncMarks(storage);
        this.archive = new ArchiveFiles(storage);
        this.ring = new VoteRing(storage, settings, found.recovered().records());
        this.isAlive = found.recovered().damage().isComplete();
        deleteUnreadableSnapshots(found.recovered().snapshot());
        found.recovered()
                .snapshot()
                .ifPresent(
                        snapshot -> unsyncedSnapshots.put(snapshot.sequence(), new Unsynced(snapshot.checkpoint(), 0)));
        if (isAlive) {
            deleteSegmentsBefore(found.end().begin());
            found.recovered().snapshot().ifPresent(this::deleteSnapshotsBeforeTheOneBefore);
        }
    }

    /** What a crash has left of them would take the room of those to come. */
    private void deleteUnreadableSnapshots(Optional<Recovered.Snapshot> newestIntact) {
        long newest = newestIntact.map(Recovered.Snapshot::sequence).orElse(-1L);
        snapshots.sequences().tailSet(newest, false).forEach(sequence -> storage.delete(SnapshotFiles.name(sequence)));
        snapshots.unused().forEach(storage::delete);
    }

    /** What a crash has kept from being deleted: a full disk may have no room for the checkpoint that would do it. */
    private void deleteSnapshotsBeforeTheOneBefore(Recovered.Snapshot newest) {
        NavigableSet<Long> older = snapshots.sequences().headSet(newest.sequence(), false);
        older.pollLast();
        older.forEach(this::drop);
    }

    /**
     * Reads a replica's files. What is {@link Recovered#damage() complete} goes on; anything else takes no record until a
     * {@link #beginIncarnation incarnation begins}.
     */
    public static Opened open(Storage storage, LogSettings settings) {
        return read(storage, settings).open();
    }

    /** Reads a replica's files, and changes none. */
    public static Unopened read(Storage storage, LogSettings settings) {
        return new Unopened(storage, settings);
    }

    /** A log that was read. Opening it deletes what a crash has left over, so a replica first judges what it holds. */
    public static final class Unopened {
        private final Storage storage;
        private final LogSettings settings;
        private final Recovery.Result found;

        private Unopened(Storage storage, LogSettings settings) {
            this.storage = storage;
            this.settings = settings;
            this.found = new Recovery(storage, settings).read();
        }

        public Recovered recovered() {
            return found.recovered();
        }

        /** The files of snapshots that are newer than the newest intact one. */
        public List<String> damagedSnapshots() {
            long intact =
                    recovered().snapshot().map(Recovered.Snapshot::sequence).orElse(-1L);
            return found.snapshots().sequences().tailSet(intact, false).stream()
                    .map(SnapshotFiles::name)
                    .toList();
        }

        public Opened open() {
            return new Opened(new ReplicaLog(storage, settings, found), found.recovered());
        }
    }

    /** What a log holds. Unlike {@link #open}, this changes no file. */
    public static Recovered inspect(Storage storage, ByteString owner) {
        return read(storage, new LogSettings(owner, ~Frame.OPENING, LogSettings.SEGMENT_BYTES))
                .recovered();
    }

    /**
     * Begins the log of a replica's first incarnation at a checkpoint, in an empty storage. The log is cut for it, so a replica
     * that loses this state never goes on from an empty one. The storage is to be synced afterwards.
     */
    public static Storage.Outcome seed(Storage storage, LogSettings settings, Recovered.Snapshot state) {
        ReplicaLog log = open(storage, settings).log();
        Storage.Outcome outcome = log.beginIncarnation(FirstBoot.FIRST_INCARNATION, Durability.DURABLE);
        outcome = outcome == Storage.Outcome.WRITTEN ? log.checkpoint(state) : outcome;
        return outcome == Storage.Outcome.WRITTEN ? log.cut(Optional.of(state.checkpoint())) : outcome;
    }

    /** Where the replica's state keeps its old blocks. */
    public ArchiveStore archive() {
        return archive;
    }

    /** How many writes there were; what a sync that begins now covers. */
    public long writes() {
        return writes;
    }

    /** The writes that are certainly on disk; less than 0 before the first sync, which covers what was there at the start. */
    public long synced() {
        return synced;
    }

    /** Whether a sync would be of use, to somebody or to nobody in particular. */
    public boolean wantsSync() {
        return synced < writes || !deletions.isEmpty();
    }

    /** Whether a file still waits to be deleted. */
    public boolean hasDeletions() {
        return !deletions.isEmpty();
    }

    /**
     * Votes from now on are of another incarnation; the records so far are forgotten once that is on disk.
     *
     * @param durability whether its votes will wait for the disk
     */
    public Storage.Outcome beginIncarnation(ByteString nonce, Durability durability) {
        NavigableSet<Long> old = LogFiles.numbers(storage, LogFiles.SEGMENT);
        Storage.Outcome outcome = writer.startOver(LoggedIncarnation.of(nonce, durability));
        if (outcome == Storage.Outcome.WRITTEN) {
            writes++;
            isAlive = true;
            old.headSet(writer.index()).forEach(segment -> deleteOnceSynced(SegmentWriter.file(segment)));
            deleteMarksBefore(writer.index());
            deleteAllSnapshotsButTheNewest();
        }
        return outcome;
    }

    /** The records that would lead from an older one to the newest are forgotten: it would only take room. */
    private void deleteAllSnapshotsButTheNewest() {
        NavigableSet<Long> old = snapshots.sequences();
        old.pollLast();
        old.forEach(this::drop);
    }

    /**
     * Says from now on whether every vote that is sent is in the log: always where votes wait for the disk, else from a stop in good order to
     * the next start.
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
        Storage.Outcome outcome = writer.append(entry);
        if (outcome == Storage.Outcome.NO_SPACE) {
            makeRoom();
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
     * @return the name of the file that says so; empty if the disk has refused it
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
     * Keeps the state at a stable checkpoint, and in time drops what is older than the checkpoint before: two snapshots are
     * kept, with the records from the older one on.
     */
    public Storage.Outcome checkpoint(Recovered.Snapshot snapshot) {
        writing.ifPresent(SnapshotFiles.Writing::abandon);
        writing = Optional.empty();
        return beginCheckpoint(snapshot, Long.MAX_VALUE);
    }

    /**
     * As {@link #checkpoint}, but writes only the first slice, so that votes never wait for a whole snapshot. The snapshot
     * before is finished first.
     */
    public Storage.Outcome beginCheckpoint(Recovered.Snapshot snapshot, long bytesPerSlice) {
        check(isAlive, "a snapshot at %s in a log without an incarnation", snapshot.sequence());
        finishCheckpoint();
        if (isKept(snapshot.sequence())) {
            return Storage.Outcome.WRITTEN;
        }
        if (!archive.flush()) { // The records are needed until the files that they led to are written.
            makeRoom();
            return Storage.Outcome.NO_SPACE;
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
        Recovered.Snapshot snapshot = writing.get().snapshot();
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
        } else if (end.get() == Storage.Outcome.NO_SPACE) {
            makeRoom();
        }
        return end.get();
    }

    /** Whether a slice has not been synced, which the next one waits for. */
    boolean awaitsSlice() {
        return writing.isPresent() && synced < sliceWrites;
    }

    /** Writes all that is left of a snapshot. */
    public void finishCheckpoint() {
        sliceBytes = Long.MAX_VALUE;
        writeSlice();
    }

    /**
     * Deletes what leads to the newest snapshot: a disk with room for two and not for three, or where something else takes room for a
     * while, would never take another.
     */
    private void makeRoom() {
        if (deletions.isEmpty() && !syncedSnapshots.isEmpty()) {
            long newest = syncedSnapshots.lastKey();
            if (newest > cutInNeedFor && cut() == Storage.Outcome.WRITTEN) {
                cutInNeedFor = newest;
            }
            syncedSnapshots.headMap(newest).clear();
            snapshots.sequences().headSet(newest).forEach(this::drop);
        }
        if (deletions.isEmpty() && ring.shrink()) {
            writes++;
        }
    }

    private boolean isKept(long sequence) {
        return syncedSnapshots.containsKey(sequence) || unsyncedSnapshots.containsKey(sequence);
    }

    private Storage.Outcome cut() {
        return cut(Optional.ofNullable(syncedSnapshots.lastEntry()).map(Map.Entry::getValue));
    }

    private Storage.Outcome cut(Optional<Certificate> checkpoint) {
        writeRing();
        Storage.Outcome outcome = checkpoint.map(writer::cut).orElseGet(writer::carryOn);
        if (outcome == Storage.Outcome.WRITTEN) {
            writes++;
            deleteSegmentsBefore(writer.begin());
        }
        return outcome;
    }

    private void deleteSegmentsBefore(long begin) {
        LogFiles.numbers(storage, LogFiles.SEGMENT)
                .headSet(begin)
                .forEach(segment -> deleteOnceSynced(SegmentWriter.file(segment)));
        deleteMarksBefore(begin);
    }

    private void deleteMarksBefore(long segment) {
        marks.files().headSet(segment).forEach(old -> deleteOnceSynced(LogFiles.name(LogFiles.MARKS, old)));
    }

    private void drop(long snapshot) {
        snapshots.drop(snapshot).forEach(this::deleteOnceSynced);
    }

    /** Removes a file when everything that was written up to now is on disk. */
    void deleteOnceSynced(String file) {
        deletions.add(new Deletion(writes, file));
    }

    /** The storage is asked for a sync now. The answer is for {@link #synced}. */
    public long beginSync() {
        framesAtSync.put(writes, writer.position());
        return writes;
    }

    /** The sync that {@link #beginSync()} began when it gave this answer is confirmed. */
    public void synced(long upTo) {
        check(upTo <= writes, "a sync of %s writes of %s", upTo, writes);
        synced = Math.max(synced, upTo);
        markProgress(upTo);
        if (!unsyncedSnapshots.isEmpty()) {
            settleSnapshots();
        }
        deleteWhatIsDue();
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
            storage.discardSetAside(syncedSnapshots.lastKey());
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
            if (isAlive && writer.isBehind(older)) { // It was not synced yet when the newer one was written.
                var unused = cut(Optional.of(older)); // If this is refused, the next checkpoint cuts.
            }
        }
    }

    private void deleteWhatIsDue() {
        while (!deletions.isEmpty() && deletions.peek().afterWrites() <= synced) {
            storage.delete(deletions.poll().file());
            writes++;
        }
    }

    /**
     * Whose log it is and how it is cut into files.
     *
     * @param owner tells this replica's files from those of others, such as the group's id and the seat
     * @param salt drawn at random at every start and known to nobody else: a client that knew it could send bytes that pass for
     *     frames of the log
     * @param segmentBytes a file is ended when it has grown to this
     * @param format what is written, and the newest version that is read
     * @param ring how many votes outlive the log
     */
    public record LogSettings(
            ByteString owner, long salt, int segmentBytes, FormatVersion format, VoteRing.Capacity ring) {
        public static final int SEGMENT_BYTES = 64 << 20;

        public LogSettings {
            checkArgument(!owner.isEmpty(), "expected an owner");
            checkArgument(segmentBytes >= 1, "expected segments of at least 1 byte, got %s", segmentBytes);
            checkArgument(salt != Frame.OPENING, "expected a salt that is not the opening of files");
        }

        public LogSettings(ByteString owner, long salt, int segmentBytes) {
            this(owner, salt, segmentBytes, FormatVersion.NEWEST, VoteRing.Capacity.DEFAULT);
        }

        public LogSettings writing(FormatVersion other) {
            return new LogSettings(owner, salt, segmentBytes, other, ring);
        }
    }
}
