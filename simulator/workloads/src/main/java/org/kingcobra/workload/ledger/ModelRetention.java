package org.kingcobra.workload.ledger;

import static org.kingcobra.workload.ledger.LedgerStep.check;

import java.time.Duration;
import java.time.Instant;
import java.util.TreeMap;
import org.kingcobra.mac.Payment;

/** The payments that the ledger must have. Each stays for the whole retention, and leaves soon after it. */
final class ModelRetention {
    private static final Duration REMOVAL_DELAY_MAX = Duration.ofSeconds(1);

    /** They include splits and merges. */
    final TreeMap<Long, Payment> kept = new TreeMap<>();

    private Duration period;

    ModelRetention(LedgerSetup setup) {
        period = setup.configuration().retention();
    }

    boolean keeps(Payment payment) {
        return kept.containsKey(payment.number());
    }

    /** The core has its own model of how a setting changes. */
    void followSetting(LedgerView ledger) {
        period = ledger.retention();
    }

    /** The oldest payments leave first. The queries show whether a later one is missing. */
    void followRemovals(long oldestKept, Instant now) {
        kept.headMap(oldestKept)
                .values()
                .forEach(gone -> check(
                        gone.time().plus(period).isBefore(now),
                        "at %s the ledger has forgotten %s, although the retention is %s",
                        now,
                        gone,
                        period));
        kept.headMap(oldestKept).clear();
    }

    /** Call this after a clock reading that has run all due timers. */
    void checkNoneIsOverdue(Instant now) {
        kept.values().stream()
                .findFirst()
                .ifPresent(oldest -> check(
                        oldest.time().plus(period).plus(REMOVAL_DELAY_MAX).isAfter(now),
                        "at %s the ledger still has %s, although the retention is %s",
                        now,
                        oldest,
                        period));
    }
}
