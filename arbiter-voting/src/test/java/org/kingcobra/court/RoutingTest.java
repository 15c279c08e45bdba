package org.kingcobra.court;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.kingcobra.court.CourtFixture.FRAME;
import static org.kingcobra.court.CourtFixture.GOOD;
import static org.kingcobra.court.CourtFixture.GOODS;
import static org.kingcobra.court.CourtFixture.PRICE;
import static org.kingcobra.court.CourtFixture.WINDOW;
import static org.kingcobra.court.CourtFixture.assertRefused;
import static org.kingcobra.court.CourtFixture.micros;
import static org.kingcobra.court.CourtFixture.withRoll;

import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.kingcobra.bft.model.Standing;
import org.kingcobra.court.CourtFixture.Trader;
import org.kingcobra.mac.LedgerCommands;
import org.kingcobra.mac.Money;
import org.kingcobra.market.MarketClient;
import org.kingcobra.market.MarketCommands.Buy;
import org.kingcobra.market.MarketCommands.DeclineRequest;
import org.kingcobra.market.MarketCommands.Deliver;
import org.kingcobra.market.MarketCommands.ListTypes;
import org.kingcobra.market.MarketCommands.LookUpTrade;
import org.kingcobra.market.MarketCommands.RegisterOffer;
import org.kingcobra.market.MarketCommands.Trade;
import org.kingcobra.market.MarketStatus;
import org.kingcobra.market.OrderTerms;
import org.kingcobra.market.RequestId;
import org.kingcobra.market.ServiceRequest;
import org.kingcobra.market.ServiceRequest.RequestState;
import org.kingcobra.market.typed.RequestSchema;
import org.kingcobra.market.typed.TypedMarket;

/** Orders by amount find a seller that works. */
class RoutingTest {
    private static final Buy ORDER = new Buy(GOODS, 50, "order");

    private final CourtFixture court = withRoll(5, 0);
    private final Trader cheap = seller("cheap", 3, FRAME);
    private final Trader dear = seller("dear", 30, FRAME);
    private final Trader buyer = court.trader("buyer", 100);
    private final Trader other = court.trader("other", 100);

    @AfterEach
    void theBooksAreRight() {
        court.assertSound();
    }

    private Trader seller(String name, long price, Duration frame) {
        Trader seller = court.seller(name, 100);
        seller.client.call(
                new RegisterOffer(GOODS, "goods", price, micros(frame), Optional.empty()).withLossMax(Long.MAX_VALUE));
        return seller;
    }

    private Trade now(RequestId request) {
        return court.authority.call(new LookUpTrade(request));
    }

    private RequestId declined(Trader customer, Buy order) {
        RequestId request = customer.client.call(order).request();
        cheap.client.call(new DeclineRequest(request, "no"));
        return request;
    }

    @Test
    void aDeclinedOrderGoesToTheNextSellerAtItsPriceAndEndsOnce() {
        List<ServiceRequest> ended = new ArrayList<>();
        new MarketClient(buyer.client).onReplies(ended::add);
        RequestId request = declined(buyer, ORDER);

        assertRefused(MarketStatus.REQUEST_UNKNOWN, cheap.client, new Deliver(request, "late"));
        dear.client.call(new Deliver(request, "good"));
        court.pass(WINDOW);
        assertEquals(new Trade(request, RequestState.REPLIED, dear.key, 30, Optional.of("good")), now(request));
        assertEquals(
                List.of(70L, 100L, 130L, 1), List.of(buyer.balance(), cheap.balance(), dear.balance(), ended.size()));
    }

    @Test
    void junkSteersOnlyItsOwnBuyerAndOnlyForAnHour() {
        RequestId junk = declined(buyer, ORDER);
        dear.client.call(new Deliver(junk, "good"));
        buyer.client.call(new CourtCommands.AcceptGoods(junk));
        dear.client.call(new Deliver(buyer.client.call(ORDER).request(), "good"));
        cheap.client.call(new Deliver(other.client.call(ORDER).request(), "good"));
        court.pass(WINDOW);
        assertEquals(cheap.key, buyer.client.call(ORDER).seller());
    }

    @Test
    void aSilentSellerIsPassedOverOnlyForTheBuyerWhoChoseTheOrder() {
        Trader third = seller("third", 5, FRAME);
        RequestId request = buyer.client.call(ORDER).request();
        court.pass(FRAME);
        assertEquals(
                List.of(third.key, third.key, cheap.key),
                List.of(
                        now(request).seller(),
                        buyer.client.call(ORDER).seller(),
                        other.client.call(ORDER).seller()));
    }

