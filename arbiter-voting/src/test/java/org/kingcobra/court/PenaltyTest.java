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
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import org.kingcobra.bft.Client;
import org.kingcobra.court.CourtCommands.AcceptGoods;
import org.kingcobra.court.CourtCommands.Concede;
import org.kingcobra.court.CourtCommands.Join;
import org.kingcobra.court.CourtCommands.Suspend;
import org.kingcobra.court.CourtFixture.Party;
import org.kingcobra.court.client.Litigant;
import org.kingcobra.mac.Money;
import org.kingcobra.request.MarketCommands.Buy;
import org.kingcobra.request.MarketCommands.DefineType;
import org.kingcobra.request.MarketCommands.Deliver;
import org.kingcobra.request.MarketCommands.RegisterOffer;
import org.kingcobra.request.MarketLimits;
import org.kingcobra.request.MarketStatus;
import org.kingcobra.request.RequestId;
import org.kingcobra.request.TypeId;
import org.kingcobra.request.TypeTerms;

/** The costs of cheating and framing, and the trades that move a score. */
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
            court.pass(Duration.ofHours(23));
            puppet.client.call(new AcceptGoods(puppet.buy(seller, GOOD)));
            assertEquals(points, seller.points(Matter.POOR_GOODS));
            court.pass(Duration.ofHours(1));
        }
    }

    @Test
    void earningsCoverTheSalesBeyondABondUntilThoseAreSettled() {
        assertRefused(
                MarketStatus.BOND_TOO_SMALL, seller.client, new RegisterOffer(GOODS, "goods", 51, 0, Optional.empty()));
        seller.client.call(new Join("seller", Optional.of(120L)));
        assertRefused(CourtStatus.BOND_TOO_SMALL, seller.client, new Join("seller", Optional.of(100L)));
        IntStream.range(0, 7).forEach(trade -> rival.buy(seller, GOOD));
        for (long balance : new long[] {980, 980, 990}) {
            rival.client.call(new AcceptGoods(rival.buy(seller, GOOD)));
            assertEquals(
                    List.of(balance, 120L),
                    List.of(seller.balance(), seller.record().staked()));
        }
        court.assertSound();
        court.pass(WINDOW);
        assertEquals(
                List.of(1_080L, 0L), List.of(seller.balance(), seller.record().staked()));
    }

    /** It has a bond of 100, earns 130, and owes 140. */
    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void aCheatThatSellsBeyondItsBondAndHidesItsCoinsPaysEachPenalty(boolean losesFirst) {
        Party cheat = court.seller("cheat", 0);
        Party vault = court.party("vault", 0);
        List<RequestId> sales =
                Stream.generate(() -> rival.buy(cheat, POOR)).limit(20).toList();
        for (int i = 0; i < sales.size(); i++) {
            if (losesFirst ? i < 7 : i >= 13) {
                cheat.client.call(new Concede(rival.dispute(sales.get(i))));
            } else {
                rival.client.call(new AcceptGoods(sales.get(i)));
            }
            court.pass(Duration.ZERO);
            if (cheat.balance() > 0) {
                cheat.client.call(new Money.Pay(vault.key, cheat.balance()));
            }
        }
        assertEquals(90, vault.balance() + cheat.record().bond());
    }

    @Test
    void mendedGoodsPayNoWaivedPenalty() {
        lose(rival, "usual");
        lose(rival, "usual");
        RequestId request = rival.client.call(new Buy(GOODS, PRICE, "usual")).request();
        seller.reply(request, GOOD);
        rival.client.call(new AcceptGoods(request));
        assertEquals(1_000 - 20 + 10, seller.balance());
    }

    @Test
    void oneOrderWithChangingGoodsMovesTheScoreOnce() {
        for (int key = 0; key < 2; key++) {
            Party sybil = court.member("sybil " + key, 100);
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
