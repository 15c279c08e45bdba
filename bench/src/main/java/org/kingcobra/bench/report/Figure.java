package org.kingcobra.bench.report;

import java.util.OptionalDouble;

/**
 * A single measured number, and its target if it has one.
 *
 * @param isUpperBound whether the target is the most that is allowed, rather than the least
 */
public record Figure(String name, double value, String unit, OptionalDouble target, boolean isUpperBound) {
    public static Figure of(String name, double value, String unit) {
        return new Figure(name, value, unit, OptionalDouble.empty(), false);
    }

    public Figure atLeast(double least) {
        return new Figure(name, value, unit, OptionalDouble.of(least), false);
    }

    public Figure atMost(double most) {
        return new Figure(name, value, unit, OptionalDouble.of(most), true);
    }

    public boolean isMet() {
        return target.stream().allMatch(bound -> isUpperBound ? value <= bound : value >= bound);
    }
}
