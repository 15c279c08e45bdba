package org.kingcobra.workload.ledger;

import static org.kingcobra.workload.ledger.LedgerStep.check;
import static org.kingcobra.workload.ledger.LedgerStep.expect;

import com.google.common.collect.Maps;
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
import org.kingcobra.bft.internal.request.NamedRequest;
import org.kingcobra.bft.model.ClientId;
import org.kingcobra.bft.model.ClientKey;
import org.kingcobra.mac.Asset;
import org.kingcobra.mac.LedgerEvents.AssetReceived;
import org.kingcobra.mac.LedgerEvents.AssetSent;
import org.kingcobra.mac.LedgerEvents.Posted;
import org.kingcobra.mac.LedgerEvents.PostedInAnyAsset;
import org.kingcobra.mac.LedgerEvents.Received;
import org.kingcobra.mac.LedgerEvents.Sent;
import org.kingcobra.mac.LedgerQueries;
import org.kingcobra.mac.LedgerQueries.AssetBalance;
import org.kingcobra.mac.LedgerQueries.AssetsOf;
import org.kingcobra.mac.LedgerQueries.Balance;
import org.kingcobra.mac.LedgerQueries.BalanceAt;
import org.kingcobra.mac.LedgerQueries.BalancesOf;
import org.kingcobra.mac.LedgerQueries.FreezesOf;
import org.kingcobra.mac.LedgerQueries.FrozenAccount;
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

    /** They do not show a freeze. */
    final Map<ModelAccount, Balance> balances = new TreeMap<>();
    /** The issuer or service that has frozen each frozen account. */
    final Map<ModelAccount, ClientId> freezers = new TreeMap<>();
    /** All payments except splits and merges, including those that the ledger has forgotten. */
    final TreeMap<Long, Payment> payments = new TreeMap<>();
    /** The accounts whose money the current operation has moved. */
    final Set<ModelAccount> touched = new TreeSet<>();
    /** The events that the ledger has published, and that no rule has explained yet. */
    final ArrayDeque<PostedInAnyAsset> announced = new ArrayDeque<>();
    /** One event for each line of a statement, oldest first. */
    final List<PostedInAnyAsset> events = new ArrayList<>();

    private final ModelAssets assets;
    private final ModelRetention retention;
    private final Map<ModelAccount, List<StatementLine>> lines = new TreeMap<>();
    private final Map<String, Long> minted = new TreeMap<>();
    private final Map<String, Long> retired = new TreeMap<>();

    ModelAccounts(ModelAssets assets, ModelRetention retention) {
        this.assets = assets;
        this.retention = retention;
    }

    Balance balance(ModelAccount key) {
        Balance amounts = balances.getOrDefault(key, NOTHING);
        return new Balance(amounts.value(), amounts.escrowed(), freezers.containsKey(key));
    }

    private long total(ModelAccount key) {
        return balance(key).value() + balance(key).escrowed();
    }

    /** A cap that was lowered takes no money away. */
    Supply supply(Asset asset) {
        long made = minted.getOrDefault(asset.name(), 0L);
        long gone = retired.getOrDefault(asset.name(), 0L);
        long escrowed = Maps.filterKeys(balances, key -> key.asset().equals(asset.name())).values().stream()
                .mapToLong(Balance::escrowed)
                .sum();
        return new Supply(Math.max(asset.cap(), made - gone), made, made - gone - escrowed, escrowed, gone);
    }

    /** The balance alone decides whether a payer can pay. */
    void requireFunds(ModelAccount payer, long amount, LedgerStep step) {
        step.require(amount > 0 || (amount == 0 && step.isOfService), LedgerStatus.AMOUNT_NOT_POSITIVE);
        step.require(amount <= balance(payer).value(), LedgerStatus.INSUFFICIENT_FUNDS);
    }

    /**
     * The two rules for blocked accounts. The free value of a revoked client never falls, and that of a frozen account
     * only at the request of the one that froze it.
     *
     * @param fall the amount by which the whole request lowers the free value
     * @param taker the issuer or service that takes the money by its own right
     */
    void requireUnblocked(ModelAccount key, long fall, Optional<ClientId> taker, LedgerStep step) {
        if (fall > 0) {
            step.require(!step.ledger.isRevoked(key.holder()), LedgerStatus.PAYER_REVOKED);
            step.require(
                    !freezers.containsKey(key) || taker.equals(Optional.of(freezers.get(key))),
                    LedgerStatus.ACCOUNT_FROZEN);
        }
    }

    /** A debt to the holder of an account is always paid. */
    void requireCreditor(ClientId payee, long amount, LedgerStep step) {
        if (amount > 0
                && balances.keySet().stream().noneMatch(key -> key.holder().equals(payee))) {
            step.requireKnown(payee);
        }
    }

    void open(ModelAccount key) {
        balances.putIfAbsent(key, NOTHING);
    }

    /** Locks an amount, or unlocks it if it is negative. */
    void lock(ModelAccount key, long amount) {
        add(key, -amount, amount);
    }

    private void add(ModelAccount key, long free, long escrowed) {
        if (free != 0) {
            balances.put(
                    key, new Balance(balance(key).value() + free, balance(key).escrowed() + escrowed));
            touched.add(key);
        }
    }

    /** Books a payment at the group's agreed time, even in a late timer. Only its number is the ledger's choice. */
    Payment pay(Kind kind, ModelAccount from, Money.Pay pay, LedgerStep step) {
        step.accept();
        ClientId to = pay.to();
        long amount = pay.amount();
        long number = amount == 0 || announced.isEmpty()
                ? 0
                : announced.element().payment().number();
        Payment payment = new Payment(
                number,
                step.ledger.now(),
                from.holder(),
                to,
                amount,
                Optional.of(pay.reference().orElse("")),
                kind,
                from.asset());
        if (amount == 0) {
            return payment;
        }
        expect(
                "the payment",
                Optional.of(payment),
                Optional.ofNullable(announced.peek()).map(PostedInAnyAsset::payment));
        check(payments.ceilingKey(number) == null, "the number of %s does not ascend", payment);
        if (kind == Kind.MINTED) {
            // A total that would overflow forgets the retired value.
            if (amount > Long.MAX_VALUE - minted.getOrDefault(from.asset(), 0L)) {
                minted.merge(from.asset(), -retired.getOrDefault(from.asset(), 0L), Long::sum);
                retired.remove(from.asset());
            }
            minted.merge(from.asset(), amount, Long::sum);
        } else {
            add(from, -amount, 0);
        }
        if (kind == Kind.RETIRED) {
            retired.merge(from.asset(), amount, Long::sum);
        } else {
            add(from.of(to), amount, 0);
        }
        accountsOf(payment).forEach(key -> addLine(from.of(key), payment));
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

    private void addLine(ModelAccount key, Payment payment) {
        long line = linesOf(key).size() + 1L;
        linesOf(key).add(new StatementLine(line, payment, total(key)));
        boolean isReceived = payment.kind() != Kind.RETIRED && key.holder().equals(payment.to());
        PostedInAnyAsset event;
        if (key.asset().equals(Asset.FIRST)) {
            event = isReceived ? new Received(payment, line, total(key)) : new Sent(payment, line, total(key));
        } else {
            event = isReceived
                    ? new AssetReceived(payment, line, total(key))
                    : new AssetSent(payment, line, total(key));
        }
        expect("the event of a line", Optional.of(event), Optional.ofNullable(announced.poll()));
        events.add(event);
    }

    static String topicOf(PostedInAnyAsset event) {
        return NamedRequest.topic(
                event.getClass(),
                Posted.subject(event.account(), event.payment().asset()));
    }

    Payment retire(ModelAccount holder, long amount, LedgerStep step) {
        requireUnblocked(holder, amount, Optional.empty(), step);
        step.accept();
        return pay(
                Kind.RETIRED,
                holder,
                new Money.Pay(assets.require(holder.asset(), step).issuer(), amount),
                step);
    }

    List<StatementLine> linesOf(ModelAccount key) {
        return lines.computeIfAbsent(key, any -> new ArrayList<>());
    }

    List<Balance> balancesOf(BalancesOf query, LedgerStep step) {
        return query.participants().stream()
                .map(holder -> balance(step.requireVisible(step.account(holder, query))))
                .toList();
    }

    /** An issuer does not learn which other assets a holder has. */
    List<AssetBalance> assetsOf(AssetsOf query, LedgerStep step) {
        step.require(step.reader.seesInFull(query.holder()), CoreStatus.NOT_A_READER);
        return balances.keySet().stream()
                .filter(key -> key.holder().equals(query.holder())
                        && key.asset().compareTo(query.after().orElse("")) > 0)
                .limit(LedgerQueries.PAGE_PAYMENTS)
                .map(key -> new AssetBalance(assets.require(key.asset(), step), balance(key)))
                .toList();
    }

    Statement statement(StatementOf query, LedgerStep step) {
        ModelAccount account = step.requireVisible(step.account(query.account(), query));
        query.from().ifPresent(step::requireReached);
        List<StatementLine> period =
                query.until().map(until -> linesBefore(account, until, step)).orElse(linesOf(account));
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
        ModelAccount account = step.requireVisible(step.account(query.account(), query));
        return balanceAfter(linesBefore(account, query.time(), step));
    }

    /** The ledger can close a period once its end has come, and while it keeps all later lines. */
    private List<StatementLine> linesBefore(ModelAccount account, Instant end, LedgerStep step) {
        step.requireReached(end);
        List<StatementLine> all = linesOf(account);
        int count = (int)
                all.stream().filter(line -> line.payment().time().isBefore(end)).count();
        step.require(count == all.size() || retention.keeps(all.get(count).payment()), LedgerStatus.BEYOND_RETENTION);
        return all.subList(0, count);
    }

    private static long balanceAfter(List<StatementLine> period) {
        return period.isEmpty() ? 0 : period.getLast().balance();
    }

    Payment payment(PaymentOf query, LedgerStep step) {
        Payment payment = step.requirePresent(retention.kept.get(query.number()), LedgerStatus.PAYMENT_UNKNOWN);
        step.require(step.reader.sees(payment), CoreStatus.NOT_A_READER);
        step.requireSelected(query, payment.asset());
        return step.reader.view(payment);
    }

    List<FrozenAccount> freezes(FreezesOf query, LedgerStep step) {
        String asset = assets.requireAuditor(query, step);
        Optional<ClientId> after = query.after().map(ClientKey::asId);
        return freezers.entrySet().stream()
                .filter(entry -> entry.getKey().asset().equals(asset))
                .map(entry -> new FrozenAccount(entry.getKey().holder(), entry.getValue()))
                .filter(frozen -> after.isEmpty() || frozen.holder().compareTo(after.get()) > 0)
                .limit(LedgerQueries.PAGE_PAYMENTS)
                .toList();
    }

    PaymentPage recent(RecentPayments query, LedgerStep step) {
        String asset = step.asset(query);
        query.account().ifPresent(holder -> step.requireVisible(new ModelAccount(holder, asset)));
        List<Payment> page = retention.kept.descendingMap().values().stream()
                .filter(payment -> query.before() == 0 || payment.number() < query.before())
                .filter(payment -> payment.asset().equals(asset)
                        && query.account()
                                .map(accountsOf(payment)::contains)
                                .orElseGet(() -> step.reader.lists(payment)))
                .limit(LedgerQueries.PAGE_PAYMENTS)
                .toList();
        return new PaymentPage(
                page.stream().map(step.reader::view).toList(), lastIfFull(page).map(Payment::number));
    }

    /** A page is full of entries that its reader may see, so no customer or party pages through the data of others. */
    static <T> Optional<T> lastIfFull(List<T> page) {
        return page.stream().skip(LedgerQueries.PAGE_PAYMENTS - 1).findFirst();
    }
}
