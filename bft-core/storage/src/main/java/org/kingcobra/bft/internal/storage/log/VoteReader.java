package org.kingcobra.bft.internal.storage.log;

import com.google.protobuf.ByteString;
import java.io.UncheckedIOException;
import java.nio.ByteBuffer;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.function.BiConsumer;
import java.util.function.Consumer;
import org.kingcobra.bft.internal.message.LogRecord;
import org.kingcobra.bft.internal.message.LogRecordCodec;
import org.kingcobra.bft.internal.storage.log.Frame.FrameKind;

/**
 * Reads the certificates and SYNC messages in a replica's log and {@link VoteRing}, for the forensic audit of a fork.
 *
 * <p>The files are untrusted and may contain arbitrary bytes, and the caller must verify all results. The reader skips
 * damaged parts, runs in linear time and modifies no file.
 */
public final class VoteReader {
    /** The offset of the payload's length in a frame: after the magic and the kind. */
    private static final int LENGTH_OFFSET = Long.BYTES + 1;

    /** How often the bytes of a file may be checksummed in vain. Forged headers would otherwise cost quadratic time. */
    private static final int FAILED_CHECKSUMS_MAX = 16;

    private final Storage storage;
    private final BiConsumer<ByteString, LogRecord> consumer;
    private final List<String> problems = new ArrayList<>();

    /** The newest intact header of a segment. It also serves the next segments whose own are damaged. */
    private Optional<SegmentHeader> header = Optional.empty();

    private Optional<ByteString> ringOwner = Optional.empty();

    private VoteReader(Storage storage, BiConsumer<ByteString, LogRecord> consumer) {
        this.storage = storage;
        this.consumer = consumer;
    }

    /** Whether the storage holds a log or a ring, readable or not. */
    public static boolean hasVotes(Storage storage) {
        return LogSalvage.hasLog(storage) || storage.files().stream().anyMatch(VoteRing::holds);
    }

    /**
     * Passes on each such record with the owner that its file names. A record may come twice.
     *
     * @return one sentence for each file that is damaged or unreadable
     */
    public static List<String> read(Storage storage, BiConsumer<ByteString, LogRecord> consumer) {
        VoteReader reader = new VoteReader(storage, consumer);
        // A running replica moves records from its log to its ring, so this order misses none.
        reader.readAll(LogFiles.SEGMENT, reader::readSegment);
        reader.readAll(LogFiles.VOTES, reader::readRing);
        return reader.problems;
    }

    private void readAll(String kind, BiConsumer<String, ByteString> reader) {
        for (long number : LogFiles.numbers(storage, kind)) {
            String file = LogFiles.name(kind, number);
            try {
                reader.accept(file, storage.read(file));
            } catch (UncheckedIOException e) {
                problems.add(file + " cannot be read: " + e.getCause());
            }
        }
    }

    /** Bytes between frames are no damage here, because a segment is written over an old one. */
    private void readSegment(String file, ByteString bytes) {
        Optional<SegmentHeader> own = SegmentHeader.of(bytes);
        if (own.isEmpty() && !bytes.isEmpty()) {
            problems.add(file + " has a damaged beginning");
        }
        header = own.or(() -> header);
        header.ifPresent(known -> scan(bytes, known.salt(), frame -> pass(known.owner(), frame)));
    }

    private void readRing(String file, ByteString bytes) {
        long intact = scan(bytes, Frame.OPENING, frame -> {
            if (frame.kind() == FrameKind.SEGMENT) {
                ringOwner = Optional.of(ByteString.copyFrom(frame.payload().asReadOnlyByteBuffer()));
            }
            ringOwner.ifPresent(owner -> pass(owner, frame));
        });
        if (intact < bytes.size()) {
            problems.add(file + " has " + (bytes.size() - intact) + " damaged or unfinished bytes");
        }
    }

    private void pass(ByteString owner, Frame frame) {
        if (frame.kind() == FrameKind.RECORD) {
            LogRecordCodec.decode(frame.payload())
                    .flatMap(VoteRing::forAudit)
                    .ifPresent(entry -> consumer.accept(owner, entry));
        }
    }

    /** The last intact record in a file of a ring, encoded. */
    static Optional<ByteString> lastRecordOfRing(ByteString bytes) {
        ArrayDeque<Frame> frames = new ArrayDeque<>();
        scan(bytes, Frame.OPENING, frame -> {
            if (frame.kind() == FrameKind.RECORD) {
                frames.clear();
                frames.add(frame);
            }
        });
        return frames.stream().map(Frame::payload).findAny();
    }

    /** Passes on each intact frame, and returns the bytes of them all. */
    private static long scan(ByteString bytes, long magic, Consumer<Frame> frames) {
        ByteBuffer flat = bytes.asReadOnlyByteBuffer().slice();
        long spareBytes = (long) FAILED_CHECKSUMS_MAX * bytes.size();
        long intact = 0;
        int offset = 0;
        while (offset <= bytes.size() - Frame.HEADER_BYTES) {
            int length = flat.getLong(offset) == magic ? flat.getInt(offset + LENGTH_OFFSET) : -1;
            Optional<Frame> frame = Optional.empty();
            if (length >= 0 && length <= Math.min(spareBytes, bytes.size() - offset)) {
                frame = Frame.at(bytes, offset, magic);
                spareBytes -= frame.isEmpty() ? length : 0;
            }
            frame.ifPresent(frames);
            intact += frame.map(Frame::bytes).orElse(0);
            offset += frame.map(Frame::bytes).orElse(1);
        }
        return intact;
    }
}
