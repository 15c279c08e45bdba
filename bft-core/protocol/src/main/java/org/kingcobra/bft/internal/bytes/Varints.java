package org.kingcobra.bft.internal.bytes;

/** The varints of Protocol Buffers, for writers that fill an array themselves. */
public final class Varints {
    /** The size of the longest one. */
    public static final int BYTES_MAX = 10;

    private static final int BITS = 7;
    private static final long MASK = 0x7F;

    private Varints() {}

    /** Writes a number, and returns the index after it. */
    public static int put(byte[] into, int start, long number) {
        int at = start;
        long rest = number;
        for (; (rest & ~MASK) != 0; rest >>>= BITS) {
            into[at++] = (byte) (rest | ~MASK);
        }
        into[at] = (byte) rest;
        return at + 1;
    }
}
