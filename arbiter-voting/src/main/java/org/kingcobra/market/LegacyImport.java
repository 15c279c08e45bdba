package org.kingcobra.market;

import com.google.common.primitives.Bytes;
import com.google.protobuf.ByteString;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.BitSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.IntStream;

/**
 * The parsed contents of a queue file in the legacy format.
 *
 * <p>The file consists of 256-byte records. Each contains text up to the first NUL byte, followed by uninitialized
 * memory that the import never copies. Only the first request and the first reply with a given id are applied, and
 * later ones are reported as duplicates.
 *
 * @param applied the first message of each id, in order of the file
 * @param garbageTails the number of records with non-zero bytes after the NUL
 * @param records the number of records in the file
 * @param replies the number of replies, including duplicates
 */
public record LegacyImport(
        int records,
        List<LegacyMessage> applied,
        List<Duplicate> duplicates,
        List<Malformed> malformed,
        int replies,
        int garbageTails) {
    public static final int RECORD_BYTES = 256;
    /** The largest file that is read at once. */
    public static final int FILE_BYTES_MAX = 64 << 20;

    /**
     * A record whose name an earlier record had.
     *
     * @param record counted from 0
     * @param sameContent whether it equals the message that was applied
     */
    public record Duplicate(int record, LegacyMessage.Name name, boolean sameContent) {}

    /**
     * A record that holds no valid message.
     *
     * @param expected the reason, for people
     */
    public record Malformed(int record, String expected) {}

    public LegacyImport {
        applied = List.copyOf(applied);
        duplicates = List.copyOf(duplicates);
        malformed = List.copyOf(malformed);
    }

    /**
     * Reads a file with any content.
     *
     * @throws IllegalArgumentException if it is larger than {@link #FILE_BYTES_MAX}
     */
    public static LegacyImport of(ByteString file) {
        if (file.size() > FILE_BYTES_MAX) {
            throw new IllegalArgumentException(
                    "expected a file of at most " + FILE_BYTES_MAX + " bytes, got " + file.size());
        }
        Map<LegacyMessage.Name, LegacyMessage> applied = new LinkedHashMap<>();
        List<Duplicate> duplicates = new ArrayList<>();
        List<Malformed> malformed = new ArrayList<>();
        int records = Math.ceilDiv(file.size(), RECORD_BYTES);
        int replies = 0;
        int garbageTails = 0;
        for (int record = 0; record < records; record++) {
            ByteString bytes =
                    file.substring(record * RECORD_BYTES, Math.min((record + 1) * RECORD_BYTES, file.size()));
            int end = textLength(bytes);
            garbageTails += IntStream.range(end, bytes.size()).anyMatch(at -> bytes.byteAt(at) != 0) ? 1 : 0;
            Optional<LegacyMessage> parsed =
                    LegacyMessage.parse(bytes.substring(0, end).toString(StandardCharsets.ISO_8859_1));
            if (bytes.size() < RECORD_BYTES) {
                malformed.add(new Malformed(record, "expected " + RECORD_BYTES + " bytes, got " + bytes.size()));
            } else if (parsed.isEmpty()) {
                malformed.add(new Malformed(record, "expected REQUEST#<hex>#<digits>:<digits> or REPLY#..."));
            } else {
                LegacyMessage message = parsed.get();
                replies += message.kind() == MessageHeader.Kind.REPLY ? 1 : 0;
                LegacyMessage first = applied.putIfAbsent(message.name(), message);
                if (first != null) {
                    duplicates.add(new Duplicate(record, message.name(), first.equals(message)));
                }
            }
        }
        return new LegacyImport(records, List.copyOf(applied.values()), duplicates, malformed, replies, garbageTails);
    }

    /**
     * The applied records of a file in the same format, with their text unchanged and zeros after it.
     *
     * @throws IllegalArgumentException as {@link #of}
     */
    public static ByteString clean(ByteString file) {
        LegacyImport read = of(file);
        BitSet refused = new BitSet();
        read.duplicates.forEach(duplicate -> refused.set(duplicate.record));
        read.malformed.forEach(malformed -> refused.set(malformed.record));
        byte[] clean = new byte[read.applied.size() * RECORD_BYTES];
        int record = -1;
        for (int at = 0; at < clean.length; at += RECORD_BYTES) {
            record = refused.nextClearBit(record + 1);
            ByteString bytes = file.substring(record * RECORD_BYTES, (record + 1) * RECORD_BYTES);
            bytes.substring(0, textLength(bytes)).copyTo(clean, at);
        }
        return ByteString.copyFrom(clean);
    }

    private static int textLength(ByteString bytes) {
        int end = Bytes.indexOf(bytes.toByteArray(), (byte) 0);
        return end < 0 ? bytes.size() : end;
    }

    /**
     * A message in the old text form: {@code REQUEST#<hex>#<t1>:<t2>#<body> $$}, of which later files leave out the third
     * {@code #}, and {@code REPLY#<hex>#<t1>:<t2> :--- <body>}.
     */
    public record LegacyMessage(MessageHeader.Kind kind, LegacyId id, String body) {
        /** Identifies a message. A reply has the id of its request, so the kind is part of the name. */
        public record Name(MessageHeader.Kind kind, LegacyId id) {}

        /** Where the third separator is missing, body digits are read as the stamp's: the format is ambiguous there. */
        private static final Pattern FORM = Pattern.compile(
                "(?<kind>REQUEST|REPLY)#(?<hex>[0-9a-fA-F]+)#(?<stamp>\\d+:\\d++)(?:#| :--- )?(?<body>.*)",
                Pattern.DOTALL);

        private static final Pattern END = Pattern.compile("( \\$\\$)?\\n?\\z");

        /** Parses a message, or returns empty if the text has another form. */
        public static Optional<LegacyMessage> parse(String text) {
            Matcher parts = FORM.matcher(text);
            if (!parts.matches()) {
                return Optional.empty();
            }
            return Optional.of(new LegacyMessage(
                    MessageHeader.Kind.valueOf(parts.group("kind")),
                    new LegacyId(parts.group("hex"), parts.group("stamp")),
                    END.matcher(parts.group("body")).replaceFirst("")));
        }

        public Name name() {
            return new Name(kind, id);
        }

        /**
         * The id of a legacy message: hexadecimal digits and two clock readings, all opaque. The digits are not an
         * address, the readings may count from boot, and one id can occur many times.
         */
        public record LegacyId(String hex, String stamp) {
            @Override
            public String toString() {
                return hex + "#" + stamp;
            }
        }
    }
}
