package org.kingcobra.bench.load.internal;

import java.util.List;
import java.util.OptionalDouble;
import org.kingcobra.bench.load.internal.Tally.Ending;

/**
 * Searches for the highest sustained rate. It doubles the rate until that fails, and then bisects. A failed doubling is repeated once,
 * because a single pause or a JIT compilation must not end the search.
 */
public final class RateSweep {
    public static final int PER_SECOND_MAX = 1_000_000;

    private static final double FIRST_PER_SECOND = 100;
    private static final double RESOLUTION = 1.15;

    private RateSweep() {}

    /** The rate that follows these steps, or empty at the end of the sweep. */
    public static OptionalDouble next(List<RateStep> steps) {
        if (steps.isEmpty()) {
            return OptionalDouble.of(FIRST_PER_SECOND);
        }
        double sustained = steps.stream()
                .filter(RateStep::isSustained)
                .mapToDouble(RateStep::offeredPerSecond)
                .max()
                .orElse(0);
        double[] failed = steps.stream()
                .mapToDouble(RateStep::offeredPerSecond)
                .filter(rate -> rate > sustained)
                .sorted()
                .toArray();
        double rate = switch (failed.length) {
            case 0 -> 2 * sustained;
            case 1 -> failed[0];
            default -> (sustained + failed[0]) / 2;
        };
        boolean isFound = failed.length > 1 && failed[0] <= RESOLUTION * sustained;
        boolean isFutile = steps.size() > 1
                && steps.stream()
                        .skip(steps.size() - 2L)
                        .allMatch(step -> step.tally().count(Ending.OK) == 0);
        return isFound || isFutile || rate < 1 || rate > PER_SECOND_MAX
                ? OptionalDouble.empty()
                : OptionalDouble.of(rate);
    }
}
