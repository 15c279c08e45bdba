package org.kingcobra.market.typed;

import static com.google.common.base.Preconditions.checkArgument;

import com.google.common.cache.CacheBuilder;
import com.google.common.collect.Lists;
import com.google.common.util.concurrent.ThreadFactoryBuilder;
import com.google.protobuf.ByteString;
import java.util.Collections;
import java.util.List;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.concurrent.Executors;
import java.util.concurrent.Semaphore;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.Supplier;
import org.kingcobra.bft.Answer;
import org.kingcobra.bft.Client;
import org.kingcobra.bft.ClientException;
import org.kingcobra.bft.RefusedException;
import org.kingcobra.bft.model.MalformedStateException;
import org.kingcobra.market.MarketClient;
import org.kingcobra.market.MarketCommands.DeclineRequest;
import org.kingcobra.market.MarketCommands.DefineType;
import org.kingcobra.market.MarketCommands.ListOpenRequests;
import org.kingcobra.market.MarketCommands.LookUpRequest;
import org.kingcobra.market.MarketCommands.ReplyToRequest;
import org.kingcobra.market.MarketCommands.WithdrawOffer;
import org.kingcobra.market.MarketEvents;
import org.kingcobra.market.MarketLimits;
import org.kingcobra.market.RequestId;
import org.kingcobra.market.ServiceRequest;
import org.kingcobra.market.ServiceRequest.RequestState;
import org.kingcobra.market.SizeLimits;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Answers the orders of one type with a handler.
 *
 * <p>The thread that brings an order waits while all handlers are busy. The seller then reads no further orders, so a backlog
 * stays in the group, and takes none of this program's memory.
 */
final class Seller {
    private static final Logger LOG = LoggerFactory.getLogger(Seller.class);

    /** The listed orders that are read at once take at most this much memory. */
    private static final int LOOKUP_BYTES = 4 << 20;

    /** Makes the goods for an order. */
    interface Handler {
        ByteString goods(ByteString order) throws MalformedStateException;
    }

    private final MarketClient market;
    private final DefineType type;
    private final Handler handler;
    private final Executor retryTimer;
    private final SizeLimits sizes;
    private final Executor handlers;
    private final AtomicBoolean isRetryDue = new AtomicBoolean();
    private final CompletableFuture<Void> stopped = new CompletableFuture<>();

    /** Both an event and a listing may bring a request. This set holds the latest ones, more than one listing brings. */
    private final Set<RequestId> handled = Collections.newSetFromMap(CacheBuilder.newBuilder()
            .concurrencyLevel(1)
            .maximumSize(2L * MarketLimits.LISTED_REQUESTS)
            .<RequestId, Boolean>build()
            .asMap());

    Seller(MarketClient market, DefineType type, Handler handler, Executor retryTimer, int concurrency) {
        this.market = market;
        this.type = type;
        this.handler = handler;
        this.retryTimer = retryTimer;
        sizes = type.sizes().orElse(SizeLimits.DEFAULT);
        handlers = concurrency == 1 ? this::runAlone : threads(concurrency);
    }

    /** A single handler needs no thread of its own. */
    private synchronized void runAlone(Runnable task) {
        task.run();
    }

    /** Its caller waits while all threads are busy. Idle threads end by themselves. */
    private static Executor threads(int most) {
        Semaphore idle = new Semaphore(most, /* fair= */ true);
        Executor pool = Executors.newCachedThreadPool(new ThreadFactoryBuilder()
                .setNameFormat("kingcobra-seller-%d")
                .setDaemon(true)
                .build());
        return task -> {
            idle.acquireUninterruptibly();
            pool.execute(() -> {
                try {
                    task.run();
                } finally {
                    idle.release();
                }
            });
        };
    }

    Client.Subscription start() {
        Client.Subscription orders = market.onRequests(type.type(), this::handle);
        Client.Subscription removals = market.onRemovals(removal -> {
            if (removal.kind() == MarketEvents.Removal.Kind.OFFER
                    && removal.name().equals(Integer.toString(type.type().number()))) {
                LOG.warn("A full market has displaced the offer of {}: serve it again", type.name());
            }
        });
        removals.onFailure(gap -> {}); // They only go to the log.
        orders.onFailure(failure -> {
            if (failure instanceof ClientException) {
                stopped.complete(null);
            }
            catchUp();
        });
        catchUp();
        return () -> {
            orders.close();
            removals.close();
            if (stopped.complete(null)) {
                send(
                        "withdraw the offer of " + type.name(),
                        () -> market.client().submit(new WithdrawOffer(type.type())),
                        () -> {});
            }
        };
    }

