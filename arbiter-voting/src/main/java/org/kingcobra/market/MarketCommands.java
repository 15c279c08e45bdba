package org.kingcobra.market;

import static com.google.common.base.Preconditions.checkArgument;

import com.google.common.collect.ImmutableSortedSet;
import com.google.protobuf.ByteString;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.TimeUnit;
import org.apiguardian.api.API;
import org.kingcobra.bft.Answer.Done;
import org.kingcobra.bft.Client;
import org.kingcobra.bft.Command;
import org.kingcobra.bft.Query;
import org.kingcobra.bft.model.ClientId;
import org.kingcobra.bft.model.Digest;
import org.kingcobra.bft.schema.Omittable;
import org.kingcobra.bft.schema.Since;
import org.kingcobra.market.MarketEvents.TopicMessage;

/**
 * The market's commands, queries and answers, beside {@link PurchaseOrder}. Send them with {@link Client#call}.
 * A constructor throws an {@link IllegalArgumentException} for an argument outside the
 * {@link MarketLimits}.
 *
 * <p>The records are immutable, and therefore thread-safe.
 */
@API(status = API.Status.STABLE)
public final class MarketCommands {
    private MarketCommands() {}

    /**
     * Defines a type. It takes only offers and orders that name the same schema and the same size limits.
     *
     * @param type the id of the new type
     * @param name the type's name, which lists show
     * @param schema the digest of the schema of the type's orders and goods; empty if they are free-form bytes
     * @param terms the terms of all trades in the type
     * @param sizes if empty, {@link SizeLimits#DEFAULT}
     */
    public record DefineType(
            TypeId type,
            String name,
            Optional<Digest> schema,
            TypeTerms terms,
            @Since(2) @Omittable Optional<SizeLimits> sizes)
            implements Command<Done> {
        /** Checks the values against the {@link MarketLimits}. */
        public DefineType {
            MarketArguments.name("type", name);
            sizes = SizeLimits.unlessDefault(sizes);
        }

        /**
         * Defines a type with the default size limits.
         *
         * @param type the id of the new type
         * @param name the type's name, which lists show
         * @param schema the digest of the schema of the type's orders and goods; empty if they are free-form bytes
         * @param terms the terms of all trades in the type
         */
        public DefineType(TypeId type, String name, Optional<Digest> schema, TypeTerms terms) {
            this(type, name, schema, terms, Optional.empty());
        }

        /**
         * Defines a type with {@link TypeTerms#NONE}.
         *
         * @param type the id of the new type
         * @param name the type's name, which lists show
         * @param schema the digest of the schema of the type's orders and goods; empty if they are free-form bytes
         */
        public DefineType(TypeId type, String name, Optional<Digest> schema) {
            this(type, name, schema, TypeTerms.NONE);
        }
    }

    /**
     * Deletes a type that the client has defined, unless somebody offers it.
     *
     * @param type the request type
     */
    public record DeleteType(TypeId type) implements Command<Done> {}

    /**
     * Asks for the definition of a type.
     *
     * @param type the request type
     */
    public record LookUpType(TypeId type) implements Query<RequestType> {}

