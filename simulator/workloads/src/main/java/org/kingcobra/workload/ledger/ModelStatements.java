package org.kingcobra.workload.ledger;

import static java.util.Objects.requireNonNull;
import static org.kingcobra.bft.RefusedException.unless;

import com.google.common.collect.ImmutableSet;
import com.google.common.collect.Lists;
import java.time.Instant;
import java.time.temporal.ChronoUnit;
import java.util.Collection;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.Optional;
import java.util.TreeMap;
import java.util.stream.Stream;
import org.kingcobra.bft.model.ClientId;
import org.kingcobra.mac.LedgerEvents.Received;
import org.kingcobra.mac.LedgerQueries;
import org.kingcobra.mac.LedgerQueries.PaymentOf;
import org.kingcobra.mac.LedgerQueries.RecentPayments;
import org.kingcobra.mac.LedgerQueries.Statement;
import org.kingcobra.mac.LedgerQueries.StatementLine;
import org.kingcobra.mac.LedgerQueries.StatementOf;
import org.kingcobra.mac.LedgerStatus;
import org.kingcobra.mac.Payment;
import org.kingcobra.mac.ledger.HopKind;

/** The expected payments and statements. A full book forgets the oldest payment of the largest class of the busiest account. */
final class ModelStatements {
    private record AmountClass(String account, int digits) {}

    private record Booked(Payment payment, AmountClass amountClass, Map<ClientId, StatementLine> lines) {}

    private final ModelCoins coins;
    private final NavigableMap<Long, Booked> book = new TreeMap<>();
    private final Map<ClientId, Long> lineCounts = new TreeMap<>();

    /** In the order of their first use, which decides between equals. */
    private final List<AmountClass> classes = Lists.newArrayList(new AmountClass(KeyHolders.NO_PARTY, 1));

    ModelStatements(ModelCoins coins) {
        this.coins = coins;
    }

    long lastNumber() {
        return book.isEmpty() ? 0 : book.lastKey();
    }

    /** Books the payment that the newest hops have made. */
    Payment add(ClientId payer, int hopCount, String reference, LedgerStep step) {
        step.check(hopCount > 0, "moves no coin");
        List<ModelCoins.Movement> hops = coins.hops.subList(coins.hops.size() - hopCount, coins.hops.size());
        ModelCoins.Movement first = hops.get(0);
        long amount = coins.value(Lists.transform(hops, ModelCoins.Movement::serial));
        Payment payment = new Payment(
                lastNumber() + 1,
                now(),
                payer,
                first.receiver(),
                amount,
                Optional.of(reference),
                first.number(),
                hopCount,
                first.kind() == HopKind.MINTED);
        Map<ClientId, StatementLine> lines = new TreeMap<>();
        for (ClientId key : ImmutableSet.of(payment.to(), first.kind() == HopKind.MINTED ? payment.to() : payer)) {
            long line = lineCounts.getOrDefault(key, 0L) + 1;
            coins.journal.put(lineCounts, key, line);
            lines.put(key, new StatementLine(line, payment, coins.stake(key)));
        }
        if (book.size() >= coins.setup.storageBytes() / 4_096) {
            forgetOne();
        }
        AmountClass own = new AmountClass(
                coins.keys.accountOf(step.client()), Long.toString(amount).length());
        if (!classes.contains(own)) {
            coins.journal.add(classes, own);
        }
        coins.journal.put(book, payment.number(), new Booked(payment, own, lines));
        coins.journal.add(coins.events, new Received(payment));
        return payment;
    }

    Instant now() {
        return Instant.EPOCH.plus(coins.nowMicros(), ChronoUnit.MICROS);
    }

    private void forgetOne() {
        List<AmountClass> used = book.values().stream().map(Booked::amountClass).toList();
        String account =
                mostFrequent(classes.stream().map(AmountClass::account), Lists.transform(used, AmountClass::account));
        AmountClass largest =
                mostFrequent(classes.stream().filter(each -> each.account().equals(account)), used);
        coins.journal.remove(book, List.copyOf(book.keySet()).get(used.indexOf(largest)));
    }

    /** The first of the candidates that occur most often. */
    private static <T> T mostFrequent(Stream<T> candidates, Collection<T> among) {
        return candidates
                .distinct()
                .reduce((best, next) ->
                        Collections.frequency(among, next) > Collections.frequency(among, best) ? next : best)
                .orElseThrow();
    }

    Payment find(PaymentOf query, LedgerStep step) {
        unless(book.containsKey(query.number()), LedgerStatus.PAYMENT_UNKNOWN);
        return shown(requireNonNull(book.get(query.number())).payment(), step.client());
    }

    Statement statement(StatementOf query, LedgerStep step) {
        return new Statement(
                book.tailMap(query.after(), false).values().stream()
                        .flatMap(booked -> Stream.ofNullable(booked.lines().get(query.account())))
                        .limit(LedgerQueries.PAGE_PAYMENTS)
                        .map(line ->
                                new StatementLine(line.line(), shown(line.payment(), step.client()), line.balance()))
                        .toList(),
                lineCounts.getOrDefault(query.account(), 0L),
                coins.stake(query.account()));
    }

    List<Payment> recent(RecentPayments query, LedgerStep step) {
        return book.descendingMap().values().stream()
                .filter(booked -> query.before() == 0 || booked.payment().number() < query.before())
                .filter(booked ->
                        query.account().map(booked.lines()::containsKey).orElse(true))
                .limit(LedgerQueries.PAGE_PAYMENTS)
                .map(booked -> shown(booked.payment(), step.client()))
                .toList();
    }

    private static Payment shown(Payment whole, ClientId reader) {
        Optional<String> reference =
                whole.reference().filter(any -> reader.equals(whole.from()) || reader.equals(whole.to()));
        return new Payment(
                whole.number(),
                whole.time(),
                whole.from(),
                whole.to(),
                whole.amount(),
                reference,
                whole.firstHop(),
                whole.coins(),
                whole.minted());
    }
}
