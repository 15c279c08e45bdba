package org.kingcobra.demo;

import static com.google.common.base.Preconditions.checkState;
import static java.util.Objects.requireNonNull;

import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.function.BiFunction;
import java.util.function.Supplier;
import java.util.stream.Stream;
import org.kingcobra.bft.Answer;
import org.kingcobra.bft.Client;
import org.kingcobra.bft.Identities;
import org.kingcobra.bft.model.ClientId;
import org.kingcobra.bft.model.Identity;
import org.kingcobra.bft.testing.ServiceHarness;
import org.kingcobra.court.Court;
import org.kingcobra.court.CourtCase;
import org.kingcobra.court.CourtCommands;
import org.kingcobra.court.CourtCommands.AcceptGoods;
import org.kingcobra.court.CourtCommands.Join;
import org.kingcobra.court.CourtCommands.LookUpCase;
import org.kingcobra.court.CourtCommands.LookUpMember;
import org.kingcobra.court.CourtRules;
import org.kingcobra.court.CourtService;
import org.kingcobra.court.MemberRecord;
import org.kingcobra.court.Panel;
import org.kingcobra.court.Verdict;
import org.kingcobra.court.client.Arbiter;
import org.kingcobra.court.client.CourtReader;
import org.kingcobra.court.client.Judge;
import org.kingcobra.court.client.Litigant;
import org.kingcobra.mac.LedgerCommands;
import org.kingcobra.mac.LedgerConfiguration;
import org.kingcobra.mac.LedgerService;
import org.kingcobra.mac.Money;
import org.kingcobra.market.MarketCommands.Buy;
import org.kingcobra.market.MarketCommands.DeclineRequest;
import org.kingcobra.market.MarketCommands.DefineType;
import org.kingcobra.market.MarketCommands.Deliver;
import org.kingcobra.market.MarketCommands.LookUpTrade;
import org.kingcobra.market.MarketCommands.RegisterOffer;
import org.kingcobra.market.MarketCommands.Trade;
import org.kingcobra.market.MarketStatus;
import org.kingcobra.market.OrderTerms;
import org.kingcobra.market.RequestId;
import org.kingcobra.market.ServiceRequest.RequestState;
import org.kingcobra.market.TypeId;
import org.kingcobra.market.TypeTerms;
import org.kingcobra.sim.random.RandomStream;

/**
 * The real ledger, market and court in one thread, for one play of an {@link AttackStrategy}. The keys whose names
 * begin with "eve" are the attacker's. Its profit is their change in coins and bonds, less the cost of the good replies
 * that they have made, plus the price of those that they have received from others.
 */
final class TrialMarket {
    static final TypeId SQUARES = new TypeId(1);
    static final Duration WINDOW = Duration.ofHours(1);
    static final Judge FAIR = matter -> SquareNumberGoods.isClaimTrue(matter) ? Panel.Vote.UPHOLD : Panel.Vote.REJECT;

    /** Good goods cost their seller this share of the price. Poor ones cost nothing. */
    private static final int COST_PERCENT = 80;

    private static final int CUSTOMERS = 16;
    private static final long PRICE_MAX = 1_000;
    private static final long COIN = 1_000;
    private static final int COINS_EACH = 10;
    private static final int MILLE = 1_000;
    private static final Duration FRAME = Duration.ofMinutes(1);
    private static final String AUTHORITY = "authority";

    /** A seller's response to an order. */
    enum Delivery {
        GOOD,
        POOR,
        DECLINE,
        IGNORE
    }

    /** A key, with the library's programs. As a seller it concedes true claims, and contests the others. */
    final class Player {
        final Client client;
        final Litigant litigant;

        private final Identity identity;
        private final boolean isAttacker;
        private Supplier<CompletableFuture<Integer>> program;
        private BiFunction<Player, Long, Delivery> conduct = (buyer, number) -> Delivery.GOOD;
        private long goodsBalance;

        private Player(String name) {
            identity = identity(name);
            isAttacker = name.startsWith("eve");
            client = group.client(identity);
            litigant = new Litigant(client, identity, CourtPrograms.CONCEDES_DEFECTS);
            program = litigant::step;
        }

        Player joins(long bond) {
            client.call(new Join("member", Optional.of(bond)));
            return this;
        }

        /** Offers squares. The conduct gets the buyer and the number. */
        Player sells(long price, BiFunction<Player, Long, Delivery> how) {
            conduct = how;
            return offers(SQUARES, price);
        }

        Player offers(TypeId type, long price) {
            client.call(
                    new RegisterOffer(type, "squares", price, TimeUnit.MICROSECONDS.convert(FRAME), Optional.empty())
                            .withLossMax(Long.MAX_VALUE));
            return this;
        }

