package org.kingcobra.bft.internal.storage.log;

import com.google.protobuf.ByteString;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import org.kingcobra.bft.internal.message.Certificate;
import org.kingcobra.bft.internal.message.LogRecord;
import org.kingcobra.bft.internal.message.LogRecordCodec;
import org.kingcobra.bft.internal.storage.log.Frame.Chain;
import org.kingcobra.bft.internal.storage.log.Frame.FrameKind;
import org.kingcobra.bft.internal.storage.log.RecoveryResult.Cut;
import org.kingcobra.bft.internal.storage.log.RecoveryResult.LoggedIncarnation;
import org.kingcobra.bft.internal.storage.log.ReplicaLog.LogSettings;
import org.kingcobra.bft.internal.storage.log.Retention.RecordTopic;

/**
 * Appends frames to the files (segments) of the write-ahead log.
 *
 * <p>It never appends to a segment from before a restart, because a crash may have left a partly written frame at its
 * end. Instead, the first write opens a new segment, whose header records the valid length of the previous segment. A
 * failed write also leads to a new segment.
 */
final class SegmentWriter {
    private final Storage storage;
    private final LogSettings settings;
    private final RetainedSegments retained;
    private final TreeMap<Long, Long> segments;
    private final TreeMap<RecordTopic, LogRecord> newest;
    private Chain chain;
    private long begin;
    private long index;
    private long bytes;
    private long salt;
    private LoggedIncarnation incarnation;
    private Cut cut;
    private long marked;
    private final long start;
    private boolean isOpen;
    private String openFile = "";
    private boolean hasBegun;

    SegmentWriter(Storage storage, LogSettings settings, LogEnd end, RetainedSegments retained) {
        this.retained = retained;
        this.storage = storage;
        this.settings = settings;
        this.segments = new TreeMap<>(end.segments());
        this.newest = new TreeMap<>(end.newest());
        this.chain = end.chain();
        this.begin = end.begin();
        this.index = end.index();
        this.bytes = end.bytes();
        this.salt = end.salt();
        this.incarnation = end.incarnation();
        this.cut = end.cut();
        this.start = end.starts() + 1;
    }

    /** The position of the last frame. */
    long position() {
        return chain.position();
    }

    /** Notes that the frames up to this position are on disk. */
    void mark(long position) {
        marked = position;
    }

    long begin() {
        return begin;
    }

    long index() {
        return index;
    }

    Storage.Outcome append(LogRecord entry) {
        if (!isOpen || bytes >= settings.segmentBytes()) {
            Storage.Outcome outcome = nextSegment();
            if (outcome != Storage.Outcome.WRITTEN) {
                return outcome;
            }
        }
        Frame frame = chain.next(FrameKind.RECORD, LogRecordCodec.encode(entry));
        Storage.Outcome outcome = storage.append(openFile, frame.encode(salt));
        if (outcome == Storage.Outcome.WRITTEN) {
            retained.add(entry, new RetainedSegments.Place(index, Math.toIntExact(bytes)), frame.bytes(), salt);
            chain = Chain.endingIn(frame);
            bytes += frame.bytes();
            Retention need = Retention.of(entry);
            need.topic().ifPresent(topic -> newest.put(topic, entry));
            segments.merge(index, need.sequence(), Math::max);
        } else {
            isOpen = outcome
                    == Storage.Outcome.NO_SPACE; // After another failure, a part of the frame may have been written.
        }
        return outcome;
    }

    private Storage.Outcome beginSegment(long newBegin) {
        long next = index + 1;
        List<ByteString> carried = newest.values().stream()
                .map(entry ->
                        entry instanceof LogRecord.Entered entered ? new LogRecord.Entered(entered.regency()) : entry)
                .map(LogRecordCodec::encode)
                .toList();
        SegmentHeader header = new SegmentHeader(
                settings.owner(),
                next,
                newBegin,
                salt,
                bytes,
                marked,
                start,
                incarnation,
                cut,
                carried,
                settings.release());
        Frame opening = chain.next(FrameKind.SEGMENT, header.encode());
        storage.delete(file(next)); // A crash or a failed write may have left a part of it.
        Storage.Outcome outcome = storage.append(file(next), opening.encode(Frame.OPENING));
        if (outcome == Storage.Outcome.WRITTEN) {
            chain = Chain.endingIn(opening);
            begin = newBegin;
            index = next;
            openFile = file(next);
            bytes = opening.bytes();
            segments.put(index, 0L);
            segments.headMap(begin).clear();
            isOpen = true;
            deleteTornSegments();
        } else {
            storage.delete(file(next));
        }
        return outcome;
    }

