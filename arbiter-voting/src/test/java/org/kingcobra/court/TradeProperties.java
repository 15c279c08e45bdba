package org.kingcobra.court;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertInstanceOf;
import static org.junit.jupiter.api.Assertions.assertTrue;

import com.google.common.collect.ImmutableList;
import com.google.common.collect.Iterables;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Random;
import java.util.TreeMap;
import net.jqwik.api.Arbitraries;
import net.jqwik.api.Arbitrary;
import net.jqwik.api.Combinators;
import net.jqwik.api.ForAll;
import net.jqwik.api.Property;
import net.jqwik.api.Provide;
import net.jqwik.api.RandomDistribution;
import net.jqwik.api.ShrinkingMode;
import net.jqwik.api.Tag;
import org.kingcobra.bft.Client;
import org.kingcobra.bft.Request;
import org.kingcobra.bft.events.PositionLostException;
import org.kingcobra.bft.internal.request.NamedRequest;
import org.kingcobra.bft.model.ClientId;
import org.kingcobra.bft.model.Digest;
import org.kingcobra.court.CourtCommands.AcceptGoods;
import org.kingcobra.court.CourtCommands.Appeal;
import org.kingcobra.court.CourtCommands.Concede;
import org.kingcobra.court.CourtCommands.Contest;
import org.kingcobra.court.CourtCommands.Dispute;
import org.kingcobra.court.CourtCommands.Join;
import org.kingcobra.court.CourtCommands.Leave;
import org.kingcobra.court.CourtCommands.ListCases;
import org.kingcobra.court.CourtCommands.RevealNonce;
import org.kingcobra.court.CourtCommands.RevealVote;
import org.kingcobra.court.CourtCommands.SealVote;
import org.kingcobra.mac.LedgerService;
import org.kingcobra.mac.Money;
import org.kingcobra.market.MarketClient;
import org.kingcobra.market.MarketCommands.Buy;
import org.kingcobra.market.MarketCommands.DeclineRequest;
import org.kingcobra.market.MarketCommands.DefineType;
import org.kingcobra.market.MarketCommands.DeleteType;
import org.kingcobra.market.MarketCommands.Deliver;
import org.kingcobra.market.MarketCommands.RegisterOffer;
import org.kingcobra.market.MarketCommands.Trade;
import org.kingcobra.market.MarketCommands.WithdrawOffer;
import org.kingcobra.market.MarketEvents;
import org.kingcobra.market.MarketLimits;
import org.kingcobra.market.MarketService;
import org.kingcobra.market.OrderTerms;
import org.kingcobra.market.RequestId;
import org.kingcobra.market.ServiceRequest;
import org.kingcobra.market.TypeId;
import org.kingcobra.market.TypeTerms;

/**
 * Two parties with two keys each buy and sell, with any commands in any order, before arbiters that vote in any way. All
 * money follows the {@link TradeModel}, and two bystanders can always trade.
 */
@Tag("full")
class TradeProperties {
    private static final ImmutableList<String> ACTORS = ImmutableList.of("eve", "eve 2", "sam", "sam 2");
    private static final TypeId SHOP = new TypeId(3);
    private static final TypeId GIFTS = new TypeId(4);
    private static final TypeTerms DISPUTABLE = TypeTerms.NONE.withDisputeWindowMicros(2 * MarketLimits.HOUR_MICROS);

    /** The ledger notes the escrow of a seller's own coins under that seller. */
    private static final int WARRANTY_BYTES_MAX = 1_024;

    enum Kind {
        REDEFINE,
        LOOK,
        OFFER,
        WITHDRAW,
        BUY,
        DELIVER,
        DECLINE,
        ACCEPT,
        DISPUTE,
        CONCEDE,
        CONTEST,
        REVEAL,
        APPEAL,
        VOTE,
        JOIN,
        LEAVE,
        PAY_ALL,
        END_ESCROW,
        WAIT,
        OUTAGE,
        FLOOD
    }

    /** @param choices seeds the sender and the arguments */
    record Step(Kind kind, int choices) {}

    @Provide
    Arbitrary<List<Step>> steps() {
        Arbitrary<Kind> kinds = Arbitraries.oneOf(
                Arbitraries.of(Kind.class),
                Arbitraries.of(Kind.BUY, Kind.DELIVER, Kind.OFFER),
                Arbitraries.of(Kind.BUY, Kind.DELIVER, Kind.DISPUTE, Kind.CONTEST, Kind.REVEAL, Kind.VOTE));
        return Combinators.combine(kinds, Arbitraries.integers().withDistribution(RandomDistribution.uniform()))
                .as(Step::new)
                .withoutEdgeCases()
                .list()
                .ofSize(150);
    }

