package org.kingcobra.sim.service;

import java.math.BigDecimal;
import java.math.BigInteger;
import java.math.RoundingMode;
import java.util.List;
import java.util.Optional;
import org.kingcobra.sim.random.RandomStream;

/**
 * Generates the boundary values of a field's constraints: a limit, its nearest neighbor on either side, or a value between
 * two limits. Some of these violate the constraints.
 *
 * @param limits at least one, in ascending order
 */
record BoundaryValueGenerator(RandomStream random, List<BigDecimal> limits) {
    private static final int CENT_DIGITS = 2;
    private static final int STEPS_BETWEEN_LIMITS = 1_000;

    /** The length of a text or the size of a container. Limits above {@code max} are ignored. */
    int size(int max) {
        List<BigDecimal> reachable = limits.stream()
                .filter(limit -> limit.compareTo(BigDecimal.valueOf(max)) <= 0)
                .toList();
        return reachable.isEmpty()
                ? 0
                : Math.max(
                        0,
                        new BoundaryValueGenerator(random, reachable).decimal(0).intValue());
    }

    /** Empty if the chosen number does not fit the type. */
    Optional<Object> number(Class<?> type) {
        boolean hasFraction = type == BigDecimal.class || type == Double.class || type == Float.class;
        int finest = limits.stream().mapToInt(BigDecimal::scale).max().orElseThrow();
        BigDecimal number = decimal(hasFraction ? (finest > 0 ? finest : CENT_DIGITS) : 0);
        BigInteger whole = number.toBigInteger();
        return Optional.ofNullable(
                switch (type.getSimpleName()) {
                    case "BigDecimal" -> number;
                    case "BigInteger" -> whole;
                    case "Double" -> (Object) number.doubleValue();
                    case "Float" -> (Object) number.floatValue();
                    case "Long" -> whole.bitLength() < Long.SIZE ? (Object) whole.longValue() : null;
                    case "Integer" -> whole.bitLength() < Integer.SIZE ? (Object) whole.intValue() : null;
                    case "Short" -> whole.bitLength() < Short.SIZE ? (Object) whole.shortValue() : null;
                    case "Byte" -> whole.bitLength() < Byte.SIZE ? (Object) whole.byteValue() : null;
                    default -> null;
                });
    }

    private BigDecimal decimal(int scale) {
        BigDecimal limit = random.pick(limits);
        BigDecimal offset = random.below(4) == 0
                ? random.pick(limits)
                        .subtract(limit)
                        .multiply(BigDecimal.valueOf(random.below(STEPS_BETWEEN_LIMITS)))
                        .divide(BigDecimal.valueOf(STEPS_BETWEEN_LIMITS), scale, RoundingMode.HALF_EVEN)
                : BigDecimal.valueOf(random.pick(List.of(0, 0, 1, -1)), scale);
        return offset.signum() == 0 && limit.scale() >= 0 && limit.scale() <= scale
                ? limit
                : limit.add(offset).setScale(scale, RoundingMode.HALF_EVEN);
    }
}
