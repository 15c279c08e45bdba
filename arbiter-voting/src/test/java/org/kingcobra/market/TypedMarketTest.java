package org.kingcobra.market;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertNotEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;
import static org.kingcobra.market.MarketBench.BELLA;
import static org.kingcobra.market.MarketBench.HOUR;
import static org.kingcobra.market.MarketBench.SALLY;
import static org.kingcobra.market.MarketBench.SIMON;
import static org.kingcobra.market.MarketBench.START;
import static org.kingcobra.market.MarketBench.bytes;
import static org.kingcobra.market.MarketBench.coins;
import static org.kingcobra.market.MarketBench.done;

import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.function.Function;
import org.junit.jupiter.api.Test;
import org.kingcobra.bft.Answer;
import org.kingcobra.bft.Client;
import org.kingcobra.bft.NotSentException;
import org.kingcobra.bft.RefusedException;
import org.kingcobra.mac.LedgerStatus;
import org.kingcobra.market.MarketCommands.ListOpenRequests;
import org.kingcobra.market.MarketCommands.RegisterOffer;
import org.kingcobra.market.MarketCommands.ReplyToRequest;
import org.kingcobra.market.ServiceRequest.RequestState;
import org.kingcobra.market.typed.RequestSchema;
import org.kingcobra.market.typed.TypedMarket;
import org.kingcobra.testing.FailingClient;

/** A request type has a schema and a handler. */
class TypedMarketTest {
    record City(String name) {}

    record Forecast(String city, int celsius) {}

    record Postcode(int name) {}

    enum Excuse {
        NO_STATION
    }

    private static final RequestSchema<City, Forecast> WEATHER =
            RequestSchema.of(1, "weather", City.class, Forecast.class);
    private static final City CHENNAI = new City("Chennai");
    private static final Forecast HOT = new Forecast("Chennai", 31);

    private final MarketBench bench = MarketBench.empty();
    private final List<Runnable> retries = new ArrayList<>();
    private final TypedMarket seller = market(bench.harness.client(SALLY));
    private final TypedMarket buyer = market(bench.harness.client(BELLA));

    private TypedMarket market(Client client) {
        return new TypedMarket(client, retries::add);
    }

    private void retry() {
        List<Runnable> due = List.copyOf(retries);
        retries.clear();
        due.forEach(Runnable::run);
    }

    private static Client.Subscription serve(TypedMarket market, long price, Function<City, Forecast> handler) {
        done(market.define(WEATHER));
        return done(market.serve(WEATHER, price, Duration.ofHours(1), handler));
    }

    /** Sally offers forecasts for 30, but runs no handler. */
    private void offerOnly() {
        done(seller.define(WEATHER));
        bench.harness
                .client(SALLY)
                .call(new RegisterOffer(WEATHER.type(), "weather", 30, HOUR, Optional.of(WEATHER.digest())));
    }

    private static <T> Answer<T> now(CompletableFuture<Answer<T>> answer) {
        assertTrue(answer.isDone(), "expected an answer by now");
        return answer.join();
    }

    @Test
    void aBuyerOrdersARecordFromTheCheapestSellerAndGetsARecord() {
        serve(market(bench.harness.client(SIMON)), 40, city -> new Forecast(city.name(), 0));
        Client.Subscription serving = serve(seller, 30, city -> new Forecast(city.name(), 31));
        assertEquals(HOT, now(buyer.buy(WEATHER, CHENNAI, 50)).orThrow());
        assertEquals(30, bench.balance(SALLY));
        serving.close();
        bench.refused(MarketStatus.NOT_OFFERED, () -> buyer.buy(WEATHER, CHENNAI, 39));
        assertEquals(0, now(buyer.buy(WEATHER, CHENNAI, 40)).orThrow().celsius());
        assertEquals(30, bench.balance(BELLA));
        bench.refused(LedgerStatus.INSUFFICIENT_FUNDS, () -> buyer.buy(WEATHER, CHENNAI, 40));
    }

    @Test
    void aSpareSellerStillSellsAfterAYearWithoutAnOrder() {
        serve(seller, 30, city -> HOT);
        bench.harness.advance(Duration.ofDays(400));
        assertEquals(HOT, now(buyer.buy(WEATHER, CHENNAI, 30)).orThrow());
    }

    @Test
    void theGroupRefusesAnotherSchemaOrNone() {
        offerOnly();
        var other = RequestSchema.of(1, "weather", Postcode.class, Forecast.class);
        bench.refused(MarketStatus.TYPE_ALREADY_DEFINED, () -> buyer.define(other));
        bench.refused(MarketStatus.SCHEMA_MISMATCH, () -> buyer.buy(other, new Postcode(600_001), 30));
        bench.refused(MarketStatus.SCHEMA_MISMATCH, () -> seller.serve(other, 30, Duration.ZERO, code -> HOT));
        bench.refused(
                MarketStatus.SCHEMA_MISMATCH,
                () -> bench.client(SIMON).submit(new RegisterOffer(WEATHER.type(), "raw", 30, 0, Optional.empty())));
    }