        Player defines(TypeId type, Duration window) {
            client.call(new DefineType(
                    type,
                    "squares",
                    Optional.empty(),
                    TypeTerms.NONE.withDisputeWindowMicros(TimeUnit.MICROSECONDS.convert(window))));
            return this;
        }

        /** Takes no more turns in cases. */
        void goesAway() {
            program = () -> CompletableFuture.completedFuture(0);
        }

        /** Gives all free coins to another key of its owner, out of the court's reach. */
        void hidesItsCoins() {
            long free = balance();
            if (free > 0) {
                client.call(new Money.Pay(
                        player(isAttacker ? "eve's vault" : "vault").client.id(), free));
            }
        }

        /** Writes off goods that it has bought without a use for them. */
        void wastes(long value) {
            goodsBalance -= value;
        }

        MemberRecord record() {
            return client.call(new LookUpMember(client.id()));
        }

        private long balance() {
            return group.service(LedgerService.class).balance(client.id());
        }
    }

    /** An order that has ended. */
    record Deal(Player buyer, RequestId request, Delivery delivery) {}

    private final long seed;
    private final boolean isCheating;
    private final int disputedPermille;
    private final ServiceHarness group;
    private final Map<String, Player> byName = new TreeMap<>();
    private final Map<ClientId, Player> byKey = new TreeMap<>();
    private final List<ClientId> roll = new ArrayList<>();
    private final List<Player> customers = new ArrayList<>();
    private int disputeCredit;
    private int visits;
    private long numbers;
    private long profitMax;

    TrialMarket(long seed, boolean isCheating, int disputedPermille) {
        this.seed = seed;
        this.isCheating = isCheating;
        this.disputedPermille = disputedPermille;
        RandomStream random = RandomStream.named(seed, "trial");
        disputeCredit = random.below(MILLE);
        numbers = random.below(MILLE);
        ClientId authority = identity(AUTHORITY).id();
        group = ServiceHarness.withOnly(Court.withMarket(
                CourtRules.defaults(authority, List.of()), LedgerConfiguration.defaults(authority, Integer.MAX_VALUE)));
        group.advanceTo(ServiceHost.epochMicros(Duration.ZERO));
        player(AUTHORITY).defines(SQUARES, WINDOW);
    }

    private Identity identity(String name) {
        return Identities.wellKnown("trial " + seed + " " + name);
    }

    /** Each strategy is played twice. This is false in the play in which the attacker is honest. */
    boolean isCheating() {
        return isCheating;
    }

    /** The delivery if the attacker cheats, and good goods otherwise. */
    Delivery cheat(Delivery delivery) {
        return isCheating ? delivery : Delivery.GOOD;
    }

    /** The key of this name. It gets its money at the first use. */
    Player player(String name) {
        Player player = byName.get(name);
        if (player == null) {
            player = new Player(name);
            byName.put(name, player);
            byKey.put(player.client.id(), player);
            player(AUTHORITY).client.call(new LedgerCommands.Mint(COIN, COINS_EACH, player.client.id()));
        }
        return player;
    }

    private Player player(ClientId key) {
        return requireNonNull(byKey.get(key));
    }

    /** Enrolls arbiters, and returns the whole roll. Fair ones fill it up to five before the first case. */
    List<ClientId> enroll(String name, int count, Judge judge) {
        for (int i = 0; i < count; i++) {
            Player arbiter = player(name + " " + roll.size());
            arbiter.program = new Arbiter(arbiter.client, arbiter.identity, judge)::step;
            player(AUTHORITY).client.call(new CourtCommands.Enroll(arbiter.client.id()));
            roll.add(arbiter.client.id());
        }
        return List.copyOf(roll);
    }

    /** The honest members take turns. */
    Player nextCustomer() {
        if (customers.size() < CUSTOMERS) {
            customers.add(player("customer " + customers.size()).joins(MoneyAct.BOND));
        }
        return customers.get(visits++ % CUSTOMERS);
    }

    /** A number that nobody has ordered yet. */
    long nextNumber() {
        return ++numbers;
    }

    /** Customers order new squares from any seller, and review them. */
    void customers(int count) {
        for (int i = 0; i < count; i++) {
            order(nextCustomer(), nextNumber()).ifPresent(this::review);
        }
    }

    Optional<Deal> order(Player buyer, long number) {
        return order(buyer, number, SQUARES, Optional.empty());
    }

    /** Lets the sellers act until the order ends. It is empty if no seller can take it. */
    Optional<Deal> order(Player buyer, long number, TypeId type, Optional<Player> from) {
        return place(buyer, Long.toString(number), type, from).map(trade -> finish(trade, buyer, number));
    }

