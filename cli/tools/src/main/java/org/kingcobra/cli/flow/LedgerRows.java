package org.kingcobra.cli.flow;

import com.google.common.collect.Iterators;
import com.google.common.collect.PeekingIterator;
import java.time.Instant;
import java.util.Iterator;
import java.util.Optional;
import java.util.function.Function;
import org.kingcobra.bft.model.ClientId;
import org.kingcobra.mac.HopReader.CoinMove;
import org.kingcobra.mac.Payment;
import org.kingcobra.mac.ledger.HopKind;

/**
 * Joins a ledger's hops with its payments, both oldest first. The ledger keeps all hops, but only payments have a time.
 * A transfer of named coins has no payment, and old payments are forgotten. Such a hop lies between the times of the payments around it.
 */
final class LedgerRows {
    private final PeekingIterator<Payment> payments;
    private final Instant end;
    private final Function<ClientId, String> name;
    private Instant earliest = Instant.EPOCH;
    private Optional<CoinMove> lastUnmatched = Optional.empty();

    /** @param end a time that no hop follows */
    LedgerRows(Iterator<Payment> payments, Instant end, Function<ClientId, String> name) {
        this.payments = Iterators.peekingIterator(payments);
        this.end = end;
        this.name = name;
    }

    /** The row of the next hop. */
    PaymentRow next(CoinMove move) {
        Optional<Payment> upcoming = payments.hasNext() ? Optional.ofNullable(payments.peek()) : Optional.empty();
        Optional<Payment> own = upcoming.filter(payment -> payment.firstHop() <= move.hop());
        if (own.isPresent() && move.hop() == own.get().firstHop() + own.get().coins() - 1) {
            payments.next();
        }
        earliest = own.map(Payment::time).orElse(earliest);
        boolean isFirst = own.isPresent() ? own.get().firstHop() == move.hop() : beginsAPayment(move);
        lastUnmatched = own.isPresent() ? Optional.empty() : Optional.of(move);
        PaymentRow.Dates dates = new PaymentRow.Dates(
                earliest.getEpochSecond(),
                upcoming.map(Payment::time).orElse(end).getEpochSecond());
        PaymentRow.Trace trace = new PaymentRow.Trace(
                move.sequence(),
                move.coin().serial(),
                move.position(),
                move.kind().name(),
                Optional.of(dates),
                own);
        return new PaymentRow(
                move.hop(),
                name.apply(move.payer()),
                name.apply(move.payee()),
                move.value(),
                isFirst ? 1 : 0,
                Optional.of(trace));
    }

    /** Whether such a hop only exchanges a holder's own coins. */
    static boolean isChange(HopKind kind) {
        return kind == HopKind.EXCHANGED || kind == HopKind.CHANGED;
    }

    /** Each transfer of a named coin counts. The hops of a forgotten payment follow each other in one batch. */
    private boolean beginsAPayment(CoinMove move) {
        boolean continues = lastUnmatched
                .filter(last -> last.sequence() == move.sequence()
                        && last.kind() == move.kind()
                        && last.payer().equals(move.payer())
                        && last.payee().equals(move.payee()))
                .isPresent();
        return move.kind() == HopKind.TRANSFERRED || !(continues || isChange(move.kind()));
    }
}