    /** After the first new segment, any segment with a higher index belongs to an abandoned start. */
    private void deleteTornSegments() {
        if (!hasBegun) {
            hasBegun = true;
            LogFiles.numbers(storage, LogFiles.SEGMENT)
                    .tailSet(index, false)
                    .forEach(torn -> storage.delete(file(torn)));
        }
    }

    /** Begins an empty log for a new incarnation. The old log counts until the first new segment is on disk. */
    Storage.Outcome reset(LoggedIncarnation newIncarnation) {
        TreeMap<RecordTopic, LogRecord> kept = new TreeMap<>(newest);
        long oldSalt = salt;
        LoggedIncarnation oldIncarnation = incarnation;
        Cut oldCut = cut;
        newest.clear();
        salt = settings.salt();
        incarnation = newIncarnation;
        cut = Cut.NONE;
        Storage.Outcome outcome = beginSegment(index + 1);
        if (outcome != Storage.Outcome.WRITTEN) {
            newest.putAll(kept);
            salt = oldSalt;
            incarnation = oldIncarnation;
            cut = oldCut;
        }
        return outcome;
    }

    /** Begins a segment whose header says whether the log holds all votes of the incarnation. */
    Storage.Outcome vouch(boolean isWhole) {
        LoggedIncarnation before = incarnation;
        incarnation = new LoggedIncarnation(before.nonce(), isWhole);
        Storage.Outcome outcome = incarnation.equals(before) ? Storage.Outcome.WRITTEN : nextSegment();
        if (outcome != Storage.Outcome.WRITTEN) {
            incarnation = before;
        }
        return outcome;
    }

    /** Begins a segment, and drops the segments that a checkpoint makes unnecessary. */
    Storage.Outcome cut(Certificate checkpoint) {
        long needed = firstNeededAfter(checkpoint.sequence());
        if (needed <= begin) {
            return nextSegment();
        }
        TreeMap<RecordTopic, LogRecord> kept = new TreeMap<>(newest);
        Cut oldCut = cut;
        newest.headMap(RecordTopic.firstOf(checkpoint.slot().membership())).clear();
        cut = Cut.at(checkpoint);
        Storage.Outcome outcome = beginSegment(needed);
        if (outcome != Storage.Outcome.WRITTEN) {
            newest.putAll(kept);
            cut = oldCut;
        }
        return outcome;
    }

    /** Whether the log was last truncated at an older checkpoint, and a truncation at this one would drop a segment. */
    boolean isBehind(Certificate checkpoint) {
        return cut.sequence() < checkpoint.sequence() && begin < firstNeededAfter(checkpoint.sequence());
    }

    /** Begins the next segment of the same log. */
    Storage.Outcome nextSegment() {
        return beginSegment(begin);
    }

    /** The first segment that holds a record after this sequence. */
    private long firstNeededAfter(long sequence) {
        for (Map.Entry<Long, Long> segment : segments.entrySet()) {
            if (segment.getValue() > sequence) {
                return segment.getKey();
            }
        }
        return index + 1;
    }

    static String file(long segment) {
        return LogFiles.name(LogFiles.SEGMENT, segment);
    }

    /**
     * The end of a recovered log, at which writing continues.
     *
     * @param begin its first segment
     * @param index its last segment
     * @param bytes the length of the valid part of that segment
     * @param starts how often the replica was started
     * @param segments the highest sequence in each of its segments
     * @param cut the checkpoint up to which records may be missing
     * @param newest the newest record of each topic
     */
    record LogEnd(
            Chain chain,
            long begin,
            long index,
            long bytes,
            long salt,
            long starts,
            LoggedIncarnation incarnation,
            Cut cut,
            TreeMap<Long, Long> segments,
            TreeMap<RecordTopic, LogRecord> newest) {
        /** The end of a missing log. Its first segment will follow {@code lastIndex}. */
        static LogEnd none(long lastIndex, long lastPosition, long salt, long starts) {
            return new LogEnd(
                    new Chain(lastPosition, 0),
                    lastIndex + 1,
                    lastIndex,
                    0,
                    salt,
                    starts,
                    LoggedIncarnation.NONE,
                    Cut.NONE,
                    new TreeMap<>(),
                    new TreeMap<>());
        }
    }
}
