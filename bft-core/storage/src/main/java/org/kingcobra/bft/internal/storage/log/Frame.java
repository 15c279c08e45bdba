package org.kingcobra.bft.internal.storage.log;

import com.google.protobuf.ByteString;
import com.google.protobuf.UnsafeByteOperations;
import java.nio.ByteBuffer;
import java.util.Optional;
import java.util.zip.CRC32C;
import org.kingcobra.bft.internal.bytes.ByteStrings;

/**
 * The on-disk format of one entry in a log file.
 *
 * <p>A frame consists of a magic number, kind, length, position, the previous frame's checksum, its own checksum and
 * the payload. The checksums form a chain, so recovery detects a frame that belongs to another file or to an earlier
 * log.
 *
 * @param position counts the frames of a log
 * @param previous the checksum of the previous frame
 * @param checksum CRC32C over all other fields
 */
record Frame(FrameKind kind, long position, int previous, int checksum, ByteString payload) {
    static final int HEADER_BYTES = 29;

    /** The magic of a file's first frame. The other frames of a log use its salt. */
    static final long OPENING = 0x4b696e67436f6272L;

    /** A larger payload is joined to its header without a copy. */
    private static final int COPIED_BYTES_MAX = 1024;

    static Frame of(FrameKind kind, long position, int previous, ByteString payload) {
        CRC32C crc = new CRC32C();
        crc.update(header(ByteBuffer.allocate(HEADER_BYTES).putLong(0), kind, payload.size(), position, previous)
                .flip());
        ByteStrings.feed(payload, crc::update);
        return new Frame(kind, position, previous, (int) crc.getValue(), payload);
    }

    int bytes() {
        return HEADER_BYTES + payload.size();
    }

    ByteString encode(long magic) {
        boolean isCopied = payload.size() <= COPIED_BYTES_MAX;
        byte[] frame = new byte[isCopied ? bytes() : HEADER_BYTES];
        header(ByteBuffer.wrap(frame).putLong(magic), kind, payload.size(), position, previous)
                .putInt(checksum);
        if (!isCopied) {
            return UnsafeByteOperations.unsafeWrap(frame).concat(payload);
        }
        payload.copyTo(frame, HEADER_BYTES);
        return UnsafeByteOperations.unsafeWrap(frame);
    }

    private static ByteBuffer header(ByteBuffer afterMagic, FrameKind kind, int length, long position, int previous) {
        return afterMagic.put(kind.code()).putInt(length).putLong(position).putInt(previous);
    }

    /** The size that the header of a frame claims for it; 0 if the header is incomplete. */
    static long bytesOf(byte[] header) {
        return header.length < HEADER_BYTES
                ? 0
                : (long) HEADER_BYTES + ByteBuffer.wrap(header).getInt(Long.BYTES + 1);
    }

    /** The frame that begins at an offset, if an intact one does. */
    static Optional<Frame> at(ByteString bytes, int offset, long magic) {
        if (bytes.size() - offset < HEADER_BYTES) {
            return Optional.empty();
        }
        ByteBuffer header = bytes.substring(offset, offset + HEADER_BYTES).asReadOnlyByteBuffer();
        long foundMagic = header.getLong();
        Optional<FrameKind> kind = FrameKind.of(header.get());
        int length = header.getInt();
        if (foundMagic != magic || kind.isEmpty() || length < 0 || length > bytes.size() - offset - HEADER_BYTES) {
            return Optional.empty();
        }
        long position = header.getLong();
        int previous = header.getInt();
        int checksum = header.getInt();
        int start = offset + HEADER_BYTES;
        Frame expected = of(kind.get(), position, previous, bytes.substring(start, start + length));
        return expected.checksum == checksum ? Optional.of(expected) : Optional.empty();
    }

    /** The end of a sequence of frames, to which the next one is tied. */
    record Chain(long position, int checksum) {
        static final Chain START = new Chain(0, 0);

        Frame next(FrameKind kind, ByteString payload) {
            return Frame.of(kind, position + 1, checksum, payload);
        }

        static Chain endingIn(Frame frame) {
            return new Chain(frame.position(), frame.checksum());
        }

        boolean fits(Frame frame) {
            return frame.position() == position + 1 && frame.previous() == checksum;
        }
    }

    /** The kinds of frames. Their codes are part of the format. */
    enum FrameKind {
        /** Opens a segment. It carries the records of earlier segments that must outlive them. */
        SEGMENT(1),
        RECORD(2),
        /** Marks the position up to which the log was synced. */
        MARK(3),
        /** Opens a snapshot. */
        SNAPSHOT(4),
        /** The digests and places of some pages. */
        PIECE(5);

        private final byte code;

        FrameKind(int code) {
            this.code = (byte) code;
        }

        byte code() {
            return code;
        }

        static Optional<FrameKind> of(byte code) {
            return code >= 1 && code <= values().length ? Optional.of(values()[code - 1]) : Optional.empty();
        }
    }
}
