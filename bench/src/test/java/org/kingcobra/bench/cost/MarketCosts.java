package org.kingcobra.bench.cost;

import com.google.protobuf.ByteString;
import java.time.Duration;
import java.util.Collections;
import java.util.List;
import java.util.Optional;
import java.util.function.IntFunction;
import java.util.stream.IntStream;
import java.util.stream.LongStream;
import org.kingcobra.bench.cost.ServiceCosts.Asked;
import org.kingcobra.bft.Identities;
import org.kingcobra.bft.Request;
import org.kingcobra.bft.internal.request.NamedRequest;
import org.kingcobra.bft.model.Identity;
import org.kingcobra.bft.testing.ServiceHarness;
import org.kingcobra.mac.Ledger;
import org.kingcobra.mac.LedgerCommands.MintAmount;
import org.kingcobra.mac.LedgerConfiguration;
import org.kingcobra.market.ListCheapestOffers;
import org.kingcobra.market.MarketCommands.Acknowledge;
import org.kingcobra.market.MarketCommands.ClaimItem;
import org.kingcobra.market.MarketCommands.CreateQueue;
import org.kingcobra.market.MarketCommands.CreateTopic;
import org.kingcobra.market.MarketCommands.DecideSuggestion;
import org.kingcobra.market.MarketCommands.DeclineRequest;
import org.kingcobra.market.MarketCommands.DefineType;
import org.kingcobra.market.MarketCommands.DeleteQueue;
import org.kingcobra.market.MarketCommands.DeleteTopic;
import org.kingcobra.market.MarketCommands.DeleteType;
import org.kingcobra.market.MarketCommands.Enqueue;
import org.kingcobra.market.MarketCommands.FetchMessages;
import org.kingcobra.market.MarketCommands.ListOffers;
import org.kingcobra.market.MarketCommands.ListOpenRequests;
import org.kingcobra.market.MarketCommands.ListSuggestions;
import org.kingcobra.market.MarketCommands.LookUpRequest;
import org.kingcobra.market.MarketCommands.MakeSuggestion;
import org.kingcobra.market.MarketCommands.PublishMessage;
import org.kingcobra.market.MarketCommands.RegisterOffer;
import org.kingcobra.market.MarketCommands.ReplyToRequest;
import org.kingcobra.market.MarketCommands.Subscribe;
import org.kingcobra.market.MarketCommands.Unsubscribe;
import org.kingcobra.market.MarketCommands.WithdrawOffer;
import org.kingcobra.market.MarketLimits;
import org.kingcobra.market.MarketService;
import org.kingcobra.market.MessageId;
import org.kingcobra.market.MessagingCommands.ClaimItems;
import org.kingcobra.market.MessagingCommands.GiveBackItems;
import org.kingcobra.market.OrderTerms;
import org.kingcobra.market.PurchaseOrder;
import org.kingcobra.market.RequestId;
import org.kingcobra.market.SizeLimits;
import org.kingcobra.market.TypeId;
import org.kingcobra.market.TypeTerms;

/** The market's rows. Eve sends the largest commands, after others have filled the market's tables. */
public final class MarketCosts {
    static final Identity MINT = Identities.wellKnown("costs mint");
    static final Identity EVE = Identities.wellKnown("costs eve");
    static final Identity BOB = Identities.wellKnown("costs bob");
    static final long START_MICROS = 1_800_000_000_000_000L;

    private static final int TYPE = 7;
    private static final int MANY = 8_192;
    /** Sellers of one type; each has a key, so it could be more. */
    private static final int SELLERS = 2_048;

    private static final ByteString LARGE = ByteString.copyFrom(new byte[MarketLimits.BODY_BYTES]);
    private static final ByteString LARGEST = ByteString.copyFrom(new byte[SizeLimits.BYTES_MAX]);
    private static final SizeLimits LARGEST_SIZES = new SizeLimits(SizeLimits.BYTES_MAX, SizeLimits.BYTES_MAX);

