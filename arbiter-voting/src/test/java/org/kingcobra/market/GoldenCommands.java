package org.kingcobra.market;

import static org.kingcobra.bft.model.Invariants.check;
import static org.kingcobra.market.MarketBench.bytes;

import com.google.common.collect.ImmutableMap;
import com.google.protobuf.ByteString;
import java.time.Duration;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.Function;
import org.kingcobra.bft.Client;
import org.kingcobra.bft.Request;
import org.kingcobra.bft.internal.request.NamedRequest;
import org.kingcobra.bft.model.ClientId;
import org.kingcobra.bft.model.Digest;
import org.kingcobra.mac.CoinId;
import org.kingcobra.market.DeclaredDestinations.AdmitConsumer;
import org.kingcobra.market.DeclaredDestinations.DeclareDestination;
import org.kingcobra.market.DeclaredDestinations.EnqueueLater;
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
import org.kingcobra.market.MarketCommands.ListOpenRequests;
import org.kingcobra.market.MarketCommands.ListSuggestions;
import org.kingcobra.market.MarketCommands.LookUpRequest;
import org.kingcobra.market.MarketCommands.LookUpType;
import org.kingcobra.market.MarketCommands.MakeSuggestion;
import org.kingcobra.market.MarketCommands.PublishMessage;
import org.kingcobra.market.MarketCommands.RegisterOffer;
import org.kingcobra.market.MarketCommands.ReplyToRequest;
import org.kingcobra.market.MarketCommands.Subscribe;
import org.kingcobra.market.MarketCommands.Unsubscribe;
import org.kingcobra.market.MarketCommands.WithdrawOffer;
import org.kingcobra.market.MessagingCommands.AcknowledgeItems;
import org.kingcobra.market.MessagingCommands.AnswerQueueItem;
import org.kingcobra.market.MessagingCommands.ClaimItems;
import org.kingcobra.market.MessagingCommands.ConfigureQueue;
import org.kingcobra.market.MessagingCommands.DeleteTopicSubscription;
import org.kingcobra.market.MessagingCommands.DiscardDeadLetters;
import org.kingcobra.market.MessagingCommands.ExtendLeases;
import org.kingcobra.market.MessagingCommands.FetchDeadLetters;
import org.kingcobra.market.MessagingCommands.GiveBackItems;
import org.kingcobra.market.MessagingCommands.GrantRight;
import org.kingcobra.market.MessagingCommands.Grantee;
import org.kingcobra.market.MessagingCommands.JoinAsConsumer;
import org.kingcobra.market.MessagingCommands.ListDeadLetters;
import org.kingcobra.market.MessagingCommands.ListGrantees;
import org.kingcobra.market.MessagingCommands.ListJoinedNames;
import org.kingcobra.market.MessagingCommands.ListLeasedItems;
import org.kingcobra.market.MessagingCommands.ListQueues;
import org.kingcobra.market.MessagingCommands.ListTopicSubscriptions;
import org.kingcobra.market.MessagingCommands.LookUpPosition;
import org.kingcobra.market.MessagingCommands.LookUpQueue;
import org.kingcobra.market.MessagingCommands.OpenTopicSubscription;
import org.kingcobra.market.MessagingCommands.RequeueDeadLetters;
import org.kingcobra.market.MessagingCommands.RetryItems;
import org.kingcobra.market.MessagingCommands.RevokeRight;
import org.kingcobra.market.MessagingCommands.Right;
import org.kingcobra.market.MessagingCommands.SetRetention;
import org.kingcobra.market.MessagingCommands.StorePosition;
import org.kingcobra.market.MessagingCommands.TrustOwner;
import org.kingcobra.testing.StubClient;

/** One example of every command as the client writes it. */
final class GoldenCommands {
    private static final ClientId SELLER = key(0x5e);
    private static final ClientId BUYER = key(0xb1);
    private static final TypeId TYPE = new TypeId(7);
    private static final MessageId MESSAGE = new MessageId(0xcafe0001, 0x18f3c2a1b4dL, 9);
    private static final RequestId REQUEST = new RequestId(BUYER, MESSAGE);

