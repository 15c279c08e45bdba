package org.kingcobra.court;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.kingcobra.court.CourtFixture.GOOD;
import static org.kingcobra.court.CourtFixture.GOODS;
import static org.kingcobra.court.CourtFixture.POOR;
import static org.kingcobra.court.CourtFixture.PRICE;
import static org.kingcobra.court.CourtFixture.WINDOW;
import static org.kingcobra.court.CourtFixture.assertRefused;
import static org.kingcobra.court.CourtFixture.withRoll;

import java.time.Duration;
import java.util.Collections;
import java.util.List;
import java.util.Optional;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.kingcobra.bft.Client;
import org.kingcobra.court.CourtCommands.AcceptGoods;
import org.kingcobra.court.CourtCommands.Concede;
import org.kingcobra.court.CourtCommands.Join;
import org.kingcobra.court.CourtFixture.Party;
import org.kingcobra.court.client.Litigant;
import org.kingcobra.request.MarketCommands.Buy;
import org.kingcobra.request.MarketCommands.DefineType;
import org.kingcobra.request.MarketCommands.Deliver;
import org.kingcobra.request.MarketCommands.RegisterOffer;
import org.kingcobra.request.MarketLimits;
import org.kingcobra.request.MarketStatus;
import org.kingcobra.request.RequestId;
import org.kingcobra.request.TypeId;
import org.kingcobra.request.TypeTerms;

/** What cheating and framing cost, and which trades move a score. */
class PenaltyTest {
    private static final TypeId OWN = new TypeId(2);

    private final CourtFixture court = withRoll(5, 0);
    private final Party seller = court.seller("seller", 1_000);
    private final Party rival = court.member("rival", 100);

    @AfterEach
    void theBooksAreRight() {
        court.assertSound();
    }

    private RequestId buy(Party buyer, TypeId type, String order) {
        RequestId request = buyer.client.call(new Buy(type, PRICE, order)).request();
        seller.client.call(new Deliver(request, "poor"));
        return request;
    }

    private void lose(Party buyer, String order) {
        seller.client.call(new Concede(buyer.dispute(buy(buyer, GOODS, order))));
        court.run();
    }

    private void offer(TypeId type, long price) {
        seller.client.call(new RegisterOffer(type, "goods", price, 0, Optional.empty()));
    }

    @Test
    void oneDefectCountsOnceAmongAllKeysAndEachRefundCostsItsBuyer() {
        for (int key = 0; key < 8; key++) {
            Party sybil = court.member("sybil " + key, 100);
            lose(sybil, "hello!");
            assertEquals(99, sybil.balance());
        }
        assertEquals(List.of(980L, 58), List.of(seller.balance(), seller.points(Matter.POOR_GOODS)));
        court.pass(CourtRules.MEMORY.minusDays(1));
        offer(GOODS, PRICE);
        court.pass(Duration.ofDays(1));
        lose(rival, "hello!");
        assertEquals(List.of(960L, 116), List.of(seller.balance(), seller.points(Matter.POOR_GOODS)));
    }

    @Test
    void aWaivedPenaltyFallsDueWhenAnEqualOrderIsPaid() {
        lose(rival, "usual");
        lose(rival, "usual");
        rival.client.call(new AcceptGoods(buy(rival, GOODS, "usual")));
        assertEquals(1_000 - 20 + 10 - 20, seller.balance());
    }

    @Test
    void oneMemberWithManyDefectsCountsOnceAndStrangersNever() {
        for (int day = 0; day < 8; day++) {
            lose(rival, "defect " + day);
            lose(court.party("stranger " + day, 100), "flaw " + day);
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
        Party puppet = court.member("puppet", 100);
        offer(GOODS, 0);
        puppet.client.call(new AcceptGoods(buy(puppet, GOODS, "free")));
        assertEquals(58, seller.points(Matter.POOR_GOODS));
        offer(GOODS, PRICE);
        for (int points : new int[] {51, 44}) {
            IntStream.range(0, 4).forEach(trade -> puppet.client.call(new AcceptGoods(puppet.buy(seller, GOOD))));
            assertEquals(points, seller.points(Matter.POOR_GOODS));
            court.pass(Duration.ofDays(1));
        }
    }

    @Test
    void aBondCoversUnsettledSalesOfHalfItsValue() {
        assertRefused(
                MarketStatus.BOND_TOO_SMALL, seller.client, new RegisterOffer(GOODS, "goods", 51, 0, Optional.empty()));
        IntStream.range(0, 5).forEach(trade -> rival.buy(seller, GOOD));
        assertRefused(MarketStatus.PROVIDER_BUSY, rival.client, new Buy(GOODS, PRICE, "sixth"));
        seller.client.call(new Join("seller", Optional.of(120L)));
        assertRefused(CourtStatus.BOND_TOO_SMALL, seller.client, new Join("seller", Optional.of(100L)));
        rival.order(seller);
        assertEquals(120, seller.record().staked());
        court.pass(WINDOW);
        assertEquals(0, seller.record().staked());
    }

    @Test
    void aSellerAnswersForATypeThatNoJudgeKnows() {
        CourtFixture ignorant = new CourtFixture(Collections.nCopies(5, matter -> Panel.Vote.ABSTAIN));
        Party cheat = ignorant.seller("cheat", 100);
        Party buyer = ignorant.member("buyer", 100);
        long number = buyer.dispute(buyer.buy(cheat, POOR));
        ignorant.run();
        assertEquals(
                List.of(Verdict.Outcome.UNJUDGED, 109L, 80L, 0),
                List.of(ignorant.outcome(number), buyer.balance(), cheat.balance(), cheat.points(Matter.POOR_GOODS)));
        ignorant.assertSound();
    }

    @Test
    void theLibrarysSellerPaysOnePanelForOneDefect() {
        seller.stop();
        Client.Subscription defence = Litigant.defend(seller.client, GOODS, Litigant.Policy.DEFAULT, never -> {});
        for (int trade = 0; trade < 3; trade++) {
            rival.dispute(buy(rival, GOODS, "hello!"));
            court.run();
        }
        defence.close();
        assertEquals(List.of(1_000L - 20 - 5, 97L), List.of(seller.balance(), rival.balance()));
    }

    @Test
    void aClaimOnDearGoodsCostsATenthWhetherItIsWonOrLost() {
        seller.client.call(new Join("seller", Optional.of(400L)));
        offer(GOODS, 200);
        for (String goods : List.of("good", "poor")) {
            Party buyer = court.party("buyer of " + goods, 300);
            RequestId request = buyer.client.call(new Buy(GOODS, 200, goods)).request();
            seller.client.call(new Deliver(request, goods));
            buyer.dispute(request);
            court.run();
            assertEquals(goods.equals("good") ? 80 : 280, buyer.balance());
        }
    }
}