    /**
     * Offers a service, or changes the client's offer. Open requests keep their price.
     *
     * @param type the request type
     * @param name the name of the offered service
     * @param price the price of one order, in the market's asset
     * @param timeFrameMicros how long the provider may take; 0 stands for the longest time frame
     * @param schema the digest of the schema of the type's orders and goods; empty if they are free-form bytes
     * @param warrantyPercent the share of the price that each delivery locks, and that a lost case takes. If empty, it is
     *     {@link OrderTerms#DEFAULT_WARRANTY_PERCENT}. A type without a dispute window has no warranty
     * @param lossMax the most that the provider is ready to lose in this type, including what its earlier offers have
     *     lost. The market refuses each sale whose warranty could take it beyond that. {@link Long#MAX_VALUE} stands
     *     for no limit. If it is empty, an offer with a warranty is refused as
     *     {@link MarketStatus#WARRANTY_NOT_COVERED}
     * @param sizes the size limits of the type, which the provider accepts; if empty, {@link SizeLimits#DEFAULT}
     */
    public record RegisterOffer(
            TypeId type,
            String name,
            long price,
            long timeFrameMicros,
            Optional<Digest> schema,
            Optional<Integer> warrantyPercent,
            Optional<Long> lossMax,
            @Since(2) @Omittable Optional<SizeLimits> sizes)
            implements Command<Done> {
        /** Checks the values against the {@link MarketLimits}. */
        public RegisterOffer {
            MarketArguments.name("service", name);
            MarketArguments.price(price);
            MarketArguments.timeFrame(timeFrameMicros);
            warrantyPercent.ifPresent(MarketArguments::warranty);
            lossMax.ifPresent(MarketArguments::loss);
            sizes = SizeLimits.unlessDefault(sizes);
        }

        /**
         * Offers a type with the default size limits.
         *
         * @param type the request type
         * @param name the name of the offered service
         * @param price the price of one order, in the market's asset
         * @param timeFrameMicros how long the provider may take; 0 stands for the longest time frame
         * @param schema the digest of the schema of the type's orders and goods; empty if they are free-form bytes
         * @param warrantyPercent the share of the price that each delivery locks; if empty, the default
         * @param lossMax the most that the provider is ready to lose in this type
         */
        public RegisterOffer(
                TypeId type,
                String name,
                long price,
                long timeFrameMicros,
                Optional<Digest> schema,
                Optional<Integer> warrantyPercent,
                Optional<Long> lossMax) {
            this(type, name, price, timeFrameMicros, schema, warrantyPercent, lossMax, Optional.empty());
        }

        /**
         * Offers with the default warranty. A type with a dispute window also requires {@link #withLossMax}.
         *
         * @param type the request type
         * @param name the name of the offered service
         * @param price the price of one order, in the market's asset
         * @param timeFrameMicros how long the provider may take; 0 stands for the longest time frame
         * @param schema the digest of the schema of the type's orders and goods; empty if they are free-form bytes
         */
        public RegisterOffer(TypeId type, String name, long price, long timeFrameMicros, Optional<Digest> schema) {
            this(type, name, price, timeFrameMicros, schema, Optional.empty(), Optional.empty());
        }

        /**
         * The same offer with this limit on the provider's loss, or without any for {@link Long#MAX_VALUE}.
         *
         * @param amount the most that the provider is ready to lose in this type
         * @return the offer with this limit
         */
        public RegisterOffer withLossMax(long amount) {
            return new RegisterOffer(
                    type, name, price, timeFrameMicros, schema, warrantyPercent, Optional.of(amount), sizes);
        }

        /**
         * The same offer for a type with these size limits.
         *
         * @param limits the size limits of the type
         * @return the offer with these limits
         */
        public RegisterOffer withSizes(SizeLimits limits) {
            return new RegisterOffer(
                    type, name, price, timeFrameMicros, schema, warrantyPercent, lossMax, Optional.of(limits));
        }
    }

    /**
     * Ends the client's offer. Its open requests stay open.
     *
     * @param type the request type
     */
    public record WithdrawOffer(TypeId type) implements Command<Done> {}

    /**
     * Asks for one page of a type's offers, sorted by provider.
     *
     * @param type the request type
     * @param afterProvider the last provider of the previous page; empty for the first page
     */
    @API(status = API.Status.EXPERIMENTAL)
    public record ListOffers(TypeId type, Optional<ClientId> afterProvider) implements Query<OfferPage> {}

    /**
     * At most {@link MarketLimits#LISTED_OFFERS} offers.
     *
     * @param offers the offers, sorted by provider
     * @param hasMore whether another page follows
     * @param asset the market's asset, in which all prices and warranties are stated
     */
    @API(status = API.Status.EXPERIMENTAL)
    public record OfferPage(List<ServiceOffer> offers, boolean hasMore, String asset) {}

    /**
     * Asks for at most {@link MarketLimits#LISTED_TYPES} types, by number.
     *
     * @param after the last type of the previous page; empty for the first page
     */
    public record ListTypes(Optional<TypeId> after) implements Query<List<TypeSupply>> {}

    /**
     * A type with its supply.
     *
     * @param type the request type
     * @param name the type's name
     * @param definer the client that has defined the type
     * @param providers those of its first {@link MarketLimits#LISTED_OFFERS} offers within their limit on the loss, whatever their standing
     */
    public record TypeSupply(TypeId type, String name, ClientId definer, List<ClientId> providers) {}

