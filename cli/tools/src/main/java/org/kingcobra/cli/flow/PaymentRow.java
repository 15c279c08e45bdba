package org.kingcobra.cli.flow;

import java.util.Optional;
import org.kingcobra.mac.Payment;

/**
 * One row of any input: a hop, a payment, or the sum of several payments.
 *
 * @param time a hop number, a file's own time, or a row number from 0
 * @param payments how many payments begin in this row; 0 for change, and for the further coins of a payment
 */
record PaymentRow(long time, String payer, String payee, long amount, long payments, Optional<Trace> trace) {
    /**
     * The fields that only a ledger's hops have.
     *
     * @param payment the one that the hop belongs to, if the input is a ledger that keeps it
     */
    record Trace(long batch, long coin, long position, String kind, Optional<Dates> dates, Optional<Payment> payment) {}

    /** The bounds of a hop's agreed time, in seconds since 1970. They are equal for the hops of a kept payment. */
    record Dates(long earliest, long latest) {}
}
