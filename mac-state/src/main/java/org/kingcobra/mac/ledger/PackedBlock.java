package org.kingcobra.mac.ledger;

import java.lang.invoke.MethodHandles;
import java.lang.invoke.VarHandle;
import java.nio.ByteOrder;

/**
 * The form in which a block of records is kept, hashed and sent. Neighbouring hops share most of their bytes, and these
 * are stored once: a coalesced transfer takes about 16 bytes instead of 32.
 *
 * <p>A block is the number of its records (1 byte), then four columns, one for each word of a record. A column is:
 * <ul>
 *   <li>its shape (1 byte): 16 times the low bytes that all words share, plus the width of the bytes that differ;
 *   <li>the first word (8 bytes);
 *   <li>for each record, those bytes of its word XOR the first word.
 * </ul>
 *
 * <p>Numbers are little-endian, and widths are as small as possible, so equal records have equal bytes.
 */
final class PackedBlock {
    static final int WORDS = 4;

    private static final int HEADER_BYTES = 1 + Long.BYTES;
    private static final VarHandle LONG = MethodHandles.byteArrayViewVarHandle(long[].class, ByteOrder.LITTLE_ENDIAN);

    private PackedBlock() {}

    /** The room that {@link #pack} needs. */
    static int bytesMax(int records) {
        return 1 + WORDS * (HEADER_BYTES + records * Long.BYTES);
    }

    /** Packs the records that start at a word, and returns where the block ends. */
    static int pack(long[] words, int firstWord, int records, byte[] to, int start) {
        to[start] = (byte) records;
        int at = start + 1;
        for (int column = 0; column < WORDS; column++) {
            at = packColumn(words, firstWord + column, records, to, at);
        }
        return at;
    }

    private static int packColumn(long[] words, int from, int records, byte[] to, int start) {
        long first = words[from];
        long differing = 0;
        for (int i = 1; i < records; i++) {
            differing |= words[from + i * WORDS] ^ first;
        }
        int shared = differing == 0 ? 0 : Long.numberOfTrailingZeros(differing) / Byte.SIZE;
        int width = Long.BYTES - Long.numberOfLeadingZeros(differing) / Byte.SIZE - shared;
        to[start] = (byte) (shared << 4 | width);
        LONG.set(to, start + 1, first);
        int at = start + HEADER_BYTES;
        for (int i = 0; width > 0 && i < records; i++) {
            LONG.set(to, at, (words[from + i * WORDS] ^ first) >>> (shared * Byte.SIZE));
            at += width;
        }
        return at;
    }

    static int records(byte[] bytes, int start) {
        return bytes[start];
    }

    /** Where the block ends; -1 if the bytes from its start are no block of at most so many records. */
    static int end(byte[] bytes, int start, int recordsMax) {
        int records = records(bytes, start);
        int at = start + 1;
        for (int column = 0; column < WORDS; column++) {
            if (records < 1 || records > recordsMax || at >= bytes.length || width(bytes, at) > Long.BYTES) {
                return -1;
            }
            at += HEADER_BYTES + records * width(bytes, at);
        }
        return at <= bytes.length ? at : -1;
    }

    /** One word of one record of the block. */
    static long word(byte[] bytes, int start, int index, int word) {
        int at = start + 1;
        for (int column = 0; column < word; column++) {
            at += HEADER_BYTES + records(bytes, start) * width(bytes, at);
        }
        int width = width(bytes, at);
        long first = (long) LONG.get(bytes, at + 1);
        // the 8 bytes that end with the record's own lie within the column
        long own = (long) LONG.get(bytes, at + 1 + (index + 1) * width) >>> (Long.SIZE - width * Byte.SIZE);
        return width == 0 ? first : first ^ (own << ((bytes[at] >> 4) * Byte.SIZE));
    }

    private static int width(byte[] bytes, int column) {
        return bytes[column] & 0xF;
    }
}