    /**
     * Orders a type without a schema, and pays the seller's price into escrow, with change. Each such command is a new order.
     *
     * @param type the request type
     * @param priceMax the highest price that the buyer accepts
     * @param text the order
     * @param seller if empty, the market chooses. It then passes the order on when a seller declines it or lets it expire
     * @param timeFrame how long the buyer waits for each seller; if empty, as long as its offer says
     * @param terms if empty, {@link OrderTerms#DEFAULT}
     */
    public record Buy(
            TypeId type,
            long priceMax,
            String text,
            Optional<ClientId> seller,
            Optional<Duration> timeFrame,
            Optional<OrderTerms> terms)
            implements Command<Trade> {
        /** Checks the values against the {@link MarketLimits}. */
        public Buy {
            MarketArguments.price(priceMax);
            MarketArguments.orderOrGoods(ByteString.copyFromUtf8(text));
            timeFrame.map(TimeUnit.MICROSECONDS::convert).ifPresent(MarketArguments::timeFrame);
        }

        /**
         * Orders on the default terms.
         *
         * @param type the request type
         * @param priceMax the highest price that the buyer accepts
         * @param text the order
         * @param seller the seller; if empty, the market chooses
         * @param timeFrame how long the buyer waits for each seller; if empty, as long as its offer says
         */
        public Buy(TypeId type, long priceMax, String text, Optional<ClientId> seller, Optional<Duration> timeFrame) {
            this(type, priceMax, text, seller, timeFrame, Optional.empty());
        }

        /**
         * Orders from any seller.
         *
         * @param type the request type
         * @param priceMax the highest price that the buyer accepts
         * @param text the order
         */
        public Buy(TypeId type, long priceMax, String text) {
            this(type, priceMax, text, Optional.empty(), Optional.empty());
        }

        /**
         * The same order on these terms.
         *
         * @param signed the terms that the buyer demands
         * @return the order with these terms
         */
        public Buy on(OrderTerms signed) {
            return new Buy(type, priceMax, text, seller, timeFrame, Optional.of(signed));
        }
    }

    /**
     * As {@link ReplyToRequest}, with text, at the agreed price.
     *
     * @param request the id of the request
     * @param text the goods
     */
    public record Deliver(RequestId request, String text) implements Command<Trade> {
        /** Checks the values against the {@link MarketLimits}. */
        public Deliver {
            MarketArguments.orderOrGoods(ByteString.copyFromUtf8(text));
        }
    }

    /**
     * As {@link LookUpRequest}, with text.
     *
     * @param request the id of the request
     */
    public record LookUpTrade(RequestId request) implements Query<Trade> {}

    /**
     * A request in short.
     *
     * @param request the id of the request
     * @param state whether the request is open, or how it has ended
     * @param seller the provider to which the market has given the order
     * @param price the agreed price
     * @param text the order while it is open, and then the goods or the reason for a decline; empty unless that is UTF-8
     */
    public record Trade(
            RequestId request,
            @API(status = API.Status.EXPERIMENTAL) ServiceRequest.RequestState state,
            ClientId seller,
            long price,
            Optional<String> text) {
        /** Takes the values as they are. */
        @API(status = API.Status.EXPERIMENTAL)
        public Trade {}

        static Trade of(ServiceRequest request) {
            ByteString bytes =
                    request.isOpen() ? request.body() : request.settlement().reply();
            return new Trade(
                    request.id(),
                    request.state(),
                    request.provider(),
                    request.terms().price(),
                    Optional.of(bytes).filter(ByteString::isValidUtf8).map(ByteString::toStringUtf8));
        }
    }

    /**
     * Delivers the goods and collects the price: both or neither. The charge must equal the agreed price.
     *
     * @param request the id of the request
     * @param charge the price that the provider collects
     * @param goods the goods for the buyer
     */
    @API(status = API.Status.EXPERIMENTAL)
    public record ReplyToRequest(RequestId request, long charge, ByteString goods) implements Command<ServiceRequest> {
        /** Checks the values against the {@link MarketLimits}. */
        public ReplyToRequest {
            MarketArguments.price(charge);
            MarketArguments.orderOrGoods(goods);
        }
    }

    /**
     * Ends a request that its provider will not serve. The buyer gets the reason and the price. The buyer may send it for
     * a request that is still open after its deadline, which then expires without going to another seller.
     *
     * @param request the id of the request
     * @param reason the explanation for the buyer
     */
    @API(status = API.Status.EXPERIMENTAL)
    public record DeclineRequest(RequestId request, String reason) implements Command<ServiceRequest> {
        /**
         * Checks the values.
         *
         * @throws IllegalArgumentException if the reason is longer than {@link MarketLimits#DECLINE_REASON_CHARACTERS}
         */
        public DeclineRequest {
            checkArgument(
                    reason.length() <= MarketLimits.DECLINE_REASON_CHARACTERS,
                    "expected a reason of at most %s characters, got %s",
                    MarketLimits.DECLINE_REASON_CHARACTERS,
                    reason.length());
        }
    }