    @Test
    void theNextSellerGetsItsWholeTimeFrameFromALateExpiry() {
        RequestId request = buyer.client.call(ORDER).request();
        court.harness.runTo(court.harness.agreedTimeMicros() + CourtFixture.micros(FRAME.multipliedBy(10)));
        court.pass(FRAME.minusSeconds(1));

        dear.client.call(new Deliver(request, "good"));

        assertEquals(RequestState.REPLIED, now(request).state());
    }

    @Test
    void anOrderStaysWithinItsSellerItsLimitAndItsBuyersMoney() {
        Trader poor = court.trader("poor", 0);
        court.authority.call(new LedgerCommands.Mint(10, 1, poor.key));
        for (RequestId request : List.of(
                declined(buyer, new Buy(GOODS, 50, "order", Optional.of(cheap.key), Optional.empty())),
                declined(buyer, new Buy(GOODS, 29, "order")),
                declined(poor, ORDER))) {
            assertEquals(RequestState.DECLINED, now(request).state());
        }
        assertEquals(List.of(100L, 10L), List.of(buyer.balance(), poor.balance()));
    }

    @Test
    void sellersThatAreSuspendedOrTakeDaysArePassedOver() {
        for (int trade = 0; trade < 6; trade++) {
            Trader victim = court.member("victim " + trade, 100);
            RequestId request =
                    victim.client.call(new Buy(GOODS, 50, "order " + trade)).request();
            cheap.client.call(new Deliver(request, "poor"));
            cheap.client.call(new CourtCommands.Concede(victim.dispute(request)));
        }
        court.authority.call(new CourtCommands.Suspend(cheap.key));
        assertEquals(Standing.SUSPENDED, cheap.record().standing());
        Trader slow = seller("slow", 0, Duration.ofDays(7));
        assertEquals(dear.key, buyer.client.call(ORDER).seller());
        var supply = buyer.client.call(new ListTypes(Optional.empty())).get(0);
        assertEquals(Set.of(cheap.key, dear.key, slow.key), Set.copyOf(supply.providers()));
    }

    @Test
    void buyAcceptsItsGoodsAndSoNeverFillsABond() {
        var twice = RequestSchema.of(2, "twice", Long.class, Long.class).withDisputeWindow(WINDOW);
        for (Trader seller : List.of(cheap, dear)) {
            TypedMarket shop = new TypedMarket(seller.client, never -> {}).withLossMax(1_000);
            shop.define(twice).join().orThrow();
            shop.serve(twice, PRICE, FRAME, x -> 2 * x).join().orThrow();
        }
        TypedMarket market = new TypedMarket(buyer.client, never -> {});
        for (long x = 0; x < 8; x++) {
            assertEquals(2 * x, market.buy(twice, x, PRICE, dear.key).join().orThrow());
        }
        assertEquals(180, dear.balance());
    }

    @Test
    void decliningOneBuyerIsNotedOnlyIfOthersAreServed() {
        Trader picky = court.seller("picky", 100);
        IntStream.range(0, 12).forEach(order -> picky.client.call(new DeclineRequest(buyer.order(picky), "no")));
        assertEquals(List.of(), picky.record().notes());
        other.buy(picky, GOOD);
        picky.client.call(new DeclineRequest(buyer.order(picky), "no"));
        assertEquals(MemberRecord.Note.DECLINES, picky.record().notes().get(0).kind());
    }

    @Test
    void aForgottenIdOfTheMarketsChoiceBlocksNoOwnId() {
        var _ = declined(buyer, new Buy(GOODS, 3, "order"));
        court.pass(Duration.ofDays(8));
        assertEquals(
                RequestState.OPEN, now(buyer.order(court.seller("usual", 100))).state());
    }

    @Test
    void sellersThatCannotLockOrDoNotGiveTheWarrantyArePassedOver() {
        cheap.client.call(new Money.Pay(other.key, 100));
        assertEquals(dear.key, buyer.client.call(ORDER).seller());
        cheap.client.call(new RegisterOffer(
                GOODS, "goods", 3, micros(FRAME), Optional.empty(), Optional.of(0), Optional.empty()));
        assertEquals(dear.key, buyer.client.call(ORDER).seller());
        assertEquals(
                cheap.key,
                buyer.client
                        .call(ORDER.on(OrderTerms.DEFAULT.withWarrantyPercent(0)))
                        .seller());
    }
}
