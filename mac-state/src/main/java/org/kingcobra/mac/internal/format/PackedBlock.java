package org.kingcobra.mac.internal.format;

import java.lang.invoke.MethodHandles;
import java.lang.invoke.VarHandle;
import java.nio.ByteOrder;
import java.util.List;
import org.kingcobra.bft.model.Digest;

/**
 * The form in which a block of records is kept and hashed. Neighbouring hops share most of their bytes, which are stored
 * once. A coalesced transfer takes about 9 bytes instead of 36.
 *
 * <p>A block is the number of its records (1 byte), then one column for each 32-bit field:
 * <ul>
 *   <li>its shape (1 byte): 16 times the width of the first value, plus the width of the differences;
 *   <li>the first value;
 *   <li>for each further record, its value XOR the first. Values that count up by one have width 8 and take no bytes.
 * </ul>
 *
 * <p>Numbers are little-endian, and widths are as small as possible, so equal records have equal bytes.
 */
public final class PackedBlock {
    /** Records in a full block, which is one Merkle leaf. So a proof carries about 1 KiB of neighbouring records. */
    public static final int BLOCK_RECORDS = 32;

    /** Distinguishes a root from a leaf (0) and an inner node (1). */
    private static final byte[] ROOT = {2};

    private static final int COUNTING = 8;
    private static final int WIDTH_MASK = 7;
    private static final VarHandle INT = MethodHandles.byteArrayViewVarHandle(int[].class, ByteOrder.LITTLE_ENDIAN);

    private PackedBlock() {}

    /** The size of the buffer that {@link #pack} needs. */
    public static int bytesMax(int fields) {
        return 1 + fields * (1 + BLOCK_RECORDS * Integer.BYTES);
    }

    /**
     * Packs at least one record from an index on, and returns the length of the block.
     *
     * @param columns one with a single element has that value in all records
     */
    public static int pack(int[][] columns, int from, int records, byte[] to) {
        to[0] = (byte) records;
        int at = 1;
        for (int[] column : columns) {
            at = column.length == 1
                    ? packFirst(column[0], 0, to, at)
                    : packColumn(column, from, from + records, to, at);
        }
        return at;
    }

    private static int packFirst(int first, int shape, byte[] to, int start) {
        to[start] = (byte) (width(first) << 4 | shape);
        INT.set(to, start + 1, first);
        return start + 1 + width(first);
    }

    private static int packColumn(int[] values, int from, int end, byte[] to, int start) {
        int first = values[from];
        int shape = shape(values, from, end);
        int at = packFirst(first, shape, to, start);
        int width = shape & WIDTH_MASK;
        if (width > 0) {
            for (int i = from + 1; i < end; i++) {
                INT.set(to, at, values[i] ^ first);
                at += width;
            }
        }
        return at;
    }

    private static int shape(int[] values, int from, int end) {
        int first = values[from];
        int span = values[end - 1] - first;
        if (span != 0 && span == end - 1 - from && countsUp(values, from, end)) {
            return COUNTING;
        }
        int differing = 0;
        int i = from;
        for (; i + 3 < end; i += 4) { // The compiler unrolls no loop that is this short.
            differing |=
                    (values[i] ^ first) | (values[i + 1] ^ first) | (values[i + 2] ^ first) | (values[i + 3] ^ first);
        }
        for (; i < end; i++) {
            differing |= values[i] ^ first;
        }
        return width(differing);
    }

    private static boolean countsUp(int[] values, int from, int end) {
        int offset = values[from] - from;
        for (int i = from; i < end; i++) {
            if (values[i] != offset + i) {
                return false;
            }
        }
        return true;
    }

    private static int width(int value) {
        return Integer.BYTES - (Integer.numberOfLeadingZeros(value) >> 3);
    }

    /**
     * Unpacks a block into columns, and returns the number of records. It accepts any bytes, so pack the result again
     * to validate them.
     */
    public static int unpack(byte[] block, int[][] columns) {
        int records = Math.max(1, Math.min(BLOCK_RECORDS, number(block, 0, 1)));
        for (int i = 0; i < records; i++) {
            read(block, i, columns, i);
        }
        return records;
    }

    /** Reads one record of a block into a row of columns. */
    public static void read(byte[] block, int index, int[][] columns, int row) {
        int further = Math.max(0, number(block, 0, 1) - 1);
        int at = 1;
        for (int[] column : columns) {
            int shape = number(block, at, 1);
            int first = number(block, at + 1, shape >> 4);
            int width = shape & WIDTH_MASK;
            at += 1 + (shape >> 4);
            column[row] = index == 0 || (shape & COUNTING) != 0
                    ? first + index
                    : first ^ number(block, at + (index - 1) * width, width);
            at += further * width;
        }
    }

    private static int number(byte[] block, int start, int width) {
        int number = 0;
        for (int at = Math.min(block.length, start + width) - 1; at >= start; at--) {
            number = number << Byte.SIZE | Byte.toUnsignedInt(block[at]);
        }
        return number;
    }

    /** The root of a log. It covers the record count, so logs of different lengths never have the same root. */
    public static Digest root(long count, List<Digest> peaks, Digest tail) {
        Digest.Hasher hasher = Digest.hasher().add(ROOT).add(count);
        peaks.forEach(hasher::add);
        return hasher.add(tail).digest();
    }
}
