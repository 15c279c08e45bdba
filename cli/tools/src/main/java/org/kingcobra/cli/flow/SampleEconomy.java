package org.kingcobra.cli.flow;

import static com.google.common.base.Preconditions.checkState;
import static java.util.Objects.requireNonNull;

import com.google.common.collect.Maps;
import java.time.Instant;
import java.util.ArrayDeque;
import java.util.ArrayList;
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
import org.kingcobra.bft.Reply;
import org.kingcobra.bft.model.ClientId;
import org.kingcobra.mac.CoinId;
import org.kingcobra.mac.Ledger;
import org.kingcobra.mac.LedgerCommands;
import org.kingcobra.mac.LedgerCommands.Mint;
import org.kingcobra.mac.LedgerConfiguration;
import org.kingcobra.mac.LedgerQueries.PaymentOf;
import org.kingcobra.mac.MacClient;
import org.kingcobra.mac.Spend;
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
    private final Map<String, Account> accounts = new TreeMap<>();
    private final double[][] prices = new double[GOODS.size()][MONTHS];

    /** A party's client, and its coins as they would be spent next. */
    private record Account(Client client, ArrayDeque<Spend> coins) {}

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
                    town.accounts.keySet(), name -> town.account(name).client.id());
            Client mint = town.account(MINT).client;
            LedgerRows joined = new LedgerRows(
                    List.of(mint.call(new PaymentOf(1))).iterator(),
                    Instant.now(),
                    id -> requireNonNull(names.get(id)));
            new MacClient(mint).hops().forEachRemaining(move -> consumer.accept(joined.next(move)));
            return IntStream.range(0, GOODS.size())
                    .mapToObj(good -> PriceSeries.of(GOODS.get(good), town.prices[good]))
                    .toList();
        }
    }

    private Account account(String name) {
        return accounts.computeIfAbsent(
                name, absent -> new Account(group.client(Identities.wellKnown(name)), new ArrayDeque<>()));
    }

    private void fund() {
        int coins = 4_000;
        Account bank = account(BANK);
        account(MINT).client.call(new Mint(1, coins, bank.client.id()));
        IntStream.rangeClosed(1, coins)
                .forEach(serial -> bank.coins.add(new Spend(new CoinId(serial), 0, bank.client.id())));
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
            int takings = account(SHOPS.get(good)).coins.size();
            int supplier = good;
            pay(SHOPS.get(good), WORKS, works -> takings * (works == supplier ? 6 : 1) / 10);
        }
        pay(DEALERS.get(month % 2), List.of(DEALERS.get(1 - month % 2)), index -> 250 + random.nextInt(50));
    }

    private void collectTax() {
        List<String> richestFirst = accounts.keySet().stream()
                .sorted(Comparator.comparingInt(name -> -account(name).coins.size()))
                .toList();
        for (String name : richestFirst) {
            int due = (account(name).coins.size() * TAX_PERCENT + 99) / 100;
            pay(name, List.of(TAX_OFFICE), index -> richestFirst.indexOf(name) < 2 ? due / 3 : due);
        }
    }

    /** One command that pays each payee, as far as the payer's coins go. */
    private void pay(String payer, List<String> payees, IntUnaryOperator amount) {
        Account from = account(payer);
        List<Spend> spends = new ArrayList<>();
        for (int i = 0; i < payees.size(); i++) {
            Account to = account(payees.get(i));
            for (int left = Math.min(amount.applyAsInt(i), from.coins.size()); left > 0; left--) {
                Spend held = from.coins.remove();
                spends.add(new Spend(held.coin(), held.hop(), to.client.id()));
                to.coins.add(new Spend(held.coin(), held.hop() + 1, to.client.id()));
            }
        }
        if (!spends.isEmpty()) {
            Reply reply = from.client
                    .submit(Ledger.TAG, LedgerCommands.transfer(spends))
                    .join();
            checkState(reply.isDone(), "expected %s to pay, got %s", payer, reply);
        }
    }
}
