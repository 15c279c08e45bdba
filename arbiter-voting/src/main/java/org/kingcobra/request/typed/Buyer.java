package org.kingcobra.request.typed;

import com.google.protobuf.ByteString;
import java.security.SecureRandom;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Consumer;
import java.util.function.Function;
import org.kingcobra.bft.Answer;
import org.kingcobra.bft.Client;
import org.kingcobra.bft.Statuses;
import org.kingcobra.bft.schema.RecordCodec;
import org.kingcobra.bft.state.MalformedStateException;
import org.kingcobra.mac.CoinId;
import org.kingcobra.mac.ExactCoins;
import org.kingcobra.mac.MacClient;
import org.kingcobra.mac.MacCoin;
import org.kingcobra.request.MarketClient;
import org.kingcobra.request.MarketCommands.DefineType;
import org.kingcobra.request.MarketLimits;
import org.kingcobra.request.MarketStatus;
import org.kingcobra.request.MessageId;
import org.kingcobra.request.MessageIds;
import org.kingcobra.request.PurchaseOrder;
import org.kingcobra.request.ServiceOffer;
import org.kingcobra.request.ServiceRequest;
import org.kingcobra.request.ServiceRequest.RequestState;
import org.kingcobra.request.internal.Poller;

/** Chooses an offer and coins, places an order, and waits for its end. */
final class Buyer {
    private final MarketClient market;
    private final MacClient money;
    private final Poller poller;

    /** A random node keeps apart the message ids of several programs with one key. */
    private final int node = new SecureRandom().nextInt();

    private volatile MessageIds ids = new MessageIds(node, -1, System::currentTimeMillis);

    /** Paid orders are placed one after the other, so that no two choose the same coins. */
    private CompletableFuture<?> lastPaidOrder = CompletableFuture.completedFuture(null);

    Buyer(Client client, Poller poller) {
        market = new MarketClient(client);
        money = new MacClient(client);
        this.poller = poller;
    }

    <G> CompletableFuture<Answer<TypedMarket.Purchase<G>>> buy(
            RequestSchema<?, G> schema, ByteString body, long priceMax) {
        CompletableFuture<Answer<ServiceOffer>> cheapest = then(
                market.offers(schema.type()),
                offers -> offers.stream()
                        .filter(offer ->
                                offer.price() <= priceMax && !offer.provider().equals(market.id()))
                        .min(Comparator.comparingLong(ServiceOffer::price))
                        .map(offer -> CompletableFuture.completedFuture(Answer.done(offer)))
                        .orElseGet(() ->
                                refused(MarketStatus.NOT_OFFERED, "nobody else offers it for at most " + priceMax)));
        return then(cheapest, offer -> orderAndWait(new Order(schema, offer.price(), body)))
                .thenApply(ended ->
                        ended.map(closed -> new TypedMarket.Purchase<>(closed, goodsOf(closed, schema.goods()))));
    }

    private record Order(RequestSchema<?, ?> schema, long price, ByteString body) {}

    private CompletableFuture<Answer<ServiceRequest>> orderAndWait(Order order) {
        CompletableFuture<Answer<ServiceRequest>> end = new CompletableFuture<>();
        // The reply may arrive before the answer to the order, so the listener needs the ids beforehand.
        Set<MessageId> sent = ConcurrentHashMap.newKeySet();
        Client.Subscription replies = market.onReplies(closed -> {
            if (sent.contains(closed.id().message())) {
                end.complete(Answer.done(closed));
            }
        });
        Consumer<Answer<ServiceRequest>> endUnlessOpen = answer -> {
            if (answer.value()
                    .filter(request -> request.state() == RequestState.OPEN)
                    .isEmpty()) {
                end.complete(answer);
            }
        };
        return pay(order.price(), coins -> place(order, coins, sent))
                .thenCompose(placed -> {
                    endUnlessOpen.accept(placed);
                    placed.value()
                            .ifPresent(open -> poller.until(
                                    end, () -> market.lookUp(open.id()).thenAccept(endUnlessOpen)));
                    return end;
                })
                .whenComplete((answer, failure) -> replies.close());
    }

