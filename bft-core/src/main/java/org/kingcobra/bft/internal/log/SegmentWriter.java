package org.kingcobra.bft.internal.log;

import com.google.protobuf.ByteString;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import org.kingcobra.bft.internal.log.Frame.Chain;
import org.kingcobra.bft.internal.log.Frame.FrameKind;
import org.kingcobra.bft.internal.log.Recovered.Cut;
import org.kingcobra.bft.internal.log.Recovered.LoggedIncarnation;
import org.kingcobra.bft.internal.log.ReplicaLog.LogSettings;
import org.kingcobra.bft.internal.log.Retention.RecordTopic;
import org.kingcobra.bft.internal.message.Certificate;
import org.kingcobra.bft.internal.message.LogRecord;
import org.kingcobra.bft.internal.message.LogRecordCodec;

/**
 * Writes the segments of a log. What was there at the start is never added to: its end may hold half a frame, so the first thing
 * written begins a segment that says how much of the one before counts. The same after a write that failed half-way.
 */
final class SegmentWriter {
    private final Storage storage;
    private final LogSettings settings;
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

    SegmentWriter(Storage storage, LogSettings settings, LogEnd end) {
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

    /** The frames so far. */
    long position() {
        return chain.position();
    }

    /** So many frames are on disk. */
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
            Storage.Outcome outcome = carryOn();
            if (outcome != Storage.Outcome.WRITTEN) {
                return outcome;
            }
        }
        Frame frame = chain.next(FrameKind.RECORD, LogRecordCodec.encode(entry, settings.format()));
        Storage.Outcome outcome = storage.append(openFile, frame.encode(salt));
        if (outcome == Storage.Outcome.WRITTEN) {
            chain = Chain.endingIn(frame);
            bytes += frame.bytes();
            Retention.Need need = Retention.of(entry);
            need.topic().ifPresent(topic -> newest.put(topic, entry));
            segments.merge(index, need.sequence(), Math::max);
        } else {
            isOpen = outcome == Storage.Outcome.NO_SPACE; // else some of it may have been written
        }
        return outcome;
    }

    private Storage.Outcome beginSegment(long newBegin) {
        long next = index + 1;
        List<ByteString> carried = newest.values().stream()
                .map(entry ->
                        entry instanceof LogRecord.Entered entered ? new LogRecord.Entered(entered.regency()) : entry)
                .map(entry -> LogRecordCodec.encode(entry, settings.format()))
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
                settings.format().number());
        Frame opening = chain.next(FrameKind.SEGMENT, header.encode());
        storage.delete(file(next)); // what a crash or a failed write left of it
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

    /** What is after the segment that follows on what could be read is of a past that did not happen. */
    private void deleteTornSegments() {
        if (!hasBegun) {
            hasBegun = true;
            LogFiles.numbers(storage, LogFiles.SEGMENT)
                    .tailSet(index, false)
                    .forEach(torn -> storage.delete(file(torn)));
        }
    }

    /** A log that knows nothing of what was before; the old one counts until the new one's first segment is on disk. */
    Storage.Outcome startOver(LoggedIncarnation newIncarnation) {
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

    /** A segment that carries on, and says whether all votes of the incarnation are in the log. */
    Storage.Outcome vouch(boolean isWhole) {
        LoggedIncarnation before = incarnation;
        incarnation = new LoggedIncarnation(before.nonce(), isWhole);
        Storage.Outcome outcome = incarnation.equals(before) ? Storage.Outcome.WRITTEN : carryOn();
        if (outcome != Storage.Outcome.WRITTEN) {
            incarnation = before;
        }
        return outcome;
    }

    /** A segment that carries on, without those that are not needed where there is the state of a checkpoint. */
    Storage.Outcome cut(Certificate checkpoint) {
        long needed = firstNeededAfter(checkpoint.sequence());
        if (needed <= begin) {
            return carryOn();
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

    /** Whether the log was last cut for an older checkpoint, and a cut for this one would drop a segment. */
    boolean isBehind(Certificate checkpoint) {
        return cut.sequence() < checkpoint.sequence() && begin < firstNeededAfter(checkpoint.sequence());
    }

    /** The next segment of the same log. */
    Storage.Outcome carryOn() {
        return beginSegment(begin);
    }

    /** The first segment that is needed where everything up to a sequence is not. */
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
     * Where a log stands, that is, how it goes on.
     *
     * @param begin the segment that it begins with
     * @param index its last segment
     * @param bytes how much of that counts
     * @param starts how often the replica was started
     * @param segments the highest sequence in each of its segments
     * @param cut what may be missing at its beginning
     * @param newest of each topic the newest record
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
        /** Of a log that is not there; the first segment will be the one after. */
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
