package org.kingcobra.request.typed;

import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.concurrent.TimeUnit;
import java.util.function.Function;
import org.kingcobra.bft.Answer;
import org.kingcobra.bft.Answer.Done;
import org.kingcobra.bft.Client;
import org.kingcobra.bft.RefusedException;
import org.kingcobra.request.MarketClient;
import org.kingcobra.request.MarketCommands.LookUpType;
import org.kingcobra.request.MarketCommands.RegisterOffer;
import org.kingcobra.request.MarketStatus;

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
    private static final long POLL_SECONDS = 2;

    /** The reasons beside a {@link MarketStatus} for which {@link #buy} has no goods. */
    public enum Refusal {
        /** No free coins of the buyer add up to the price. The ledger gives no change. */
        NO_EXACT_COINS,
        /** The seller has declined, and the explanation has its reason. The buyer has the price back. */
        DECLINED,
        /** The seller was paid for bytes that do not follow the schema. The buyer may report the request. */
        MALFORMED_GOODS
    }

    private final Client client;
    private final Poller poller;
    private final Buyer buyer;

    /** Buyers and sellers act on events. In case one is lost, they also poll every {@value #POLL_SECONDS} seconds. */
    public TypedMarket(Client client) {
        this(client, CompletableFuture.delayedExecutor(POLL_SECONDS, TimeUnit.SECONDS));
    }

    /** @param pollTimer runs each task after the pause between two polls */
    public TypedMarket(Client client, Executor pollTimer) {
        this.client = client;
        poller = new Poller(pollTimer);
        buyer = new Buyer(client, poller);
    }

    /**
     * Registers a type with its schema. A type that has this name and schema already counts as done, so every seller may call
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
                                && type.schema().equals(schema.definition().schema()))
                        .isPresent());
    }

    /**
     * Offers a type and answers its orders, also those that were open before. Closing the subscription withdraws the offer.
     *
     * <p>The handler gets one order at a time, and may block. It declines an order by throwing a {@link RefusedException}.
     * Any other exception is logged and declines it too. After a restart, or beside another instance with the same key, a
     * handler may get an order again. Only one reply is paid.
     *
     * @param price in the ledger's unit of value
     * @param timeFrame how long a reply may take, at most 7 days; zero stands for 7 days
     */
    public <O, G> CompletableFuture<Answer<Client.Subscription>> serve(
            RequestSchema<O, G> schema, long price, Duration timeFrame, Function<? super O, ? extends G> handler) {
        long micros = TimeUnit.MICROSECONDS.convert(timeFrame);
        return client.submit(new RegisterOffer(
                        schema.type(),
                        schema.name(),
                        price,
                        micros,
                        schema.definition().schema()))
                .thenApply(offered ->
                        offered.map(done -> new Seller<>(new MarketClient(client), schema, handler).start(poller)));
    }

    /**
     * Orders from the cheapest other seller, pays with the client's coins, and answers with the goods. A refusal is a
     * {@link Refusal} or a {@link MarketStatus}: {@code NOT_OFFERED} if nobody sells for at most this price, and
     * {@code DEADLINE_PASSED} after a refund. If the future fails, {@link MarketClient#settle} finds out about the order.
     *
     * @throws IllegalArgumentException if the order cannot be encoded, or is too large
     */
    public <O, G> CompletableFuture<Answer<G>> buy(RequestSchema<O, G> schema, O order, long priceMax) {
        return buyer.buy(schema, order, priceMax);
    }
}
