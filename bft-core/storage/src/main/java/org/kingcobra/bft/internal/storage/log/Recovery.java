package org.kingcobra.bft.internal.storage.log;

import com.google.common.collect.ImmutableList;
import com.google.protobuf.ByteString;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.NavigableSet;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import org.kingcobra.bft.internal.message.LogRecord;
import org.kingcobra.bft.internal.message.LogRecordCodec;
import org.kingcobra.bft.internal.storage.log.Frame.Chain;
import org.kingcobra.bft.internal.storage.log.Frame.FrameKind;
import org.kingcobra.bft.internal.storage.log.LogFiles.SyncMarks;
import org.kingcobra.bft.internal.storage.log.Recovery.ReadSegment.LocatedFrame;
import org.kingcobra.bft.internal.storage.log.RecoveryResult.Cut;
import org.kingcobra.bft.internal.storage.log.RecoveryResult.Damage;
import org.kingcobra.bft.internal.storage.log.ReplicaLog.LogSettings;
import org.kingcobra.bft.internal.storage.log.Retention.RecordTopic;
import org.kingcobra.bft.internal.storage.log.SegmentWriter.LogEnd;

/**
 * Reads the write-ahead log at startup, and decides whether it still contains every vote that the replica has sent.
 *
 * <p>When in doubt, it reports the log as damaged. The replica then stops voting until it has rejoined, and temporarily
 * counts as one of the f tolerated faults. The opposite mistake is worse: a replica that has forgotten a vote could
 * contradict it and break agreement.
 */
final class Recovery {
    private static final Comparator<ReadSegment> BY_AGE = Comparator.comparingLong(
                    (ReadSegment segment) -> segment.header().start())
            .thenComparingLong(segment -> segment.header().index());

    private final LogSettings settings;
    private final SnapshotFiles snapshots;
    private final RetainedSegments retained;
    private final NavigableSet<Long> files;
    private final TreeMap<Long, ReadSegment> readable = new TreeMap<>();
    private final List<LogRecord> records = new ArrayList<>();
    private final Set<Long> decided = new TreeSet<>();
    private final TreeMap<Long, Long> segments = new TreeMap<>();
    private final TreeMap<RecordTopic, LogRecord> newest = new TreeMap<>();
    private Optional<String> loss = Optional.empty();
    private final long marked;
    private Optional<ReadSegment> last = Optional.empty();
    private boolean isTorn;
    private Chain chain = Chain.START;

    Recovery(Storage storage, LogSettings settings) {
        this.settings = settings;
        this.snapshots = new SnapshotFiles(storage, settings.owner());
        this.retained = new RetainedSegments(storage, settings.segmentBytes());
        this.files = LogFiles.numbers(storage, LogFiles.SEGMENT);
        for (long index : files) {
            ByteString bytes = storage.read(SegmentWriter.file(index));
            ReadSegment.read(bytes, settings.owner(), index).ifPresent(segment -> readable.put(index, segment));
            SegmentHeader.of(bytes).ifPresent(header -> requireOwn(header.owner(), SegmentWriter.file(index)));
        }
        for (long sequence : snapshots.sequences()) {
            SnapshotFiles.header(storage, sequence)
                    .ifPresent(header -> requireOwn(header.getOwner(), SnapshotFiles.name(sequence)));
        }
        readable.values().forEach(segment -> requireKnownFormat(segment.header()));
        this.marked = readable.values().stream()
                .mapToLong(segment -> segment.header().marked())
                .reduce(new SyncMarks(storage).highest(), Math::max);
    }

    /** A log that continued beside another owner's files would delete them as leftovers. */
    private void requireOwn(ByteString owner, String file) {
        if (!owner.equals(settings.owner())) {
            lose(file + " belongs to another replica, group or history");
        }
    }

    /** A log of a later release is not damaged. Taking it for damaged would discard its votes. */
    private void requireKnownFormat(SegmentHeader header) {
        if (header.release() > settings.release()) {
            throw new LaterLogException(header.release(), settings.release());
        }
    }

    /** The recovered contents, and the point at which the log continues. */
    record Result(RecoveryResult recovered, LogEnd end, SnapshotFiles snapshots, RetainedSegments retained) {}

