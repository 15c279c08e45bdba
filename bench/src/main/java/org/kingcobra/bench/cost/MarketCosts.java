package org.kingcobra.bench.cost;

import com.google.protobuf.ByteString;
import java.util.List;
import java.util.function.IntFunction;
import java.util.stream.IntStream;
import org.kingcobra.bench.cost.ServiceCosts.Asked;
import org.kingcobra.bft.Identities;
import org.kingcobra.bft.model.Identity;
import org.kingcobra.bft.testing.ServiceHarness;
import org.kingcobra.mac.Ledger;
import org.kingcobra.mac.LedgerCommands;
import org.kingcobra.mac.LedgerConfiguration;
import org.kingcobra.request.MarketLimits;
import org.kingcobra.request.RequestService;
import org.kingcobra.request.wire.Acknowledge;
import org.kingcobra.request.wire.Claim;
import org.kingcobra.request.wire.CreateQueue;
import org.kingcobra.request.wire.CreateTopic;
import org.kingcobra.request.wire.DecideSuggestion;
import org.kingcobra.request.wire.DefineType;
import org.kingcobra.request.wire.DeleteQueue;
import org.kingcobra.request.wire.DeleteTopic;
import org.kingcobra.request.wire.DeleteType;
import org.kingcobra.request.wire.DeregisterOffer;
import org.kingcobra.request.wire.Enqueue;
import org.kingcobra.request.wire.FetchMessages;
import org.kingcobra.request.wire.ListOffers;
import org.kingcobra.request.wire.ListSuggestions;
import org.kingcobra.request.wire.LookUpRequest;
import org.kingcobra.request.wire.MakeSuggestion;
import org.kingcobra.request.wire.MarketCommand;
import org.kingcobra.request.wire.MessageStamp;
import org.kingcobra.request.wire.PublishMessage;
import org.kingcobra.request.wire.PublishReply;
import org.kingcobra.request.wire.PublishRequest;
import org.kingcobra.request.wire.RegisterOffer;
import org.kingcobra.request.wire.RequestKey;
import org.kingcobra.request.wire.Subscribe;
import org.kingcobra.request.wire.Unsubscribe;

