package org.kingcobra.market.typed;

import static com.google.common.base.Preconditions.checkArgument;

import com.google.protobuf.ByteString;
import java.time.Duration;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.concurrent.TimeUnit;
import java.util.function.Function;
import java.util.function.UnaryOperator;
import org.kingcobra.bft.Answer;
import org.kingcobra.bft.Answer.Done;
import org.kingcobra.bft.Client;
import org.kingcobra.bft.RefusedException;
import org.kingcobra.bft.Statuses;
import org.kingcobra.bft.model.ClientId;
import org.kingcobra.bft.schema.RecordCodec;
import org.kingcobra.court.CourtCommands;
import org.kingcobra.court.client.Litigant;
import org.kingcobra.market.MarketClient;
import org.kingcobra.market.MarketCommands.DefineType;
import org.kingcobra.market.MarketCommands.LookUpType;
import org.kingcobra.market.MarketCommands.RegisterOffer;
import org.kingcobra.market.MarketStatus;
import org.kingcobra.market.ServiceRequest;
import org.kingcobra.market.TypeId;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * One participant's trade in request types that have a {@link RequestSchema}. Each method returns at once, and its future
 * completes as {@link Client#submit} says. Any thread may use it.
 *
 * <pre>{@code
 * var weather = RequestSchema.of(1, "weather", City.class, Forecast.class);
 * seller.define(weather).join().orThrow();
 * seller.serve(weather, 5, Duration.ofMinutes(1), city -> forecastFor(city)).join().orThrow();
 * Forecast forecast = buyer.buy(weather, new City("Chennai"), 10).join().orThrow();
 * }</pre>
 */
public final class TypedMarket {
    private static final Logger LOG = LoggerFactory.getLogger(TypedMarket.class);
    private static final int RETRY_SECONDS = 2;
    private static final int CONCURRENCY_MAX = 1_024;

    /** The reasons beside a {@link MarketStatus} for which {@link #buy} has no goods. */
    public enum Refusal {
        /** The last seller has declined, and the explanation has its reason. The buyer has the price back. */
        DECLINED,
        /** The seller was paid for bytes that do not follow the schema. The buyer may dispute that. */
        MALFORMED_GOODS
    }

    private final Client client;
    private final Executor retryTimer;
    private final Buyer buyer;
    private final Optional<Integer> warrantyPercent;
    private final Optional<Long> lossMax;
    private final int concurrency;

    /** Buyers and sellers act on events. A seller repeats a failed step after two seconds. */
    public TypedMarket(Client client) {
        this(client, CompletableFuture.delayedExecutor(RETRY_SECONDS, TimeUnit.SECONDS));
    }

    /**
     * Uses another timer for repeating failed steps.
     *
     * @param retryTimer runs each task after the pause between two attempts
     */
    public TypedMarket(Client client, Executor retryTimer) {
        this(client, retryTimer, Optional.empty(), Optional.empty(), 1);
    }

    private TypedMarket(
            Client client,
            Executor retryTimer,
            Optional<Integer> warrantyPercent,
            Optional<Long> lossMax,
            int concurrency) {
        this.concurrency = concurrency;
        this.warrantyPercent = warrantyPercent;
        this.lossMax = lossMax;
        this.client = client;
        this.retryTimer = retryTimer;
        buyer = new Buyer(client);
    }

    /**
     * A market whose offers give this warranty, and whose orders ask for at least as much: 0 to 1,000 % of the price,
     * instead of 200 %.
     */
    public TypedMarket withWarrantyPercent(int percent) {
        return new TypedMarket(client, retryTimer, Optional.of(percent), lossMax, concurrency);
    }

    /**
     * A market in which the seller loses at most this amount in the disputes of each type. It sells only while its
     * lost and locked warranties stay within the amount. The group keeps the count of the lost ones across restarts.
     * {@link Long#MAX_VALUE} stands for no limit.
     */
    public TypedMarket withLossMax(long amount) {
        return new TypedMarket(client, retryTimer, warrantyPercent, Optional.of(amount), concurrency);
    }

    /**
     * A market in which each {@code serve} runs its handler for up to this many orders at once, instead of one. The handler must
     * then be thread-safe. It runs on threads of the subscription, so a {@code ServiceHarness} cannot test it.
     *
     * @throws IllegalArgumentException unless the number is from 1 to 1,024
     */
    public TypedMarket withConcurrency(int orders) {
        checkArgument(
                orders >= 1 && orders <= CONCURRENCY_MAX,
                "expected a concurrency of 1 to %s, got %s",
                CONCURRENCY_MAX,
                orders);
        return new TypedMarket(client, retryTimer, warrantyPercent, lossMax, orders);
    }

    /**
     * Registers a type with its schema. A type that has this name, schema, terms and size limits already counts as done, so every seller may call
     * this at its start. Another definition under that number is refused as {@link MarketStatus#TYPE_ALREADY_DEFINED}.
     */
    public CompletableFuture<Answer<Done>> define(RequestSchema<?, ?> schema) {
        return client.submit(schema.definition())
                .thenCompose(answer -> answer.is(MarketStatus.TYPE_ALREADY_DEFINED)
                        ? isDefined(schema).thenApply(isSame -> isSame ? Answer.done(Done.DONE) : answer)
                        : CompletableFuture.completedFuture(answer));
    }

    private CompletableFuture<Boolean> isDefined(RequestSchema<?, ?> schema) {
        return client.submit(new LookUpType(schema.type()))
                .thenApply(answer -> answer.value()
                        .filter(type -> type.name().equals(schema.name())
                                && type.schema().equals(schema.definition().schema())
                                && type.terms().equals(schema.definition().terms())
                                && type.sizes().equals(schema.definition().sizes()))
                        .isPresent());
    }

    /**
     * Offers a type and answers its orders, also those that were open before. Closing the subscription withdraws the offer.
     *
     * <p>The handler gets one order at a time unless {@link #withConcurrency} allows more, and may block.
     * It declines an order by throwing a {@link RefusedException}.
     * Any other exception is logged and declines it too. After a restart, or beside another instance with the same key, a
     * handler may get an order again. Only one reply is paid.
     *
     * <p>In a group with a court the client must be a member. If the type has a dispute window, the subscription also
     * defends the seller as {@link Litigant.Policy#DEFAULT} says. Each reply then locks a warranty, so the offer is
     * refused as {@link MarketStatus#WARRANTY_NOT_COVERED} without {@link #withLossMax}, unless the warranty is 0.
     *
     * @param price in the ledger's unit of value
     * @param timeFrame how long a reply may take, at most 7 days; zero stands for 7 days
     */
    public <O, G> CompletableFuture<Answer<Client.Subscription>> serve(
            RequestSchema<O, G> schema, long price, Duration timeFrame, Function<? super O, ? extends G> handler) {
        return serve(schema, price, timeFrame, handler, Litigant.Policy.DEFAULT);
    }

    /** As {@link #serve(RequestSchema, long, Duration, Function)}, with other choices in disputes. */
    public <O, G> CompletableFuture<Answer<Client.Subscription>> serve(
            RequestSchema<O, G> schema,
            long price,
            Duration timeFrame,
            Function<? super O, ? extends G> handler,
            Litigant.Policy policy) {
        Seller.Handler onBytes = order ->
                schema.goods().encode(handler.apply(schema.orders().decodeCanonical(order, RecordCodec.NEWEST)));
        return offer(schema.definition(), price, timeFrame, onBytes, policy);
    }

    /** As {@link #serve(RequestSchema, long, Duration, Function)}, for a defined type, with orders and goods as bytes. It accepts the type's terms and size limits. */
    public CompletableFuture<Answer<Client.Subscription>> serveBytes(
            TypeId type, long price, Duration timeFrame, UnaryOperator<ByteString> handler) {
        return client.submit(new LookUpType(type))
                .thenCompose(found -> found.value()
                        .map(defined -> offer(
                                new DefineType(
                                        type, defined.name(), defined.schema(), defined.terms(), defined.sizes()),
                                price,
                                timeFrame,
                                handler::apply,
                                Litigant.Policy.DEFAULT))
                        .orElseGet(() -> CompletableFuture.completedFuture(
                                Answer.refused(found.status(), found.explanation()))));
    }

    private CompletableFuture<Answer<Client.Subscription>> offer(
            DefineType type, long price, Duration timeFrame, Seller.Handler handler, Litigant.Policy policy) {
        if (lossMax.isEmpty() && type.terms().isDisputable() && price > 0 && !warrantyPercent.equals(Optional.of(0))) {
            // A group that still runs release 1 would accept this offer, and keep it after its switch.
            return CompletableFuture.completedFuture(Answer.refused(
                    Statuses.of(MarketStatus.WARRANTY_NOT_COVERED),
                    "the seller has no limit on its loss, so disputes could take all its money: call withLossMax before"
                            + " serve, or pass --loss-max to sell"));
        }
        long micros = TimeUnit.MICROSECONDS.convert(timeFrame);
        return client.submit(new RegisterOffer(
                        type.type(), type.name(), price, micros, type.schema(), warrantyPercent, lossMax, type.sizes()))
                .thenApply(offered -> offered.map(done -> defended(
                        new Seller(new MarketClient(client), type, handler, retryTimer, concurrency).start(),
                        type,
                        policy)));
    }

    private Client.Subscription defended(Client.Subscription selling, DefineType type, Litigant.Policy policy) {
        if (!type.terms().isDisputable()) {
            return selling;
        }
        Client.Subscription defense = Litigant.defend(client, type.type(), policy, retryTimer);
        Client.Subscription losses =
                client.on(CourtCommands.TradeSettled.class, CourtCommands.subject(client.id()), trade -> {
                    if (trade.warrantyLost() > 0) {
                        LOG.warn(
                                "The seller has lost a warranty of {} for {}: fix the defect, because"
                                        + " sales stop at the loss limit",
                                trade.warrantyLost(),
                                trade.request());
                    }
                });
        losses.onFailure(gap -> {}); // They only go to the log.
        return () -> {
            selling.close();
            losses.close();
            defense.close();
        };
    }

    /**
     * Orders as {@link org.kingcobra.market.MarketCommands.Buy} does, and answers with the goods. It accepts goods that
     * follow the schema, which ends their dispute window: use {@link #purchase} to check them first. A refusal is the
     * ledger's, a {@link Refusal} or a {@link MarketStatus}: {@code NOT_OFFERED} if nobody sells for at most this
     * price, and {@code DEADLINE_PASSED} after a refund. If the future fails, the order may still have been placed.
     * To retry safely, send {@code Buy} or {@code PurchaseOrder} under a request id instead.
     *
     * @throws IllegalArgumentException if the order cannot be encoded, or is too large
     */
    public <O, G> CompletableFuture<Answer<G>> buy(RequestSchema<O, G> schema, O order, long priceMax) {
        return purchase(schema, order, priceMax).thenCompose(this::accepted);
    }

    /** As {@link #buy(RequestSchema, Object, long)}, from one seller only. */
    public <O, G> CompletableFuture<Answer<G>> buy(
            RequestSchema<O, G> schema, O order, long priceMax, ClientId seller) {
        return purchase(schema, order, priceMax, seller).thenCompose(this::accepted);
    }

    /** If the acceptance fails, the end of the window has the same effect. So the buyer gets the goods anyway. */
    private <G> CompletableFuture<Answer<G>> accepted(Answer<Purchase<G>> bought) {
        Answer<G> goods = bought.value()
                .map(Purchase::goods)
                .orElseGet(() -> Answer.refused(bought.status(), bought.explanation()));
        return goods.isDone() && bought.orThrow().request().terms().typeTerms().isDisputable()
                ? CompletableFuture.completedFuture(new CourtCommands.AcceptGoods(
                                bought.orThrow().request().id()))
                        .thenCompose(accept -> client.submit(accept))
                        .handle((done, failure) -> goods)
                : CompletableFuture.completedFuture(goods);
    }

    /**
     * As {@link #buy}, with the request, which the buyer then accepts or disputes. It refuses only if no request was placed. If
     * the schema has terms, the order signs them.
     */
    public <O, G> CompletableFuture<Answer<Purchase<G>>> purchase(RequestSchema<O, G> schema, O order, long priceMax) {
        return place(schema, order, priceMax, Optional.empty());
    }

    /** As {@link #purchase(RequestSchema, Object, long)}, from one seller only. */
    public <O, G> CompletableFuture<Answer<Purchase<G>>> purchase(
            RequestSchema<O, G> schema, O order, long priceMax, ClientId seller) {
        return place(schema, order, priceMax, Optional.of(seller));
    }

    private <O, G> CompletableFuture<Answer<Purchase<G>>> place(
            RequestSchema<O, G> schema, O order, long priceMax, Optional<ClientId> seller) {
        return buyer.buy(schema, schema.encode(order), priceMax, seller, warrantyPercent);
    }

    /**
     * A request that has ended.
     *
     * @param goods or the reason why there are none
     */
    public record Purchase<G>(ServiceRequest request, Answer<G> goods) {}
}