    private GoldenCommands() {}

    static Map<String, ByteString> all() {
        Map<String, ByteString> commands = new LinkedHashMap<>();
        put(commands, "define-type", client -> client.submit(new DefineType(TYPE, "haircut", Optional.empty())));
        put(commands, "delete-type", client -> client.submit(new DeleteType(TYPE)));
        put(
                commands,
                "offer",
                client -> client.submit(new RegisterOffer(TYPE, "sallys-salon", 30, 3_600_000_000L, Optional.empty())));
        put(commands, "withdraw-offer", client -> client.submit(new WithdrawOffer(TYPE)));
        put(commands, "offers", client -> new MarketClient(client).offers(TYPE));
        put(commands, "request", client -> new MarketClient(client).request(order(Optional.of(SELLER))));
        put(commands, "request-anybody", client -> new MarketClient(client).request(order(Optional.empty())));
        put(commands, "reply", client -> client.submit(new ReplyToRequest(REQUEST, 30, bytes("cut"))));
        put(commands, "decline", client -> client.submit(new DeclineRequest(REQUEST, "closed")));
        put(commands, "open-requests", client -> client.submit(new ListOpenRequests(TYPE, client.id())));
        commands.put("look-up-type", NamedRequest.payloadOf(new LookUpType(TYPE)));
        put(commands, "look-up", client -> client.submit(new LookUpRequest(REQUEST)));

        put(commands, "suggest", client -> client.submit(new MakeSuggestion("longer leases")));
        put(commands, "accept-suggestion", client -> client.submit(new DecideSuggestion(3, true, "good")));
        put(commands, "decline-suggestion", client -> client.submit(new DecideSuggestion(3, false, "bad")));
        put(commands, "suggestions", client -> client.submit(new ListSuggestions(3)));
        put(commands, "create-topic", client -> client.submit(new CreateTopic("news")));
        put(commands, "delete-topic", client -> client.submit(new DeleteTopic("news")));
        put(commands, "publish", client -> client.submit(new PublishMessage("news", bytes("rain"))));
        put(commands, "subscribe", client -> client.submit(new Subscribe("news")));
        put(commands, "unsubscribe", client -> client.submit(new Unsubscribe("news")));
        put(commands, "fetch", client -> client.submit(new FetchMessages("news", 5, 10)));
        put(commands, "create-queue", client -> client.submit(new CreateQueue("work", 100)));
        put(commands, "delete-queue", client -> client.submit(new DeleteQueue("work")));
        put(commands, "enqueue", client -> client.submit(new Enqueue("work", bytes("dig"))));
        put(commands, "claim", client -> client.submit(new ClaimItem("work", 1_000_000)));
        put(commands, "acknowledge", client -> client.submit(new Acknowledge("work", 4)));
        putMessaging(commands);
        RequestId traded = new RequestId(MarketBench.BELLA.id(), MessageId.assigned(1));
        commands.put("pay-fee", NamedRequest.payloadOf(new Payments.PayFee(traded)));
        commands.put("settle-trade", NamedRequest.payloadOf(new Payments.SettleTrade(traded, /* toSeller= */ true)));
        commands.put("split-trade", NamedRequest.payloadOf(new Payments.SplitTrade(traded, SELLER, 7)));
        commands.put(
                "buy-on-terms",
                NamedRequest.payloadOf(new MarketCommands.Buy(TYPE, 30, "short")
                        .on(OrderTerms.of(TypeTerms.NONE).withWarrantyPercent(50))));
        commands.put("buy", NamedRequest.payloadOf(new MarketCommands.Buy(TYPE, 30, "short, please")));
        commands.put("deliver", NamedRequest.payloadOf(new MarketCommands.Deliver(REQUEST, "cut")));
        commands.put("cheapest-offers", NamedRequest.payloadOf(new ListCheapestOffers(TYPE)));
        commands.put("look-up-trade", NamedRequest.payloadOf(new MarketCommands.LookUpTrade(REQUEST)));
        commands.put("types", NamedRequest.payloadOf(new MarketCommands.ListTypes(Optional.of(TYPE))));
        return commands;
    }

