package org.kingcobra.cli.flow;

import java.util.Optional;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import org.kingcobra.mac.Payment;

/**
 * Finds the payments that an input lacks. A ledger numbers its payments consecutively from 1. Only a disaster recovery
 * skips numbers: it continues from its own time, in microseconds since 1970.
 */
final class PaymentGaps {
    /** No ledger reaches this number by counting, and every recovery continues above it. */
    private static final long RECOVERED_MIN = 1_000_000_000_000_000L;

    private final Consumer<String> notes;
    private long last;
    private long lastMicros = RECOVERED_MIN;
    private long gaps;
    private long firstMissing;
    private String lastMissing = "";

    PaymentGaps(Consumer<String> notes) {
        this.notes = notes;
    }

    /** Adds the input's next payment. */
    void add(PaymentRow.Trace payment) {
        long number = payment.number();
        if (number > last + 1) {
            if (followsARecovery(payment)) {
                notes.accept("a recovery lies before payment " + number
                        + ", so the numbers cannot show whether payments are missing at that point");
            } else {
                firstMissing = gaps++ == 0 ? last + 1 : firstMissing;
                lastMissing = (number - 1) + ", all made by " + payment.date();
            }
        }
        last = number;
        lastMicros =
                Math.max(RECOVERED_MIN, TimeUnit.SECONDS.toMicros(payment.date().getEpochSecond()));
    }

    /** Counting never overtakes the clock. A ledger that was empty at its recovery begins with a mint. */
    private boolean followsARecovery(PaymentRow.Trace payment) {
        return last <= lastMicros
                && lastMicros < payment.number()
                && (last > 0 || payment.kind() == Payment.Kind.MINTED);
    }

    Optional<String> warning() {
        return gaps == 0
                ? Optional.empty()
                : Optional.of("the input lacks " + (gaps == 1 ? "the" : gaps + " ranges of the") + " payments "
                        + firstMissing + " to " + lastMissing
                        + ". Totals omit them, and their coins can appear as gaps in trails."
                        + " Old payments leave a ledger's state: read the group's whole history with --history");
    }
}
