package org.kingcobra.mac;

import com.google.protobuf.ByteString;
import com.google.protobuf.CodedInputStream;
import com.google.protobuf.InvalidProtocolBufferException;
import com.google.protobuf.WireFormat;
import java.io.IOException;
import java.lang.invoke.MethodHandles;
import java.lang.invoke.VarHandle;
import java.nio.ByteOrder;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import org.kingcobra.bft.model.ClientId;
import org.kingcobra.mac.FramedCommand.MalformedCommandException;
import org.kingcobra.mac.wire.Transfer;

/**
 * Decodes a bulk transfer command into parallel arrays (columns), without allocating an object per coin. The arrays are
 * reused for the next command, so they may be longer than the decoded data.
 */
final class SpendColumns {
    /** The most coins in one command. */
    static final int COINS_MAX = 65_536;

    private static final int COINS = tag(Transfer.COINS_FIELD_NUMBER);
    private static final int HOPS = tag(Transfer.HOPS_FIELD_NUMBER);
    private static final int RECEIVERS = tag(Transfer.RECEIVERS_FIELD_NUMBER);
    private static final int TABLE = tag(Transfer.RECEIVER_TABLE_FIELD_NUMBER);

    private final Column coins = new Column("coins");
    private final Column hops = new Column("hops");
    private final Column receivers = new Column("receivers");
    private final List<ClientId> table = new ArrayList<>();

    /** The bytes of the current command. Columns are decoded from here, a word at a time. */
    private byte[] bytes = {};

    static int tag(int field) {
        return field << 3 | WireFormat.WIRETYPE_LENGTH_DELIMITED;
    }

    int count() {
        return coins.size;
    }

    long coin(int i) {
        return coins.elements[i];
    }

    int hop(int i) {
        return (int) hops.elements[i];
    }

    int receiver(int i) {
        return (int) receivers.elements[receivers.size == 1 ? 0 : i];
    }

    List<ClientId> table() {
        return table;
    }

    /**
     * Reads the columns of a command.
     *
     * @throws InvalidProtocolBufferException if the columns are malformed
     */
    void read(ByteString message) throws InvalidProtocolBufferException {
        clear();
        if (bytes.length < message.size()) {
            bytes = new byte[message.size() + message.size() / 4];
        }
        message.copyTo(bytes, 0);
        try {
            CodedInputStream in = CodedInputStream.newInstance(bytes, 0, message.size());
            for (int tag = in.readTag(); tag != 0; tag = in.readTag()) {
                readField(tag, in);
            }
        } catch (InvalidProtocolBufferException e) {
            throw e;
        } catch (IOException e) {
            throw new InvalidProtocolBufferException(e);
        }
        expect(count() > 0, LedgerReason.NO_COINS);
        expect(hops.size == count(), LedgerReason.HOP_COUNT_DIFFERS);
        expect(receivers.size == 1 || receivers.size == count(), LedgerReason.RECEIVER_COUNT_DIFFERS);
    }

    private void clear() {
        coins.size = 0;
        hops.size = 0;
        receivers.size = 0;
        table.clear();
    }

    private void readField(int tag, CodedInputStream in) throws IOException {
        if (tag == COINS) {
            coins.read(in, bytes);
        } else if (tag == HOPS) {
            hops.readSmall(in, bytes);
        } else if (tag == RECEIVERS) {
            receivers.readSmall(in, bytes);
        } else if (tag == TABLE) {
            ByteString key = in.readBytes();
            expect(key.size() == ClientId.BYTES, LedgerReason.INVALID_RECEIVER);
            if (table.size() >= COINS_MAX) {
                throw new MalformedCommandException(LedgerReason.TOO_MANY_RECEIVERS.with(COINS_MAX));
            }
            table.add(new ClientId(key));
        } else {
            throw new MalformedCommandException(LedgerReason.UNKNOWN_COLUMN.with());
        }
    }

    private static void expect(boolean condition, LedgerReason reason) throws InvalidProtocolBufferException {
        if (!condition) {
            throw new MalformedCommandException(reason.with());
        }
    }

