package org.kingcobra.bft.internal.storage.log;

import static java.util.Objects.requireNonNull;

import com.google.protobuf.ByteString;
import com.google.protobuf.UnsafeByteOperations;
import java.io.UncheckedIOException;
import java.util.Arrays;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.TreeMap;
import org.kingcobra.bft.internal.message.Batch;
import org.kingcobra.bft.internal.message.LogRecord;
import org.kingcobra.bft.internal.message.LogRecordCodec;
import org.kingcobra.bft.internal.message.Message;
import org.kingcobra.bft.internal.order.DecisionLog;
import org.kingcobra.bft.internal.order.OrderSettings;
import org.kingcobra.bft.model.Digest;

/**
 * Serves old batches from the segments of the write-ahead log, and keeps truncated segments for lagging peers.
 *
 * <p>An index in memory locates each decision and its batch, so nothing is written twice. A segment that recovery no
 * longer needs is {@linkplain Storage#retire retired} while a peer needs it. A restart deletes the retired segments.
 *
 * <p><b>Bounds.</b> The retired segments take at most the size of the state plus {@link #SPARE_SEGMENTS} full segments,
 * and no more than the space that is still free. Each batch counts {@link OrderSettings#BATCH_OVERHEAD_BYTES} more than
 * its records, which limits the index to a 128th of that size. A full disk or an erasure deletes them all.
 */
public final class RetainedSegments implements DecisionLog {
    /** The capacity beyond the size of the state, because even a small state may take long to install. */
    public static final int SPARE_SEGMENTS = 4;

    /** The position of a frame in the log. */
    record Place(long segment, int offset) {}

    private record Written(Place place, int batchBytes) {}

    /** The index of one file. Its decisions are contiguous. */
    private static final class Segment {
        /** The numbers for each decision: its offset, and the segment distance, offset and size of its batch. */
        static final int FIELDS = 4;

        final long salt;
        final long begunAfter;
        long highestSequence;
        long bytes;
        long firstDecided;
        int decisions;
        int[] index = {};
        boolean isRetired;

        Segment(long salt, long begunAfter) {
            this.salt = salt;
            this.begunAfter = begunAfter;
        }

        void add(int offset, int distance, Written batch) {
            int at = FIELDS * decisions++;
            index = at < index.length ? index : Arrays.copyOf(index, Math.max(FIELDS, 2 * at));
            index[at] = offset;
            index[at + 1] = distance;
            index[at + 2] = batch.place().offset();
            index[at + 3] = batch.batchBytes();
            bytes += OrderSettings.BATCH_OVERHEAD_BYTES;
        }
    }

    private record Entry(Place decision, Written batch) {}

    private final Storage storage;
    private final long spareBytes;
    private final TreeMap<Long, Segment> segments = new TreeMap<>();

    /** The numbers of the segments, by their first decision. */
    private final TreeMap<Long, Long> byDecision = new TreeMap<>();

    /** The batches that this replica has voted for, and that are not decided yet. */
    private final TreeMap<Long, TreeMap<Digest, Written>> undecided = new TreeMap<>();

    private Demand demand = Demand.NONE;
    private long first = 1;
    private long last;
    private long retiredBytes;
    private Optional<String> damage = Optional.empty();

    RetainedSegments(Storage storage, long segmentBytes) {
        this.storage = storage;
        this.spareBytes = SPARE_SEGMENTS * segmentBytes;
    }

    /** Indexes the next record of the log. */
    void add(LogRecord entry, Place place, int frameBytes, long salt) {
        Segment segment = segments.computeIfAbsent(place.segment(), _ -> new Segment(salt, last));
        segment.bytes += frameBytes;
        segment.highestSequence =
                Math.max(segment.highestSequence, Retention.of(entry).sequence());
        switch (entry) {
            case LogRecord.Wrote(var write, var batch) ->
                undecided
                        .computeIfAbsent(write.slot().sequence(), _ -> new TreeMap<>())
                        .put(batch.digest(), written(batch, place));
            case LogRecord.Decided decided
            when decided.decision().sequence() > last -> addDecision(decided, segment, place);
            default -> {}
        }
    }

    private static Written written(Batch batch, Place place) {
        return new Written(place, Math.toIntExact(batch.bytes()));
    }

    /** A transferred state leaves a gap, and the range then begins anew. */
    private void addDecision(LogRecord.Decided decided, Segment segment, Place place) {
        long sequence = decided.decision().sequence();
        Optional<Written> batch = decided.batch()
                .map(own -> written(own, place))
                .or(() -> Optional.ofNullable(undecided.get(sequence))
                        .map(voted -> voted.get(decided.decision().digest())))
                .filter(found -> segments.containsKey(found.place().segment()));
        undecided.headMap(sequence, true).clear();
        if (sequence != last + 1 || batch.isEmpty()) {
            first = batch.isEmpty() ? sequence + 1 : sequence;
            byDecision.clear();
            segment.decisions = 0;
        }
        last = sequence;
        if (batch.isPresent()) {
            if (segment.decisions == 0) {
                segment.firstDecided = sequence;
                byDecision.put(sequence, place.segment());
            }
            segment.add(
                    place.offset(),
                    Math.toIntExact(place.segment() - batch.get().place().segment()),
                    batch.get());
        }
    }