    @Test
    void theDigestCoversBothOrderAndGoods() {
        assertEquals(
                WEATHER.digest(),
                RequestSchema.of(2, "other", City.class, Forecast.class).digest());
        assertNotEquals(
                WEATHER.digest(),
                RequestSchema.of(1, "weather", City.class, City.class).digest());
        assertNotEquals(
                WEATHER.digest(),
                RequestSchema.of(1, "weather", Forecast.class, City.class).digest());
    }

    @Test
    void aHandlerThatRefusesOrFailsDeclinesTheOrderAndContinues() {
        serve(seller, 30, city -> switch (city.name()) {
            case "Atlantis" -> throw new RefusedException(Excuse.NO_STATION, "x".repeat(1_000));
            case "Babel" -> new Forecast("x".repeat(MarketLimits.BODY_BYTES), 0);
            default -> HOT;
        });
        Answer<Forecast> refused = now(buyer.buy(WEATHER, new City("Atlantis"), 30));
        assertTrue(refused.is(TypedMarket.Refusal.DECLINED)
                && refused.explanation().startsWith("NO_STATION: xx"));
        assertTrue(now(buyer.buy(WEATHER, new City("Babel"), 30)).is(TypedMarket.Refusal.DECLINED));
        assertEquals(100, bench.balance(BELLA));
        assertEquals(HOT, now(buyer.buy(WEATHER, CHENNAI, 30)).orThrow());
    }

    @Test
    void bytesThatAreNoOrderAreDeclined() {
        serve(seller, 30, city -> HOT);
        ServiceRequest open = done(bench.trader(BELLA)
                .request(new PurchaseOrder(
                        bench.nextId(BELLA),
                        WEATHER.type(),
                        Optional.empty(),
                        30,
                        coins(1, 3),
                        0,
                        bytes("junk"),
                        Optional.of(
                                new OrderTerms(Optional.of(WEATHER.digest()), Optional.empty(), Optional.empty())))));
        assertEquals(RequestState.DECLINED, bench.request(open.id()).state());
    }

    @Test
    void aBuyerLearnsOfMalformedGoodsAndOfADeadline() {
        offerOnly();
        var cheated = buyer.buy(WEATHER, CHENNAI, 30);
        RequestId first = done(bench.client(SALLY)
                        .submit(new ListOpenRequests(
                                WEATHER.type(), bench.client(SALLY).id())))
                .get(0);
        var ignored = buyer.buy(WEATHER, CHENNAI, 30);
        done(bench.client(SALLY).submit(new ReplyToRequest(first, 30, bytes("junk"))));
        assertTrue(now(cheated).is(TypedMarket.Refusal.MALFORMED_GOODS));
        assertFalse(ignored.isDone());
        bench.harness.runTo(START + HOUR);
        assertTrue(now(ignored).is(MarketStatus.DEADLINE_PASSED));
        assertEquals(70, bench.balance(BELLA));
    }

    @Test
    void aSellerThatStartsAgainAnswersTheOrdersThatWereWaiting() {
        offerOnly();
        var waiting = buyer.buy(WEATHER, CHENNAI, 30);
        serve(seller, 30, city -> HOT);
        assertEquals(HOT, now(waiting).orThrow());
    }

    @Test
    void aSellerRepeatsALostReplyAndThenSetsNoTimer() {
        FailingClient unlucky = new FailingClient(bench.harness, SALLY);
        serve(market(unlucky), 30, city -> HOT);
        unlucky.loss = Optional.of(new NotSentException("no quorum has answered"));
        var waiting = buyer.buy(WEATHER, CHENNAI, 30);
        assertFalse(waiting.isDone());
        retry();
        assertEquals(HOT, now(waiting).orThrow());
        assertEquals(List.of(), retries);
    }

    @Test
    void aPurchaseFailsWhenItsClientCloses() {
        offerOnly();
        Client client = bench.harness.client(BELLA);
        var waiting = market(client).buy(WEATHER, CHENNAI, 30);
        assertFalse(waiting.isDone());
        client.close();
        assertTrue(waiting.isCompletedExceptionally());
    }

    /** The buyer's own clock is decades ahead of agreed time here. */
    @Test
    void aBuyerTakesTheBootEpochThatTheMarketNames() {
        MarketBench early = MarketBench.beforeTime();
        early.harness.advanceTo(1);
        serve(market(early.harness.client(SALLY)), 0, city -> HOT);
        TypedMarket ahead = market(early.harness.client(BELLA));
        assertEquals(HOT, now(ahead.buy(WEATHER, CHENNAI, 0)).orThrow());
        assertEquals(HOT, now(ahead.buy(WEATHER, CHENNAI, 0)).orThrow());
    }
}
