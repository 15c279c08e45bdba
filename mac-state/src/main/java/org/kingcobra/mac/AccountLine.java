package org.kingcobra.mac;

import java.time.Instant;

/**
 * The stored form of a line of an account's statement. It lies in its payment, and leaves with it.
 *
 * @param previous the account's line before it
 * @param balance the account's total after the payment
 */
record AccountLine(Position previous, long balance) {
    /** One line of this many is indexed. A reader reaches the others from the next such line. */
    private static final int LINES_PER_MARK = 16;

    /** A line's number within its statement, and the number and time of its payment. */
    record Position(long line, long payment, Instant time) {
        static final Position START = new Position(0, 0, Instant.EPOCH);

        boolean precedes(long afterPayment, Instant from) {
            return line == 0 || payment <= afterPayment || time.isBefore(from);
        }

        boolean isMarked() {
            return line % LINES_PER_MARK == 0;
        }
    }

    Position positionIn(Payment payment) {
        return new Position(previous.line + 1, payment.number(), payment.time());
    }
}