    private <T> CompletableFuture<Answer<T>> pay(
            long price, Function<List<CoinId>, CompletableFuture<Answer<T>>> order) {
        if (price == 0) {
            return CompletableFuture.completedFuture(List.<CoinId>of()).thenCompose(order);
        }
        CompletableFuture<Void> turn = new CompletableFuture<>();
        return enqueue(turn)
                .thenCompose(unused -> money.coins())
                .thenCompose(coins -> !coins.isDone()
                        ? CompletableFuture.completedFuture(Answer.<T>refused(coins.status(), coins.explanation()))
                        : ExactCoins.exactly(price, coins.orThrow(), MacCoin::denomination)
                                .filter(chosen -> chosen.size() <= MarketLimits.COINS_PER_REQUEST)
                                .map(chosen -> order.apply(
                                        chosen.stream().map(MacCoin::id).toList()))
                                .orElseGet(() -> refused(TypedMarket.Refusal.NO_EXACT_COINS, "the price is " + price)))
                .whenComplete((answer, failure) -> turn.complete(null));
    }

    private synchronized CompletableFuture<?> enqueue(CompletableFuture<?> turn) {
        CompletableFuture<?> before = lastPaidOrder;
        lastPaidOrder = turn;
        return before;
    }

    /** If the market refuses the id for its boot epoch, the refusal names one that it accepts. */
    private CompletableFuture<Answer<ServiceRequest>> place(Order order, List<CoinId> coins, Set<MessageId> sent) {
        return send(order, coins, sent).thenCompose(answer -> {
            boolean isAhead = answer.is(MarketStatus.REQUEST_ID_AHEAD_OF_TIME);
            if (!isAhead && !answer.is(MarketStatus.REQUEST_ID_TOO_OLD)) {
                return CompletableFuture.completedFuture(answer);
            }
            beginBoot(Long.parseLong(answer.explanation()) + (isAhead ? 0 : 1));
            return send(order, coins, sent);
        });
    }

    /** Several orders may receive the same epoch, and must then share its counter. */
    private synchronized void beginBoot(long epochMillis) {
        if (ids.bootEpochMillis() != epochMillis) {
            ids = new MessageIds(node, -1, () -> epochMillis);
        }
    }

    /** The market chooses among the sellers at this price, by their quality of service and their load. */
    private CompletableFuture<Answer<ServiceRequest>> send(Order order, List<CoinId> coins, Set<MessageId> sent) {
        MessageId id = ids.next();
        sent.add(id);
        DefineType type = order.schema().definition();
        return market.request(new PurchaseOrder(
                id, type.type(), Optional.empty(), order.price(), coins, 0, order.body(), type.schema()));
    }

    private static <G> Answer<G> goodsOf(ServiceRequest closed, RecordCodec<G> codec) {
        ByteString reply = closed.settlement().reply();
        if (closed.state() == RequestState.DECLINED) {
            return Answer.refused(Statuses.of(TypedMarket.Refusal.DECLINED), reply.toStringUtf8());
        } else if (closed.state() == RequestState.EXPIRED) {
            return Answer.refused(
                    Statuses.of(MarketStatus.DEADLINE_PASSED), closed.id() + " got no reply, and was refunded");
        }
        try {
            return Answer.done(codec.decodeCanonical(reply, RecordCodec.NEWEST));
        } catch (MalformedStateException e) {
            return Answer.refused(
                    Statuses.of(TypedMarket.Refusal.MALFORMED_GOODS), closed.id() + ": " + e.getMessage());
        }
    }

    private static <T> CompletableFuture<Answer<T>> refused(Enum<?> reason, String explanation) {
        return CompletableFuture.completedFuture(Answer.refused(Statuses.of(reason), explanation));
    }

    private static <T, U> CompletableFuture<Answer<U>> then(
            CompletableFuture<Answer<T>> first, Function<T, CompletableFuture<Answer<U>>> next) {
        return first.thenCompose(answer -> answer.value()
                .map(next)
                .orElseGet(() ->
                        CompletableFuture.completedFuture(Answer.refused(answer.status(), answer.explanation()))));
    }
}
