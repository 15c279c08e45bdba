package org.kingcobra.request;

import com.google.protobuf.ByteString;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.function.Consumer;
import org.kingcobra.bft.Answer;
import org.kingcobra.bft.Answer.Done;
import org.kingcobra.bft.Client;
import org.kingcobra.bft.ClientException;
import org.kingcobra.bft.model.ClientId;
import org.kingcobra.mac.Wallet;
import org.kingcobra.request.MarketCommands.DecideSuggestion;
import org.kingcobra.request.MarketCommands.DeclineRequest;
import org.kingcobra.request.MarketCommands.DefineType;
import org.kingcobra.request.MarketCommands.DeleteType;
import org.kingcobra.request.MarketCommands.ListOffers;
import org.kingcobra.request.MarketCommands.ListOpenRequests;
import org.kingcobra.request.MarketCommands.ListSuggestions;
import org.kingcobra.request.MarketCommands.LookUpRequest;
import org.kingcobra.request.MarketCommands.MakeSuggestion;
import org.kingcobra.request.MarketCommands.OfferPage;
import org.kingcobra.request.MarketCommands.RegisterOffer;
import org.kingcobra.request.MarketCommands.ReplyToRequest;
import org.kingcobra.request.MarketCommands.Suggestion;
import org.kingcobra.request.MarketCommands.WithdrawOffer;
import org.kingcobra.request.MarketEvents.Removal;
import org.kingcobra.request.MarketEvents.RequestClosed;
import org.kingcobra.request.MarketEvents.RequestOpened;

/**
 * One participant's access to the market, with orders and goods as bytes. {@code TypedMarket} trades records instead. Each
 * method returns at once, and its future completes as {@link Client#submit} says. The {@link MarketCommands} explain the
 * arguments; an invalid one throws an {@link IllegalArgumentException}. Any thread may use it.
 */
public final class MarketClient {
    private final Client client;
    private final Wallet wallet;

    /** Uses a client, and does not close it. */
    public MarketClient(Client client) {
        this.client = client;
        wallet = Wallet.of(client);
    }

    public ClientId id() {
        return client.id();
    }

    /** The same participant's access to topics. */
    public TopicClient topics() {
        return new TopicClient(client);
    }

    /** The same participant's access to work queues. */
    public QueueClient queues() {
        return new QueueClient(client);
    }

    /** Defines a type without a schema. */
    public CompletableFuture<Answer<Done>> defineType(TypeId type, String name) {
        return client.submit(new DefineType(type, name, Optional.empty()));
    }

    /** Deletes a type that this client has defined. It is refused while somebody offers the type. */
    public CompletableFuture<Answer<Done>> deleteType(TypeId type) {
        return client.submit(new DeleteType(type));
    }

    /** Offers a type without a schema, or changes the offer. A time frame of 0 stands for the longest one. */
    public CompletableFuture<Answer<Done>> offer(TypeId type, String name, long price, long timeFrameMicros) {
        return client.submit(new RegisterOffer(type, name, price, timeFrameMicros, Optional.empty()));
    }

    /** Ends this client's offer of a type. Its open requests stay open. */
    public CompletableFuture<Answer<Done>> withdrawOffer(TypeId type) {
        return client.submit(new WithdrawOffer(type));
    }

    /** All offers of a type, by provider. */
    public CompletableFuture<Answer<List<ServiceOffer>>> offers(TypeId type) {
        return offers(new ListOffers(type, Optional.empty()), new ArrayList<>());
    }

    private CompletableFuture<Answer<List<ServiceOffer>>> offers(ListOffers query, List<ServiceOffer> found) {
        return client.submit(query).thenCompose(answer -> {
            answer.value().ifPresent(page -> found.addAll(page.offers()));
            return answer.value().filter(OfferPage::hasMore).isPresent()
                    ? offers(
                            new ListOffers(
                                    query.type(),
                                    Optional.of(found.get(found.size() - 1).provider())),
                            found)
                    : CompletableFuture.completedFuture(answer.with(List.copyOf(found)));
        });
    }

    /**
     * Publishes a request and pays into escrow. The {@link Wallet} records the order first, as it does a payment.
     *
     * @throws IllegalStateException if another payment of this client uses one of the coins
     * @throws ClientException if nothing was sent and nothing will be: the coins are free
     */
    public CompletableFuture<Answer<ServiceRequest>> request(PurchaseOrder order) {
        return wallet.send(client, order.coins(), order);
    }

    /** The outcome of an order that was sent again. */
    public record Settled(PurchaseOrder order, Answer<ServiceRequest> answer) {}

    /**
     * Sends the unanswered orders again, and those that were answered just before a crash. The market takes each once.
     * A program that restarts calls this before it orders anything.
     */
    public CompletableFuture<Answer<List<Settled>>> settle() {
        return wallet.settle(client, PurchaseOrder.class, Settled::new).thenApply(Answer::done);
    }

    /**
     * Delivers the goods for a request and collects the price, both or neither.
     *
     * @param charge must equal the agreed price
     */
    public CompletableFuture<Answer<ServiceRequest>> reply(RequestId request, long charge, ByteString goods) {
        return client.submit(new ReplyToRequest(request, charge, goods));
    }

    /** Ends a request that this client will not serve. The buyer gets the reason and a refund. */
    public CompletableFuture<Answer<ServiceRequest>> decline(RequestId request, String reason) {
        return client.submit(new DeclineRequest(request, reason));
    }

    /** Reads a request that is open or still remembered. */
    public CompletableFuture<Answer<ServiceRequest>> lookUp(RequestId request) {
        return client.submit(new LookUpRequest(request));
    }

    /** The oldest requests of a type that wait for this client's reply. */
    public CompletableFuture<Answer<List<RequestId>>> openRequests(TypeId type) {
        return client.submit(new ListOpenRequests(type, id()));
    }

    /** Makes a suggestion, and answers with its number. */
    public CompletableFuture<Answer<Long>> suggest(String text) {
        return client.submit(new MakeSuggestion(text));
    }

    /** Accepts or declines a suggestion. Only the market's authority may do this. */
    public CompletableFuture<Answer<Done>> decide(long suggestion, boolean accept, String reason) {
        return client.submit(new DecideSuggestion(suggestion, accept, reason));
    }

    /** Reads at most {@link MarketLimits#LISTED_SUGGESTIONS} suggestions, from a number upwards. */
    public CompletableFuture<Answer<List<Suggestion>>> suggestions(long fromNumber) {
        return client.submit(new ListSuggestions(fromNumber));
    }

    /** Subscribes to every new request of a type, for any provider. See {@link Client#subscribe}. */
    public Client.Subscription onRequests(TypeId type, Consumer<ServiceRequest> listener) {
        return client.on(RequestOpened.class, MarketEvents.subject(type), event -> listener.accept(event.request()));
    }

    /** Subscribes to the end of each of this client's requests, with or without a reply. */
    public Client.Subscription onReplies(Consumer<ServiceRequest> listener) {
        return client.on(RequestClosed.class, MarketEvents.subject(id()), event -> listener.accept(event.request()));
    }

    /** Subscribes to the removal of this client's entries that were displaced from a full table. */
    public Client.Subscription onRemovals(Consumer<Removal> listener) {
        return client.on(Removal.class, MarketEvents.subject(id()), listener);
    }
}
