package org.kingcobra.bft.testing;

import static com.google.common.base.Preconditions.checkArgument;

import com.google.common.primitives.Doubles;
import com.google.common.primitives.Longs;
import java.util.Properties;
import java.util.SplittableRandom;

/** The consecutive seeds of a test. So a test that begins at a failed seed replays it in its first run. */
record SeedRange(long first, long count) {
    static final String SEED = "kingcobra.sim.seed";
    static final String EFFORT = "kingcobra.sim.effort";

    static SeedRange of(int runs, Properties properties) {
        checkArgument(runs >= 1, "expected at least 1 run, got %s", runs);
        String seed = properties.getProperty(SEED, "1");
        Long first = seed.equals("random") ? Long.valueOf(new SplittableRandom().nextLong()) : Longs.tryParse(seed);
        if (first == null) {
            throw new IllegalArgumentException("expected an integer or 'random' for " + SEED + ", got " + seed);
        }
        String effort = properties.getProperty(EFFORT, "1");
        Double factor = Doubles.tryParse(effort);
        if (factor == null || !Double.isFinite(factor) || factor <= 0) {
            throw new IllegalArgumentException("expected a positive number for " + EFFORT + ", got " + effort);
        }
        return new SeedRange(first, Math.max(1, Math.round(runs * factor)));
    }
}