/** The market's rows: Eve asks for as much as she can, where others have taken all places before her. */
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

    public static final ServiceCosts COMMANDS = new ServiceCosts(
                    "market",
                    Ledger.mount(LedgerConfiguration.usual(MINT.id(), Long.MAX_VALUE)),
                    RequestService.mount(MINT.id()))
            .add("define type, all taken", replica -> {
                crowd(replica, MarketLimits.TYPES, MarketLimits.TYPES_PER_CLIENT, i -> type(1_000 + i));
                return commands(MANY, i -> type(100_000 + i));
            })
            .add("delete type", replica -> {
                asked(replica, EVE, 64, i -> type(1 + i));
                return commands(
                        MANY,
                        i -> command().setDeleteType(DeleteType.newBuilder().setType(1 + i)));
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
                return commands(
                        MANY,
                        i -> command()
                                .setDeregisterOffer(DeregisterOffer.newBuilder().setType(1 + i)));
            })
            .add("list offers", replica -> {
                sellers(replica);
                return commands(
                        MANY,
                        i -> command().setListOffers(ListOffers.newBuilder().setType(TYPE)));
            })
            .add("order from anybody", replica -> {
                sellers(replica);
                return commands(MANY, i -> order(i, 0, ByteString.EMPTY));
            })
            .add("order, large", replica -> {
                sellers(replica);
                return commands(900, i -> order(i, 0, LARGE));
            })
            .add("order for 256 coins", replica -> {
                sellers(replica);
                ByteString mint = LedgerCommands.mint(1, 256 * 256, EVE.id());
                replica.execute(MINT, Ledger.TAG, mint);
                return commands(256, i -> order(i, 256, ByteString.EMPTY));
            })
            .add("reply, large", replica -> {
                asked(replica, BOB, 1, i -> type(TYPE));
                asked(replica, EVE, 1, i -> offer(TYPE));
                asked(replica, BOB, 256, i -> order(i, 0, ByteString.EMPTY));
                return commands(
                        256,
                        i -> command()
                                .setPublishReply(PublishReply.newBuilder()
                                        .setRequest(bobs(i))
                                        .setBody(LARGE)));
            })
            .add("look up", replica -> {
                asked(replica, BOB, 1, i -> type(TYPE));
                asked(replica, EVE, 1, i -> offer(TYPE));
                asked(replica, BOB, 1, i -> order(i, 0, LARGE));
                return commands(
                        MANY,
                        i -> command()
                                .setLookUpRequest(LookUpRequest.newBuilder().setRequest(bobs(0))));
            })
            .add("create topic, all taken", replica -> {
                crowd(replica, MarketLimits.TOPICS, MarketLimits.TOPICS_PER_CLIENT, i -> topic("t" + i));
                return commands(MANY, i -> topic("eve" + i));
            })
            .add("delete topic", replica -> {
                asked(replica, EVE, 64, i -> topic("t" + i));
                for (int topic = 0; topic < 64; topic++) {
                    String name = "t" + topic;
                    asked(replica, BOB, MarketLimits.RETAINED_MESSAGES, i -> message(name, ByteString.EMPTY));
                }
                return commands(
                        64,
                        i -> command().setDeleteTopic(DeleteTopic.newBuilder().setTopic("t" + i)));
            })
            .add("publish", replica -> {
                asked(replica, EVE, 1, i -> topic("t"));
                return commands(MANY, i -> message("t", ByteString.EMPTY));
            })
            .add("publish, large", replica -> {
                asked(replica, EVE, 64, i -> topic("t" + i));
                return commands(1_000, i -> message("t" + i % 64, LARGE));
            })
            .add("subscribe, all taken", replica -> {
                subscribers(replica);
                return commands(
                        MANY, i -> command().setSubscribe(Subscribe.newBuilder().setTopic("t" + i % 256)));
            })
            .add("unsubscribe", replica -> {
                asked(replica, BOB, 64, i -> topic("t" + i));
                asked(
                        replica,
                        EVE,
                        64,
                        i -> command().setSubscribe(Subscribe.newBuilder().setTopic("t" + i)));
                return commands(
                        MANY,
                        i -> command().setUnsubscribe(Unsubscribe.newBuilder().setTopic("t" + i)));
            })
            .add("fetch", replica -> {
                asked(replica, EVE, 1, i -> topic("t"));
                asked(
                        replica,
                        EVE,
                        1,
                        i -> command().setSubscribe(Subscribe.newBuilder().setTopic("t")));
                asked(replica, BOB, MarketLimits.RETAINED_MESSAGES, i -> message("t", ByteString.EMPTY));
                return commands(
                        MANY,
                        i -> command()
                                .setFetchMessages(FetchMessages.newBuilder()
                                        .setTopic("t")
                                        .setFromNumber(1)
                                        .setMost(MarketLimits.FETCH_MESSAGES)));
            })
            .add("create queue, all taken", replica -> {
                crowd(replica, MarketLimits.QUEUES, MarketLimits.QUEUES_PER_CLIENT, i -> queue("q" + i));
                return commands(MANY, i -> queue("eve" + i));
            })
            .add("delete queue", replica -> {
                asked(replica, EVE, 16, i -> queue("q" + i));
                for (int queue = 0; queue < 16; queue++) {
                    String name = "q" + queue;
                    asked(replica, BOB, 512, i -> item(name, ByteString.EMPTY));
                }
                return commands(
                        16,
                        i -> command().setDeleteQueue(DeleteQueue.newBuilder().setQueue("q" + i)));
            })
            .add("enqueue", replica -> {
                asked(replica, EVE, 16, i -> queue("q" + i));
                return commands(MANY, i -> item("q" + i % 16, ByteString.EMPTY));
            })
            .add("claim", replica -> {
                asked(replica, EVE, 1, i -> queue("q"));
                asked(replica, BOB, 512, i -> item("q", ByteString.EMPTY));
                return commands(MANY, i -> claim());
            })
            .add("acknowledge", replica -> {
                asked(replica, EVE, 1, i -> queue("q"));
                asked(replica, BOB, 256, i -> item("q", ByteString.EMPTY));
                asked(replica, EVE, 256, i -> claim());
                return commands(
                        MANY,
                        i -> command()
                                .setAcknowledge(
                                        Acknowledge.newBuilder().setQueue("q").setNumber(1 + i)));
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
                return new Asked(MINT, RequestService.TAG, payloads(1_000, MarketCosts::decision));
            })
            .add("list suggestions", replica -> {
                crowd(
                        replica,
                        MarketLimits.OPEN_SUGGESTIONS,
                        MarketLimits.OPEN_SUGGESTIONS_PER_CLIENT,
                        i -> suggestion());
                return commands(
                        MANY,
                        i -> command()
                                .setListSuggestions(ListSuggestions.newBuilder().setFromNumber(1)));
            });

    private MarketCosts() {}

    private static MarketCommand.Builder command() {
        return MarketCommand.newBuilder();
    }

    private static MarketCommand.Builder type(int type) {
        return command().setDefineType(DefineType.newBuilder().setType(type).setName("type"));
    }

    private static MarketCommand.Builder offer(int type) {
        return command()
                .setRegisterOffer(RegisterOffer.newBuilder().setType(type).setName("offer"));
    }

    private static MarketCommand.Builder order(int number, int coins, ByteString body) {
        PublishRequest.Builder order = PublishRequest.newBuilder()
                .setMessage(stamp(number))
                .setType(TYPE)
                .setPrice(coins)
                .setBody(body);
        IntStream.range(0, coins).forEach(i -> order.addCoins(1 + 256L * number + i));
        return command().setPublishRequest(order);
    }

    private static MessageStamp.Builder stamp(int number) {
        return MessageStamp.newBuilder().setBootEpochMillis(1).setCounter(1 + number);
    }

    private static RequestKey.Builder bobs(int number) {
        return RequestKey.newBuilder().setBuyer(BOB.id().key()).setMessage(stamp(number));
    }

    private static MarketCommand.Builder topic(String name) {
        return command().setCreateTopic(CreateTopic.newBuilder().setTopic(name));
    }

    private static MarketCommand.Builder message(String topic, ByteString body) {
        return command()
                .setPublishMessage(PublishMessage.newBuilder().setTopic(topic).setBody(body));
    }

    private static MarketCommand.Builder queue(String name) {
        return command()
                .setCreateQueue(CreateQueue.newBuilder().setQueue(name).setCapacityItems(MarketLimits.QUEUE_ITEMS));
    }

    private static MarketCommand.Builder item(String queue, ByteString body) {
        return command().setEnqueue(Enqueue.newBuilder().setQueue(queue).setBody(body));
    }

    private static MarketCommand.Builder claim() {
        return command().setClaim(Claim.newBuilder().setQueue("q").setLeaseMicros(MarketLimits.LEASE_MICROS_MAX));
    }

    private static MarketCommand.Builder suggestion() {
        return command()
                .setMakeSuggestion(MakeSuggestion.newBuilder().setText("x".repeat(MarketLimits.SUGGESTION_CHARACTERS)));
    }

    private static MarketCommand.Builder decision(int number) {
        return command()
                .setDecideSuggestion(DecideSuggestion.newBuilder()
                        .setNumber(1 + number)
                        .setReason("x".repeat(MarketLimits.SUGGESTION_CHARACTERS)));
    }

    /** Many who sell one thing for nothing. */
    private static void sellers(ServiceHarness replica) {
        asked(replica, BOB, 1, i -> type(TYPE));
        crowd(replica, SELLERS, 1, i -> offer(TYPE));
    }

    private static void subscribers(ServiceHarness replica) {
        for (int owner = 0; owner < 4; owner++) {
            int first = 64 * owner;
            asked(replica, Identities.wellKnown("costs owner " + owner), 64, i -> topic("t" + (first + i)));
        }
        crowd(
                replica,
                MarketLimits.SUBSCRIPTIONS,
                MarketLimits.SUBSCRIPTIONS_PER_CLIENT,
                i -> command().setSubscribe(Subscribe.newBuilder().setTopic("t" + i % 256)));
    }

    /** Lets as many people as it takes do something so many times, each as often as one may. */
    private static void crowd(ServiceHarness replica, int times, int each, IntFunction<MarketCommand.Builder> command) {
        for (int first = 0; first < times; first += each) {
            int offset = first;
            Identity somebody = Identities.wellKnown("costs somebody " + first / each);
            asked(replica, somebody, each, i -> command.apply(offset + i));
        }
    }

    private static void asked(
            ServiceHarness replica, Identity who, int times, IntFunction<MarketCommand.Builder> command) {
        if (replica.agreedTimeMicros() == 0) {
            replica.advanceTo(START_MICROS);
        }
        replica.executeTogether(who, RequestService.TAG, payloads(times, command));
    }

    private static Asked commands(int count, IntFunction<MarketCommand.Builder> command) {
        int bytes = payloads(1, command).get(0).size() + 8; // numbers grow
        return new Asked(
                EVE, RequestService.TAG, payloads(Math.min(count, ServiceCosts.timesInAnEnvelope(bytes)), command));
    }

    private static List<ByteString> payloads(int count, IntFunction<MarketCommand.Builder> command) {
        return IntStream.range(0, count)
                .mapToObj(i -> command.apply(i).build().toByteString())
                .toList();
    }
}
