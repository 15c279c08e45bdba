package org.kingcobra.sim.internal.kernel;

import com.google.protobuf.ByteString;
import org.kingcobra.sim.random.RandomStream;

/** The smallest damage that a link, a disk or a forger can do. */
public final class BitFlips {
    private BitFlips() {}

    /** A copy with one random bit flipped, unless there are no bytes. */
    public static ByteString flipOne(ByteString bytes, RandomStream random) {
        byte[] changed = bytes.toByteArray();
        if (changed.length > 0) {
            changed[random.below(changed.length)] ^= (byte) (1 << random.below(Byte.SIZE));
        }
        return ByteString.copyFrom(changed);
    }
}
