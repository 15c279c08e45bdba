package org.kingcobra.market;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertNotEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;
import static org.kingcobra.market.MarketBench.BELLA;
import static org.kingcobra.market.MarketBench.HOUR;
import static org.kingcobra.market.MarketBench.SALLY;
import static org.kingcobra.market.MarketBench.SIMON;
import static org.kingcobra.market.MarketBench.START;
import static org.kingcobra.market.MarketBench.bytes;
import static org.kingcobra.market.MarketBench.coins;
import static org.kingcobra.market.MarketBench.done;

import com.google.protobuf.ByteString;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.kingcobra.bft.Answer;
import org.kingcobra.bft.Answer.Done;
import org.kingcobra.bft.Client;
import org.kingcobra.bft.Command;
import org.kingcobra.bft.NotSentException;
import org.kingcobra.bft.RefusedException;
import org.kingcobra.bft.Reply;
import org.kingcobra.bft.events.EventFollower;
import org.kingcobra.bft.events.EventPosition;
import org.kingcobra.bft.events.PositionLostException;
import org.kingcobra.bft.internal.runtime.ForwardingClient;
import org.kingcobra.bft.service.Definition;
import org.kingcobra.bft.service.Services;
import org.kingcobra.bft.testing.ServiceHarness;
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

    /** A client that counts its open subscriptions, and can lose their events. */
    private static final class Listening extends ForwardingClient {
        private final List<Consumer<RuntimeException>> open = new ArrayList<>();
        private boolean isDeaf;

        Listening(Client client) {
            super(client);
        }

        @Override
        public <E> Subscription on(Class<E> type, String subject, Consumer<? super E> listener) {
            Subscription events = super.on(type, subject, event -> {
                if (!isDeaf) {
                    listener.accept(event);
                }
            });
            return new Subscription() {
                @Override
                public void onFailure(Consumer<RuntimeException> callback) {
                    open.add(callback);
                }

                @Override
                public void close() {
                    open.remove(0);
                    events.close();
                }
            };
        }

        record Ring() implements Command<Done> {}

        record Rung() {}

        private static Done declareBell(Definition service) {
            service.event(Rung.class);
            service.retainEvents(1, 1 << 20);
            service.action(Ring.class, (ring, call) -> call.publish(new Rung()));
            return Done.DONE;
        }

        /** Only a follower creates the exception, so this takes it from a service that retains one event. */
        void lose(PositionLostException.Reason reason) {
            Client other = ServiceHarness.with(Services.mount("bell", Listening::declareBell))
                    .client("ringer");
            other.call(new Ring());
            other.call(new Ring());
            EventFollower<Rung> follower = EventFollower.of(other, "bell", Rung.class);
            follower.seek(
                    reason == PositionLostException.Reason.BEYOND_RETENTION
                            ? EventPosition.START
                            : new EventPosition(9, 9));
            PositionLostException lost = assertThrows(PositionLostException.class, follower::next);
            List.copyOf(open).forEach(callback -> callback.accept(lost));
        }

        @Override
        public CompletableFuture<Reply> submit(int service, ByteString payload) {
            return delegate.submit(service, payload);
        }

        @Override
        public Reply execute(int service, ByteString payload) {
            return delegate.execute(service, payload);
        }

        @Override
        public CompletableFuture<Reply> submitRead(int service, ByteString query) {
            return delegate.submitRead(service, query);
        }
    }

    @Test
    void waitingOrdersShareOneSubscriptionAndEachGetsItsOwnGoods() {
        offerOnly();
        Listening client = new Listening(bench.harness.client(BELLA));
        TypedMarket shared = market(client);
        var first = shared.buy(WEATHER, CHENNAI, 30);
        var second = shared.buy(WEATHER, new City("Oslo"), 30);
        assertTrue(now(shared.buy(WEATHER, CHENNAI, 29)).is(MarketStatus.NOT_OFFERED));
        assertEquals(1, client.open.size());
        serve(seller, 30, city -> new Forecast(city.name(), 31));
        assertEquals(HOT, now(first).orThrow());
        assertEquals("Oslo", now(second).orThrow().city());
        assertEquals(0, client.open.size());
        assertEquals(HOT, now(shared.buy(WEATHER, CHENNAI, 30)).orThrow());
    }

    @Test
    void aBuyerLooksUpAReplyWhoseEventIsNoLongerRetained() {
        offerOnly();
        Listening client = new Listening(bench.harness.client(BELLA));
        client.isDeaf = true;
        var waiting = market(client).buy(WEATHER, CHENNAI, 30);
        client.lose(PositionLostException.Reason.BEYOND_RETENTION);
        serve(seller, 30, city -> HOT);
        assertFalse(waiting.isDone());
        client.lose(PositionLostException.Reason.BEYOND_RETENTION);
        assertEquals(HOT, now(waiting).orThrow());
    }

    /** A recovery may have lost the order too, and then no event would ever come. */
    @Test
    void aPurchaseFailsWhenTheGroupHasAnotherHistory() {
        offerOnly();
        Listening client = new Listening(bench.harness.client(BELLA));
        var waiting = market(client).buy(WEATHER, CHENNAI, 30);
        client.lose(PositionLostException.Reason.OTHER_HISTORY);
        assertTrue(waiting.isCompletedExceptionally());
    }

    @Test
    void aLargeTypeCarriesItsOrdersAndGoodsAlsoToASellerThatStartsLate() {
        var large = WEATHER.withSizes(SizeLimits.BYTES_MAX, SizeLimits.BYTES_MAX);
        City city = new City("x".repeat(SizeLimits.BYTES_MAX - 16));
        done(seller.define(large));
        bench.refused(MarketStatus.TYPE_ALREADY_DEFINED, () -> seller.define(WEATHER));
        bench.client(SALLY)
                .call(new RegisterOffer(large.type(), "weather", 1, HOUR, Optional.of(large.digest()))
                        .withSizes(new SizeLimits(SizeLimits.BYTES_MAX, SizeLimits.BYTES_MAX)));
        var waiting = Stream.generate(() -> buyer.buy(large, city, 1)).limit(17).toList();
        done(seller.serve(large, 1, Duration.ofHours(1), order -> new Forecast(order.name(), 31)));
        waiting.forEach(goods -> assertEquals(city.name(), now(goods).orThrow().city()));
        assertEquals(city.name(), now(buyer.buy(large, city, 1)).orThrow().city());
        bench.refused(MarketStatus.TERMS_NOT_MET, () -> buyer.buy(WEATHER, CHENNAI, 1));
        assertThrows(IllegalArgumentException.class, () -> buyer.buy(WEATHER, city, 1));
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
