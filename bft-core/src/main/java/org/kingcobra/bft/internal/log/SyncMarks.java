package org.kingcobra.bft.internal.log;

import com.google.protobuf.ByteString;
import java.util.NavigableSet;
import java.util.Optional;

/**
 * Remembers, in files beside the log, how far the log was synced: so that what was synced and is not there any more is told from
 * what was never synced. No sync waits for a mark, so a loss of power may take the newest.
 */
final class SyncMarks {
    private final Storage storage;
    private long openSegment = -1;
    private String openFile = "";

    SyncMarks(Storage storage) {
        this.storage = storage;
    }

    /** Best effort: a mark that is not written is made up for by the next. */
    void mark(long segment, long position) {
        Frame mark = Frame.of(FrameKind.MARK, position, 0, ByteString.EMPTY);
        if (segment != openSegment) {
            openSegment = segment;
            openFile = LogFiles.name(LogFiles.MARKS, segment);
        }
        storage.hint(openFile, mark.encode(Frame.OPENING));
    }

    NavigableSet<Long> files() {
        return LogFiles.numbers(storage, LogFiles.MARKS);
    }

    /** The highest frame that was certainly synced; 0 if none is known. */
    long highest() {
        long highest = 0;
        for (long file : files()) {
            highest = Math.max(highest, highest(storage.read(LogFiles.name(LogFiles.MARKS, file))));
        }
        return highest;
    }

    /** Wherever a mark stands, it counts. */
    private static long highest(ByteString bytes) {
        long highest = 0;
        int offset = 0;
        while (offset <= bytes.size() - Frame.HEADER_BYTES) {
            Optional<Frame> frame = Frame.at(bytes, offset, Frame.OPENING);
            highest = Math.max(
                    highest,
                    frame.filter(found -> found.kind() == FrameKind.MARK)
                            .map(Frame::position)
                            .orElse(0L));
            offset += frame.map(Frame::bytes).orElse(1);
        }
        return highest;
    }
}
