package org.kingcobra.bft.model;

import static com.google.common.base.Preconditions.checkArgument;

/**
 * The number of replicas, and the fault bound and quorums that follow from it. No other class computes these.
 *
 * @param n the number of voting replicas
 */
public record GroupSize(int n) {
    /** The largest group that is supported. */
    public static final int MAX_REPLICAS = 100;

    /**
     * Checks the size.
     *
     * @throws IllegalArgumentException unless n is from 1 to {@link #MAX_REPLICAS}
     */
    public GroupSize {
        checkArgument(n >= 1 && n <= MAX_REPLICAS, "expected 1 to %s replicas, got %s", MAX_REPLICAS, n);
    }

    /**
     * The smallest group that tolerates {@code f} faulty replicas: n = 3f+1.
     *
     * @throws IllegalArgumentException if f is negative, or the group would exceed {@link #MAX_REPLICAS}
     */
    public static GroupSize tolerating(int f) {
        checkArgument(f >= 0, "expected a fault bound of at least 0, got %s", f);
        return new GroupSize(Math.addExact(Math.multiplyExact(3, f), 1));
    }

    /** The most replicas that may be faulty: the largest f with n &gt;= 3f+1. */
    public int f() {
        return (n - 1) / 3;
    }

    /** The size of a quorum. Any two quorums share a correct replica. It equals 2f+1 only if n = 3f+1. */
    public int quorum() {
        return (n + f()) / 2 + 1;
    }

    /** f+1, the smallest number of replicas that always includes a correct one. */
    public int oneCorrect() {
        return f() + 1;
    }

    /** n-f, the number of replicas that answer although f are silent. */
    public int responsive() {
        return n - f();
    }
}