    /** The write-ahead log no longer needs this segment. It stays readable if a peer does. */
    void release(long number) {
        Segment segment = segments.get(number);
        if (segment == null) {
            storage.delete(SegmentWriter.file(number));
        } else if (!segment.isRetired) {
            segment.isRetired = true;
            segment.index = Arrays.copyOf(segment.index, Segment.FIELDS * segment.decisions);
            retiredBytes += segment.bytes;
            trim();
            if (segments.containsKey(number)) {
                storage.retire(SegmentWriter.file(number));
            }
        }
    }

    @Override
    public void retain(Demand newer) {
        demand = newer;
        trim();
    }

    /** A peer that has gone down while it was level fetches a small state faster than it replays the log. */
    private void trim() {
        long executed = demand.stateBytes() > spareBytes ? demand.lowestExecuted() : demand.laggingExecuted();
        long freeBytes = hasRetired() ? storage.freeBytes() : 0;
        while (hasRetired()) {
            Segment oldest = segments.firstEntry().getValue();
            boolean isNeeded = oldest.highestSequence > Math.max(executed, first - 1);
            boolean isErased = demand.erasedUpTo() > 0 && oldest.begunAfter <= demand.erasedUpTo();
            if (isNeeded && !isErased && retiredBytes <= Math.min(demand.stateBytes() + spareBytes, freeBytes)) {
                return;
            }
            dropOldest();
        }
    }

    private boolean hasRetired() {
        return !segments.isEmpty() && segments.firstEntry().getValue().isRetired;
    }

    private void dropOldest() {
        Map.Entry<Long, Segment> oldest = requireNonNull(segments.pollFirstEntry());
        first = Math.max(first, oldest.getValue().highestSequence + 1);
        byDecision.remove(oldest.getValue().firstDecided, oldest.getKey());
        retiredBytes -= oldest.getValue().bytes;
        storage.delete(SegmentWriter.file(oldest.getKey()));
    }

    /** The disk is full: deletes all retired segments. Returns whether there was one. */
    boolean dropAll() {
        boolean hadRetired = hasRetired();
        demand = Demand.NONE;
        trim();
        return hadRetired;
    }

    /** The size of the retired segments, as it counts against their limit. */
    public long retiredBytes() {
        return retiredBytes;
    }

    @Override
    public long firstSequence() {
        return first;
    }

    @Override
    public OptionalLong batchBytes(long sequence) {
        return find(sequence)
                .map(entry -> OptionalLong.of(entry.batch().batchBytes()))
                .orElse(OptionalLong.empty());
    }

    private Optional<Entry> find(long sequence) {
        if (sequence < first || sequence > last) {
            return Optional.empty();
        }
        long number = requireNonNull(byDecision.floorEntry(sequence)).getValue();
        Segment segment = requireNonNull(segments.get(number));
        int at = Segment.FIELDS * (int) (sequence - segment.firstDecided);
        int[] index = segment.index;
        Place batch = new Place(number - index[at + 1], index[at + 2]);
        return Optional.of(new Entry(new Place(number, index[at]), new Written(batch, index[at + 3])));
    }

    /** The newest records may still wait for the disk, so only a retired segment counts as damaged. */
    @Override
    public Optional<Message.Decided> read(long sequence) {
        Optional<Entry> entry = find(sequence);
        Optional<Message.Decided> found = entry.flatMap(this::read)
                .filter(decided -> decided.certificate().sequence() == sequence
                        && decided.certificate().digest().equals(decided.batch().digest()));
        if (entry.isPresent() && found.isEmpty()) {
            long number = entry.get().decision().segment();
            if (requireNonNull(segments.get(number)).isRetired) {
                damage = Optional.of("cannot read batch " + sequence + " from the log that it retains for lagging"
                        + " peers, and has deleted that part: check its disk");
                first = sequence + 1;
                trim();
            }
        }
        return found;
    }

    private Optional<Message.Decided> read(Entry entry) {
        if (!(read(entry.decision()).orElse(null) instanceof LogRecord.Decided decided)) {
            return Optional.empty();
        }
        return decided.batch()
                .or(() -> read(entry.batch().place())
                        .flatMap(vote ->
                                vote instanceof LogRecord.Wrote wrote ? Optional.of(wrote.batch()) : Optional.empty()))
                .map(batch -> new Message.Decided(decided.decision(), batch));
    }

    private Optional<LogRecord> read(Place place) {
        Segment segment = requireNonNull(segments.get(place.segment()));
        String file = SegmentWriter.file(place.segment());
        try {
            long bytes = Frame.bytesOf(storage.read(file, place.offset(), Frame.HEADER_BYTES));
            if (bytes < Frame.HEADER_BYTES || bytes > segment.bytes) {
                return Optional.empty();
            }
            ByteString frame = UnsafeByteOperations.unsafeWrap(storage.read(file, place.offset(), (int) bytes));
            return Frame.at(frame, 0, segment.salt).flatMap(intact -> LogRecordCodec.decode(intact.payload()));
        } catch (UncheckedIOException e) {
            return Optional.empty(); // The caller reports it. No vote depends on these bytes.
        }
    }

    /** The last damage that was found since the previous call, worded to follow the replica's name. */
    public Optional<String> takeDamage() {
        Optional<String> found = damage;
        damage = Optional.empty();
        return found;
    }
}
