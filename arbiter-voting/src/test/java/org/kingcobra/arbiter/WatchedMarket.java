package org.kingcobra.arbiter;

import static java.util.Objects.requireNonNull;

import com.google.protobuf.ByteString;
import java.util.ArrayDeque;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Random;
import java.util.TreeMap;
import java.util.function.Function;
import java.util.stream.IntStream;
import java.util.stream.LongStream;
import org.kingcobra.arbiter.surveillance.FlagCusum;
import org.kingcobra.arbiter.surveillance.MarketAuditor;
import org.kingcobra.arbiter.surveillance.MarketAuditor.Signal;
import org.kingcobra.arbiter.surveillance.Sector;
import org.kingcobra.arbiter.surveillance.SurveillanceService;
import org.kingcobra.bft.Client;
import org.kingcobra.bft.Identities;
import org.kingcobra.bft.Mount;
import org.kingcobra.bft.model.ClientId;
import org.kingcobra.bft.model.Genesis;
import org.kingcobra.bft.model.Identity;
import org.kingcobra.mac.CoinId;
import org.kingcobra.mac.Ledger;
import org.kingcobra.mac.LedgerCommands;
import org.kingcobra.mac.LedgerConfiguration;
import org.kingcobra.mac.MacClient;
import org.kingcobra.mac.Spend;
import org.kingcobra.mac.economy.price.BillOfMaterials;
import org.kingcobra.mac.economy.price.BillOfMaterials.Recipe;
import org.kingcobra.request.MarketClient;
import org.kingcobra.request.MessageId;
import org.kingcobra.request.PurchaseOrder;
import org.kingcobra.request.RequestId;
import org.kingcobra.request.RequestService;
import org.kingcobra.request.TypeId;

/** A sector whose reply is worth 100, with a markup of 25 %. Participants are numbered; the members come first. */
final class WatchedMarket {
    static final TypeId TYPE = new TypeId(1);
    static final int AUTHORITY = 100;
    static final int CUSTOMER = 101;
    static final long HUGE_VALUE = (1L << 47) - 1;

    final MarketAuditor auditor;
    private final Function<Identity, Client> connect;
    private final Runnable advanceTime;
    private final Map<Integer, Client> clients = new TreeMap<>();
    private final Map<Integer, Long> quotes = new TreeMap<>();
    private final Map<Long, ArrayDeque<CoinId>> customerCoins = new TreeMap<>();
    private long messages;

    WatchedMarket(Function<Identity, Client> connect, Runnable advanceTime) {
        this.connect = connect;
        this.advanceTime = advanceTime;
        auditor = new MarketAuditor(client(AUTHORITY));
        advanceTime.run();
        market(AUTHORITY).defineType(TYPE, "repair").join().orThrow();
    }

    static Mount[] mounts(Genesis genesis) {
        ClientId authority = identity(AUTHORITY).id();
        List<Long> denominations = LongStream.concat(LongStream.rangeClosed(1, 200), LongStream.of(HUGE_VALUE))
                .boxed()
                .toList();
        return new Mount[] {
            Ledger.mount(new LedgerConfiguration(authority, 1L << 62, denominations)),
            RequestService.mount(authority),
            ArbiterService.mount(ArbiterRules.usual(authority, 1), genesis),
            SurveillanceService.mount(authority)
        };
    }

    static Identity identity(int number) {
        return Identities.wellKnown("participant " + number);
    }

    Client client(int number) {
        return clients.computeIfAbsent(number, unused -> connect.apply(identity(number)));
    }

    ClientId id(int number) {
        return client(number).id();
    }

    MarketClient market(int number) {
        return new MarketClient(client(number));
    }

    Sector watch(int members, FlagCusum test) {
        BillOfMaterials bill =
                new BillOfMaterials(List.of(Recipe.of("repair", 40, "part", "part"), Recipe.of("part", 30)));
        long value = (long) Math.ceil(bill.bounds("repair", 1, 1_000).upper());
        Sector sector = new Sector(
                TYPE,
                IntStream.range(0, members).mapToObj(this::id).toList(),
                (members - 2) / 2,
                new Sector.Norms(value, 250, 20),
                test);
        auditor.watch(sector);
        advanceTime.run();
        return sector;
    }

    void quote(int seller, long price) {
        if (!Objects.equals(quotes.put(seller, price), price)) {
            market(seller).offer(TYPE, "repair", price, 0).join().orThrow();
        }
    }

    /** A newly minted coin. Those of the customer come in bulk, which saves commands. */
    CoinId coin(int owner, long value) {
        ArrayDeque<CoinId> coins = owner == CUSTOMER
                ? customerCoins.computeIfAbsent(value, unused -> new ArrayDeque<>())
                : new ArrayDeque<>();
        if (coins.isEmpty()) {
            int count = owner == CUSTOMER ? 16 : 1;
            long first = new MacClient(client(AUTHORITY))
                    .mint(value, count, id(owner))
                    .join()
                    .orThrow()
                    .serial();
            LongStream.range(first, first + count).mapToObj(CoinId::new).forEach(coins::add);
        }
        return coins.remove();
    }

    /** Publishes a request, and returns the seller's reply as an action. */
    Runnable order(int buyer, int seller) {
        long price = requireNonNull(quotes.get(seller));
        PurchaseOrder order = new PurchaseOrder(
                new MessageId(1, 1, ++messages),
                TYPE,
                Optional.of(id(seller)),
                price,
                List.of(coin(buyer, price)),
                0,
                ByteString.EMPTY,
                Optional.empty());
        RequestId request = market(buyer).request(order).join().orThrow().id();
        return () ->
                market(seller).reply(request, price, ByteString.EMPTY).join().orThrow();
    }

    void buy(int buyer, int seller) {
        order(buyer, seller).run();
    }

    void pay(int payer, int payee, long value) {
        client(payer)
                .execute(Ledger.TAG, LedgerCommands.transfer(List.of(new Spend(coin(payer, value), 0, id(payee)))))
                .orThrow();
    }

    /** An honest seller's round. One round in ten brings a price spike, and one in ten a refund. */
    void tradeHonestly(int seller, Random random) {
        quote(seller, random.nextInt(10) == 0 ? 150 : 90 + 10L * random.nextInt(3));
        buy(CUSTOMER, seller);
        if (random.nextInt(10) == 0) {
            pay(seller, CUSTOMER, 90);
        }
    }

    List<Signal> audit() {
        List<Signal> signals = auditor.audit(TYPE);
        advanceTime.run();
        return signals;
    }
}
