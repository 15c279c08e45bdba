package org.kingcobra.cli.flow;

import static java.util.Objects.requireNonNull;

import com.google.common.collect.Maps;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.TreeMap;
import java.util.function.Consumer;
import java.util.function.IntUnaryOperator;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.kingcobra.bft.Client;
import org.kingcobra.bft.Identities;
import org.kingcobra.bft.ReplicaGroup;
import org.kingcobra.bft.Replicas;
import org.kingcobra.bft.model.ClientId;
import org.kingcobra.mac.Ledger;
import org.kingcobra.mac.LedgerCommands.MintAmount;
import org.kingcobra.mac.LedgerConfiguration;
import org.kingcobra.mac.MacClient;
import org.kingcobra.mac.Money;
import org.kingcobra.mac.economy.price.PriceSeries;

/**
 * A small town on a real group of four. A bank funds firms, firms pay wages and suppliers, and households shop. Two
 * dealers trade in a circle, and the two largest taxpayers pay a third of their tax. Equal seeds give equal payments.
 */
final class SampleEconomy {
    static final String MINT = "Mint";
    static final String TAX_OFFICE = "Tax office";
    static final int TAX_PERCENT = 10;

    private static final int MONTHS = 8;
    private static final String BANK = "Town bank";
    private static final List<String> GOODS = List.of("bread", "clothes", "fuel");
    private static final List<String> SHOPS = List.of("Shop: bakery", "Shop: tailor", "Shop: fuel");
    private static final List<String> WORKS = List.of("Works: mill", "Works: weavers", "Works: refinery");
    private static final List<String> DEALERS = List.of("Dealer Fox", "Dealer Wolf");
    private static final List<String> FAMILIES = Stream.of(
                    "Adeyemi", "Berg", "Chen", "Diaz", "Haddad", "Iyer", "Kim", "Novak", "Rossi")
            .map(name -> "Family " + name)
            .toList();

    private final ReplicaGroup group;
    private final Random random;
    private final Map<String, Client> accounts = new TreeMap<>();
    private final Map<String, Integer> balances = new TreeMap<>();
    private final double[][] prices = new double[GOODS.size()][MONTHS];

    private SampleEconomy(ReplicaGroup group, long seed) {
        this.group = group;
        this.random = new Random(seed);
    }

    /** Plays the town, streams the ledger's hops, and returns the prices that were paid. */
    static List<PriceSeries> play(long seed, Consumer<PaymentRow> consumer) {
        try (ReplicaGroup group = Replicas.embedded(
                4,
                Ledger.mount(
                        LedgerConfiguration.defaults(Identities.wellKnown(MINT).id(), 1_000_000)))) {
            SampleEconomy town = new SampleEconomy(group, seed);
            town.fund();
            IntStream.range(0, MONTHS).forEach(town::trade);
            town.collectTax();
            Map<ClientId, String> names = Maps.uniqueIndex(
                    town.accounts.keySet(), name -> town.account(name).id());
            new MacClient(town.account(MINT))
                    .hops()
                    .forEach(hop -> consumer.accept(PaymentRow.of(hop, id -> requireNonNull(names.get(id)))));
            return IntStream.range(0, GOODS.size())
                    .mapToObj(good -> PriceSeries.of(GOODS.get(good), town.prices[good]))
                    .toList();
        }
    }

    private Client account(String name) {
        return accounts.computeIfAbsent(name, absent -> group.client(Identities.wellKnown(name)));
    }

    private int balance(String name) {
        return balances.getOrDefault(name, 0);
    }

    private void fund() {
        balances.put(BANK, 4_000);
        account(MINT).call(new MintAmount(balance(BANK), account(BANK).id()));
        pay(BANK, WORKS, index -> 1_000 + random.nextInt(200));
        pay(BANK, DEALERS, index -> 150);
    }

    private void trade(int month) {
        for (int good = 0; good < GOODS.size(); good++) {
            prices[good][month] =
                    month == 0 ? 12 + 8 * good : prices[good][month - 1] + random.nextInt(4 + 2 * good) - 1 - good;
            pay(
                    WORKS.get(good),
                    FAMILIES.subList(3 * good, 3 * good + 3),
                    rank -> 95 + 18 * rank * rank + random.nextInt(20));
        }
        FAMILIES.forEach(family ->
                pay(family, SHOPS, good -> ((int) prices[good][month]) * (3 - good + random.nextInt(good + 1) / 2)));
        for (int good = 0; good < GOODS.size(); good++) {
            int takings = balance(SHOPS.get(good));
            int supplier = good;
            pay(SHOPS.get(good), WORKS, works -> takings * (works == supplier ? 6 : 1) / 10);
        }
        pay(DEALERS.get(month % 2), List.of(DEALERS.get(1 - month % 2)), index -> 250 + random.nextInt(50));
    }

    private void collectTax() {
        List<String> richestFirst = accounts.keySet().stream()
                .sorted(Comparator.comparingInt(name -> -balance(name)))
                .toList();
        for (String name : richestFirst) {
            int due = (balance(name) * TAX_PERCENT + 99) / 100;
            pay(name, List.of(TAX_OFFICE), index -> richestFirst.indexOf(name) < 2 ? due / 3 : due);
        }
    }

    /** Pays each payee, as far as the payer's money goes. */
    private void pay(String payer, List<String> payees, IntUnaryOperator amount) {
        for (int i = 0; i < payees.size(); i++) {
            int paid = Math.min(amount.applyAsInt(i), balance(payer));
            if (paid > 0) {
                account(payer).call(new Money.Pay(account(payees.get(i)).id(), paid));
                balances.merge(payer, -paid, Integer::sum);
                balances.merge(payees.get(i), paid, Integer::sum);
            }
        }
    }
}
