package org.kingcobra.sim.random;

import static com.google.common.base.Preconditions.checkArgument;

import com.google.protobuf.ByteString;
import java.util.List;
import org.apiguardian.api.API;
import org.kingcobra.bft.model.Digest;

/**
 * A stream of random numbers that depends only on its seed and name: SplitMix64 (Steele, Lea, Flood, OOPSLA 2014). A
 * draw from one stream does not shift another. It does not use the JDK's generators, which may change. It is not
 * thread-safe.
 */
@API(status = API.Status.STABLE)
public final class RandomStream {
    private static final long LN_2_IN_16_BITS = 45_426;
    private static final long GOLDEN_GAMMA = 0x9E3779B97F4A7C15L;

    private long state;

    private RandomStream(long state) {
        this.state = state;
    }

    /** The stream of a seed and a name. Equal arguments give equal streams. */
    public static RandomStream named(long seed, String name) {
        Digest digest = Digest.hasher()
                .add(seed)
                .addSized(ByteString.copyFromUtf8(name))
                .digest();
        return new RandomStream(digest.bytes().asReadOnlyByteBuffer().getLong());
    }

    public long nextLong() {
        state += GOLDEN_GAMMA;
        long mixed = (state ^ (state >>> 30)) * 0xBF58476D1CE4E5B9L;
        mixed = (mixed ^ (mixed >>> 27)) * 0x94D049BB133111EBL;
        return mixed ^ (mixed >>> 31);
    }

    /**
     * A uniform number from 0 to {@code bound - 1}, with a bias below 2^-32.
     *
     * @throws IllegalArgumentException if the bound is below 1
     */
    public int below(int bound) {
        checkArgument(bound >= 1, "expected a bound of at least 1, got %s", bound);
        return (int) Math.multiplyHigh(nextLong() >>> 1, 2L * bound);
    }

    /**
     * An exponentially distributed whole number with this mean, at most 64 times as large. It uses no floating point,
     * whose functions may differ between machines. The position of the first one bit gives the number of halvings.
     */
    public long exponential(long mean) {
        long drawn = nextLong();
        int halvings = Long.numberOfLeadingZeros(drawn | 1);
        long within = (drawn << halvings << 1) >>> 44; // These 20 bits give the position within the halving.
        long doubledLog2 = ((long) halvings << 20) + (1 << 20) - within;
        return Math.multiplyExact(Math.multiplyExact(mean, doubledLog2) >> 16, LN_2_IN_16_BITS) >> 20;
    }

    /**
     * A uniformly drawn element.
     *
     * @throws IllegalArgumentException if the list is empty
     */
    public <T> T pick(List<T> from) {
        return from.get(below(from.size()));
    }

    /** A uniformly drawn constant of the enum. */
    public <E extends Enum<E>> E pick(Class<E> type) {
        return pick(List.of(type.getEnumConstants()));
    }
}
