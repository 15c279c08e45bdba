package org.kingcobra.workload.market;

import com.google.common.collect.EnumMultiset;
import com.google.common.collect.Multiset;
import java.util.EnumMap;
import org.kingcobra.court.Verdict;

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
        CONVICTIONS,
        /** Convictions by the sequential test. */
        ALARMS,
        APPEALS
    }

    private final EnumMap<Kind, Long> counts = new EnumMap<>(Kind.class);
    private final Multiset<Verdict.Outcome> outcomes = EnumMultiset.create(Verdict.Outcome.class);

    void count(Kind kind) {
        counts.merge(kind, 1L, Long::sum);
    }

    void decided(Verdict.Decision decision) {
        outcomes.add(decision.outcome());
        if (decision.panels().size() > 1) {
            count(Kind.APPEALS);
        }
    }

    /** How the cases have ended. */
    Multiset<Verdict.Outcome> outcomes() {
        return outcomes;
    }

    long of(Kind kind) {
        return counts.getOrDefault(kind, 0L);
    }

    @Override
    public String toString() {
        return counts + " " + outcomes;
    }
}
