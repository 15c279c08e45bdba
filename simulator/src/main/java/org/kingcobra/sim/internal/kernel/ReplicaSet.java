package org.kingcobra.sim.internal.kernel;

/** A set of replica ids, with one bit for each. It is large enough for the largest group. */
public record ReplicaSet(long low, long high) {
    public static final ReplicaSet NONE = new ReplicaSet(0, 0);
    public static final ReplicaSet ALL = new ReplicaSet(-1, -1);

    /** The number of ids that a set can hold. */
    public static final int REPLICAS_MAX = 2 * Long.SIZE;

    public boolean has(int replicaId) {
        long half = replicaId < Long.SIZE ? low : high;
        return (half >>> replicaId & 1) == 1;
    }

    public ReplicaSet with(int replicaId) {
        return has(replicaId) ? this : flipped(replicaId);
    }

    public ReplicaSet without(int replicaId) {
        return has(replicaId) ? flipped(replicaId) : this;
    }

    /** A shift counts modulo the size of a half. */
    private ReplicaSet flipped(int replicaId) {
        long bit = 1L << replicaId;
        return replicaId < Long.SIZE ? new ReplicaSet(low ^ bit, high) : new ReplicaSet(low, high ^ bit);
    }

    public ReplicaSet or(ReplicaSet other) {
        return new ReplicaSet(low | other.low, high | other.high);
    }

    public boolean isWithin(ReplicaSet other) {
        return (low & ~other.low) == 0 && (high & ~other.high) == 0;
    }

    public int size() {
        return Long.bitCount(low) + Long.bitCount(high);
    }
}
