package org.kingcobra.mac;

import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;
import org.kingcobra.bft.RefusedException;
import org.kingcobra.bft.model.ClientId;
import org.kingcobra.bft.service.Definition;
import org.kingcobra.bft.service.MapRange;
import org.kingcobra.bft.service.ServiceMap;
import org.kingcobra.mac.LedgerQueries.Statement;
import org.kingcobra.mac.LedgerQueries.StatementLine;
import org.kingcobra.mac.LedgerQueries.StatementOf;

/**
 * Stores the lines of each account's statement, and answers for past periods.
 *
 * <p>An account's lines are sorted by time, so no query searches the payments of others. A line leaves with its payment. Each line
 * names the line before it, and each account names its newest line. That shows exactly whether an answer lacks a line.
 */
final class StatementBook {
    /** A line's number within its statement, and the number and time of its payment. */
    record Position(long line, long payment, Instant time) {
        static final Position START = new Position(0, 0, Instant.EPOCH);

        boolean precedes(long afterPayment, Instant from) {
            return line == 0 || payment <= afterPayment || time.isBefore(from);
        }
    }

    /** Times never decrease, so this is also the order of the payments' numbers. */
    private record LineKey(ClientId holder, String asset, Instant time, long payment) {
        LineKey(AccountKey account, Instant time, long payment) {
            this(account.holder(), account.asset(), time, payment);
        }
    }

    private record Line(Position previous, long balance) {}

    /** The last line of a period, and the balance after it. */
    record Closing(Position last, long balance) {}

    private final ServiceMap<LineKey, Line> lines;

    StatementBook(Definition service) {
        lines = service.map("lines", LineKey.class, Line.class);
    }

    /** Adds the line of a payment whose coins have moved, and returns the account that ends with it. */
    Account addLine(AccountKey key, Account account, Payment payment) {
        lines.put(new LineKey(key, payment.time(), payment.number()), new Line(account.newest(), account.total()));
        return account.at(new Position(account.newest().line + 1, payment.number(), payment.time()));
    }

    void removeLines(Payment payment) {
        payment.accounts().forEach(key -> lines.remove(new LineKey(key, payment.time(), payment.number())));
    }

    Statement statement(StatementOf query, Account account, HopLog hops, AccountAccess access) {
        AccountKey key = new AccountKey(query.account(), query.assetName());
        Instant from = query.from().orElse(Instant.EPOCH);
        Closing end = query.until()
                .map(until -> closing(key, account, until, hops))
                .orElseGet(() -> new Closing(account.newest(), account.total()));
        List<StatementLine> page = new ArrayList<>();
        boolean hasGap = false;
        long last = query.after();
        for (var entry : after(key, last, hops)
                .from(new LineKey(key, from, 0))
                .upTo(new LineKey(key, end.last.time, end.last.payment))
                .entries()
                .limit(LedgerQueries.PAGE_PAYMENTS)
                .toList()) {
            Line line = entry.getValue();
            hasGap |= !line.previous.precedes(last, from);
            last = entry.getKey().payment;
            page.add(new StatementLine(
                    line.previous.line + 1, access.show(hops.require(last).payment()), line.balance));
        }
        hasGap |= page.size() < LedgerQueries.PAGE_PAYMENTS && !end.last.precedes(last, from);
        return new Statement(page, end.last.line, end.balance, hasGap);
    }

    /** The first line from that time on gives the balance before it, provided that no line lies between them. */
    Closing closing(AccountKey key, Account account, Instant time, HopLog hops) {
        if (account.newest().precedes(0, time)) {
            return new Closing(account.newest(), account.total());
        }
        return linesOf(key)
                .from(new LineKey(key, time, 0))
                .first()
                .filter(first -> first.getValue().previous.precedes(0, time))
                .map(first -> new Closing(
                        first.getValue().previous,
                        first.getValue().balance
                                - hops.require(first.getKey().payment).payment().effectOn(key.holder())))
                .orElseThrow(() ->
                        new RefusedException(LedgerStatus.BEYOND_RETENTION, LedgerReason.READ_THE_HISTORY.with()));
    }

    /** The numbers of an account's stored payments, oldest first. */
    Stream<Long> numbersAfter(AccountKey key, long payment, HopLog hops) {
        return after(key, payment, hops).keys().map(LineKey::payment);
    }

    /** The numbers of an account's stored payments, newest first. */
    Stream<Long> numbersBefore(AccountKey key, long payment, HopLog hops) {
        return keyOf(key, payment, hops).stream()
                .flatMap(end -> linesOf(key).before(end).reversed().keys())
                .map(LineKey::payment);
    }

    private MapRange<LineKey, Line> linesOf(AccountKey key) {
        return lines.withPrefix(key.holder(), key.asset());
    }

    private MapRange<LineKey, Line> after(AccountKey key, long payment, HopLog hops) {
        MapRange<LineKey, Line> all = linesOf(key);
        return keyOf(key, payment, hops).map(all::after).orElse(all);
    }

    /** The place of any number among an account's lines; empty if it precedes all stored payments. */
    private static Optional<LineKey> keyOf(AccountKey key, long payment, HopLog hops) {
        return hops.timeUpTo(payment).map(time -> new LineKey(key, time, payment));
    }
}
