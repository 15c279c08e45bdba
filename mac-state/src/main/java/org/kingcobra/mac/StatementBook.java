package org.kingcobra.mac;

import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;
import org.kingcobra.bft.RefusedException;
import org.kingcobra.bft.Requester;
import org.kingcobra.bft.model.ClientId;
import org.kingcobra.bft.service.Definition;
import org.kingcobra.bft.service.ServiceMap;
import org.kingcobra.mac.LedgerQueries.BalanceAt;
import org.kingcobra.mac.LedgerQueries.Statement;
import org.kingcobra.mac.LedgerQueries.StatementLine;
import org.kingcobra.mac.LedgerQueries.StatementOf;

/**
 * Stores the lines of each account's statement, and answers for past periods.
 *
 * <p>A line leaves with its payment, so a statement can have gaps anywhere. Each line therefore names the line before
 * it, and each account names its newest line. That shows exactly whether an answer lacks a line.
 */
final class StatementBook {
    /** A line's number within its statement, and the number and time of its payment. */
    record Position(long line, long payment, Instant time) {
        static final Position START = new Position(0, 0, Instant.EPOCH);

        boolean precedes(long afterPayment, Instant from) {
            return line == 0 || payment <= afterPayment || time.isBefore(from);
        }
    }

    private record LineKey(ClientId account, long payment) {}

    private record Line(Position previous, long balance) {}

    private final ServiceMap<LineKey, Line> lines;

    StatementBook(Definition service) {
        lines = service.map("lines", LineKey.class, Line.class);
    }

    /** Adds the line of a payment whose coins have moved, and returns the account that ends with it. */
    Account addLine(ClientId key, Account account, Payment payment) {
        lines.put(new LineKey(key, payment.number()), new Line(account.newest(), account.total()));
        return account.at(new Position(account.newest().line + 1, payment.number(), payment.time()));
    }

    void removeLines(Payment payment) {
        payment.accounts().forEach(key -> lines.remove(new LineKey(key, payment.number())));
    }

    Statement statement(StatementOf query, Account account, HopLog hops, Requester reader) {
        Instant from = query.from().orElse(Instant.EPOCH);
        List<StatementLine> page = new ArrayList<>();
        boolean hasGap = false;
        long last = query.after();
        for (var entry : linesAfter(query.account(), Math.max(last, hops.lastNumberBefore(from)))
                .limit(LedgerQueries.PAGE_PAYMENTS)
                .toList()) {
            Line line = entry.getValue();
            hasGap |= !line.previous.precedes(last, from);
            last = entry.getKey().payment;
            page.add(new StatementLine(
                    line.previous.line + 1, hops.require(last).payment().shownTo(reader), line.balance));
        }
        hasGap |= page.size() < LedgerQueries.PAGE_PAYMENTS && !account.newest().precedes(last, from);
        return new Statement(page, account.newest().line, account.total(), hasGap);
    }

    /** The first line from that time on gives the balance before it, provided that no line lies between them. */
    long balanceAt(BalanceAt query, Account account, HopLog hops) {
        if (account.newest().precedes(0, query.time())) {
            return account.total();
        }
        return linesAfter(query.account(), hops.lastNumberBefore(query.time()))
                .findFirst()
                .filter(first -> first.getValue().previous.precedes(0, query.time()))
                .map(first -> first.getValue().balance
                        - hops.require(first.getKey().payment).payment().effectOn(query.account()))
                .orElseThrow(() ->
                        new RefusedException(LedgerStatus.BEYOND_RETENTION, LedgerReason.READ_THE_HISTORY.with()));
    }

    /** The numbers of an account's stored payments, newest first. */
    Stream<Long> numbersBefore(ClientId key, long payment) {
        return lines.withPrefix(key)
                .before(new LineKey(key, payment))
                .reversed()
                .keys()
                .map(LineKey::payment);
    }

    private Stream<Map.Entry<LineKey, Line>> linesAfter(ClientId key, long payment) {
        return lines.withPrefix(key).after(new LineKey(key, payment)).entries();
    }
}
