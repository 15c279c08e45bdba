package org.kingcobra.fusion;

import java.util.Arrays;

/**
 * Finds the smallest values of an array in ascending order, in place and without allocation. Faulty
 * sensors can supply adversarial input, so the running time is bounded in the worst case too.
 */
final class PartialSort {
    /** Up to this many wanted values, keeping them sorted while reading is faster than partitioning. */
    static final int INSERTION_MAX = 24;

    private PartialSort() {}

    /** Moves the {@code wanted} smallest of the first {@code size} values to the front, ascending. */
    static void sortSmallest(long[] values, int size, int wanted) {
        select(values, size, wanted);
        Arrays.sort(values, 0, wanted);
    }

    /** Inserts into the ascending values before {@code slot}, and overwrites that slot. */
    static void insert(long[] ascending, int slot, long value) {
        int to = slot;
        while (to > 0 && ascending[to - 1] > value) {
            ascending[to] = ascending[to - 1];
            to--;
        }
        ascending[to] = value;
    }

    /**
     * Moves the {@code wanted} smallest of the first {@code size} values to the front; the largest of them ends at
     * {@code wanted - 1}. Quickselect with three-way partition (Dijkstra) and median of three (Hoare); after
     * 2 log2(size) rounds the JDK's O(n log n) sort takes over (introselect, Musser 1997).
     */
    static void select(long[] values, int size, int wanted) {
        select(values, size, wanted - 1, 2 * (Integer.SIZE - Integer.numberOfLeadingZeros(size)));
    }

    static void select(long[] values, int size, int target, int partitionsMax) {
        int from = 0;
        int to = size;
        int partitions = 0;
        while (to - from > 1) {
            if (partitions++ == partitionsMax) {
                Arrays.sort(values, from, to);
                return;
            }
            long pivot = medianOfThree(values[from], values[(from + to) >>> 1], values[to - 1]);
            int below = from;
            int above = to;
            int at = from;
            while (at < above) {
                long value = values[at];
                if (value < pivot) {
                    values[at++] = values[below];
                    values[below++] = value;
                } else if (value > pivot) {
                    values[at] = values[--above];
                    values[above] = value;
                } else {
                    at++;
                }
            }
            if (target < below) {
                to = below;
            } else if (target >= above) {
                from = above;
            } else {
                return;
            }
        }
    }

    private static long medianOfThree(long a, long b, long c) {
        return Math.max(Math.min(a, b), Math.min(Math.max(a, b), c));
    }
}