    private static PurchaseOrder order(Optional<ClientId> provider) {
        List<CoinId> coins = List.of(new CoinId(1), new CoinId(300));
        return new PurchaseOrder(
                MESSAGE, TYPE, provider, 30, coins, 7_200_000_000L, bytes("short, please"), Optional.empty());
    }

    private static ClientId key(int first) {
        byte[] key = new byte[ClientId.BYTES];
        key[0] = (byte) first;
        return new ClientId(ByteString.copyFrom(key));
    }

    private static void put(
            Map<String, ByteString> commands, String name, Function<Client, CompletableFuture<?>> call) {
        AtomicReference<ByteString> written = new AtomicReference<>(ByteString.EMPTY);
        CompletableFuture<?> unanswered = call.apply(new StubClient(BUYER, Digest.ZERO, (service, payload) -> {
            written.set(payload);
            return new CompletableFuture<>();
        }));
        check(!unanswered.isDone(), "%s was answered", name);
        commands.put(name, written.get());
    }

    private static void putMessaging(Map<String, ByteString> commands) {
        List<Long> numbers = List.of(4L, 5L);
        Duration minute = Duration.ofMinutes(1);
        ImmutableMap.<String, Request<?>>builder()
                .put("grant-right", new GrantRight("work", Right.CLAIM, new Grantee.OneClient(SELLER)))
                .put("revoke-right", new RevokeRight("news", Right.SUBSCRIBE, new Grantee.PartyStaff("acme")))
                .put("grantees", new ListGrantees("work", Right.ENQUEUE, Optional.of(new Grantee.Everybody())))
                .put("configure-queue", new ConfigureQueue("work", Optional.of(9), Optional.of(3)))
                .put("claim-items", new ClaimItems("work", 2, minute))
                .put("acknowledge-items", new AcknowledgeItems("work", numbers))
                .put("extend-leases", new ExtendLeases("work", numbers, minute))
                .put("retry-items", new RetryItems("work", numbers, minute))
                .put("give-back-items", new GiveBackItems("work", numbers))
                .put("dead-letters", new ListDeadLetters("work", 3))
                .put("fetch-dead-letters", new FetchDeadLetters("work", 3))
                .put("requeue-dead-letters", new RequeueDeadLetters("work", numbers))
                .put("discard-dead-letters", new DiscardDeadLetters("work", numbers))
                .put("look-up-queue", new LookUpQueue("work"))
                .put("queues", new ListQueues())
                .put("set-retention", new SetRetention("news", minute))
                .put("look-up-position", new LookUpPosition("news"))
                .put("store-position", new StorePosition("news", 7))
                .put("open-subscription", new OpenTopicSubscription("news", "billing"))
                .put("delete-subscription", new DeleteTopicSubscription("news", "billing", Optional.of(SELLER)))
                .put("subscriptions", new ListTopicSubscriptions())
                .put("trust-owner", new TrustOwner("work", Right.ENQUEUE, Optional.of(SELLER)))
                .put("answer-queue-item", AnswerQueueItem.of("desk:work", 4, 9, new DeleteQueue("work")))
                .put("join-as-consumer", new JoinAsConsumer("PriceJob", Right.CLAIM, ByteString.EMPTY))
                .put("joined-names", new ListJoinedNames("PriceJob", Right.CLAIM))
                .put("declare-destination", new DeclareDestination(Right.CLAIM, "work"))
                .put("admit-consumer", new AdmitConsumer(Right.CLAIM, "work", "PriceJob", /* isAdmitted= */ true))
                .put("enqueue-later", new EnqueueLater("desk:work", ByteString.EMPTY, minute))
                .put("leased-items", new ListLeasedItems("work", 3))
                .buildOrThrow()
                .forEach((name, request) -> commands.put(name, NamedRequest.payloadOf(request)));
    }
}
