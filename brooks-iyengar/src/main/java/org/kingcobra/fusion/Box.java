package org.kingcobra.fusion;

import java.util.List;
import java.util.stream.IntStream;

/**
 * A multidimensional sensor reading: a closed, axis-parallel box with one {@link Interval} per dimension. A box has at
 * least one dimension.
 */
public record Box(List<Interval> axes) {
    /**
     * Checks the values.
     *
     * @throws IllegalArgumentException if there is no axis
     */
    public Box {
        axes = List.copyOf(axes);
        if (axes.isEmpty()) {
            throw new IllegalArgumentException("expected at least one axis");
        }
    }

    public static Box of(Interval... axes) {
        return new Box(List.of(axes));
    }

    /** The number of axes. */
    public int dimensions() {
        return axes.size();
    }

    /** The interval on one axis, counted from 0. */
    public Interval axis(int axis) {
        return axes.get(axis);
    }

    /** Whether {@code other} has the same number of axes, and lies in this box. */
    public boolean contains(Box other) {
        return dimensions() == other.dimensions()
                && IntStream.range(0, dimensions()).allMatch(i -> axis(i).contains(other.axis(i)));
    }
}
