package org.kingcobra.workload.ledger;

import static org.kingcobra.workload.ledger.LedgerStep.check;
import static org.kingcobra.workload.ledger.LedgerStep.expect;

import java.time.Instant;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.stream.Stream;
import org.kingcobra.bft.CoreStatus;
import org.kingcobra.bft.internal.execution.untyped.NamedRequest;
import org.kingcobra.bft.model.ClientId;
import org.kingcobra.mac.LedgerEvents.Posted;
import org.kingcobra.mac.LedgerEvents.Received;
import org.kingcobra.mac.LedgerEvents.Sent;
import org.kingcobra.mac.LedgerQueries;
import org.kingcobra.mac.LedgerQueries.Balance;
import org.kingcobra.mac.LedgerQueries.BalanceAt;
import org.kingcobra.mac.LedgerQueries.BalancesOf;
import org.kingcobra.mac.LedgerQueries.PaymentOf;
import org.kingcobra.mac.LedgerQueries.PaymentPage;
import org.kingcobra.mac.LedgerQueries.RecentPayments;
import org.kingcobra.mac.LedgerQueries.Statement;
import org.kingcobra.mac.LedgerQueries.StatementLine;
import org.kingcobra.mac.LedgerQueries.StatementOf;
import org.kingcobra.mac.LedgerStatus;
import org.kingcobra.mac.Money;
import org.kingcobra.mac.Payment;
import org.kingcobra.mac.Payment.Kind;
import org.kingcobra.mac.Supply;

/** The books as an accountant keeps them: amounts and statement lines. They know nothing of coins. */
final class ModelAccounts {
    private static final Balance NOTHING = new Balance(0, 0);

    final Map<ClientId, Balance> balances = new TreeMap<>();
    /** All payments except splits and merges, including those that the ledger has forgotten. */
    final TreeMap<Long, Payment> payments = new TreeMap<>();
    /** The keys whose money the current operation has moved. */
    final Set<ClientId> touched = new TreeSet<>();
    /** The events that the ledger has published, and that no rule has explained yet. */
    final ArrayDeque<Posted> announced = new ArrayDeque<>();
    /** One event for each line of a statement, oldest first. */
    final List<Posted> events = new ArrayList<>();

    private final LedgerSetup setup;
    private final ModelRetention retention;
    private final Map<ClientId, List<StatementLine>> lines = new TreeMap<>();
    private long minted;
    private long retired;

    ModelAccounts(LedgerSetup setup, ModelRetention retention) {
        this.retention = retention;
        this.setup = setup;
    }

    Balance balance(ClientId key) {
        return balances.getOrDefault(key, NOTHING);
    }

    private long total(ClientId key) {
        return balance(key).value() + balance(key).escrowed();
    }

    Supply supply() {
        long escrowed = balances.values().stream().mapToLong(Balance::escrowed).sum();
        return new Supply(setup.configuration().supplyCap(), minted, minted - retired - escrowed, escrowed, retired);
    }

    /** The balance alone decides whether a payer can pay. */
    void requireFunds(ClientId payer, long amount, LedgerStep step) {
        step.require(amount > 0 || (amount == 0 && step.isOfService), LedgerStatus.AMOUNT_NOT_POSITIVE);
        step.require(amount <= balance(payer).value(), LedgerStatus.INSUFFICIENT_FUNDS);
    }

    /** A debt to an existing account is always paid. */
    void requireCreditor(ClientId payee, long amount, LedgerStep step) {
        if (amount > 0 && !balances.containsKey(payee)) {
            step.requireKnown(payee);
        }
    }

    void open(ClientId payee) {
        balances.putIfAbsent(payee, NOTHING);
    }

    /** Locks an amount, or unlocks it if it is negative. */
    void lock(ClientId key, long amount) {
        add(key, -amount, amount);
    }

    private void add(ClientId key, long free, long escrowed) {
        if (free != 0) {
            balances.put(
                    key, new Balance(balance(key).value() + free, balance(key).escrowed() + escrowed));
            touched.add(key);
        }
    }

    /** Books a payment at the group's agreed time, even in a late timer. Only its number is the ledger's choice. */
    Payment pay(Kind kind, ClientId from, Money.Pay pay, LedgerStep step) {
        step.accept();
        ClientId to = pay.to();
        long amount = pay.amount();
        long number = amount == 0 || announced.isEmpty()
                ? 0
                : announced.element().payment().number();
        Payment payment = new Payment(
                number,
                step.ledger.now(),
                from,
                to,
                amount,
                Optional.of(pay.reference().orElse("")),
                kind);
        if (amount == 0) {
            return payment;
        }
        expect(
                "the payment",
                Optional.of(payment),
                Optional.ofNullable(announced.peek()).map(Posted::payment));
        check(payments.ceilingKey(number) == null, "the number of %s does not ascend", payment);
        if (kind == Kind.MINTED) {
            minted += amount;
        } else {
            add(from, -amount, 0);
        }
        if (kind == Kind.RETIRED) {
            retired += amount;
        } else {
            add(to, amount, 0);
        }
        accountsOf(payment).forEach(key -> addLine(key, payment));
        payments.put(number, payment);
        retention.kept.put(number, payment);
        return payment;
    }