    Result read() {
        if (readable.isEmpty()) {
            Optional<RecoveryResult.Snapshot> snapshot = snapshots.readBest(Cut.NONE, sequence -> true);
            boolean wasSynced = marked > 0 || snapshot.isPresent() || loss.isPresent();
            return nothing(
                    wasSynced ? Damage.DAMAGED : Damage.EMPTY,
                    loss.orElse("its log is missing or unreadable"),
                    snapshot);
        }
        Optional<Long> begin = latest().map(segment -> segment.header().begin());
        begin.ifPresentOrElse(this::readFrom, () -> lose("the first segment of its log is missing or damaged"));
        Optional<RecoveryResult.Snapshot> snapshot = snapshots.readBest(
                last.map(end -> end.header().cut()).orElse(Cut.NONE),
                sequence -> loss.isPresent() || decided.contains(sequence));
        return loss.isPresent() ? nothing(Damage.DAMAGED, loss.get(), snapshot) : intact(begin.orElseThrow(), snapshot);
    }

    private Result intact(long begin, Optional<RecoveryResult.Snapshot> snapshot) {
        Damage damage = isTorn ? Damage.TORN_TAIL : Damage.NOTHING;
        String reason = isTorn ? "its log has an incomplete frame after frame " + chain.position() : "";
        SegmentHeader header = last.orElseThrow().header();
        LogEnd end = new LogEnd(
                chain,
                begin,
                header.index(),
                last.orElseThrow().last().end(),
                header.salt(),
                starts(),
                header.incarnation(),
                header.cut(),
                segments,
                newest);
        return new Result(
                new RecoveryResult(damage, reason, Optional.of(header.incarnation()), header.cut(), records, snapshot),
                end,
                snapshots,
                retained);
    }

    private Result nothing(Damage damage, String reason, Optional<RecoveryResult.Snapshot> snapshot) {
        long lastPosition = Math.max(marked, chain.position());
        LogEnd end = LogEnd.none(files.isEmpty() ? -1 : files.last(), lastPosition, settings.salt(), starts());
        return new Result(
                new RecoveryResult(damage, reason, Optional.empty(), Cut.NONE, records, snapshot),
                end,
                snapshots,
                retained);
    }

    /**
     * The newest segment of the newest start whose chain of frames reaches back to the log's first segment. That
     * excludes segments of an abandoned start, and segments that reached the disk before their predecessors.
     */
    private Optional<ReadSegment> latest() {
        return readable.values().stream().filter(this::isTiedToItsBegin).max(BY_AGE);
    }

    private boolean isTiedToItsBegin(ReadSegment segment) {
        boolean isTied = readable.containsKey(segment.header().begin());
        for (long index = segment.header().begin();
                isTied && index < segment.header().index();
                index++) {
            Optional<ReadSegment> next = Optional.ofNullable(readable.get(index + 1));
            isTied = Optional.ofNullable(readable.get(index))
                    .flatMap(before -> next.flatMap(before::until))
                    .isPresent();
        }
        return isTied;
    }

    private long starts() {
        return readable.values().stream()
                .mapToLong(segment -> segment.header().start())
                .reduce(0, Math::max);
    }

    private void lose(String reason) {
        loss = loss.or(() -> Optional.of(reason));
    }

    /** Reads segments for as long as their frames form a chain. */
    private void readFrom(long begin) {
        Optional<ReadSegment> segment = Optional.ofNullable(readable.get(begin));
        while (segment.isPresent()) {
            ReadSegment read = segment.get();
            Optional<ReadSegment> next =
                    Optional.ofNullable(readable.get(read.header().index() + 1));
            Optional<List<LocatedFrame>> counted = next.flatMap(read::until);
            if (read.header().index() == begin) {
                read.header()
                        .carried()
                        .forEach(record -> takeRecord(record, read.header().release()));
            }
            take(read, counted.orElse(read.frames()));
            segment = counted.isPresent() ? next : Optional.empty();
        }
        last.ifPresent(this::judgeEnd);
    }

