package org.kingcobra.market.typed;

import com.google.protobuf.ByteString;
import java.security.SecureRandom;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import org.kingcobra.bft.Answer;
import org.kingcobra.bft.Client;
import org.kingcobra.bft.Statuses;
import org.kingcobra.bft.model.ClientId;
import org.kingcobra.bft.model.MalformedStateException;
import org.kingcobra.bft.schema.RecordCodec;
import org.kingcobra.market.MarketClient;
import org.kingcobra.market.MarketCommands.DefineType;
import org.kingcobra.market.MarketStatus;
import org.kingcobra.market.MessageId;
import org.kingcobra.market.MessageIds;
import org.kingcobra.market.OrderTerms;
import org.kingcobra.market.PurchaseOrder;
import org.kingcobra.market.ServiceRequest;
import org.kingcobra.market.ServiceRequest.RequestState;
import org.kingcobra.market.TypeId;
import org.kingcobra.market.TypeTerms;

/** Places an order by amount, and waits for its end. */
final class Buyer {
    private final MarketClient market;

    /** A random node keeps apart the message ids of several programs with one key. */
    private final int node = new SecureRandom().nextInt();

    private volatile MessageIds ids = new MessageIds(node, -1, System::currentTimeMillis);

    Buyer(Client client) {
        market = new MarketClient(client);
    }

    <G> CompletableFuture<Answer<TypedMarket.Purchase<G>>> buy(
            RequestSchema<?, G> schema,
            ByteString body,
            long priceMax,
            Optional<ClientId> seller,
            Optional<Integer> warrantyPercent) {
        DefineType type = schema.definition();
        OrderTerms terms = new OrderTerms(
                type.schema(),
                Optional.of(type.terms()).filter(named -> !named.equals(TypeTerms.NONE)),
                warrantyPercent);
        return CompletableFuture.completedFuture(new Order(type.type(), terms, priceMax, body, seller))
                .thenCompose(this::orderAndWait)
                .thenApply(ended ->
                        ended.map(closed -> new TypedMarket.Purchase<>(closed, goodsOf(closed, schema.goods()))));
    }

    private record Order(TypeId type, OrderTerms terms, long priceMax, ByteString body, Optional<ClientId> seller) {}

    private CompletableFuture<Answer<ServiceRequest>> orderAndWait(Order order) {
        CompletableFuture<Answer<ServiceRequest>> end = new CompletableFuture<>();
        // The reply may arrive before the answer to the order, so the listener needs the ids beforehand.
        Set<MessageId> sent = ConcurrentHashMap.newKeySet();
        Client.Subscription replies = market.onReplies(closed -> {
            if (sent.contains(closed.id().message())) {
                end.complete(Answer.done(closed));
            }
        });
        replies.onFailure(end::completeExceptionally);
        return CompletableFuture.completedFuture(order)
                .thenCompose(wanted -> place(wanted, sent))
                .thenCompose(placed -> placed.isDone() && placed.orThrow().state() == RequestState.OPEN
                        ? end
                        : CompletableFuture.completedFuture(placed))
                .whenComplete((answer, failure) -> replies.close());
    }

    /** If the market refuses the id for its boot epoch, the refusal names one that it accepts. */
    private CompletableFuture<Answer<ServiceRequest>> place(Order order, Set<MessageId> sent) {
        return send(order, sent).thenCompose(answer -> {
            boolean isAhead = answer.is(MarketStatus.REQUEST_ID_AHEAD_OF_TIME);
            if (!isAhead && !answer.is(MarketStatus.REQUEST_ID_TOO_OLD)) {
                return CompletableFuture.completedFuture(answer);
            }
            beginBoot(Long.parseLong(answer.explanation()) + (isAhead ? 0 : 1));
            return send(order, sent);
        });
    }

    /** Several orders may receive the same epoch, and must then share its counter. */
    private synchronized void beginBoot(long epochMillis) {
        if (ids.bootEpochMillis() != epochMillis) {
            ids = new MessageIds(node, -1, () -> epochMillis);
        }
    }

    private CompletableFuture<Answer<ServiceRequest>> send(Order order, Set<MessageId> sent) {
        MessageId id = ids.next();
        sent.add(id);

        return market.request(new PurchaseOrder(
                id,
                order.type(),
                order.seller(),
                order.priceMax(),
                List.of(),
                0,
                order.body(),
                Optional.of(order.terms())));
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
}