    /** The accounts whose statements show a payment, with the payer first. */
    static List<ClientId> accountsOf(Payment payment) {
        return switch (payment.kind()) {
            case CHANGED -> List.of();
            case MINTED -> List.of(payment.to());
            case RETIRED -> List.of(payment.from());
            case SENT, PAID ->
                Stream.of(payment.from(), payment.to()).distinct().toList();
        };
    }

    private void addLine(ClientId key, Payment payment) {
        long line = linesOf(key).size() + 1L;
        linesOf(key).add(new StatementLine(line, payment, total(key)));
        Posted event = payment.kind() != Kind.RETIRED && key.equals(payment.to())
                ? new Received(payment, line, total(key))
                : new Sent(payment, line, total(key));
        expect("the event of a line", Optional.of(event), Optional.ofNullable(announced.poll()));
        events.add(event);
    }

    static String topicOf(Posted event) {
        return NamedRequest.topic(event.getClass(), event.account().toHex());
    }

    Payment retire(ClientId holder, long amount, LedgerStep step) {
        return pay(Kind.RETIRED, holder, new Money.Pay(setup.configuration().mint(), amount), step);
    }

    List<StatementLine> linesOf(ClientId key) {
        return lines.computeIfAbsent(key, any -> new ArrayList<>());
    }

    List<Balance> balancesOf(BalancesOf query, LedgerStep step) {
        query.participants().forEach(step::requireVisible);
        return query.participants().stream().map(this::balance).toList();
    }

    Statement statement(StatementOf query, LedgerStep step) {
        step.requireVisible(query.account());
        query.from().ifPresent(step::requireReached);
        List<StatementLine> period = query.until()
                .map(until -> linesBefore(query.account(), until, step))
                .orElse(linesOf(query.account()));
        List<StatementLine> page = new ArrayList<>();
        boolean hasGap = false;
        for (StatementLine line : period) {
            Payment payment = line.payment();
            boolean belongs = payment.number() > query.after()
                    && !payment.time().isBefore(query.from().orElse(Instant.MIN))
                    && page.size() < LedgerQueries.PAGE_PAYMENTS;
            hasGap |= belongs && !retention.keeps(payment);
            if (belongs && retention.keeps(payment)) {
                page.add(new StatementLine(line.line(), step.reader.view(payment), line.balance()));
            }
        }
        return new Statement(page, period.size(), balanceAfter(period), hasGap);
    }

    long balanceAt(BalanceAt query, LedgerStep step) {
        step.requireVisible(query.account());
        return balanceAfter(linesBefore(query.account(), query.time(), step));
    }

    /** The ledger can close a period once its end has come, and while it keeps all later lines. */
    private List<StatementLine> linesBefore(ClientId account, Instant end, LedgerStep step) {
        step.requireReached(end);
        List<StatementLine> all = linesOf(account);
        int count = (int)
                all.stream().filter(line -> line.payment().time().isBefore(end)).count();
        step.require(count == all.size() || retention.keeps(all.get(count).payment()), LedgerStatus.BEYOND_RETENTION);
        return all.subList(0, count);
    }

    private static long balanceAfter(List<StatementLine> period) {
        return period.isEmpty() ? 0 : period.get(period.size() - 1).balance();
    }

    Payment payment(PaymentOf query, LedgerStep step) {
        Payment payment = step.requirePresent(retention.kept.get(query.number()), LedgerStatus.PAYMENT_UNKNOWN);
        step.require(step.reader.sees(payment), CoreStatus.NOT_A_READER);
        return step.reader.view(payment);
    }

    PaymentPage recent(RecentPayments query, LedgerStep step) {
        query.account().ifPresent(step::requireVisible);
        List<Payment> page = retention.kept.descendingMap().values().stream()
                .filter(payment -> query.before() == 0 || payment.number() < query.before())
                .filter(payment ->
                        query.account().map(accountsOf(payment)::contains).orElseGet(() -> step.reader.lists(payment)))
                .limit(LedgerQueries.PAGE_PAYMENTS)
                .map(step.reader::view)
                .toList();
        return new PaymentPage(page, lastIfFull(page).map(Payment::number));
    }

    /** A page is full of entries that its reader may see, so nobody pages through the data of others. */
    static <T> Optional<T> lastIfFull(List<T> page) {
        return page.stream().skip(LedgerQueries.PAGE_PAYMENTS - 1).findFirst();
    }
}
