package org.kingcobra.court;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;
import static org.kingcobra.court.CourtFixture.GOOD;
import static org.kingcobra.court.CourtFixture.GOODS;
import static org.kingcobra.court.CourtFixture.POOR;
import static org.kingcobra.court.CourtFixture.PRICE;
import static org.kingcobra.court.CourtFixture.assertRefused;
import static org.kingcobra.court.CourtFixture.withRoll;

import java.time.Duration;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.kingcobra.bft.Answer;
import org.kingcobra.bft.Client;
import org.kingcobra.court.CourtCommands.AcceptGoods;
import org.kingcobra.court.CourtCommands.Concede;
import org.kingcobra.court.CourtCommands.Join;
import org.kingcobra.court.CourtCommands.Suspend;
import org.kingcobra.court.CourtFixture.Trader;
import org.kingcobra.market.ListCheapestOffers;
import org.kingcobra.market.MarketCommands;
import org.kingcobra.market.MarketCommands.Buy;
import org.kingcobra.market.MarketCommands.DefineType;
import org.kingcobra.market.MarketCommands.Deliver;
import org.kingcobra.market.MarketCommands.RegisterOffer;
import org.kingcobra.market.MarketCommands.WithdrawOffer;
import org.kingcobra.market.MarketLimits;
import org.kingcobra.market.MarketStatus;
import org.kingcobra.market.RequestId;
import org.kingcobra.market.TypeId;
import org.kingcobra.market.TypeTerms;
import org.kingcobra.market.typed.TypedMarket;

/** The costs of cheating and framing, and the trades that move a score. */
class PenaltyTest {
    private static final TypeId OWN = new TypeId(2);

    private final CourtFixture court = withRoll(5, 0);
    private final Trader seller = court.seller("seller", 1_000);
    private final Trader rival = court.member("rival", 100);

    @AfterEach
    void theBooksAreRight() {
        court.assertSound();
    }

    private RequestId buy(Trader buyer, TypeId type, String order) {
        RequestId request = buyer.client.call(new Buy(type, PRICE, order)).request();
        seller.client.call(new Deliver(request, "poor"));
        return request;
    }

    private void lose(Trader buyer, String order) {
        seller.client.call(new Concede(buyer.dispute(buy(buyer, GOODS, order))));
        court.run();
    }

    private void offer(TypeId type, long price) {
        seller.client.call(new RegisterOffer(type, "goods", price, 0, Optional.empty()).withLossMax(Long.MAX_VALUE));
    }

    @Test
    void oneDefectMovesTheScoreOnceAndCostsEachWarranty() {
        for (int key = 0; key < 8; key++) {
            Trader sybil = court.member("sybil " + key, 100);
            lose(sybil, "hello!");
            assertEquals(100, sybil.balance());
        }
        assertEquals(List.of(840L, 58), List.of(seller.balance(), seller.points(Matter.POOR_GOODS)));
        court.pass(CourtRules.MEMORY.minusDays(1));
        offer(GOODS, PRICE);
        court.pass(Duration.ofDays(1));
        lose(rival, "hello!");
        assertEquals(List.of(820L, 116), List.of(seller.balance(), seller.points(Matter.POOR_GOODS)));
    }

    @Test
    void oneMemberWithManyDefectsCountsOnceAndNonMembersNever() {
        for (int day = 0; day < 8; day++) {
            lose(rival, "defect " + day);
            lose(court.trader("stranger " + day, 100), "flaw " + day);
            court.pass(Duration.ofDays(1));
        }
        assertEquals(List.of(1_000L - 16 * 20, 58), List.of(seller.balance(), seller.points(Matter.POOR_GOODS)));
    }