    public static final ServiceCosts COMMANDS = new ServiceCosts(
                    "market",
                    Ledger.mount(LedgerConfiguration.defaults(MINT.id(), Long.MAX_VALUE)
                            .withGrant(MarketService.TAG)),
                    MarketService.mount(MINT.id()))
            .add("define type, all taken", replica -> {
                crowd(replica, MarketLimits.TYPES, MarketLimits.TYPES_PER_CLIENT, i -> type(1_000 + i));
                return commands(MANY, i -> type(100_000 + i));
            })
            .add("delete type", replica -> {
                asked(replica, EVE, 64, i -> type(1 + i));
                return commands(MANY, i -> new DeleteType(new TypeId(1 + i)));
            })
            .add("offer, all taken", replica -> {
                asked(replica, BOB, 64, i -> type(1 + i));
                crowd(replica, MarketLimits.OFFERS, MarketLimits.OFFERS_PER_CLIENT, i -> offer(1 + i % 64));
                return commands(MANY, i -> offer(1 + i % 64));
            })
            .add("offer again", replica -> {
                asked(replica, EVE, 1, i -> type(TYPE));
                return commands(MANY, i -> offer(TYPE));
            })
            .add("withdraw offer", replica -> {
                asked(replica, EVE, 64, i -> type(1 + i));
                asked(replica, EVE, 64, i -> offer(1 + i));
                return commands(MANY, i -> new WithdrawOffer(new TypeId(1 + i)));
            })
            .add("list offers", replica -> {
                sellers(replica);
                return commands(MANY, i -> new ListOffers(new TypeId(TYPE), Optional.empty()));
            })
            .add("list the cheapest offers", replica -> {
                sellers(replica);
                return commands(MANY, i -> new ListCheapestOffers(new TypeId(TYPE)));
            })
            .add("order from anybody", replica -> {
                sellers(replica);
                return commands(MANY, i -> order(i, 0, ByteString.EMPTY));
            })
            .add("order, large", replica -> {
                sellers(replica);
                return commands(900, i -> order(i, 0, LARGE));
            })
            .add("order, with change", replica -> {
                sellers(replica);
                asked(replica, BOB, 1, i -> new RegisterOffer(new TypeId(TYPE), "offer", 256, 0, Optional.empty()));
                replica.execute(MINT, new MintAmount(256 * 256, EVE.id())).orThrow();
                return commands(256, i -> order(i, 256, ByteString.EMPTY));
            })
            .add("reply, large", replica -> {
                asked(replica, BOB, 1, i -> type(TYPE));
                asked(replica, EVE, 1, i -> offer(TYPE));
                asked(replica, BOB, 256, i -> order(i, 0, ByteString.EMPTY));
                return commands(256, i -> new ReplyToRequest(bobs(i), 0, LARGE));
            })
            .add("order, largest", replica -> {
                largestType(replica, BOB);
                return commands(15, MarketCosts::largestOrder);
            })
            .add("reply, largest", replica -> {
                largestType(replica, EVE);
                for (int order = 0; order < 15; order++) {
                    replica.execute(BOB, largestOrder(order)).orThrow();
                }
                return commands(15, i -> new ReplyToRequest(bobs(i), 0, LARGEST));
            })
            .add("decline", replica -> {
                asked(replica, BOB, 1, i -> type(TYPE));
                asked(replica, EVE, 1, i -> offer(TYPE));
                asked(replica, BOB, 256, i -> order(i, 0, LARGE));
                return commands(MANY, i -> new DeclineRequest(bobs(i), "sold out"));
            })
            .add("list open requests", replica -> {
                asked(replica, BOB, 1, i -> type(TYPE));
                asked(replica, EVE, 1, i -> offer(TYPE));
                crowd(replica, MarketLimits.LISTED_REQUESTS, 256, i -> order(i, 0, ByteString.EMPTY));
                return commands(MANY, i -> new ListOpenRequests(new TypeId(TYPE), EVE.id()));
            })
            .add("malformed", replica -> {
                ByteString noName = new NamedRequest("market.CreateTopic", ByteString.EMPTY).encode();
                return new Asked(EVE, NamedRequest.TAG, Collections.nCopies(MANY, noName));
            })
            .add("look up", replica -> {
                asked(replica, BOB, 1, i -> type(TYPE));
                asked(replica, EVE, 1, i -> offer(TYPE));
                asked(replica, BOB, 1, i -> order(i, 0, LARGE));
                return commands(MANY, i -> new LookUpRequest(bobs(0)));
            })
            .add("create topic, all taken", replica -> {
                crowd(replica, MarketLimits.TOPICS, MarketLimits.TOPICS_PER_CLIENT, i -> new CreateTopic("t" + i));
                return commands(MANY, i -> new CreateTopic("eve" + i));
            })
            .add("delete topic", replica -> {
                asked(replica, EVE, 64, i -> new CreateTopic("t" + i));
                for (int topic = 0; topic < 64; topic++) {
                    String name = "t" + topic;
                    asked(replica, BOB, MarketLimits.FETCH_MESSAGES, i -> new PublishMessage(name, ByteString.EMPTY));
                }
                return commands(64, i -> new DeleteTopic("t" + i));
            })
            .add("publish", replica -> {
                asked(replica, EVE, 1, i -> new CreateTopic("t"));
                return commands(MANY, i -> new PublishMessage("t", ByteString.EMPTY));
            })
            .add("publish, large", replica -> {
                asked(replica, EVE, 64, i -> new CreateTopic("t" + i));
                return commands(1_000, i -> new PublishMessage("t" + i % 64, LARGE));
            })
            .add("subscribe, all taken", replica -> {
                subscribers(replica);
                return commands(MANY, i -> new Subscribe("t" + i % 256));
            })
            .add("unsubscribe", replica -> {
                asked(replica, BOB, 64, i -> new CreateTopic("t" + i));
                asked(replica, EVE, 64, i -> new Subscribe("t" + i));
                return commands(MANY, i -> new Unsubscribe("t" + i));
            })
            .add("fetch", replica -> {
                asked(replica, EVE, 1, i -> new CreateTopic("t"));
                asked(replica, EVE, 1, i -> new Subscribe("t"));
                asked(replica, BOB, MarketLimits.FETCH_MESSAGES, i -> new PublishMessage("t", ByteString.EMPTY));
                return commands(MANY, i -> new FetchMessages("t", 1, MarketLimits.FETCH_MESSAGES));
            })
            .add("create queue, all taken", replica -> {
                crowd(replica, MarketLimits.QUEUES, MarketLimits.QUEUES_PER_CLIENT, i -> queue("q" + i));
                return commands(MANY, i -> queue("eve" + i));
            })
            .add("delete queue", replica -> {
                asked(replica, EVE, 16, i -> queue("q" + i));
                for (int queue = 0; queue < 16; queue++) {
                    String name = "q" + queue;
                    asked(replica, BOB, 512, i -> new Enqueue(name, ByteString.EMPTY));
                }
                return commands(16, i -> new DeleteQueue("q" + i));
            })
            .add("enqueue", replica -> {
                asked(replica, EVE, 16, i -> queue("q" + i));
                return commands(MANY, i -> new Enqueue("q" + i % 16, ByteString.EMPTY));
            })
            .add("claim", replica -> {
                asked(replica, EVE, 1, i -> queue("q"));
                asked(replica, BOB, 512, i -> new Enqueue("q", ByteString.EMPTY));
                return commands(MANY, i -> claim());
            })
            .add("claim and give back batches", replica -> {
                asked(replica, EVE, 1, i -> queue("q"));
                asked(replica, BOB, 256, i -> new Enqueue("q", LARGE.substring(0, 2_000)));
                List<Long> all = LongStream.rangeClosed(1, 256).boxed().toList();
                return commands(
                        256,
                        i -> i % 2 == 0 ? new ClaimItems("q", 256, Duration.ofHours(1)) : new GiveBackItems("q", all));
            })
            .add("acknowledge", replica -> {
                asked(replica, EVE, 1, i -> queue("q"));
                asked(replica, BOB, 256, i -> new Enqueue("q", ByteString.EMPTY));
                asked(replica, EVE, 256, i -> claim());
                return commands(MANY, i -> new Acknowledge("q", 1 + i));
            })
            .add("suggest, all taken", replica -> {
                crowd(
                        replica,
                        MarketLimits.OPEN_SUGGESTIONS,
                        MarketLimits.OPEN_SUGGESTIONS_PER_CLIENT,
                        i -> suggestion());
                return commands(1_000, i -> suggestion());
            })
            .add("decide suggestion", replica -> {
                asked(replica, MINT, MarketLimits.OPEN_SUGGESTIONS_PER_CLIENT, i -> suggestion());
                return new Asked(MINT, NamedRequest.TAG, payloads(1_000, MarketCosts::decision));
            })
            .add("list suggestions", replica -> {
                crowd(
                        replica,
                        MarketLimits.OPEN_SUGGESTIONS,
                        MarketLimits.OPEN_SUGGESTIONS_PER_CLIENT,
                        i -> suggestion());
                return commands(MANY, i -> new ListSuggestions(1));
            });