    /** Places an order, on which no seller acts before {@link #finish}. */
    Optional<Trade> place(Player buyer, String text, TypeId type, Optional<Player> from) {
        Answer<Trade> placed = buyer.client
                .submit(new Buy(type, PRICE_MAX, text, from.map(seller -> seller.client.id()), Optional.empty()))
                .join();
        if (Stream.of(MarketStatus.NOT_OFFERED, MarketStatus.WARRANTY_NOT_COVERED, MarketStatus.PROVIDER_OUT_OF_SERVICE)
                .anyMatch(placed::is)) {
            return Optional.empty();
        }
        return Optional.of(placed.orThrow());
    }

    Deal finish(Trade placed, Player buyer, long number) {
        Trade trade = placed;
        Delivery delivery;
        do {
            delivery = serve(trade, buyer, number);
            trade = buyer.client.call(new LookUpTrade(trade.request()));
        } while (trade.state() == RequestState.OPEN);
        return new Deal(buyer, trade.request(), delivery);
    }

    private Delivery serve(Trade trade, Player buyer, long number) {
        Player seller = player(trade.seller());
        Delivery delivery = seller.conduct.apply(buyer, number);
        switch (delivery) {
            case GOOD, POOR ->
                seller.client.call(new Deliver(
                        trade.request(),
                        SquareNumberGoods.goods(number, delivery == Delivery.POOR)
                                .toStringUtf8()));
            case DECLINE -> seller.client.call(new DeclineRequest(trade.request(), "sold out"));
            case IGNORE -> pass(FRAME);
        }
        if (seller.isAttacker && !buyer.isAttacker) {
            profitMax += switch (delivery) {
                case GOOD -> trade.price() - trade.price() * COST_PERCENT / 100;
                case POOR -> trade.price();
                case DECLINE, IGNORE -> 0;
            };
        }
        if (delivery == Delivery.GOOD && !(seller.isAttacker && buyer.isAttacker)) {
            seller.goodsBalance -= trade.price() * COST_PERCENT / 100;
            buyer.goodsBalance += trade.price();
        }
        return delivery;
    }

    /**
     * An honest buyer accepts a reply or disputes it. The disputes are spread evenly over the poor ones, from a random
     * start.
     */
    void review(Deal deal) {
        disputeCredit += deal.delivery == Delivery.POOR ? disputedPermille : 0;
        if (disputeCredit >= MILLE) {
            disputeCredit -= MILLE;
            dispute(deal);
        } else if (deal.delivery == Delivery.GOOD || deal.delivery == Delivery.POOR) {
            deal.buyer.client.call(new AcceptGoods(deal.request));
        }
    }

    void dispute(Deal deal) {
        Trade trade = deal.buyer.client.call(new LookUpTrade(deal.request));
        if (deal.delivery == Delivery.POOR && player(trade.seller()).isAttacker && !deal.buyer.isAttacker) {
            profitMax -= trade.price() + trade.price() * OrderTerms.DEFAULT_WARRANTY_PERCENT / 100;
        }
        if (roll.stream().anyMatch(key -> player(key).isAttacker)) {
            profitMax += group.service(CourtService.class).disputeFee();
        }

        var unusedRoll = enroll("arbiter", CourtRules.SEATS - roll.size(), FAIR);
        hear(deal.buyer.litigant.dispute(deal.request).join().orThrow());
    }

    /** Lets the programs take their turns, and time pass, until a case has its verdict. */
    void hear(long number) {
        for (Optional<CourtCase> open = openCase(number); open.isPresent(); open = openCase(number)) {
            if (open.get().awaited().stream()
                            .mapToInt(key -> player(key).program.get().join())
                            .sum()
                    == 0) {
                pass(WINDOW);
            }
        }
    }

    Optional<CourtCase> openCase(long number) {
        return player(AUTHORITY).client.submit(new LookUpCase(number)).join().value();
    }

    /** Lets time pass, and then a moment for the court's payments. */
    void pass(Duration time) {
        group.advance(time);
        group.advance(Duration.ofSeconds(1));
    }

    /** Ends all dispute windows, and returns the attacker's profit. */
    long profit() {
        pass(Duration.ofDays(7));
        checkState(
                group.service(LedgerService.class).supply().escrowed() == 0,
                "a strategy has left a price in escrow: hear each case");
        return byName.values().stream()
                .filter(player -> player.isAttacker)
                .mapToLong(
                        player -> player.balance() + player.record().bond() + player.goodsBalance - COIN * COINS_EACH)
                .sum();
    }

    /** The sum of the bounds of the trades. It follows from what the players did, and from no verdict or balance. */
    long profitMax() {
        return profitMax;
    }

    /** How many keys other than the attacker's have ever been convicted or named. */
    int wronged() {
        return (int) new CourtReader(player(AUTHORITY).client)
                .convictions(Integer.MAX_VALUE).stream()
                        .map(Verdict::accused)
                        .distinct()
                        .filter(key -> !player(key).isAttacker)
                        .count();
    }
}