    @Test
    void ownTradesNeitherStallNorDiluteAScoreBeyondOneADayForEachBond() {
        seller.client.call(new DefineType(
                OWN,
                "own",
                Optional.empty(),
                TypeTerms.NONE.withDisputeWindowMicros(MarketLimits.TIME_FRAME_MICROS_MAX)));
        offer(OWN, PRICE);
        var unusedAndOpen = buy(court.member("staller", 100), OWN, "wait");
        lose(rival, "first");
        Trader puppet = court.member("puppet", 100);
        offer(GOODS, 0);
        puppet.client.call(new AcceptGoods(buy(puppet, GOODS, "free")));
        assertEquals(58, seller.points(Matter.POOR_GOODS));
        offer(GOODS, PRICE);
        for (int points : new int[] {51, 44}) {
            IntStream.range(0, 4).forEach(trade -> puppet.client.call(new AcceptGoods(puppet.buy(seller, GOOD))));
            court.pass(Duration.ofHours(23));
            puppet.client.call(new AcceptGoods(puppet.buy(seller, GOOD)));
            assertEquals(points, seller.points(Matter.POOR_GOODS));
            court.pass(Duration.ofHours(1));
        }
    }

    @Test
    void aWarrantyComesFromTheSpareBondAndThenFromCoinsAndIsBurnt() {
        seller.client.call(new Join("seller", Optional.of(115L)));
        assertRefused(CourtStatus.BOND_TOO_SMALL, seller.client, new Join("seller", Optional.of(100L)));
        RequestId request = rival.buy(seller, POOR);
        assertEquals(
                List.of(980L, 15L), List.of(seller.balance(), seller.record().staked()));
        long before = court.ledger().supply().retired();
        seller.client.call(new Concede(rival.dispute(request)));
        court.run();
        assertEquals(
                List.of(980L, 100L, 20L),
                List.of(
                        seller.balance(),
                        seller.record().bond(),
                        court.ledger().supply().retired() - before));
    }

    @Test
    void oneOrderWithChangingGoodsMovesTheScoreOnce() {
        for (int key = 0; key < 2; key++) {
            Trader sybil = court.member("sybil " + key, 100);
            RequestId request =
                    sybil.client.call(new Buy(GOODS, PRICE, "usual")).request();
            seller.client.call(new Deliver(request, "poor " + key));
            seller.client.call(new Concede(sybil.dispute(request)));
        }
        assertEquals(List.of(960L, 58), List.of(seller.balance(), seller.points(Matter.POOR_GOODS)));
    }

    @Test
    void anAlarmNamesASellerOnceAndOnlyTheAuthoritySuspendsIt() {
        Suspend suspend = new Suspend(seller.key);
        assertRefused(CourtStatus.NOT_NAMED, court.authority, suspend);
        IntStream.range(0, 12).forEach(key -> lose(court.member("sybil " + key, 100), "spelling " + key));
        assertEquals(List.of(Matter.POOR_GOODS), seller.record().track().namedFor());
        assertRefused(CourtStatus.NOT_THE_AUTHORITY, rival.client, suspend);
        court.authority.call(suspend);
        assertEquals(
                court.onlyConviction().number(),
                seller.record().integrity().sentence().orElseThrow().verdict());
        court.pass(CourtRules.MEMORY);
        assertRefused(CourtStatus.NOT_NAMED, court.authority, suspend);
    }

    @Test
    void aSellerAnswersForATypeThatNoJudgeKnows() {
        CourtFixture ignorant = new CourtFixture(Collections.nCopies(5, matter -> Panel.Vote.ABSTAIN));
        Trader cheat = ignorant.seller("cheat", 100);
        Trader buyer = ignorant.member("buyer", 100);
        long number = buyer.dispute(buyer.buy(cheat, POOR));
        ignorant.run();
        assertEquals(
                List.of(Verdict.Outcome.UNJUDGED, 110L, 80L, 0),
                List.of(ignorant.outcome(number), buyer.balance(), cheat.balance(), cheat.points(Matter.POOR_GOODS)));
        ignorant.assertSound();
    }

    /** All orders are open before the first reply, and all replies come before the first dispute. */
    @Test
    void serveStopsAtTheLossThatTheSellerSets() {
        seller.stop();
        Map<RequestId, Trader> orders = new TreeMap<>();
        for (int key = 0; key < 5; key++) {
            Trader sybil = court.trader("sybil " + key, 100);
            orders.put(sybil.order(seller), sybil);
        }
        Client.Subscription selling = new TypedMarket(seller.client, never -> {})
                .withLossMax(70)
                .serveBytes(GOODS, PRICE, CourtFixture.FRAME, order -> POOR)
                .join()
                .orThrow();
        assertEquals(List.of(), seller.client.call(new MarketCommands.ListOpenRequests(GOODS, seller.key)));
        orders.forEach((request, sybil) -> sybil.litigant.dispute(request).join());
        court.run();
        assertEquals(940, seller.balance());
        assertRefused(MarketStatus.WARRANTY_NOT_COVERED, rival.client, new Buy(GOODS, PRICE, "more"));
        assertEquals(
                List.of(),
                rival.client
                        .call(new MarketCommands.ListTypes(Optional.empty()))
                        .get(0)
                        .providers());
        selling.close();
    }