    /**
     * Asks for a request that is open or still remembered. It is unknown to all but its buyer, its provider and their parties.
     *
     * @param request the id of the request
     */
    @API(status = API.Status.EXPERIMENTAL)
    public record LookUpRequest(RequestId request) implements Query<ServiceRequest> {}

    /**
     * Asks for the oldest {@link MarketLimits#LISTED_REQUESTS} requests of a type that wait for a provider's reply. Only it and its party may ask.
     *
     * @param type the request type
     * @param provider the seller
     */
    public record ListOpenRequests(TypeId type, ClientId provider) implements Query<List<RequestId>> {}

    /**
     * Creates a topic that the client owns. {@link MessagingCommands} has its rights and its retention.
     *
     * @param topic the topic's name
     */
    public record CreateTopic(String topic) implements Command<Done> {
        /** Checks the values against the {@link MarketLimits}. */
        public CreateTopic {
            MarketArguments.name("topic", topic);
        }
    }

    /**
     * Deletes a topic with its messages and grants. Only the owner and the key of its party may send it.
     *
     * @param topic the topic's name
     */
    public record DeleteTopic(String topic) implements Command<Done> {
        /** Checks the values against the {@link MarketLimits}. */
        public DeleteTopic {
            MarketArguments.name("topic", topic);
        }
    }

    /**
     * Appends a message to a topic, and answers with its number.
     *
     * @param topic the topic's name
     * @param body the contents, of at most {@link MarketLimits#MESSAGE_BYTES} bytes
     * @param type a name by which subscribers select messages, or an empty string for none
     */
    public record PublishMessage(String topic, ByteString body, String type) implements Command<Long> {
        /** Checks the values against the {@link MarketLimits}. */
        public PublishMessage {
            MarketArguments.destination("topic", topic);
            MessagingCommands.checkBody(body);
            MarketArguments.messageType(type);
        }

        /**
         * A message without a type.
         *
         * @param topic the topic's name
         * @param body the contents, of at most {@link MarketLimits#MESSAGE_BYTES} bytes
         */
        public PublishMessage(String topic, ByteString body) {
            this(topic, body, "");
        }
    }

    /**
     * Subscribes to a topic without a name, and answers with the number of its next message. See also
     * {@link MessagingCommands.OpenTopicSubscription}.
     *
     * @param topic the topic's name
     */
    public record Subscribe(String topic) implements Command<Long> {
        /** Checks the values against the {@link MarketLimits}. */
        public Subscribe {
            MarketArguments.destination("topic", topic);
        }
    }

    /**
     * Ends the subscription without a name, also one to a deleted topic. See also {@link MessagingCommands.DeleteTopicSubscription}.
     *
     * @param topic the topic's name
     */
    public record Unsubscribe(String topic) implements Command<Done> {
        /** Checks the values against the {@link MarketLimits}. */
        public Unsubscribe {
            MarketArguments.destination("topic", topic);
        }
    }

    /**
     * Fetches 1 to {@link MarketLimits#FETCH_MESSAGES} retained messages for a subscriber. It is a command because it
     * marks topic and subscription as used.
     *
     * @param topic the topic's name
     * @param fromNumber the number of the first wanted message
     * @param most the most messages to return
     * @param types at most {@link MarketLimits#FETCH_TYPES} types of the wanted messages, or none for all messages. Messages of other
     *     types add nothing to the cost
     * @param subscription the name of the client's subscription, or an empty string
     * @param token as in {@link MessagingCommands.StorePosition}
     */
    @API(status = API.Status.EXPERIMENTAL)
    public record FetchMessages(
            String topic,
            long fromNumber,
            int most,
            Set<String> types,
            @Since(3) @Omittable String subscription,
            @Since(3) @Omittable long token)
            implements Command<MessagePage> {
        /** Checks the values against the {@link MarketLimits}. */
        public FetchMessages {
            MarketArguments.subscription(topic, subscription);
            MarketArguments.number("message", fromNumber);
            MarketArguments.count("messages", most, MarketLimits.FETCH_MESSAGES);
            MarketArguments.messageTypes(types);
            types = ImmutableSortedSet.copyOf(types);
        }

        /**
         * Fetches for the subscription without a name.
         *
         * @param topic the topic's name
         * @param fromNumber the number of the first wanted message
         * @param most the most messages to return
         * @param types the types of the wanted messages, or none for all messages
         */
        public FetchMessages(String topic, long fromNumber, int most, Set<String> types) {
            this(topic, fromNumber, most, types, "", 0);
        }

        /**
         * Fetches the messages of all types.
         *
         * @param topic the topic's name
         * @param fromNumber the number of the first wanted message
         * @param most the most messages to return
         */
        public FetchMessages(String topic, long fromNumber, int most) {
            this(topic, fromNumber, most, Set.of());
        }
    }

