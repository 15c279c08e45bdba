package org.kingcobra.mac.internal.ledger;

import com.google.protobuf.ByteString;
import java.util.Arrays;

/** Packs numbers into one value of a map, seven bits to a byte. */
public final class Varints {
    private static final int BYTES_MAX = 10;

    private Varints() {}

    public static ByteString pack(long[] numbers) {
        byte[] bytes = new byte[BYTES_MAX * numbers.length];
        int at = 0;
        for (long number : numbers) {
            long rest = number;
            for (; rest >>> 7 != 0; rest >>>= 7) {
                bytes[at++] = (byte) (rest | 0x80);
            }
            bytes[at++] = (byte) rest;
        }
        return ByteString.copyFrom(bytes, 0, at);
    }

    public static long[] unpack(ByteString packed) {
        long[] numbers = new long[packed.size()];
        int count = 0;
        int shift = 0;
        for (byte next : packed.toByteArray()) {
            numbers[count] |= (next & 0x7FL) << shift;
            shift = next < 0 ? shift + 7 : 0;
            count += next < 0 ? 0 : 1;
        }
        return Arrays.copyOf(numbers, count);
    }
}
