package org.kingcobra.bft.internal.storage.state;

import com.google.protobuf.ByteString;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Objects;
import java.util.function.Consumer;
import org.kingcobra.bft.model.Digest;

/**
 * Cuts bytes into chunks at borders that depend on the content, not on the offset. An insertion or removal moves only
 * nearby borders, so similar states share most chunks. It uses a gear hash (Xia et al., <i>FastCDC</i>, USENIX ATC
 * 2016).
 *
 * <p>An instance cuts a stream of any length, at the same borders as {@link #cut}.
 */
public final class ContentChunker {
    /**
     * The number of bytes before a border that decide it. Each byte shifts the earlier ones one bit further out of the
     * hash.
     */
    private static final int WINDOW_BYTES = Long.SIZE;

    /** The test uses the highest bits of the hash, because they depend on the most bytes of the window. */
    private static final int PROBABILITY_BITS = 31;

    private static final long[] GEAR = gear();

    private static final int FIRST_BUFFER_BYTES = 256;

    private final int aboutBytes;
    private final Consumer<ByteString> receiver;

    /** The bytes from {@link #start} to {@link #size} are not cut yet. The window of the next border may precede them. */
    private byte[] buffer = new byte[FIRST_BUFFER_BYTES];

    private int start;
    private int size;

    /** A stream that passes each chunk to the receiver, as soon as later bytes cannot move its end. */
    public ContentChunker(int aboutBytes, Consumer<ByteString> receiver) {
        this.aboutBytes = aboutBytes;
        this.receiver = receiver;
    }

    /** Appends the lowest byte of a number. */
    public void write(int value) {
        makeRoom();
        buffer[size++] = (byte) value;
    }

    /** Appends some bytes. */
    public void write(byte[] bytes, int offset, int length) {
        Objects.checkFromIndexSize(offset, length, bytes.length);
        int copied = 0;
        while (copied < length) {
            makeRoom();
            int count = Math.min(length - copied, buffer.length - size);
            System.arraycopy(bytes, offset + copied, buffer, size, count);
            size += count;
            copied += count;
        }
    }

    private void makeRoom() {
        if (size < buffer.length) {
            return;
        } else if (size < WINDOW_BYTES + 4 * aboutBytes) {
            buffer = Arrays.copyOf(buffer, 2 * size);
            return;
        }
        while (size - start >= 2 * aboutBytes) {
            emit();
        }
        int dropped = Math.max(0, start - WINDOW_BYTES);
        System.arraycopy(buffer, dropped, buffer, 0, size - dropped);
        start -= dropped;
        size -= dropped;
    }

    private void emit() {
        int from = start;
        start = end(ByteBuffer.wrap(buffer, 0, size), from, aboutBytes);
        receiver.accept(ByteString.copyFrom(buffer, from, start - from));
    }

    /** Cuts the remaining bytes. Further bytes begin another stream. */
    public void endStream() {
        while (start < size) {
            emit();
        }
        start = 0;
        size = 0;
    }

    /**
     * Cuts chunks of {@code aboutBytes} on average. Each has at most twice that size, and all but the last have at
     * least half.
     */
    public static List<ByteString> cut(ByteString whole, int aboutBytes) {
        List<ByteString> chunks = new ArrayList<>();
        ByteBuffer bytes = whole.asReadOnlyByteBuffer();
        int from = 0;
        while (from < whole.size()) {
            int end = end(bytes, from, aboutBytes);
            chunks.add(whole.substring(from, end));
            from = end;
        }
        return chunks;
    }

    private static int end(ByteBuffer bytes, int from, int aboutBytes) {
        int size = bytes.limit();
        long least = from + Math.max(1L, aboutBytes / 2);
        int most = (int) Math.min(size, from + 2L * aboutBytes);
        if (least >= most) {
            return most;
        }
        int end = (int) least;
        long sum = 0;
        for (int at = Math.max(0, end - WINDOW_BYTES); at < end; at++) {
            sum = (sum << 1) + GEAR[bytes.get(at) & 0xff];
        }
        long probability = probability(aboutBytes);
        while (end < most && !isBorder(sum, probability)) {
            sum = (sum << 1) + GEAR[bytes.get(end) & 0xff];
            end++;
        }
        return end;
    }

    /** The number of values of the hash's highest bits that make a border. */
    private static long probability(int aboutBytes) {
        return (1L << PROBABILITY_BITS) / Math.max(1, aboutBytes / 2);
    }

    private static boolean isBorder(long sum, long probability) {
        return sum >>> (Long.SIZE - PROBABILITY_BITS) < probability;
    }

    /**
     * The gear table, with one number for each byte value. It must never change, because signed snapshots depend on it.
     */
    private static long[] gear() {
        long[] numbers = new long[1 << Byte.SIZE];
        for (int value = 0; value < numbers.length; value++) {
            numbers[value] = Digest.hasher().add(value).digest().prefix();
        }
        return numbers;
    }
}
