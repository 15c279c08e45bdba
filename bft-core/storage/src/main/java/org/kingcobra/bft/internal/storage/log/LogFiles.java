package org.kingcobra.bft.internal.storage.log;

import com.google.protobuf.ByteString;
import java.util.HexFormat;
import java.util.NavigableSet;
import java.util.Optional;
import java.util.TreeSet;
import org.kingcobra.bft.internal.storage.log.Frame.FrameKind;

/** The names of a log's files: a prefix and a number of fixed width, so that names sort by number. */
final class LogFiles {
    static final String SEGMENT = "log-";
    static final String MARKS = "marks-";
    static final String SNAPSHOT = "snapshot-";
    static final String PAGES = "pages-";
    static final String INTACT = "intact-";
    static final String VOTES = "votes-";
    static final String DIVERGED = "diverged-";

    private static final int DIGITS = 16;

    private LogFiles() {}

    static String name(String word, long number) {
        return word + HexFormat.of().toHexDigits(number);
    }

    /** The numbers of all files of a kind, ascending. */
    static NavigableSet<Long> numbers(Storage storage, String word) {
        TreeSet<Long> numbers = new TreeSet<>();
        for (String file : storage.files()) {
            if (file.startsWith(word) && isNumber(file, word.length())) {
                numbers.add(HexFormat.fromHexDigitsToLong(file, word.length(), file.length()));
            }
        }
        return numbers;
    }

    /** Whether the rest of the name is a number as {@link #name} writes it. */
    private static boolean isNumber(String file, int from) {
        boolean isOne = file.length() - from == DIGITS && file.charAt(from) < '8';
        for (int at = from; isOne && at < file.length(); at++) {
            char digit = file.charAt(at);
            isOne = (digit >= '0' && digit <= '9') || (digit >= 'a' && digit <= 'f');
        }
        return isOne;
    }

    /**
     * Records in separate files how far the log was synced. So recovery can distinguish lost frames from frames that
     * were never synced. No sync waits for a mark, so a power failure may lose the newest ones.
     */
    static final class SyncMarks {
        private final Storage storage;
        private long openSegment = -1;
        private String openFile = "";

        SyncMarks(Storage storage) {
            this.storage = storage;
        }

        /** Writes a mark, with best effort. The next mark makes up for a lost one. */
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

        /** An intact mark counts at any offset. */
        private static long highest(ByteString bytes) {
            long highest = 0;
            int offset = 0;
            while (offset <= bytes.size() - Frame.HEADER_BYTES) {
                if (bytes.byteAt(offset) == 0) {
                    offset++; // No frame begins with a zero, and the file grows in blocks of zeros.
                    continue;
                }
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
}