    @Property(tries = 200, shrinking = ShrinkingMode.OFF)
    void eachTradeKeepsTheFourBounds(@ForAll("steps") List<Step> steps) {
        Play play = new Play();
        for (Step step : steps) {
            play.take(step.kind, new Random(step.choices));
            play.compare();
        }
        play.bystandersTrade();
    }

    private static final class Play {
        private final PartyMarket group = new PartyMarket();
        private final TradeModel model = new TradeModel();
        private final LedgerService ledger = group.harness.service(LedgerService.class);
        private final MarketService market = group.harness.service(MarketService.class);
        private final Client ann = group.client("ann");
        private final Client bob = group.client("bob");
        private final Map<ClientId, Client> actors = new TreeMap<>();
        private final List<RequestId> orders = new ArrayList<>();
        private final Map<RequestId, OrderTerms> expected = new TreeMap<>();

        /** The terms of each type when the buyers last looked. */
        private final Map<TypeId, TypeTerms> seen = new TreeMap<>();

        Play() {
            ACTORS.stream().map(group::client).forEach(actor -> actors.put(actor.id(), actor));
            for (Client trader : Iterables.concat(actors.values(), List.of(ann, bob))) {
                group.mint(trader.id(), 500);
                model.add(trader.id(), 500);
                trader.call(new Join("member"));
                goOnAfterFloods(new MarketClient(trader).onReplies(model::closed));
                listenAsSeller(trader);
            }
            for (int number = 1; number <= GIFTS.number(); number++) {
                TypeId type = new TypeId(number);
                TypeTerms terms = number % 2 == 1 ? DISPUTABLE : TypeTerms.NONE;
                group.client("eve").call(new DefineType(type, "goods", Optional.empty(), terms));
                seen.put(type, terms);
            }
            bob.call(new RegisterOffer(SHOP, "goods", 10, 0, Optional.empty()).withLossMax(Long.MAX_VALUE));
            bob.call(new RegisterOffer(GIFTS, "goods", 0, 0, Optional.empty()));
        }

        private void listenAsSeller(Client seller) {
            String own = CourtCommands.subject(seller.id());
            goOnAfterFloods(seller.on(
                    MarketEvents.RequestOpened.class,
                    own,
                    opened -> model.deals.put(opened.request().id(), new TradeModel.Deal(opened.request()))));
            for (Client buyer : Iterables.concat(actors.values(), List.of(ann, bob))) {
                goOnAfterFloods(seller.on(
                        Verdict.class,
                        CourtCommands.subject(buyer.id()) + "-" + own,
                        verdict -> model.decided(verdict.number(), (Verdict.Decision) verdict.ground())));
            }
        }

        /** This small group retains few events, so a flood of others' events passes an idle listener. It misses none of its own. */
        private static void goOnAfterFloods(Client.Subscription listener) {
            listener.onFailure(gap -> assertInstanceOf(PositionLostException.class, gap));
        }

        void take(Kind kind, Random random) {
            Client actor = anyActor(random);
            TypeId type = new TypeId(random.nextInt(4) == 0 ? 2 : 1);
            switch (kind) {
                case REDEFINE ->
                    redefine(
                            type,
                            pick(random, List.of(TypeTerms.NONE, DISPUTABLE, DISPUTABLE.withDisputeWindowMicros(1))));
                case LOOK -> market.type(type).ifPresent(found -> seen.put(type, found.terms()));
                case OFFER -> offer(actor, type, random);
                case WITHDRAW -> withdraw(actor, type);
                case BUY -> buy(actor, type, random);
                case JOIN -> send(actor, new Join("member", Optional.of(100L + random.nextInt(100))));
                case LEAVE -> send(actor, new Leave());
                case PAY_ALL ->
                    send(actor, new Money.Pay(anyActor(random).id(), ledger.balance(actor.id())))
                            .ifPresent(paid -> {
                                model.add(paid.from(), -paid.amount());
                                model.add(paid.to(), paid.amount());
                            });
                case WAIT -> group.harness.advance(Duration.ofMinutes(1L + random.nextInt(130)));
                case OUTAGE -> {
                    long micros = MarketLimits.HOUR_MICROS << random.nextInt(12);
                    model.outage(micros);
                    group.harness.advanceTo(group.harness.agreedTimeMicros() + micros);
                }
                case FLOOD -> flood(actor, random.nextInt(8) == 0 ? GIFTS : SHOP);
                case DELIVER, DECLINE, ACCEPT, DISPUTE, END_ESCROW -> {
                    if (!orders.isEmpty()) {
                        onTrade(
                                kind,
                                pick(random, orders.subList(Math.max(0, orders.size() - 4), orders.size())),
                                random);
                    }
                }
                case CONCEDE, CONTEST, REVEAL, APPEAL, VOTE -> {
                    ListCases all = new ListCases(Optional.empty(), 0);
                    List<CourtCase> cases = NamedRequest.answer(
                                    all, group.harness.read(NamedRequest.TAG, NamedRequest.payloadOf(all)))
                            .orThrow();
                    if (!cases.isEmpty()) {
                        onCase(kind, pick(random, cases), random);
                    }
                }
            }
        }

