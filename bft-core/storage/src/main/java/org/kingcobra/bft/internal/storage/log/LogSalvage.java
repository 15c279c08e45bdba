package org.kingcobra.bft.internal.storage.log;

import com.google.common.collect.ImmutableSet;
import com.google.protobuf.ByteString;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalInt;
import java.util.Set;
import java.util.TreeSet;
import java.util.function.Consumer;
import java.util.function.Predicate;
import java.util.stream.Stream;
import org.kingcobra.bft.internal.message.Certificate;
import org.kingcobra.bft.internal.message.LogRecord;
import org.kingcobra.bft.internal.message.LogRecordCodec;
import org.kingcobra.bft.internal.message.MessageCodec;
import org.kingcobra.bft.internal.storage.Release;

/**
 * Extracts every readable record from a damaged log, including those after the damage.
 *
 * <p>Unlike {@link Recovery}, it does not check whether votes are missing. The caller must therefore trust only results
 * that a quorum certificate confirms. It modifies no file.
 */
public final class LogSalvage {
    private final Storage storage;

    /** The salts of the segments with an intact first frame, by their owner. */
    private final Map<ByteString, Set<Long>> salts = new LinkedHashMap<>();

    /** The certificates of the snapshots with an intact first frame, by their owner, newest first. */
    private final Map<ByteString, List<Certificate>> checkpoints = new LinkedHashMap<>();

    public LogSalvage(Storage storage) {
        this.storage = storage;
        for (long index : LogFiles.numbers(storage, LogFiles.SEGMENT)) {
            SegmentHeader.of(storage.read(SegmentWriter.file(index)))
                    .ifPresent(header -> salts.computeIfAbsent(header.owner(), _ -> new TreeSet<>())
                            .add(header.salt()));
        }
        for (long sequence : LogFiles.numbers(storage, LogFiles.SNAPSHOT).descendingSet()) {
            SnapshotFiles.header(storage, sequence)
                    .ifPresent(header -> MessageCodec.decodeCertificate(header.getCheckpoint())
                            .ifPresent(checkpoints.computeIfAbsent(header.getOwner(), _ -> new ArrayList<>())::add));
        }
    }

    /** Whether the storage holds any file of a log, readable or not. */
    public static boolean hasLog(Storage storage) {
        return storage.files().contains(FirstBoot.TOKEN)
                || Stream.of(LogFiles.SEGMENT, LogFiles.MARKS, LogFiles.SNAPSHOT, LogFiles.PAGES)
                        .anyMatch(kind -> !LogFiles.numbers(storage, kind).isEmpty());
    }

    /** The release that has written the newest segment; empty without a readable one. */
    public static OptionalInt lastRelease(Storage storage) {
        for (long index : LogFiles.numbers(storage, LogFiles.SEGMENT).descendingSet()) {
            Optional<SegmentHeader> header = SegmentHeader.of(storage.read(SegmentWriter.file(index)));
            if (header.isPresent()) {
                return OptionalInt.of(header.get().release());
            }
        }
        return OptionalInt.empty();
    }

    /** The reason why a release does not read the log of a later one. */
    public static String refusalOfLaterLog(long writer, long own) {
        return "the write-ahead log is of " + Release.describe(writer) + ", and this is the older "
                + Release.describe(own) + ". No file was changed: use release " + writer + ". See " + Release.PAGE;
    }

    /** The owners that the files name. A folder has several if it was mixed from others. */
    public Set<ByteString> owners() {
        return ImmutableSet.<ByteString>builder()
                .addAll(salts.keySet())
                .addAll(checkpoints.keySet())
                .build();
    }

    /** The certificates of an owner's snapshots, newest first. Their pages may be lost. */
    public List<Certificate> checkpoints(ByteString owner) {
        return checkpoints.getOrDefault(owner, List.of());
    }

    /** One snapshot, if all its pages are intact. */
    public Optional<RecoveryResult.Snapshot> snapshot(ByteString owner, long sequence) {
        return new SnapshotFiles(storage, owner)
                .readUntrusted(sequence)
                .filter(found -> found.lostPages().isEmpty());
    }

    /** Passes on every intact record of an owner, also those after a damaged frame. */
    public void forEachRecord(ByteString owner, Consumer<LogRecord> consumer) {
        for (long index : LogFiles.numbers(storage, LogFiles.SEGMENT)) {
            ByteString segment = storage.read(SegmentWriter.file(index));
            Set<Long> candidates = SegmentHeader.of(segment)
                    .map(header ->
                            header.owner().equals(owner) ? ImmutableSet.of(header.salt()) : ImmutableSet.<Long>of())
                    .orElseGet(() -> ImmutableSet.copyOf(salts.getOrDefault(owner, ImmutableSet.of())));
            candidates.forEach(salt -> scan(segment, salt, consumer));
        }
    }

    private static void scan(ByteString segment, long salt, Consumer<LogRecord> consumer) {
        byte first = (byte) (salt >>> (Long.SIZE - Byte.SIZE));
        byte last = (byte) salt;
        int offset = 0;
        while (offset <= segment.size() - Frame.HEADER_BYTES) {
            boolean mayBeFrame = segment.byteAt(offset) == first && segment.byteAt(offset + Long.BYTES - 1) == last;
            Optional<Frame> frame = mayBeFrame ? Frame.at(segment, offset, salt) : Optional.empty();
            frame.filter(found -> found.kind() == Frame.FrameKind.RECORD)
                    .flatMap(found -> LogRecordCodec.decode(found.payload()))
                    .ifPresent(consumer);
            offset += frame.map(Frame::bytes).orElse(1);
        }
    }

    /**
     * The highest batch that the files know of. It is {@link Long#MAX_VALUE} unless this is their only owner, because no
     * checkpoint of one history replaces the files of another.
     */
    public long lastSequence(ByteString owner) {
        return owners().equals(ImmutableSet.of(owner)) ? highestSequence(owner) : Long.MAX_VALUE;
    }

    /** The highest batch that an owner's snapshots and records are about. */
    public long highestSequence(ByteString owner) {
        return highestSequence(owner, any -> true);
    }

    /** As {@link #highestSequence(ByteString)}, without the batches for which it has only cast a WRITE. */
    public long highestAccepted(ByteString owner) {
        return highestSequence(owner, LogSalvage::isBeyondWrite);
    }

    /** A WRITE does not show that the ACCEPT of its batch was logged too. */
    public static boolean isBeyondWrite(LogRecord entry) {
        return !(entry instanceof LogRecord.Wrote);
    }

    private long highestSequence(ByteString owner, Predicate<LogRecord> counts) {
        long[] last = {
            checkpoints(owner).stream().mapToLong(Certificate::sequence).max().orElse(0)
        };
        forEachRecord(owner, entry -> last[0] = Math.max(last[0], counts.test(entry) ? sequenceOf(entry) : 0));
        return last[0];
    }

    /** The batch that a record is about; 0 if it is about a whole regency. */
    public static long sequenceOf(LogRecord entry) {
        return Retention.of(entry).sequence();
    }

    /** Keeps, for each replica, the newest decision or checkpoint that holds its signature. */
    public void addNewestBySigner(ByteString owner, Map<Integer, Certificate> newest) {
        Consumer<Certificate> keep = certificate -> certificate
                .signatures()
                .keySet()
                .forEach(signer -> newest.merge(
                        signer, certificate, (one, other) -> one.sequence() >= other.sequence() ? one : other));
        checkpoints(owner).forEach(keep);
        forEachRecord(owner, entry -> {
            if (entry instanceof LogRecord.Decided decided) {
                keep.accept(decided.decision());
            }
        });
    }
}
