package org.kingcobra.bft.internal.storage.state;

import com.google.protobuf.ByteString;
import java.util.zip.CRC32C;
import org.jspecify.annotations.Nullable;

/**
 * A running checksum of the writes to all collections of one {@link Journal}, in their order.
 *
 * <p>A changed handler may give the same answer as before, and store another value. A replica therefore logs this checksum,
 * and compares it when it replays its log. The checksum detects accidents, not attacks, and never leaves the replica.
 *
 * <p>A collection reports each write after {@link Journal#record}, so that undoing the write also restores the checksum.
 */
public final class WriteChecksum {
    /** Any odd multiplier loses no information. This one is 2^64 divided by the golden ratio. */
    private static final long MULTIPLIER = 0x9e3779b97f4a7c15L;

    private final CRC32C crc = new CRC32C();

    /** The journal restores it when it undoes a write. */
    long value;

    WriteChecksum() {}

    /** The checksum of a sequence of numbers, after one more number. */
    public static long extend(long checksum, long number) {
        return Long.rotateLeft((checksum + number + 1) * MULTIPLIER, Integer.SIZE);
    }

    /** Adds a number, such as the hash of a collection's name, an index or a value. */
    public WriteChecksum add(long number) {
        value = extend(value, number);
        return this;
    }

    /** Adds an encoded key or value. */
    public WriteChecksum add(byte[] bytes) {
        crc.reset();
        crc.update(bytes);
        return add((long) bytes.length << Integer.SIZE | crc.getValue());
    }

    /** Adds an encoded key or value. Null stands for a removed value. */
    public WriteChecksum add(@Nullable ByteString bytes) {
        return bytes == null ? add(Long.MIN_VALUE) : add(bytes.toByteArray());
    }

    /** For the executor: returns the checksum since the last call, and starts a new one. */
    public long take() {
        long taken = value;
        value = 0;
        return taken;
    }
}