    /**
     * Part of a topic.
     *
     * @param messages the messages, in their order of publication
     * @param nextNumber where the next fetch continues. A page ends early once it holds {@link MarketLimits#PAGE_BYTES}
     */
    @API(status = API.Status.EXPERIMENTAL)
    public record MessagePage(List<TopicMessage> messages, long nextNumber) {}

    /**
     * Creates a queue that the client owns, for at most this many items. {@link MessagingCommands} has its rights and its batches.
     *
     * @param queue the queue's name
     * @param capacityItems the most items that the queue holds, without dead letters
     */
    public record CreateQueue(String queue, int capacityItems) implements Command<Done> {
        /** Checks the values against the {@link MarketLimits}. */
        public CreateQueue {
            MarketArguments.name("queue", queue);
            MarketArguments.count("items", capacityItems, MarketLimits.QUEUE_ITEMS);
        }

        /**
         * Creates a queue that only the storage quotas of its senders limit.
         *
         * @param queue the queue's name
         */
        public CreateQueue(String queue) {
            this(queue, MarketLimits.QUEUE_ITEMS);
        }
    }

    /**
     * Deletes a queue with its items and grants. Only the owner and the key of its party may send it.
     *
     * @param queue the queue's name
     */
    public record DeleteQueue(String queue) implements Command<Done> {
        /** Checks the values against the {@link MarketLimits}. */
        public DeleteQueue {
            MarketArguments.name("queue", queue);
        }
    }

    /**
     * Appends an item to a queue. A full queue refuses it as {@link MarketStatus#QUEUE_FULL}.
     *
     * @param queue the queue's name
     * @param body the contents, of at most {@link MarketLimits#MESSAGE_BYTES} bytes
     */
    public record Enqueue(String queue, ByteString body) implements Command<EnqueuedItem> {
        /** Checks the values against the {@link MarketLimits}. */
        public Enqueue {
            MarketArguments.destination("queue", queue);
            MessagingCommands.checkBody(body);
        }
    }

    /**
     * The answer to {@link Enqueue}.
     *
     * @param number the number of the new item
     * @param freeItems how many more items the queue's capacity allows
     */
    public record EnqueuedItem(long number, int freeItems) {}

    /**
     * Leases the first ready item for at most an hour, or is refused as {@link MarketStatus#QUEUE_EMPTY}.
     *
     * @param queue the queue's name
     * @param leaseMicros the length of the lease
     */
    public record ClaimItem(String queue, long leaseMicros) implements Command<ClaimedItem> {
        /** Checks the values against the {@link MarketLimits}. */
        public ClaimItem {
            MarketArguments.destination("queue", queue);
            MarketArguments.lease(leaseMicros);
        }
    }

    /**
     * A leased item. Others can claim it again unless it is acknowledged before that agreed time, plus any outages.
     *
     * @param item the leased item
     * @param leaseUntilMicros the agreed time at which the lease ends
     */
    public record ClaimedItem(QueueItem item, long leaseUntilMicros) {}

    /**
     * Removes an item that the client has claimed. It is refused once the lease has ended.
     *
     * @param queue the queue's name
     * @param number the number of the claimed item
     */
    public record Acknowledge(String queue, long number) implements Command<Done> {
        /** Checks the values against the {@link MarketLimits}. */
        public Acknowledge {
            MarketArguments.destination("queue", queue);
            MarketArguments.number("item", number);
        }
    }

    /**
     * Makes a suggestion, and answers with its number.
     *
     * @param text the proposal
     */
    public record MakeSuggestion(String text) implements Command<Long> {
        /** Checks the values against the {@link MarketLimits}. */
        public MakeSuggestion {
            MarketArguments.text("suggestion", text);
        }
    }