    private void take(ReadSegment segment, List<LocatedFrame> frames) {
        long highest = 0;
        for (LocatedFrame located : frames) {
            Frame frame = located.frame();
            chain = Chain.endingIn(frame);
            Optional<LogRecord> entry = frame.kind() == FrameKind.RECORD
                    ? takeRecord(frame.payload(), segment.header().release())
                    : Optional.empty();
            if (entry.isPresent()) {
                int offset = Math.toIntExact(located.end() - frame.bytes());
                SegmentHeader header = segment.header();
                retained.add(
                        entry.get(), new RetainedSegments.Place(header.index(), offset), frame.bytes(), header.salt());
                highest = Math.max(highest, Retention.of(entry.get()).sequence());
            }
        }
        segments.put(segment.header().index(), highest);
        last = Optional.of(segment);
    }

    private Optional<LogRecord> takeRecord(ByteString record, int release) {
        Optional<LogRecord> entry = LogRecordCodec.decode(record);
        if (entry.isEmpty()) {
            lose("its log holds a malformed record in or after frame " + chain.position());
            return entry;
        }
        // The batches after a switch run on this release, so the results of an earlier one bind no replay.
        if (release == settings.release() || !(entry.get() instanceof LogRecord.Executed)) {
            records.add(entry.get());
        }
        if (entry.get() instanceof LogRecord.Decided decision) {
            decided.add(decision.decision().sequence());
        }
        Retention.of(entry.get()).topic().ifPresent(topic -> newest.put(topic, entry.get()));
        return entry;
    }

    /**
     * Bytes after the last frame were never synced, unless a mark says so. A later frame may exist all the same,
     * because unsynced writes reach the disk in any order.
     */
    private void judgeEnd(ReadSegment end) {
        isTorn = !end.endsClean() || !files.tailSet(end.header().index(), false).isEmpty();
        if (chain.position() < marked) {
            lose("its log ends at frame " + chain.position() + " but was synced up to frame " + marked
                    + ": it is damaged, or was copied while the replica ran");
        }
    }

    /** One segment as it was read: its chain of intact frames, and the bytes after them. */
    record ReadSegment(ByteString bytes, SegmentHeader header, ImmutableList<LocatedFrame> frames) {
        /** A frame, and its end offset in the file. */
        record LocatedFrame(Frame frame, long end) {}

        /** Empty unless the bytes begin as this owner's segment with this index. */
        static Optional<ReadSegment> read(ByteString bytes, ByteString owner, long index) {
            return SegmentHeader.of(bytes)
                    .filter(header ->
                            header.owner().equals(owner) && header.index() == index && header.begin() <= index)
                    .map(header -> new ReadSegment(bytes, header, frames(bytes, header.salt())));
        }

        private static ImmutableList<LocatedFrame> frames(ByteString bytes, long salt) {
            ImmutableList.Builder<LocatedFrame> frames = ImmutableList.builder();
            Optional<Frame> next = Frame.at(bytes, 0, Frame.OPENING);
            int end = 0;
            while (next.isPresent()) {
                Chain chain = Chain.endingIn(next.get());
                end += next.get().bytes();
                frames.add(new LocatedFrame(next.get(), end));
                next = Frame.at(bytes, end, salt).filter(chain::fits);
            }
            return frames.build();
        }

        Frame opening() {
            return frames.getFirst().frame();
        }

        LocatedFrame last() {
            return frames.getLast();
        }

        /**
         * The frames up to the one that the next segment continues from; empty if no frame has that offset and
         * checksum.
         */
        Optional<List<LocatedFrame>> until(ReadSegment next) {
            for (int i = 0; i < frames.size(); i++) {
                LocatedFrame located = frames.get(i);
                boolean isThere = located.end() == next.header.previousBytes();
                if (isThere && Chain.endingIn(located.frame()).fits(next.opening())) {
                    return Optional.of(frames.subList(0, i + 1));
                }
            }
            return Optional.empty();
        }

        /** Whether only preallocated zeros follow the last frame. */
        boolean endsClean() {
            ByteString rest = bytes.substring((int) last().end());
            for (int i = 0; i < rest.size(); i++) {
                if (rest.byteAt(i) != 0) {
                    return false;
                }
            }
            return true;
        }
    }
}