    @Test
    void serveRisksNoWarrantyWithoutALimit() {
        TypedMarket market = new TypedMarket(seller.client, never -> {});
        assertRefusedWith("withLossMax before serve", serve(market, PRICE));

        serve(market, 0).orThrow().close();
        serve(market.withWarrantyPercent(0), PRICE).orThrow().close();
    }

    @Test
    void anOfferByHandRisksNoWarrantyWithoutALimit() {
        RegisterOffer offer = new RegisterOffer(GOODS, "goods", PRICE, 0, Optional.empty());
        seller.client.call(offer.withLossMax(50));
        assertRefusedWith("lossMax", seller.client.submit(offer).join());
        assertEquals(
                50, rival.client.call(new ListCheapestOffers(GOODS)).getFirst().lossLeft());

        seller.client.call(offer.withLossMax(Long.MAX_VALUE));
        assertEquals(
                Long.MAX_VALUE,
                rival.client.call(new ListCheapestOffers(GOODS)).getFirst().lossLeft());
    }

    @Test
    void theLimitOfAWithdrawnOfferStillCoversItsOpenOrders() {
        seller.stop();
        seller.client.call(new RegisterOffer(GOODS, "goods", PRICE, 0, Optional.empty()).withLossMax(30));
        RequestId first = rival.order(seller);
        RequestId second = rival.order(seller);
        seller.client.call(new WithdrawOffer(GOODS));

        seller.reply(first, POOR);
        assertRefused(MarketStatus.WARRANTY_NOT_COVERED, seller.client, new Deliver(second, "poor"));
        seller.client.call(new Concede(rival.dispute(first)));
        court.run();

        assertRefused(MarketStatus.WARRANTY_NOT_COVERED, seller.client, new Deliver(second, "poor"));
        assertEquals(980, seller.balance());
    }

    @Test
    void anOfferWithoutAWarrantyKeepsTheLimitOfTheOpenOrders() {
        seller.stop();
        seller.client.call(new RegisterOffer(GOODS, "goods", PRICE, 0, Optional.empty()).withLossMax(30));
        RequestId first = rival.order(seller);
        RequestId second = rival.order(seller);
        seller.reply(first, POOR);

        seller.client.call(new RegisterOffer(GOODS, "free", 0, 0, Optional.empty()));
        assertRefused(MarketStatus.WARRANTY_NOT_COVERED, seller.client, new Deliver(second, "poor"));
        seller.client.call(new WithdrawOffer(GOODS));
        assertRefused(MarketStatus.WARRANTY_NOT_COVERED, seller.client, new Deliver(second, "poor"));
    }

    @Test
    void aRestartKeepsTheCountOfLostWarranties() {
        seller.stop();
        TypedMarket market = new TypedMarket(seller.client, never -> {});
        for (int run = 0; run < 2; run++) {
            Client.Subscription selling = serve(market.withLossMax(50), PRICE).orThrow();
            rival.litigant.dispute(rival.order(seller)).join();
            court.run();
            selling.close();
        }
        assertEquals(960, seller.balance());
        assertRefusedWith("has lost 40", serve(market.withLossMax(50), PRICE));

        Client.Subscription repaired = serve(market.withLossMax(70), PRICE).orThrow();
        assertEquals(
                30, rival.client.call(new ListCheapestOffers(GOODS)).getFirst().lossLeft());
        repaired.close();
    }

    private static Answer<Client.Subscription> serve(TypedMarket market, long price) {
        return market.serveBytes(GOODS, price, CourtFixture.FRAME, order -> POOR)
                .join();
    }

    private static void assertRefusedWith(String advice, Answer<?> answer) {
        assertTrue(!answer.isDone() && answer.explanation().contains(advice), answer::toString);
    }
}
