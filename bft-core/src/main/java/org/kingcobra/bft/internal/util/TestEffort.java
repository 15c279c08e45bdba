package org.kingcobra.bft.internal.util;

import com.google.common.primitives.Doubles;
import com.google.common.primitives.Ints;
import com.google.common.primitives.Longs;
import java.util.Properties;
import java.util.SplittableRandom;

/**
 * The seed of a user's random tests, and a factor on their number of runs. System properties set both, so that CI can explore new
 * cases without a change of the tests.
 */
public record TestEffort(long seed, double factor) {
    public static final String SEED = "kingcobra.sim.seed";
    public static final String EFFORT = "kingcobra.sim.effort";

    /**
     * Reads the two properties.
     *
     * @throws IllegalArgumentException if one has an invalid value
     */
    public static TestEffort of(Properties properties, long defaultSeed) {
        String seed = properties.getProperty(SEED, Long.toString(defaultSeed));
        Long parsed = seed.equals("random") ? Long.valueOf(new SplittableRandom().nextLong()) : Longs.tryParse(seed);
        if (parsed == null) {
            throw new IllegalArgumentException("expected an integer or 'random' for " + SEED + ", got " + seed);
        }
        String effort = properties.getProperty(EFFORT, "1");
        Double factor = Doubles.tryParse(effort);
        if (factor == null || !Double.isFinite(factor) || factor <= 0) {
            throw new IllegalArgumentException("expected a positive number for " + EFFORT + ", got " + effort);
        }
        return new TestEffort(parsed, factor);
    }

    /** The number of runs at this effort. It is 0 only if the test asks for none. */
    public int scale(int runs) {
        return runs <= 0 ? 0 : Math.max(1, Ints.saturatedCast(Math.round(runs * factor)));
    }
}