    /**
     * Accepts or declines a suggestion permanently. Only the authority may send it.
     *
     * @param number the number of the suggestion
     * @param accept true to accept the suggestion, and false to decline it
     * @param reason the explanation for the author
     */
    public record DecideSuggestion(long number, boolean accept, String reason) implements Command<Done> {
        /** Checks the values against the {@link MarketLimits}. */
        public DecideSuggestion {
            MarketArguments.number("suggestion", number);
            MarketArguments.text("reason", reason);
        }
    }

    /**
     * Asks for at most {@link MarketLimits#LISTED_SUGGESTIONS} open and decided suggestions, by number.
     *
     * @param fromNumber the number of the first wanted suggestion
     */
    public record ListSuggestions(long fromNumber) implements Query<List<Suggestion>> {
        /** Checks the values against the {@link MarketLimits}. */
        public ListSuggestions {
            MarketArguments.number("suggestion", fromNumber);
        }
    }

    /**
     * A kind of service, defined once.
     *
     * @param name the type's name, which lists show
     * @param definer the client that has defined the type
     * @param schema the digest of the schema of its orders and goods; empty if they are free-form bytes
     * @param terms the terms of all trades in the type
     * @param sizes empty for {@link SizeLimits#DEFAULT}
     */
    public record RequestType(
            String name,
            ClientId definer,
            Optional<Digest> schema,
            TypeTerms terms,
            @Since(2) Optional<SizeLimits> sizes) {
        /** Checks the values against the {@link MarketLimits}. */
        public RequestType {
            MarketArguments.name("type", name);
        }

        /**
         * A type with the default size limits.
         *
         * @param name the type's name, which lists show
         * @param definer the client that has defined the type
         * @param schema the digest of the schema of the type's orders and goods; empty if they are free-form bytes
         * @param terms the terms of all trades in the type
         */
        public RequestType(String name, ClientId definer, Optional<Digest> schema, TypeTerms terms) {
            this(name, definer, schema, terms, Optional.empty());
        }

        /**
         * The size limits that apply to the type.
         *
         * @return the declared limits, or the default
         */
        public SizeLimits sizeLimits() {
            return sizes.orElse(SizeLimits.DEFAULT);
        }
    }

    /**
     * An item of a queue.
     *
     * @param number its position in the order of arrival. No other item of a queue with that name ever has it
     * @param publisher the client that has added the item
     * @param deliveries how often it was claimed; above 1, an earlier claim was not acknowledged
     * @param body the contents, of at most {@link MarketLimits#MESSAGE_BYTES} bytes
     */
    public record QueueItem(long number, ClientId publisher, int deliveries, ByteString body) {
        /**
         * Checks the values.
         *
         * @throws IllegalArgumentException if the number or the body is outside the {@link MarketLimits}, or the
         *     deliveries are negative
         */
        public QueueItem {
            MarketArguments.number("item", number);
            MessagingCommands.checkBody(body);
            checkArgument(deliveries >= 0, "expected at least 0 deliveries, got %s", deliveries);
        }
    }

    /**
     * A proposal that a person decides on. It is open at first, and then permanently accepted or declined.
     *
     * @param number the suggestion's position in the order of arrival
     * @param author the client that has made the suggestion
     * @param text the proposal
     * @param state whether the suggestion is open, accepted or declined
     * @param reason the reason for the decision; empty while it is open
     */
    public record Suggestion(long number, ClientId author, String text, State state, String reason) {
        /** The state of a suggestion. */
        public enum State {
            /** Nobody has decided yet. */
            OPEN,
            /** The authority has accepted it. */
            ACCEPTED,
            /** The authority has declined it. */
            DECLINED
        }

        /**
         * Checks the values.
         *
         * @throws IllegalArgumentException if the number or a text is outside the {@link MarketLimits}, or an open
         *     suggestion has a reason
         */
        public Suggestion {
            MarketArguments.number("suggestion", number);
            MarketArguments.text("suggestion", text);
            if (state == State.OPEN) {
                checkArgument(reason.isEmpty(), "expected no reason yet");
            } else {
                MarketArguments.text("reason", reason);
            }
        }

        Suggestion decided(State decision, String why) {
            return new Suggestion(number, author, text, decision, why);
        }
    }
}
