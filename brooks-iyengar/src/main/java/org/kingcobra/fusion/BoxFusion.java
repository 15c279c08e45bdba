package org.kingcobra.fusion;

import java.util.ArrayList;
import java.util.Arrays;
import java.util.Comparator;
import java.util.List;
import java.util.function.ObjIntConsumer;
import java.util.function.ToLongFunction;
import java.util.stream.LongStream;
import org.kingcobra.fusion.BoxFusion.BoxResult.Fused;
import org.kingcobra.fusion.BoxFusion.BoxResult.NoQuorum;
import org.kingcobra.fusion.BoxFusion.BoxResult.Tightness;
import org.kingcobra.fusion.BoxFusion.BoxResult.TooFewReadings;

/**
 * Extends sensor fusion to multidimensional readings, such as positions.
 *
 * <p>Each of N sensors reports a {@link Box}, and at most tau sensors may be faulty. A point can be the true value (it
 * <i>qualifies</i>) if at least N - tau boxes contain it. A sensor that reports no box counts as one of the tau faults.
 */
public final class BoxFusion {
    private BoxFusion() {}

    /**
     * Computes the smallest box around all qualifying points of the plane, in O(N log N).
     *
     * @throws IllegalArgumentException unless each box has two axes, and there is at most one box for each sensor
     */
    public static BoxResult fusePlane(FusionParameters parameters, List<Box> present) {
        requireShape(parameters, present, 2);
        if (present.size() < parameters.needed()) {
            return new TooFewReadings(present.size(), parameters.needed());
        }
        Extent horizontal = extent(present, 0, parameters.needed());
        if (horizontal.maxOverlap < parameters.needed()) {
            return noQuorum(parameters, present.size(), horizontal.maxOverlap);
        }
        Extent vertical = extent(present, 1, parameters.needed());
        SelfCheck.check(
                horizontal.maxOverlap == vertical.maxOverlap,
                "the sweeps disagree on the overlap: %s and %s",
                horizontal.maxOverlap,
                vertical.maxOverlap);
        Box bounds = Box.of(horizontal.interval(), vertical.interval());
        return new Fused(bounds, Tightness.EXACT, horizontal.maxOverlap, present.size());
    }

    /**
     * Computes the product of the bounds of each axis, for any number of axes. It contains every qualifying point. It
     * may be larger than needed, and may exist although no point qualifies, which {@link Tightness#OUTER_BOUND}
     * indicates.
     *
     * @throws IllegalArgumentException if the boxes differ in their number of axes, or there are more boxes than
     *     sensors
     */
    public static BoxResult outerBound(FusionParameters parameters, List<Box> present) {
        int dimensions = present.isEmpty() ? 1 : present.getFirst().dimensions();
        requireShape(parameters, present, dimensions);
        if (present.size() < parameters.needed()) {
            return new TooFewReadings(present.size(), parameters.needed());
        }
        List<Interval> axes = new ArrayList<>();
        int overlapLimit = present.size();
        for (int axis = 0; axis < dimensions; axis++) {
            FusionWorkspace scratch = fuseAxis(parameters, present, axis);
            overlapLimit = Math.min(overlapLimit, scratch.maxOverlap());
            if (overlapLimit < parameters.needed()) {
                return noQuorum(parameters, present.size(), overlapLimit);
            }
            axes.add(new Interval(scratch.boundLo(), scratch.boundHi()));
        }
        Tightness tightness = dimensions == 1 ? Tightness.EXACT : Tightness.OUTER_BOUND;
        return new Fused(new Box(axes), tightness, overlapLimit, present.size());
    }

    private static FusionWorkspace fuseAxis(FusionParameters parameters, List<Box> present, int axis) {
        long[] lows = present.stream().mapToLong(box -> box.axis(axis).lo()).toArray();
        long[] highs = present.stream().mapToLong(box -> box.axis(axis).hi()).toArray();
        FusionWorkspace scratch = new FusionWorkspace(parameters.sensors());
        scratch.fuse(parameters, lows, highs, lows.length, Estimator.BOUNDS_MIDPOINT);
        return scratch;
    }

