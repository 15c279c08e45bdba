package org.kingcobra.market;

import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.function.Consumer;
import org.kingcobra.bft.Answer;
import org.kingcobra.bft.Client;
import org.kingcobra.bft.model.ClientId;
import org.kingcobra.market.MarketCommands.ListOffers;
import org.kingcobra.market.MarketCommands.OfferPage;
import org.kingcobra.market.MarketEvents.Removal;
import org.kingcobra.market.MarketEvents.RequestClosed;
import org.kingcobra.market.MarketEvents.RequestOpened;

/**
 * An asynchronous client for buying and selling on the market, with orders and goods as raw bytes. Use
 * {@code TypedMarket} to trade Java records instead.
 *
 * <p>Each method returns immediately, and its future completes as described for {@link Client#submit}.
 * {@link MarketCommands} documents the arguments, and an invalid argument causes an {@link IllegalArgumentException}.
 * This class is thread-safe.
 */
public final class MarketClient {
    private final Client client;

    /** Uses a client, and does not close it. */
    public MarketClient(Client client) {
        this.client = client;
    }

    /** The client of the same identity, which sends all other commands and queries as records. */
    public Client client() {
        return client;
    }

    public ClientId id() {
        return client.id();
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
                                    query.type(), Optional.of(found.getLast().provider())),
                            found)
                    : CompletableFuture.completedFuture(answer.with(List.copyOf(found)));
        });
    }

    /** Publishes a request and pays into escrow. An order that is sent again pays once. */
    public CompletableFuture<Answer<ServiceRequest>> request(PurchaseOrder order) {
        return client.submit(order);
    }

    /** Subscribes to the new requests of a type that this client is to answer. See {@link Client#on}. */
    public Client.Subscription onRequests(TypeId type, Consumer<ServiceRequest> listener) {
        return client.on(RequestOpened.class, MarketEvents.subject(id()), event -> {
            if (event.request().terms().type().equals(type)) {
                listener.accept(event.request());
            }
        });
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
