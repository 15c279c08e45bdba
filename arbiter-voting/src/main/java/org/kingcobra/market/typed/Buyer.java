package org.kingcobra.market.typed;

import com.google.protobuf.ByteString;
import java.security.SecureRandom;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.AtomicBoolean;
import org.jspecify.annotations.Nullable;
import org.kingcobra.bft.Answer;
import org.kingcobra.bft.Client;
import org.kingcobra.bft.Statuses;
import org.kingcobra.bft.events.PositionLostException;
import org.kingcobra.bft.model.ClientId;
import org.kingcobra.bft.model.MalformedStateException;
import org.kingcobra.bft.schema.RecordCodec;
import org.kingcobra.market.MarketClient;
import org.kingcobra.market.MarketCommands.DefineType;
import org.kingcobra.market.MarketCommands.LookUpRequest;
import org.kingcobra.market.MarketStatus;
import org.kingcobra.market.MessageId;
import org.kingcobra.market.MessageIds;
import org.kingcobra.market.OrderTerms;
import org.kingcobra.market.PurchaseOrder;
import org.kingcobra.market.RequestId;
import org.kingcobra.market.ServiceRequest;
import org.kingcobra.market.ServiceRequest.RequestState;
import org.kingcobra.market.TypeId;
import org.kingcobra.market.TypeTerms;

/**
 * Places orders by amount, and waits for their ends.
 *
 * <p>Each subscription reads all replies to the client, so the waiting orders share one. It is open only while an order waits.
 */
final class Buyer {
    private final MarketClient market;

    /** A random node keeps apart the message ids of several programs with one key. */
    private final int node = new SecureRandom().nextInt();

    private volatile MessageIds ids = new MessageIds(node, -1, System::currentTimeMillis);

    /** The subscription that new orders join; null while no order waits. This buyer's lock guards it. */
    private @Nullable Replies replies;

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
                warrantyPercent,
                type.sizes());
        return CompletableFuture.completedFuture(new Order(type.type(), terms, priceMax, body, seller))
                .thenCompose(this::orderAndWait)
                .thenApply(ended ->
                        ended.map(closed -> new TypedMarket.Purchase<>(closed, goodsOf(closed, schema.goods()))));
    }

    private record Order(TypeId type, OrderTerms terms, long priceMax, ByteString body, Optional<ClientId> seller) {}

    /** One subscription, and the orders that wait for it. */
    private final class Replies {
        private final AtomicBoolean isStarted = new AtomicBoolean();
        private final CompletableFuture<Client.Subscription> subscription = new CompletableFuture<>();
        private final Map<MessageId, CompletableFuture<Answer<ServiceRequest>>> ends = new ConcurrentHashMap<>();

        /** The buyer's lock guards this count. */
        private int orders;

        /** The first caller subscribes, and blocks for that. It holds no lock meanwhile. */
        CompletableFuture<Client.Subscription> subscribed() {
            if (!isStarted.getAndSet(true)) {
                var _ = subscription.completeAsync(this::subscribe, Runnable::run);
            }
            return subscription;
        }

        private Client.Subscription subscribe() {
            Client.Subscription events = market.onReplies(this::noteEnd);
            events.onFailure(failure -> {
                if (failure instanceof PositionLostException lost
                        && lost.reason() == PositionLostException.Reason.BEYOND_RETENTION) {
                    ends.forEach(this::lookUp);
                } else {
                    ends.values().forEach(end -> end.completeExceptionally(failure));
                }
            });
            return events;
        }

        private void noteEnd(ServiceRequest request) {
            CompletableFuture<Answer<ServiceRequest>> end =
                    ends.get(request.id().message());
            if (end != null && request.state() != RequestState.OPEN) {
                end.complete(Answer.done(request));
            }
        }

        /** The trades of others can push an event out of the stream, but the market remembers the request. */
        private void lookUp(MessageId id, CompletableFuture<Answer<ServiceRequest>> end) {
            var _ = CompletableFuture.completedFuture(new LookUpRequest(new RequestId(market.id(), id)))
                    .thenCompose(query -> market.client().submit(query))
                    .thenAccept(found -> found.value().ifPresent(this::noteEnd))
                    .whenComplete((done, failure) -> {
                        if (failure != null) {
                            end.completeExceptionally(failure);
                        }
                    });
        }
    }

    private CompletableFuture<Answer<ServiceRequest>> orderAndWait(Order order) {
        Replies shared = join();
        return shared.subscribed()
                .thenCompose(_ -> place(order, shared))
                .whenComplete((answer, failure) -> leave(shared));
    }

    private synchronized Replies join() {
        if (replies == null || replies.subscription.isCompletedExceptionally()) {
            replies = new Replies();
        }
        replies.orders++;
        return replies;
    }

    private void leave(Replies shared) {
        synchronized (this) {
            if (--shared.orders > 0) {
                return;
            } else if (shared.equals(replies)) {
                replies = null;
            }
        }
        var _ = shared.subscription.thenAccept(Client.Subscription::close);
    }

    /** If the market refuses the id for its boot epoch, the refusal names one that it accepts. */
    private CompletableFuture<Answer<ServiceRequest>> place(Order order, Replies shared) {
        return send(order, shared).thenCompose(answer -> {
            boolean isAhead = answer.is(MarketStatus.REQUEST_ID_AHEAD_OF_TIME);
            if (!isAhead && !answer.is(MarketStatus.REQUEST_ID_TOO_OLD)) {
                return CompletableFuture.completedFuture(answer);
            }
            beginBoot(Long.parseLong(answer.explanation()) + (isAhead ? 0 : 1));
            return send(order, shared);
        });
    }

    /** Several orders may receive the same epoch, and must then share its counter. */
    private synchronized void beginBoot(long epochMillis) {
        if (ids.bootEpochMillis() != epochMillis) {
            ids = new MessageIds(node, -1, () -> epochMillis);
        }
    }

    /** Answers with the refusal or with the end of the order. */
    private CompletableFuture<Answer<ServiceRequest>> send(Order order, Replies shared) {
        MessageId id = ids.next();
        PurchaseOrder command = new PurchaseOrder(
                id,
                order.type(),
                order.seller(),
                order.priceMax(),
                List.of(),
                0,
                order.body(),
                Optional.of(order.terms()));
        // The reply may arrive before the answer to the order, so the listener needs the id beforehand.
        CompletableFuture<Answer<ServiceRequest>> end = new CompletableFuture<>();
        shared.ends.put(id, end);
        return CompletableFuture.completedFuture(command)
                .thenCompose(market::request)
                .thenCompose(placed -> placed.isDone() && placed.orThrow().state() == RequestState.OPEN
                        ? end
                        : CompletableFuture.completedFuture(placed))
                .whenComplete((answer, failure) -> shared.ends.remove(id));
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