    /** Handles the orders that no event will bring: older ones, and those whose reply was lost. A listing holds only some. */
    private void catchUp() {
        if (stopped.isDone()) {
            return;
        }
        var _ = CompletableFuture.completedFuture(new ListOpenRequests(type.type(), market.id()))
                .thenCompose(query -> market.client().submit(query))
                .thenCompose(open -> handleAll(open.orThrow())
                        .thenApply(done -> open.orThrow().size()))
                .whenComplete((listed, failure) -> {
                    if (failure != null) {
                        LOG.warn("The seller could not list its orders, and will try again: {}", failure.toString());
                    }
                    if (failure != null || listed >= MarketLimits.LISTED_REQUESTS) {
                        catchUpLater();
                    }
                });
    }

    private void catchUpLater() {
        if (!isRetryDue.getAndSet(true)) {
            retryTimer.execute(() -> {
                isRetryDue.set(false);
                catchUp();
            });
        }
    }

    private CompletableFuture<?> handleAll(List<RequestId> open) {
        CompletableFuture<?> all = CompletableFuture.completedFuture(null);
        for (List<RequestId> part : Lists.partition(open, LOOKUP_BYTES / sizes.orderBytes())) {
            all = all.thenCompose(earlier -> CompletableFuture.allOf(part.stream()
                    .filter(id -> !stopped.isDone() && !handled.contains(id))
                    .map(id -> market.client()
                            .submit(new LookUpRequest(id))
                            .thenAccept(found -> found.value().ifPresent(this::handle)))
                    .toArray(CompletableFuture[]::new)));
        }
        return all;
    }

    private void handle(ServiceRequest request) {
        boolean isDue =
                request.state() == RequestState.OPEN && request.provider().equals(market.id());
        if (isDue) {
            handlers.execute(() -> answer(request));
        }
    }

    private void answer(ServiceRequest request) {
        if (!stopped.isDone() && handled.add(request.id())) {
            send("answer " + request.id(), answerTo(request), () -> {
                handled.remove(request.id());
                catchUpLater();
            });
        }
    }

    @SuppressWarnings("IllegalCatch") // The handler is the user's code, and may throw anything.
    private Supplier<CompletableFuture<? extends Answer<?>>> answerTo(ServiceRequest request) {
        if (request.terms().warranty() > 0 && !request.terms().typeTerms().equals(type.terms())) {
            return () -> market.client()
                    .submit(new DeclineRequest(request.id(), "the type has other terms than the seller expects"));
        }
        String reason;
        try {
            ByteString goods = handler.goods(request.body());
            checkArgument(
                    goods.size() <= sizes.goodsBytes(),
                    "expected goods of at most %s bytes, got %s",
                    sizes.goodsBytes(),
                    goods.size());
            return () -> market.client()
                    .submit(new ReplyToRequest(request.id(), request.terms().price(), goods))
                    .thenCompose(answer -> declineIfRefused(request, answer));
        } catch (MalformedStateException e) {
            reason = "the order does not follow the schema";
        } catch (RefusedException e) {
            reason = shortened(String.valueOf(e.getMessage()));
        } catch (RuntimeException e) {
            LOG.error("The handler of {} has failed, so {} is declined", type.name(), request.id(), e);
            reason = "the seller's handler has failed";
        }
        String declined = reason;
        return () -> market.client().submit(new DeclineRequest(request.id(), declined));
    }

    /** A seller that cannot lock the warranty must not keep the buyer waiting. */
    private CompletableFuture<Answer<ServiceRequest>> declineIfRefused(
            ServiceRequest request, Answer<ServiceRequest> reply) {
        if (reply.isDone()) {
            return CompletableFuture.completedFuture(reply);
        }
        return market.client()
                .submit(new DeclineRequest(
                        request.id(),
                        "the seller cannot deliver: " + reply.status().name()))
                .thenApply(declined -> reply);
    }

    /** Encoding replaces half of a surrogate pair, which the cut may leave. */
    private static String shortened(String reason) {
        String start = reason.substring(0, Math.min(reason.length(), MarketLimits.DECLINE_REASON_CHARACTERS));
        return ByteString.copyFromUtf8(start).toStringUtf8();
    }

    private static void send(
            String task, Supplier<CompletableFuture<? extends Answer<?>>> command, Runnable onFailure) {
        var _ = CompletableFuture.completedFuture(command)
                .thenCompose(sender -> sender.get().thenApply(answer -> (Answer<?>) answer))
                .whenComplete((answer, failure) -> {
                    if (failure != null) {
                        LOG.warn("The seller could not {}: {}", task, String.valueOf(failure.getCause()));
                        onFailure.run();
                    } else if (!answer.isDone()) {
                        LOG.warn("The seller could not {}: {} {}", task, answer.status(), answer.explanation());
                    }
                });
    }
}
