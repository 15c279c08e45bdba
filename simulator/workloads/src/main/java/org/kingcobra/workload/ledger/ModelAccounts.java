package org.kingcobra.workload.ledger;

import static org.kingcobra.workload.ledger.LedgerStep.check;
import static org.kingcobra.workload.ledger.LedgerStep.expect;

import com.google.common.collect.Lists;
import java.time.Instant;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import org.kingcobra.bft.CoreStatus;
import org.kingcobra.bft.Request;
import org.kingcobra.bft.model.ClientId;
import org.kingcobra.mac.LedgerQueries;
import org.kingcobra.mac.LedgerQueries.Balance;
import org.kingcobra.mac.LedgerQueries.BalanceAt;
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
    /** The keys whose quotas the current operation has used. */
    final Set<ClientId> senders = new TreeSet<>();
    /** The payments that events have announced, and that no rule has made yet. */
    final ArrayDeque<Payment> announced = new ArrayDeque<>();

    private final LedgerSetup setup;
    private final Map<ClientId, List<StatementLine>> lines = new TreeMap<>();
    private final Map<ClientId, ArrayDeque<Payment>> keptBySender = new TreeMap<>();
    private final Set<Long> kept = new TreeSet<>();
    private long minted;
    private long retired;

    ModelAccounts(LedgerSetup setup) {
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

    void requireAccount(ClientId payee, LedgerStep step) {
        if (!balances.containsKey(payee)) {
            step.takesStorage(setup);
        }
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
        return pay(kind, from, pay, kind == Kind.SENT ? from : step.client, step);
    }

    Payment pay(Kind kind, ClientId from, Money.Pay pay, ClientId sender, LedgerStep step) {
        step.accept();
        ClientId to = pay.to();
        long amount = pay.amount();
        long number =
                amount == 0 || announced.isEmpty() ? 0 : announced.element().number();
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
        expect("the payment", Optional.of(payment), Optional.ofNullable(announced.poll()));
        check(payments.ceilingKey(number) == null, "the number of %s does not ascend", payment);
        Set<ClientId> parties = new TreeSet<>();
        if (kind == Kind.MINTED) {
            minted += amount;
        } else {
            add(from, -amount, 0);
            parties.add(from);
        }
        if (kind == Kind.RETIRED) {
            retired += amount;
        } else {
            add(to, amount, 0);
            parties.add(to);
        }
        parties.forEach(key -> linesOf(key).add(new StatementLine(linesOf(key).size() + 1L, payment, total(key))));
        payments.put(number, payment);
        kept.add(number);
        senders.add(sender);
        keptBySender.computeIfAbsent(sender, key -> new ArrayDeque<>()).add(payment);
        return payment;
    }

    /** No event announces retired money, so the answer stands in. */
    Payment retire(ClientId holder, long amount, Request<Payment> request, LedgerStep step) {
        if (amount != 0) {
            announced.add(step.answer(request));
        }
        return pay(Kind.RETIRED, holder, new Money.Pay(setup.configuration().mint(), amount), step);
    }

    List<StatementLine> linesOf(ClientId key) {
        return lines.computeIfAbsent(key, any -> new ArrayList<>());
    }

    boolean isKept(Payment payment) {
        return kept.contains(payment.number());
    }

    boolean isExpired(Payment payment, LedgerView ledger) {
        return payment.time().plus(setup.configuration().retention()).isBefore(ledger.now());
    }

    /** A payment may leave after the retention, or to make room for its own sender. The oldest leave first. */
    void followRemovals(LedgerView ledger) {
        keptBySender.forEach((sender, own) -> {
            while (!own.isEmpty() && !ledger.keeps(own.element().number())) {
                Payment gone = own.remove();
                kept.remove(gone.number());
                check(
                        isExpired(gone, ledger) || (setup.hasSmallStorage() && senders.contains(sender)),
                        "the ledger has forgotten %s, although its sender needed no room",
                        gone);
            }
        });
    }

    boolean isVisible(ClientId account, LedgerStep step) {
        return step.isOfService
                || step.client.equals(account)
                || step.client.equals(setup.configuration().mint());
    }

    void requireVisible(ClientId account, LedgerStep step) {
        step.require(isVisible(account, step), CoreStatus.NOT_A_READER);
    }

    Statement statement(StatementOf query, LedgerStep step) {
        requireVisible(query.account(), step);
        List<StatementLine> page = new ArrayList<>();
        boolean hasGap = false;
        for (StatementLine line : linesOf(query.account())) {
            Payment payment = line.payment();
            boolean belongs = payment.number() > query.after()
                    && !payment.time().isBefore(query.from().orElse(Instant.MIN))
                    && page.size() < LedgerQueries.PAGE_PAYMENTS;
            hasGap |= belongs && !isKept(payment);
            if (belongs && isKept(payment)) {
                page.add(new StatementLine(line.line(), shownTo(step.client, payment), line.balance()));
            }
        }
        return new Statement(page, linesOf(query.account()).size(), total(query.account()), hasGap);
    }

    long balanceAt(BalanceAt query, LedgerStep step) {
        requireVisible(query.account(), step);
        long balance = 0;
        for (StatementLine line : linesOf(query.account())) {
            if (!line.payment().time().isBefore(query.time())) {
                step.require(isKept(line.payment()), LedgerStatus.BEYOND_RETENTION);
                break;
            }
            balance = line.balance();
        }
        return balance;
    }

    PaymentPage recent(RecentPayments query, LedgerStep step) {
        requireVisible(query.account().orElseThrow(), step);
        List<Payment> page = Lists.reverse(linesOf(query.account().orElseThrow())).stream()
                .map(line -> shownTo(step.client, line.payment()))
                .filter(payment -> isKept(payment) && (query.before() == 0 || payment.number() < query.before()))
                .limit(LedgerQueries.PAGE_PAYMENTS)
                .toList();
        return new PaymentPage(
                page,
                page.stream()
                        .skip(LedgerQueries.PAGE_PAYMENTS - 1)
                        .map(Payment::number)
                        .findFirst());
    }

    static Payment shownTo(ClientId reader, Payment payment) {
        Optional<String> reference =
                payment.reference().filter(any -> reader.equals(payment.from()) || reader.equals(payment.to()));
        return new Payment(
                payment.number(),
                payment.time(),
                payment.from(),
                payment.to(),
                payment.amount(),
                reference,
                payment.kind());
    }
}
