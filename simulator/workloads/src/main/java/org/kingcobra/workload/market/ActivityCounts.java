package org.kingcobra.workload.market;

import com.google.common.collect.EnumMultiset;
import com.google.common.collect.Multiset;
import java.util.EnumMap;
import org.kingcobra.court.Verdict;

/** Counts the events of interest in some runs. */
final class ActivityCounts {
    /** The counted events. */
    enum Kind {
        PAYMENTS,
        SLIPS,
        ORDERS,
        READINGS,
        CRASHES,
        /** Pages of a topic that have skipped a message of another type. */
        FILTERED_PAGES,
        /** Fetches that have asked for a message after its retention. */
        EXPIRED_MESSAGES,
        /** Claims of several items. */
        CLAIMED_BATCHES,
        ACKNOWLEDGMENTS,
        /** Dead letters that were requeued or discarded. */
        DEAD_LETTERS,
        /** Items that the shipped worker has passed to its handler. */
        HANDLED_ITEMS,
        /** Commands that name an earlier delivery of an item that their key holds again. */
        LATE_COMMANDS,
        ANSWERED_JOBS,
        /** Answers to jobs that had no effect, because their delivery had ended. */
        LATE_ANSWERS,
        /** Messages that the shipped subscriber has passed to its handler. */
        HANDLED_MESSAGES,
        /** Requests that were refused for a missing right. */
        DENIALS,
        /** Requests that only a grant has allowed. */
        GRANTED_USES,
        /** Retries after a crash whose first attempt had already run. */
        RETRIES,
        /** Retries after the outcome of their id has expired. */
        LATE_RETRIES,
        /** Each proof of fraud that a victim has submitted. */
        PROOFS,
        /** Convictions of cheats by proof. */
        CONVICTIONS,
        /** Convictions by the sequential test. */
        ALARMS,
        APPEALS,
        /** Batches after which a case has waited for its redrawn panel. */
        WAITS,
        /** Verdicts that the handler of a service has got. */
        SERVICE_VERDICTS,
        /** Cases whose money trail lacks no hop. */
        TRAILS,
        /** Cases whose money trail ends at a hop that has left the ledger. */
        MISSING_HOPS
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

    /** The outcomes of cases. */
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
