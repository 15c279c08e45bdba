package org.kingcobra.bench.features;

import com.google.protobuf.ByteString;
import java.time.Duration;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.TimeUnit;
import java.util.function.Supplier;
import org.kingcobra.bench.measure.ItemLoad;
import org.kingcobra.bft.Client;
import org.kingcobra.bft.Identities;
import org.kingcobra.court.CourtCommands.AcceptGoods;
import org.kingcobra.court.CourtCommands.Join;
import org.kingcobra.court.Verdict;
import org.kingcobra.court.client.Litigant;
import org.kingcobra.market.MarketCommands.Buy;
import org.kingcobra.market.MarketCommands.CreateQueue;
import org.kingcobra.market.MarketCommands.CreateTopic;
import org.kingcobra.market.MarketCommands.DefineType;
import org.kingcobra.market.MarketCommands.Deliver;
import org.kingcobra.market.MarketCommands.Enqueue;
import org.kingcobra.market.MarketCommands.PublishMessage;
import org.kingcobra.market.MarketCommands.RegisterOffer;
import org.kingcobra.market.MarketCommands.Subscribe;
import org.kingcobra.market.RequestId;
import org.kingcobra.market.TypeId;
import org.kingcobra.market.TypeTerms;
import org.kingcobra.market.typed.RequestSchema;
import org.kingcobra.market.typed.Subscriber;
import org.kingcobra.market.typed.TypedMarket;
import org.kingcobra.market.typed.Worker;

/** The jobs of the market and the court. The other side of each, such as the seller, is a Java client. */
final class MarketJobs {
    private static final long PRICE = 5;
    private static final String TEXT = "x".repeat(ItemLoad.ITEM_BYTES);
    private static final ByteString BODY = ByteString.copyFromUtf8(TEXT);
    private static final Duration TIME_FRAME = Duration.ofHours(1);
    private static final long TIME_FRAME_MICROS = TimeUnit.MICROSECONDS.convert(TIME_FRAME);
    private static final TypeTerms TERMS = TypeTerms.NONE.withDisputeWindowMicros(TIME_FRAME_MICROS);
    private static final int HANDLERS = 8;

    private MarketJobs() {}

    /** An order, its delivery and its acceptance. */
    static Job.Run trade(Site site, Door door, int size) {
        TypeId type = new TypeId(site.newNumber());
        Client seller = member(site);
        seller.call(new DefineType(type, "text" + type.number(), Optional.empty(), TERMS));
        seller.call(new RegisterOffer(type, "text", PRICE, TIME_FRAME_MICROS, Optional.empty())
                .withLossMax(Long.MAX_VALUE));
        return () -> site.inParallel(size, number -> {
            RequestId order = door.call(new Buy(type, PRICE, TEXT)).request();
            seller.call(new Deliver(order, TEXT));
            door.call(new AcceptGoods(order));
        });
    }

    /** A purchase of wrong goods, the complaint, the seller's contest, and the sealed votes of five arbiters. */
    static Job.Run dispute(Site site, Door door, int size) {
        int type = site.newNumber();
        RequestSchema<Long, Long> twice =
                RequestSchema.of(type, "twice" + type, Long.class, Long.class).withDisputeWindow(TIME_FRAME);
        TypedMarket seller = new TypedMarket(member(site));
        seller.define(twice).join().orThrow();
        site.own(seller.withLossMax(Long.MAX_VALUE)
                .serve(twice, PRICE, TIME_FRAME, order -> order)
                .join()
                .orThrow());
        site.startArbiters();
        TypedMarket buyer = new TypedMarket(site.caller());
        Litigant claimant = new Litigant(site.caller(), site.callerKey());
        return () -> site.inParallel(size, number -> {
            RequestId order = Site.await(buyer.purchase(twice, 21L, PRICE))
                    .orThrow()
                    .request()
                    .id();
            Verdict verdict = Site.await(claimant.disputeUntilVerdict(order)).orThrow();
            Site.expect(true, verdict.isForClaimant(), "the claimant's win");
        });
    }

    private static Client member(Site site) {
        Client seller = site.connect(Identities.generate());
        seller.call(new Join("seller" + site.newNumber()));
        return seller;
    }

    /** Fills a queue, which a worker then empties. */
    static Job.Run queue(Site site, Door door, int size) {
        String queue = "queue" + site.newNumber();
        door.call(new CreateQueue(queue));
        Client consumer = site.connect(Identities.generate());
        return () -> {
            Backlog backlog = new Backlog(
                    site, size, () -> door.call(new Enqueue(queue, BODY)).number());
            try (Worker _ = Worker.start(consumer, queue, HANDLERS, item -> backlog.remove(item.number()))) {
                Site.await(backlog.emptied);
            }
        };
    }

    /** Publishes messages, which a subscriber then reads. */
    static Job.Run topic(Site site, Door door, int size) {
        String topic = "topic" + site.newNumber();
        door.call(new CreateTopic(topic));
        Client reader = site.connect(Identities.generate());
        reader.call(new Subscribe(topic));
        return () -> {
            Backlog backlog = new Backlog(site, size, () -> door.call(new PublishMessage(topic, BODY)));
            try (Subscriber _ = Subscriber.start(reader, topic, message -> backlog.remove(message.number()))) {
                Site.await(backlog.emptied);
            }
        };
    }

    /** The numbers of the items or messages that were sent, and not yet handled. */
    private static final class Backlog {
        private final Set<Long> numbers = ConcurrentHashMap.newKeySet();
        private final CompletableFuture<Boolean> emptied = new CompletableFuture<>();

        Backlog(Site site, int size, Supplier<Long> send) {
            site.inParallel(size, number -> numbers.add(send.get()));
        }

        void remove(long number) {
            numbers.remove(number);
            if (numbers.isEmpty()) {
                emptied.complete(true);
            }
        }
    }
}