    /** A packed field of varints. */
    private static final class Column {
        private static final VarHandle WORD =
                MethodHandles.byteArrayViewVarHandle(long[].class, ByteOrder.LITTLE_ENDIAN);
        private static final long CONTINUATION_BITS = 0x8080_8080_8080_8080L;

        /** The most bits of a varint that {@link #readShort} decodes. */
        private static final int SHORT_BITS = 32;

        private final String name;
        private long[] elements = new long[64];
        private int size;

        Column(String name) {
            this.name = name;
        }

        /** Reads non-negative 32-bit numbers. */
        void readSmall(CodedInputStream in, byte[] bytes) throws IOException {
            if ((int) read(in, bytes) < 0) {
                throw new MalformedCommandException(LedgerReason.COLUMN_VALUE_TOO_LARGE.with(name));
            }
        }

        /**
         * Reads leading numbers below 2^28 from whole words, without a branch on their length. Where a word begins depends
         * on the one before, so each word gives at least two numbers. Returns where it stopped.
         */
        private int readShort(byte[] bytes, int start, int end) {
            long[] to = elements;
            int count = size;
            int at = start;
            while (at <= end - Long.BYTES && count <= to.length - Long.BYTES) {
                long word = (long) WORD.get(bytes, at);
                long lastBytes = ~word & CONTINUATION_BITS;
                int firstBits = Long.numberOfTrailingZeros(lastBytes) + 1;
                int bothBits = Long.numberOfTrailingZeros(lastBytes & (lastBytes - 1)) + 1;
                if (lastBytes == CONTINUATION_BITS) {
                    for (int i = 0; i < Long.BYTES; i++) {
                        to[count + i] = (word >>> (i * Byte.SIZE)) & 0x7F;
                    }
                    count += Long.BYTES;
                    at += Long.BYTES;
                } else if (firstBits <= SHORT_BITS && bothBits - firstBits <= SHORT_BITS && bothBits <= Long.SIZE) {
                    to[count] = shortNumber(word, firstBits);
                    to[count + 1] = shortNumber(word >>> firstBits, bothBits - firstBits);
                    count += 2;
                    at += bothBits >>> 3;
                } else {
                    break;
                }
            }
            size = count;
            return at;
        }

        /** Decodes the varint in the lowest {@code bits} bits of a word. */
        private static long shortNumber(long word, int bits) {
            long own = word & ((1L << bits) - 1);
            long halves = (own & 0x007F_007F) | ((own & 0x7F00_7F00) >>> 1);
            return (halves & 0x3FFF) | ((halves >>> 16) << 14);
        }

        /**
         * Returns the OR of the numbers, which may omit those below 2^28.
         *
         * @param bytes the array that the stream reads, from index 0
         */
        long read(CodedInputStream in, byte[] bytes) throws IOException {
            int length = in.readRawVarint32();
            in.skipRawBytes(length);
            int end = in.getTotalBytesRead();
            expect(length == 0 || bytes[end - 1] >= 0, LedgerReason.TRUNCATED_VARINT);
            int most = Math.min(COINS_MAX, size + length);
            if (most > elements.length) {
                elements = Arrays.copyOf(elements, Math.min(COINS_MAX, 2 * most));
            }
            int at = readShort(bytes, end - length, end);
            long[] to = elements;
            long all = 0;
            int count = size;
            while (at < end && count < to.length) {
                int next = bytes[at++];
                long number = next & 0x7F;
                for (int shift = 7; next < 0; shift += 7) {
                    expect(shift < Long.SIZE, LedgerReason.VARINT_TOO_LONG);
                    next = bytes[at++];
                    number |= (next & 0x7FL) << shift;
                }
                to[count++] = number;
                all |= number;
            }
            if (at < end) {
                throw new MalformedCommandException(LedgerReason.COLUMN_TOO_LONG.with(COINS_MAX, name));
            }
            size = count;
            return all;
        }
    }
}
