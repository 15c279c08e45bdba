package org.kingcobra.workload.market;

import java.util.EnumMap;

/** How much has happened in some runs. */
final class ActivityCounts {
    /** What is counted. */
    enum Kind {
        PAYMENTS,
        SLIPS,
        ORDERS,
        READINGS,
        CRASHES,
        /** Cheats that a victim has proven, each time. */
        PROOFS,
        /** Convictions with proof of those who cheat. */
        CONVICTIONS
    }

    private final EnumMap<Kind, Long> counts = new EnumMap<>(Kind.class);

    void count(Kind kind) {
        counts.merge(kind, 1L, Long::sum);
    }

    long of(Kind kind) {
        return counts.getOrDefault(kind, 0L);
    }

    @Override
    public String toString() {
        return counts.toString();
    }
}
