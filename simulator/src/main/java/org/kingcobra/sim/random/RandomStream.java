package org.kingcobra.sim.random;

import static com.google.common.base.Preconditions.checkArgument;

import com.google.protobuf.ByteString;
import java.util.List;
import org.apiguardian.api.API;
import org.kingcobra.bft.model.Digest;

/**
 * A reproducible pseudorandom number generator for simulations. Its output depends only on a seed and a name, so using
 * one stream never affects another. It implements SplitMix64 (Steele, Lea and Flood, OOPSLA 2014) itself, because the
 * JDK's generators may change between releases.
 *
 * <p>This class is neither thread-safe nor cryptographically secure.
 */
@API(status = API.Status.STABLE)
public final class RandomStream {
    private static final long LN_2_IN_16_BITS = 45_426;
    private static final long GOLDEN_GAMMA = 0x9E3779B97F4A7C15L;

    private long state;

    private RandomStream(long state) {
        this.state = state;
    }

    /**
     * Creates a stream.
     *
     * @param seed the seed of the simulation run
     * @param name distinguishes the streams that share the seed
     * @return a new stream; equal arguments produce equal sequences of numbers
     */
    public static RandomStream named(long seed, String name) {
        Digest digest = Digest.hasher()
                .add(seed)
                .addSized(ByteString.copyFromUtf8(name))
                .digest();
        return new RandomStream(digest.bytes().asReadOnlyByteBuffer().getLong());
    }

    /**
     * Generates 64 random bits.
     *
     * @return a uniformly distributed number, which may be negative
     */
    public long nextLong() {
        state += GOLDEN_GAMMA;
        long mixed = (state ^ (state >>> 30)) * 0xBF58476D1CE4E5B9L;
        mixed = (mixed ^ (mixed >>> 27)) * 0x94D049BB133111EBL;
        return mixed ^ (mixed >>> 31);
    }

    /**
     * Generates a uniformly distributed integer, with a bias below 2<sup>-32</sup>.
     *
     * @param bound the exclusive upper bound
     * @return a number from 0 to {@code bound - 1}
     * @throws IllegalArgumentException if {@code bound} is less than 1
     */
    public int below(int bound) {
        checkArgument(bound >= 1, "expected a bound of at least 1, got %s", bound);
        return (int) Math.multiplyHigh(nextLong() >>> 1, 2L * bound);
    }

    /**
     * Generates an approximately exponentially distributed integer, for example as a message delay. It uses only
     * integer arithmetic, because floating-point functions may differ between machines.
     *
     * @param mean the approximate mean, in any unit; not negative
     * @return a number from 0 to 64 times the mean
     * @throws ArithmeticException if the mean is so large that the computation overflows
     */
    public long exponential(long mean) {
        long generated = nextLong();
        // The position of the first one bit is the number of halvings.
        int halvings = Long.numberOfLeadingZeros(generated | 1);
        long within = (generated << halvings << 1) >>> 44; // These 20 bits give the position within the halving.
        long doubledLog2 = ((long) halvings << 20) + (1 << 20) - within;
        return Math.multiplyExact(Math.multiplyExact(mean, doubledLog2) >> 16, LN_2_IN_16_BITS) >> 20;
    }

    /**
     * Chooses a random element of a list.
     *
     * @param <T> the type of the elements
     * @param from the candidates
     * @return one of the candidates, each with equal probability
     * @throws IllegalArgumentException if the list is empty
     */
    public <T> T pick(List<T> from) {
        return from.get(below(from.size()));
    }

    /**
     * Chooses a random constant of an enum.
     *
     * @param <E> the enum type
     * @param type the class whose constants are the candidates
     * @return one of the candidates, each with equal probability
     * @throws IllegalArgumentException if the enum has no constants
     */
    public <E extends Enum<E>> E pick(Class<E> type) {
        return pick(List.of(type.getEnumConstants()));
    }
}