    private MarketCosts() {}

    private static DefineType type(int type) {
        return new DefineType(new TypeId(type), "type", Optional.empty());
    }

    private static RegisterOffer offer(int type) {
        return new RegisterOffer(new TypeId(type), "offer", 0, 0, Optional.empty());
    }

    private static PurchaseOrder order(int number, int price, ByteString body) {
        return new PurchaseOrder(
                bobs(number).message(),
                new TypeId(TYPE),
                Optional.empty(),
                price,
                List.of(),
                0,
                body,
                Optional.empty());
    }

    private static void largestType(ServiceHarness replica, Identity seller) {
        asked(
                replica,
                seller,
                1,
                i -> new DefineType(
                        new TypeId(TYPE), "type", Optional.empty(), TypeTerms.NONE, Optional.of(LARGEST_SIZES)));
        asked(replica, seller, 1, i -> offer(TYPE).withSizes(LARGEST_SIZES));
    }

    private static PurchaseOrder largestOrder(int number) {
        return new PurchaseOrder(
                bobs(number).message(),
                new TypeId(TYPE),
                Optional.empty(),
                0,
                List.of(),
                0,
                LARGEST,
                Optional.of(OrderTerms.DEFAULT.withSizes(LARGEST_SIZES)));
    }

    private static RequestId bobs(int number) {
        return new RequestId(BOB.id(), new MessageId(0, 1, 1 + number));
    }

