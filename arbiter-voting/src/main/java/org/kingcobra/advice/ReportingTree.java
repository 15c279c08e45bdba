package org.kingcobra.advice;

import static com.google.common.base.Preconditions.checkArgument;

import java.util.Arrays;
import java.util.Comparator;
import java.util.List;
import java.util.NavigableSet;
import java.util.TreeSet;
import java.util.function.Predicate;
import java.util.function.ToIntFunction;
import java.util.stream.IntStream;

/**
 * The reporting tree is a ranked list of members, read as a tree with eight children for each parent. A parent hears of its children's
 * alarms and verdicts, and has no power over them. The arithmetic is exact, so replicated code may use it.
 */
public final class ReportingTree {
    /** The most children of one parent. */
    public static final int FAN_OUT = 8;

    /** The parent of the root. */
    public static final int NO_PARENT = -1;

    /** A tenth of the scale of {@link Qos}, which keeps the noise of the averages from moving members. */
    public static final int DEFAULT_MARGIN_MILLIONTHS = 100_000;

    /** More than any difference of two ints plus any margin. */
    private static final long SUSPENSION_PENALTY = 1L << 34;

    private ReportingTree() {}

    /**
     * The position of the parent, or {@link #NO_PARENT} for position 0.
     *
     * @throws IllegalArgumentException for a negative position
     */
    public static int parent(int position) {
        checkArgument(position >= 0, "expected a position of at least 0, got %s", position);
        return Math.floorDiv(position - 1, FAN_OUT);
    }

    /**
     * The list after one reorganization, in O(n log n). From the top, each position swaps with the best member after it, if that member is
     * better by more than the margin. Of equal members, the one that was ranked higher is the better.
     *
     * <p>Afterwards suspended members come last. Within each of the two parts, no member beats an earlier one by more than the margin.
     * A list with these properties stays as it is. Each function is called once for each member.
     *
     * @param ranked the root first; it is not changed
     * @throws IllegalArgumentException for a negative margin
     */
    public static <T> List<T> reorganized(
            List<T> ranked, ToIntFunction<T> qosMillionths, Predicate<T> suspended, int marginMillionths) {
        checkArgument(marginMillionths >= 0, "expected a margin of at least 0, got %s", marginMillionths);
        List<T> members = List.copyOf(ranked);
        // A suspended member sinks by swaps. Cutting it out would shift all later members, and give most of them a new
        // parent.
        long[] worth = members.stream()
                .mapToLong(
                        member -> qosMillionths.applyAsInt(member) - (suspended.test(member) ? SUSPENSION_PENALTY : 0))
                .toArray();
        int[] memberAt = IntStream.range(0, worth.length).toArray();
        int[] positionOf = memberAt.clone();
        NavigableSet<Integer> unplaced = new TreeSet<>(
                Comparator.<Integer>comparingLong(member -> -worth[member]).thenComparingInt(member -> member));
        Arrays.stream(memberAt).forEach(unplaced::add);
        for (int position = 0; position < worth.length; position++) {
            int holder = memberAt[position];
            int best = unplaced.first();
            if (worth[best] - worth[holder] > marginMillionths) {
                memberAt[positionOf[best]] = holder;
                positionOf[holder] = positionOf[best];
                memberAt[position] = best;
            }
            unplaced.remove(memberAt[position]);
        }
        return Arrays.stream(memberAt).mapToObj(members::get).toList();
    }
}