        private void redefine(TypeId type, TypeTerms terms) {
            actors.values().forEach(actor -> withdraw(actor, type));
            send(group.client("eve"), new DeleteType(type));
            List.of(terms, DISPUTABLE)
                    .forEach(
                            tried -> send(group.client("eve"), new DefineType(type, "goods", Optional.empty(), tried)));
        }

        private void withdraw(Client seller, TypeId type) {
            send(seller, new WithdrawOffer(type));
            model.limitLoss(seller.id(), type, Long.MAX_VALUE);
        }

        private void offer(Client seller, TypeId type, Random random) {
            long lossMax = pick(random, List.of(30L, 100L, Long.MAX_VALUE));
            send(
                            seller,
                            new RegisterOffer(
                                    type,
                                    "goods",
                                    pick(random, List.of(0L, 1L, 13L, 40L)),
                                    MarketLimits.HOUR_MICROS,
                                    Optional.empty(),
                                    anyWarranty(random),
                                    Optional.of(lossMax)))
                    .ifPresent(done -> model.limitLoss(seller.id(), type, lossMax));
        }

        /** An order that names no terms still relies on a dispute window that its buyer has seen. */
        private void buy(Client buyer, TypeId type, Random random) {
            Optional<TypeTerms> terms = Optional.ofNullable(seen.get(type));
            OrderTerms signed =
                    new OrderTerms(Optional.empty(), terms.filter(named -> random.nextBoolean()), anyWarranty(random));
            Optional<ClientId> seller = Optional.of(anyActor(random).id()).filter(named -> random.nextBoolean());
            send(buyer, new Buy(type, 40, "order", seller, Optional.empty()).on(signed))
                    .ifPresent(trade -> {
                        orders.add(trade.request());
                        expected.put(
                                trade.request(),
                                new OrderTerms(
                                        Optional.empty(),
                                        signed.typeTerms().or(() -> terms.filter(TypeTerms::isDisputable)),
                                        signed.warrantyPercent()));
                    });
        }

        private void onTrade(Kind kind, RequestId id, Random random) {
            Client buyer = mostly(id.buyer(), random);
            Client seller = mostly(market.request(id).orElseThrow().provider(), random);
            switch (kind) {
                case DELIVER -> send(seller, new Deliver(id, "goods"));
                case DECLINE -> send(seller, new DeclineRequest(id, "no"));
                case ACCEPT ->
                    send(buyer, new AcceptGoods(id)).ifPresent(done -> model.settle(id, /* isLost= */ false));
                case END_ESCROW ->
                    market.escrow(id).ifPresent(escrow -> {
                        send(buyer, new Money.Release(escrow));
                        send(seller, new Money.Refund(escrow));
                    });
                default -> {
                    Optional<Long> opened = send(
                            buyer,
                            random.nextInt(4) == 0
                                    ? new Dispute(id)
                                    : new Dispute(id, CourtCase.commitment(Digest.ZERO)));
                    assertTrue(
                            opened.isPresent() || !buyer.id().equals(id.buyer()) || !model.isDisputable(id),
                            "a buyer cannot dispute");
                    opened.ifPresent(number -> model.paidFee(id, number, TradeModel.FEE));
                }
            }
        }