    private static NoQuorum noQuorum(FusionParameters parameters, int present, int maxOverlap) {
        return new NoQuorum(maxOverlap, parameters.needed(), present, parameters.sensors() - maxOverlap);
    }

    private static void requireShape(FusionParameters parameters, List<Box> present, int dimensions) {
        if (present.size() > parameters.sensors()) {
            throw new IllegalArgumentException(
                    "expected at most " + parameters.sensors() + " boxes, got " + present.size());
        }
        for (Box box : present) {
            if (box.dimensions() != dimensions) {
                throw new IllegalArgumentException("expected boxes of " + dimensions + " axes, got " + box);
            }
        }
    }

    /**
     * Sweeps a line along {@code axis}, while a tree counts how often each coordinate of the line is covered. The
     * overlap never rises between two endpoints, so only endpoints need to be checked.
     */
    private static Extent extent(List<Box> boxes, int axis, int needed) {
        int across = 1 - axis;
        long[] coordinates = boxes.stream()
                .map(box -> box.axis(across))
                .flatMapToLong(side -> LongStream.of(side.lo(), side.hi()))
                .sorted()
                .distinct()
                .toArray();
        CoverTree tree = new CoverTree(coordinates.length);
        ObjIntConsumer<Interval> cover = (side, amount) -> tree.add(
                Arrays.binarySearch(coordinates, side.lo()), Arrays.binarySearch(coordinates, side.hi()), amount);
        List<Box> starting = sortedBy(boxes, box -> box.axis(axis).lo());
        List<Box> ending = sortedBy(boxes, box -> box.axis(axis).hi());
        Extent extent = new Extent();
        int started = 0;
        int ended = 0;
        while (ended < boxes.size()) {
            long end = ending.get(ended).axis(axis).hi();
            boolean starts =
                    started < boxes.size() && starting.get(started).axis(axis).lo() <= end;
            if (starts) {
                cover.accept(starting.get(started).axis(across), 1);
                extent.see(starting.get(started).axis(axis).lo(), tree.maximum(), needed);
                started++;
            } else {
                extent.see(end, tree.maximum(), needed);
                cover.accept(ending.get(ended).axis(across), -1);
                ended++;
            }
        }
        return extent;
    }

    private static List<Box> sortedBy(List<Box> boxes, ToLongFunction<Box> key) {
        return boxes.stream().sorted(Comparator.comparingLong(key)).toList();
    }

    /** The range of one axis in which points qualify, and the largest overlap so far. */
    private static final class Extent {
        private int maxOverlap;
        private long lo;
        private long hi;
        private boolean isEmpty = true;

        void see(long x, int overlap, int needed) {
            maxOverlap = Math.max(maxOverlap, overlap);
            if (overlap >= needed) {
                lo = isEmpty ? x : lo;
                hi = x;
                isEmpty = false;
            }
        }

        Interval interval() {
            return new Interval(lo, hi);
        }
    }

    /** The result of fusing boxes. The outcomes are tested in the order of their declaration. */
    public sealed interface BoxResult {
        /** How the bounds relate to the qualifying points. */
        enum Tightness {
            /** The smallest box around all qualifying points. */
            EXACT,
            /**
             * A box that contains every qualifying point, possibly larger than needed. It may exist although no point
             * qualifies.
             */
            OUTER_BOUND
        }

        /** There are fewer boxes than a qualifying point needs. */
        record TooFewReadings(int present, int needed) implements BoxResult {}

        /** No point lies in enough boxes: at least {@code minFaulty} sensors, more than tau, are faulty or missing. */
        record NoQuorum(int maxOverlap, int needed, int present, int minFaulty) implements BoxResult {}

        /** The boxes were fused. {@code maxOverlap} is exact if the bounds are, and otherwise an upper limit. */
        record Fused(Box bounds, Tightness tightness, int maxOverlap, int present) implements BoxResult {}
    }
}