    private static CreateQueue queue(String name) {
        return new CreateQueue(name, MarketLimits.QUEUE_ITEMS);
    }

    private static ClaimItem claim() {
        return new ClaimItem("q", MarketLimits.LEASE_MICROS_MAX);
    }

    private static MakeSuggestion suggestion() {
        return new MakeSuggestion("x".repeat(MarketLimits.SUGGESTION_CHARACTERS));
    }

    private static DecideSuggestion decision(int number) {
        return new DecideSuggestion(1 + number, false, "x".repeat(MarketLimits.SUGGESTION_CHARACTERS));
    }

    /** Creates many sellers that offer one thing for free. */
    private static void sellers(ServiceHarness replica) {
        asked(replica, BOB, 1, i -> type(TYPE));
        crowd(replica, SELLERS, 1, i -> offer(TYPE));
    }

    private static void subscribers(ServiceHarness replica) {
        for (int owner = 0; owner < 4; owner++) {
            int first = 64 * owner;
            asked(replica, Identities.wellKnown("costs owner " + owner), 64, i -> new CreateTopic("t" + (first + i)));
        }
        crowd(
                replica,
                MarketLimits.SUBSCRIPTIONS,
                MarketLimits.SUBSCRIPTIONS_PER_CLIENT,
                i -> new Subscribe("t" + i % 256));
    }

    /** Repeats an action a number of times. Each key acts as often as it may, and then a new key continues. */
    private static void crowd(ServiceHarness replica, int times, int each, IntFunction<Request<?>> command) {
        for (int first = 0; first < times; first += each) {
            int offset = first;
            Identity somebody = Identities.wellKnown("costs somebody " + first / each);
            asked(replica, somebody, each, i -> command.apply(offset + i));
        }
    }

    static void asked(ServiceHarness replica, Identity who, int times, IntFunction<Request<?>> command) {
        if (replica.agreedTimeMicros() == 0) {
            replica.advanceTo(START_MICROS);
        }
        replica.executeTogether(who, NamedRequest.TAG, payloads(times, command));
    }

    static Asked commands(int count, IntFunction<Request<?>> command) {
        int bytes = payloads(1, command).getFirst().size() + 8; // numbers grow
        return new Asked(
                EVE, NamedRequest.TAG, payloads(Math.min(count, ServiceCosts.timesInAnEnvelope(bytes)), command));
    }

    static List<ByteString> payloads(int count, IntFunction<Request<?>> command) {
        return IntStream.range(0, count)
                .mapToObj(i -> NamedRequest.payloadOf(command.apply(i)))
                .toList();
    }
}