        private void onCase(Kind kind, CourtCase open, Random random) {
            Client litigant = mostly(
                    open.awaited().stream().findFirst().orElse(open.matter().claimant()), random);
            switch (kind) {
                case CONCEDE -> send(litigant, new Concede(open.number()));
                case CONTEST -> send(litigant, new Contest(open.number(), Digest.ZERO, random.nextBoolean()));
                case REVEAL -> send(litigant, new RevealNonce(open.number(), Digest.ZERO));
                case APPEAL ->
                    send(litigant, new Appeal(open.number()))
                            .filter(done -> litigant.id().equals(open.matter().claimant()))
                            .ifPresent(done -> model.paidFee(
                                    open.request().orElseThrow(), open.number(), PartyMarket.ARBITERS.size()));
                default -> {
                    if (open.phase() == CourtCase.Phase.SEAL || open.phase() == CourtCase.Phase.WAITING) {
                        vote(open, pick(random, List.of(Panel.Vote.values())));
                    }
                }
            }
        }

        private void vote(CourtCase open, Panel.Vote vote) {
            List<Client> roll = PartyMarket.ARBITERS.stream().map(group::client).toList();
            roll.forEach(arbiter -> send(
                    arbiter,
                    new SealVote(
                            open.number(), open.panels().size() - 1, Panel.seal(arbiter.id(), vote, Digest.ZERO))));
            roll.forEach(arbiter -> send(arbiter, new RevealVote(open.number(), vote, Digest.ZERO)));
        }

        /** Takes as many of Bob's warranties, or as much storage, as the market allows. */
        private void flood(Client buyer, TypeId type) {
            Buy order = new Buy(type, 10, "more");
            for (Optional<Trade> trade = send(buyer, order); trade.isPresent(); trade = send(buyer, order)) {
                long before = group.storedBytes(bob.id());
                bob.call(new Deliver(trade.get().request(), "x".repeat(MarketLimits.BODY_BYTES)));
                assertTrue(
                        group.storedBytes(bob.id()) <= before + WARRANTY_BYTES_MAX,
                        "a trade counts against its seller");
                assertTrue(group.storedBytes(buyer.id()) < PartyMarket.STORAGE_BYTES, "a trade counts against nobody");
            }
            bystandersTrade();
        }

        void bystandersTrade() {
            RequestId id = ann.call(new Buy(SHOP, 10, "order")).request();
            bob.call(new Deliver(id, "goods"));
            ann.call(new AcceptGoods(id));
            model.settle(id, /* isLost= */ false);
        }

        void compare() {
            group.harness.advance(Duration.ofMillis(1)); // The court pays by a timer.
            model.endWindows(group.harness.agreedTimeMicros());
            model.deals.forEach((id, deal) -> {
                OrderTerms signed = expected.getOrDefault(id, OrderTerms.DEFAULT);
                ServiceRequest.RequestTerms terms = deal.request.terms();
                assertEquals(signed.typeTerms().orElse(terms.typeTerms()), terms.typeTerms(), "the signed terms");
                assertTrue(
                        100 * terms.warranty()
                                >= terms.price()
                                        * signed.warrantyPercent()
                                                .orElse(terms.typeTerms().isDisputable() ? 200 : 0),
                        "the signed warranty");
            });
            CourtService court = group.harness.service(CourtService.class);
            for (ClientId key : Iterables.concat(actors.keySet(), List.of(ann.id(), bob.id()))) {
                MemberRecord record = court.record(key);
                assertEquals(model.wealth(key), ledger.stake(key) + record.bond(), "coins and bond");
                assertEquals(
                        model.locked(key), ledger.stake(key) - ledger.balance(key) + record.staked(), "locked money");
            }
            assertEquals(court.liabilities(), ledger.balance(Money.account(Court.TAG)));
        }

        private Client anyActor(Random random) {
            return group.client(pick(random, ACTORS));
        }

        /** The key whose turn it is, and sometimes another. */
        private Client mostly(ClientId key, Random random) {
            Client other = anyActor(random);
            return random.nextInt(8) == 0 ? other : actors.getOrDefault(key, other);
        }
    }

    private static Optional<Integer> anyWarranty(Random random) {
        return Optional.of(pick(random, List.of(0, 50, 300))).filter(named -> random.nextBoolean());
    }

    private static <T> T pick(Random random, List<T> options) {
        return options.get(random.nextInt(options.size()));
    }

    private static <R> Optional<R> send(Client client, Request<R> request) {
        return client.submit(request).join().value();
    }
}
