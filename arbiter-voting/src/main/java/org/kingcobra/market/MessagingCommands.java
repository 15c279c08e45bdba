package org.kingcobra.market;

import static com.google.common.base.Preconditions.checkArgument;

import com.google.protobuf.ByteString;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.TimeUnit;
import org.apiguardian.api.API;
import org.kingcobra.bft.Answer.Done;
import org.kingcobra.bft.Command;
import org.kingcobra.bft.Query;
import org.kingcobra.bft.model.ClientId;
import org.kingcobra.bft.schema.Omittable;
import org.kingcobra.bft.schema.RecordCodec;
import org.kingcobra.bft.schema.Since;
import org.kingcobra.market.MarketCommands.QueueItem;

/**
 * The requests for access rights, batches, dead letters, retention and stored positions of queues and topics. The basic requests are in
 * {@link MarketCommands}. A constructor throws an {@link IllegalArgumentException} for an argument outside the {@link MarketLimits}.
 *
 * <p>The records are immutable, and therefore thread-safe.
 */
@API(status = API.Status.STABLE)
public final class MessagingCommands {
    private MessagingCommands() {}

    /**
     * A right to a queue or a topic. The owner and the staff of its party have all rights. In an open group, everybody has.
     * If a service has created the queue or topic, only that service can add to it.
     */
    public enum Right {
        /** Adds items to a queue. */
        ENQUEUE,
        /** Reads the items of a queue, and removes them. */
        CLAIM,
        /** Adds messages to a topic. */
        PUBLISH,
        /** Reads all retained messages of a topic. */
        SUBSCRIBE
    }

    /** The holder of a granted right. */
    public sealed interface Grantee {
        /**
         * One client.
         *
         * @param client the client that holds the right
         */
        record OneClient(ClientId client) implements Grantee {}

        /**
         * The staff of a party. This excludes its customers, because anybody can become one.
         *
         * @param party the party's name
         */
        record PartyStaff(String party) implements Grantee {}

        /** All clients of the group. */
        record Everybody() implements Grantee {}
    }

    /**
     * Grants a right to the queue or topic of this name. Only the owner and the key of its party may send it.
     *
     * @param name the name of the queue or topic
     * @param right the right
     * @param grantee the holder of the right
     */
    public record GrantRight(String name, Right right, Grantee grantee) implements Command<Done> {
        /** Checks the values against the {@link MarketLimits}. */
        public GrantRight {
            MarketArguments.destination("queue or topic", name);
        }
    }

    /**
     * Ends exactly this grant, or is refused as {@link MarketStatus#GRANT_UNKNOWN}. A client keeps what other grants give it.
     *
     * @param name the name of the queue or topic
     * @param right the right
     * @param grantee the holder of the right
     */
    public record RevokeRight(String name, Right right, Grantee grantee) implements Command<Done> {
        /** Checks the values against the {@link MarketLimits}. */
        public RevokeRight {
            MarketArguments.destination("queue or topic", name);
        }
    }

    /**
     * Lets the staff of the sender's party use a right to a queue or topic that a customer owns. They are otherwise refused as
     * {@link MarketStatus#NAME_TAKEN}, because anybody can become a customer, and take a name that the staff relies on. It grants no right.
     * Only the staff may send it.
     *
     * @param name the name of the queue or topic, which need not exist yet
     * @param right the right that the staff may use
     * @param owner the customer that must own it; empty to end the trust
     */
    public record TrustOwner(String name, Right right, Optional<ClientId> owner) implements Command<Done> {
        /** Checks the values against the {@link MarketLimits}. */
        public TrustOwner {
            MarketArguments.destination("queue or topic", name);
        }
    }

    /**
     * Asks for at most {@link MarketLimits#LISTED_GRANTS} holders of a right. Only the owner and the staff of its party may ask.
     *
     * @param name the name of the queue or topic
     * @param right the right
     * @param after the last holder of the previous page; empty for the first page
     */
    public record ListGrantees(String name, Right right, Optional<Grantee> after) implements Query<List<Grantee>> {
        /** Checks the values against the {@link MarketLimits}. */
        public ListGrantees {
            MarketArguments.destination("queue or topic", name);
        }
    }

    /**
     * Changes those settings of a queue that are present. Only the owner and the key of its party may send it.
     *
     * @param queue the queue's name
     * @param capacityItems the most items, without dead letters. A queue that has more keeps them
     * @param deliveriesMax an item becomes a dead letter when this many deliveries have ended without an acknowledgment
     */
    public record ConfigureQueue(String queue, Optional<Integer> capacityItems, Optional<Integer> deliveriesMax)
            implements Command<Done> {
        /** Checks the values against the {@link MarketLimits}. */
        public ConfigureQueue {
            MarketArguments.destination("queue", queue);
            capacityItems.ifPresent(items -> MarketArguments.count("items", items, MarketLimits.QUEUE_ITEMS));
            deliveriesMax.ifPresent(most -> MarketArguments.count("deliveries", most, Integer.MAX_VALUE));
        }
    }

    /**
     * Leases the first ready items, up to {@link MarketLimits#BATCH_ITEMS}, for at most an hour. An empty queue gives none.
     *
     * @param queue the queue's name
     * @param most the most items to lease
     * @param lease the length of the lease
     * @param skipsSuspects whether to leave the {@linkplain ClaimedItems#isSuspect suspect} items to others
     * @param afterNumber the claim passes over the items up to this one that have come back, unless no other item is ready
     */
    public record ClaimItems(
            String queue,
            int most,
            Duration lease,
            @Since(3) @Omittable boolean skipsSuspects,
            @Since(3) @Omittable long afterNumber)
            implements Command<ClaimedItems> {
        /** Checks the values against the {@link MarketLimits}. */
        public ClaimItems {
            MarketArguments.destination("queue", queue);
            MarketArguments.count("items", most, MarketLimits.BATCH_ITEMS);
            MarketArguments.lease(TimeUnit.MICROSECONDS.convert(lease));
        }

        /**
         * Leases the first ready items of any kind.
         *
         * @param queue the queue's name
         * @param most the most items to lease
         * @param lease the length of the lease
         */
        public ClaimItems(String queue, int most, Duration lease) {
            this(queue, most, lease, /* skipsSuspects= */ false, 0);
        }
    }

    /**
     * Leased items, in their order of arrival. A batch ends early once it holds {@link MarketLimits#PAGE_BYTES}.
     *
     * @param items the leased items
     * @param hasMore whether further items are ready for such a claim. Otherwise {@link MarketEvents.ItemsReady} announces the next one
     * @param isSuspect whether the only item has used half of its deliveries, and its last lease has expired. It may crash a worker,
     *     so hold no other suspect item meanwhile
     * @param token the fencing token of these deliveries. A command that names it has no effect on another delivery of the same item
     */
    public record ClaimedItems(
            List<QueueItem> items,
            boolean hasMore,
            boolean isSuspect,
            @Since(3) long token) {
        /**
         * A batch without a token.
         *
         * @param items the leased items
         * @param hasMore whether further items are ready
         * @param isSuspect whether the only item may crash a worker
         */
        public ClaimedItems(List<QueueItem> items, boolean hasMore, boolean isSuspect) {
            this(items, hasMore, isSuspect, 0);
        }
    }

    /**
     * Removes items that the client holds. It answers with the numbers that the client does not hold, as after the end of their lease.
     *
     * @param queue the queue's name
     * @param numbers the numbers of 1 to {@link MarketLimits#BATCH_ITEMS} items
     * @param tokens the {@linkplain ClaimedItems#token token} of each item's delivery; empty for any delivery to the client's key
     */
    public record AcknowledgeItems(
            String queue,
            List<Long> numbers,
            @Since(3) @Omittable List<Long> tokens) implements Command<List<Long>> {
        /** Checks the values against the {@link MarketLimits}. */
        public AcknowledgeItems {
            numbers = batch(queue, numbers);
            tokens = tokensOf(numbers, tokens);
        }

        /**
         * Names no tokens.
         *
         * @param queue the queue's name
         * @param numbers the numbers of the items
         */
        public AcknowledgeItems(String queue, List<Long> numbers) {
            this(queue, numbers, List.of());
        }
    }

    /**
     * Lets the leases of items end this long from now. It answers like {@link AcknowledgeItems}.
     *
     * @param queue the queue's name
     * @param numbers the numbers of 1 to {@link MarketLimits#BATCH_ITEMS} items
     * @param lease the length of the lease
     * @param tokens as in {@link GiveBackItems}, but without them the command skips only an item whose lease it would shorten
     */
    public record ExtendLeases(
            String queue,
            List<Long> numbers,
            Duration lease,
            @Since(3) @Omittable List<Long> tokens) implements Command<List<Long>> {
        /** Checks the values against the {@link MarketLimits}. */
        public ExtendLeases {
            numbers = batch(queue, numbers);
            tokens = tokensOf(numbers, tokens);
            MarketArguments.lease(TimeUnit.MICROSECONDS.convert(lease));
        }

        /**
         * Names no tokens.
         *
         * @param queue the queue's name
         * @param numbers the numbers of the items
         * @param lease the length of the lease
         */
        public ExtendLeases(String queue, List<Long> numbers, Duration lease) {
            this(queue, numbers, lease, List.of());
        }
    }

    /**
     * Ends the failed deliveries of items, which become ready again after a delay of at most an hour. After its last delivery, an item
     * becomes a dead letter at once. It answers like {@link AcknowledgeItems}.
     *
     * @param queue the queue's name
     * @param numbers the numbers of 1 to {@link MarketLimits#BATCH_ITEMS} items
     * @param delay how long the items wait before their next delivery
     * @param tokens as in {@link GiveBackItems}
     * @param error why the deliveries have failed, in at most {@link MarketLimits#ERROR_CHARACTERS} characters, or an empty string
     * @param isUncounted whether the worker is at fault, as when its database is down, so that these deliveries do not count
     */
    public record RetryItems(
            String queue,
            List<Long> numbers,
            Duration delay,
            @Since(3) @Omittable List<Long> tokens,
            @Since(3) @Omittable String error,
            @Since(3) @Omittable boolean isUncounted)
            implements Command<List<Long>> {
        /** Checks the values against the {@link MarketLimits}. */
        public RetryItems {
            numbers = batch(queue, numbers);
            tokens = tokensOf(numbers, tokens);
            if (!delay.isZero()) {
                MarketArguments.lease(TimeUnit.MICROSECONDS.convert(delay));
            }
            checkArgument(
                    error.length() <= MarketLimits.ERROR_CHARACTERS,
                    "expected an error of at most %s characters, got %s",
                    MarketLimits.ERROR_CHARACTERS,
                    error.length());
        }

        /**
         * Names no tokens and no error.
         *
         * @param queue the queue's name
         * @param numbers the numbers of the items
         * @param delay how long the items wait before their next delivery
         */
        public RetryItems(String queue, List<Long> numbers, Duration delay) {
            this(queue, numbers, delay, List.of(), "", /* isUncounted= */ false);
        }
    }

    /**
     * Gives back items that the client has not tried, so this delivery does not count. It answers like {@link AcknowledgeItems}.
     *
     * @param queue the queue's name
     * @param numbers the numbers of 1 to {@link MarketLimits#BATCH_ITEMS} items
     * @param tokens the {@linkplain ClaimedItems#token token} of each item's delivery. If it is empty, the command skips an item whose
     *     earlier lease to the same key has expired, because it may come from that late worker
     */
    public record GiveBackItems(
            String queue,
            List<Long> numbers,
            @Since(3) @Omittable List<Long> tokens) implements Command<List<Long>> {
        /** Checks the values against the {@link MarketLimits}. */
        public GiveBackItems {
            numbers = batch(queue, numbers);
            tokens = tokensOf(numbers, tokens);
        }

        /**
         * Names no tokens.
         *
         * @param queue the queue's name
         * @param numbers the numbers of the items
         */
        public GiveBackItems(String queue, List<Long> numbers) {
            this(queue, numbers, List.of());
        }
    }

    /**
     * Acknowledges an item and runs another command of the client, both or neither. So only one answer to an item takes effect. It
     * answers with false, and does neither, if the client no longer holds that delivery. A refusal of the other command refuses this one.
     *
     * @param queue the queue's name
     * @param number the number of the item
     * @param token the {@linkplain ClaimedItems#token token} of its delivery
     * @param command the {@linkplain RecordCodec#name name} of the other command, which must not hold a further one
     * @param body its encoded record, of at most {@link MarketLimits#MESSAGE_BYTES} bytes
     * @param hashes the hashes of its type, or empty to skip that check
     */
    public record AnswerQueueItem(
            String queue, long number, long token, String command, ByteString body, ByteString hashes)
            implements Command<Boolean> {
        /** Checks the values against the {@link MarketLimits}. */
        public AnswerQueueItem {
            MarketArguments.destination("queue", queue);
            checkBody(body);
        }

        /**
         * Encodes an answer.
         *
         * @param queue the queue's name
         * @param number the number of the item
         * @param token the token of its delivery
         * @param answer the other command
         * @return the command to send
         */
        public static AnswerQueueItem of(String queue, long number, long token, Command<?> answer) {
            RecordCodec<Object> codec = RecordCodec.ofValue(answer);
            return new AnswerQueueItem(queue, number, token, codec.name(), codec.encode(answer), codec.hashes());
        }
    }

    /**
     * Asks the services to admit the client to their {@link Jobs} or {@link ServiceTopic} of a type. {@link ListJoinedNames} then tells
     * which have done so.
     *
     * @param type the {@linkplain RecordCodec#name name} of the type of the jobs or messages
     * @param right {@link Right#CLAIM} for jobs, or {@link Right#SUBSCRIBE} for messages
     * @param hashes the hashes of the client's type, or empty to skip that check
     */
    public record JoinAsConsumer(String type, Right right, ByteString hashes) implements Command<Done> {
        /** Checks the right. */
        public JoinAsConsumer {
            checkArgument(
                    right == Right.CLAIM || right == Right.SUBSCRIBE,
                    "expected the right CLAIM or SUBSCRIBE, got %s",
                    right);
        }
    }

    /**
     * Asks for the names of the queues or topics to which {@link JoinAsConsumer} has admitted the client.
     *
     * @param type the {@linkplain RecordCodec#name name} of the type of the jobs or messages
     * @param right {@link Right#CLAIM} for jobs, or {@link Right#SUBSCRIBE} for messages
     */
    public record ListJoinedNames(String type, Right right) implements Query<List<String>> {}

    /**
     * Asks who holds which items, within the limits of a batch. Those may ask who may use {@link ListDeadLetters}.
     *
     * @param queue the queue's name
     * @param afterNumber the number of the last item of the previous page; 0 for the first page
     */
    public record ListLeasedItems(String queue, long afterNumber) implements Query<List<LeasedQueueItem>> {
        /** Checks the values against the {@link MarketLimits}. */
        public ListLeasedItems {
            MarketArguments.destination("queue", queue);
        }
    }

    /**
     * An item that is leased, or waits for a retry.
     *
     * @param item the item
     * @param holder the client that holds it; empty while it waits for a retry
     * @param token the token of its last delivery, which only the holder can use
     */
    public record LeasedQueueItem(QueueItem item, Optional<ClientId> holder, long token) {}

    /**
     * Fetches the next dead letters like {@link ListDeadLetters}, each with its last error.
     *
     * @param queue the queue's name
     * @param afterNumber the number of the last dead letter of the previous page; 0 for the first page
     */
    public record FetchDeadLetters(String queue, long afterNumber) implements Command<List<DeadLetter>> {
        /** Checks the values against the {@link MarketLimits}. */
        public FetchDeadLetters {
            MarketArguments.destination("queue", queue);
        }
    }

    /**
     * An item that has used all its deliveries.
     *
     * @param item the item
     * @param lastError the last error that a worker has reported; empty if none has, as when each of them has crashed
     */
    public record DeadLetter(QueueItem item, Optional<String> lastError) {}

    /**
     * Asks for the next dead letters, within the limits of a batch. The list has ended when an answer is empty. Only the owner and the
     * staff of its party may read, requeue and discard dead letters.
     *
     * @param queue the queue's name
     * @param afterNumber the number of the last dead letter of the previous page; 0 for the first page
     */
    public record ListDeadLetters(String queue, long afterNumber) implements Query<List<QueueItem>> {
        /** Checks the values against the {@link MarketLimits}. */
        public ListDeadLetters {
            MarketArguments.destination("queue", queue);
        }
    }

    /**
     * Makes dead letters ready at their old positions, with no deliveries. It answers with the numbers that are not dead letters.
     *
     * @param queue the queue's name
     * @param numbers the numbers of 1 to {@link MarketLimits#BATCH_ITEMS} items
     */
    public record RequeueDeadLetters(String queue, List<Long> numbers) implements Command<List<Long>> {
        /** Checks the values against the {@link MarketLimits}. */
        public RequeueDeadLetters {
            numbers = batch(queue, numbers);
        }
    }

    /**
     * Deletes dead letters. It answers with the numbers that are not dead letters.
     *
     * @param queue the queue's name
     * @param numbers the numbers of 1 to {@link MarketLimits#BATCH_ITEMS} items
     */
    public record DiscardDeadLetters(String queue, List<Long> numbers) implements Command<List<Long>> {
        /** Checks the values against the {@link MarketLimits}. */
        public DiscardDeadLetters {
            numbers = batch(queue, numbers);
        }
    }

    /**
     * Asks for the backlog of a queue to which the client has a right.
     *
     * @param queue the queue's name
     */
    public record LookUpQueue(String queue) implements Query<QueueBacklog> {
        /** Checks the values against the {@link MarketLimits}. */
        public LookUpQueue {
            MarketArguments.destination("queue", queue);
        }
    }

    /**
     * Asks for the {@link MarketLimits#LISTED_QUEUES} queues of the client's party that most need attention. The queues of its staff
     * come before those of customers. Among each, those with dead letters come first, and then those with the oldest items.
     */
    public record ListQueues() implements Query<List<QueueBacklog>> {}

    /**
     * The contents of a queue.
     *
     * @param queue the queue's name
     * @param owner the client that has created the queue
     * @param isOfStaff whether the owner has a permit and no storage allowance, so that its party vouches for it
     * @param ready the items that can be claimed now
     * @param claimed the items that are leased, or wait for a retry
     * @param deadLetters the items that have used all their deliveries
     * @param oldest when the oldest ready or claimed item arrived; empty if there is none, or if that time is unknown
     * @param capacity the depth at which the queue refuses further items
     */
    public record QueueBacklog(
            String queue,
            ClientId owner,
            boolean isOfStaff,
            long ready,
            long claimed,
            long deadLetters,
            Optional<Instant> oldest,
            @Since(3) int capacity) {
        /**
         * The contents of a queue that only the storage quotas limit.
         *
         * @param queue the queue's name
         * @param owner the client that has created the queue
         * @param isOfStaff whether the owner's party vouches for it
         * @param ready the items that can be claimed now
         * @param claimed the items that are leased, or wait for a retry
         * @param deadLetters the items that have used all their deliveries
         * @param oldest when the oldest ready or claimed item arrived
         */
        @SuppressWarnings("ParameterNumber") // It is the record's earlier form.
        public QueueBacklog(
                String queue,
                ClientId owner,
                boolean isOfStaff,
                long ready,
                long claimed,
                long deadLetters,
                Optional<Instant> oldest) {
            this(queue, owner, isOfStaff, ready, claimed, deadLetters, oldest, MarketLimits.QUEUE_ITEMS);
        }
        /**
         * The items that are not acknowledged yet, without dead letters.
         *
         * @return the number of ready and claimed items
         */
        public long depth() {
            return ready + claimed;
        }
    }

    /**
     * Sets for how long a topic keeps its messages, including those that it has. An outage of the group does not count. Only the owner and
     * the key of its party may send it.
     *
     * @param topic the topic's name
     * @param retention from a second to {@link MarketLimits#RETENTION_MAX}
     * @param isConfirmed whether the sender accepts the loss of messages. Without it, a topic that holds messages refuses to shorten
     *     its retention to less than a day
     */
    public record SetRetention(
            String topic,
            Duration retention,
            @Since(3) @Omittable boolean isConfirmed) implements Command<Done> {
        /** Checks the values against the {@link MarketLimits}. */
        public SetRetention {
            MarketArguments.destination("topic", topic);
            checkArgument(
                    retention.toSeconds() >= 1 && retention.compareTo(MarketLimits.RETENTION_MAX) <= 0,
                    "expected a retention from a second to %s days, got %s",
                    MarketLimits.RETENTION_MAX.toDays(),
                    retention);
        }

        /**
         * Sets a retention without confirming a loss of messages.
         *
         * @param topic the topic's name
         * @param retention from a second to {@link MarketLimits#RETENTION_MAX}
         */
        public SetRetention(String topic, Duration retention) {
            this(topic, retention, /* isConfirmed= */ false);
        }
    }

    /**
     * Subscribes to a topic under a name, unless the client has done so, and makes the sender the subscription's only reader. A new
     * subscription begins at the topic's next message.
     *
     * @param topic the topic's name
     * @param subscription tells the subscriptions of one client apart; an empty string for that of {@link MarketCommands.Subscribe}
     */
    public record OpenTopicSubscription(String topic, String subscription) implements Command<OpenedSubscription> {
        /** Checks the values against the {@link MarketLimits}. */
        public OpenTopicSubscription {
            MarketArguments.subscription(topic, subscription);
        }
    }

    /**
     * The answer to {@link OpenTopicSubscription}.
     *
     * @param topic the topic's name
     * @param subscription the subscription's name
     * @param nextNumber the stored position
     * @param token the fencing token of this reader
     */
    public record OpenedSubscription(String topic, String subscription, long nextNumber, long token) {}

    /**
     * Ends a subscription, also one to a deleted topic. Only the subscriber and the key of its party may send it.
     *
     * @param topic the topic's name
     * @param subscription the subscription's name, or an empty string
     * @param subscriber the client that has subscribed; empty for the sender
     */
    public record DeleteTopicSubscription(String topic, String subscription, Optional<ClientId> subscriber)
            implements Command<Done> {
        /** Checks the values against the {@link MarketLimits}. */
        public DeleteTopicSubscription {
            MarketArguments.subscription(topic, subscription);
        }
    }

    /**
     * Asks for the stored position of a subscription of the client.
     *
     * @param topic the topic's name
     * @param subscription the subscription's name, or an empty string
     */
    public record LookUpPosition(String topic, @Since(3) String subscription) implements Query<Long> {
        /** Checks the values against the {@link MarketLimits}. */
        public LookUpPosition {
            MarketArguments.subscription(topic, subscription);
        }

        /**
         * Asks about the subscription without a name.
         *
         * @param topic the topic's name
         */
        public LookUpPosition(String topic) {
            this(topic, "");
        }
    }

    /**
     * Stores the number of the first message that a subscription has not processed. A lower number rewinds it.
     *
     * @param topic the topic's name
     * @param nextNumber the number of the first unprocessed message
     * @param subscription the subscription's name, or an empty string
     * @param token from {@link OpenedSubscription}, or 0 for none. The token of an earlier reader is refused as
     *     {@link MarketStatus#SUBSCRIPTION_TAKEN_OVER}
     */
    public record StorePosition(
            String topic,
            long nextNumber,
            @Since(3) @Omittable String subscription,
            @Since(3) @Omittable long token) implements Command<Done> {
        /** Checks the values against the {@link MarketLimits}. */
        public StorePosition {
            MarketArguments.subscription(topic, subscription);
            MarketArguments.number("message", nextNumber);
        }

        /**
         * Stores the position of the subscription without a name.
         *
         * @param topic the topic's name
         * @param nextNumber the number of the first unprocessed message
         */
        public StorePosition(String topic, long nextNumber) {
            this(topic, nextNumber, "", 0);
        }
    }

    /**
     * Asks for the {@link MarketLimits#LISTED_SUBSCRIPTIONS} subscriptions of the client's party that most need attention. Those of its
     * staff come first. Among each, those that have lost messages come first, and then those that are closest to a loss.
     */
    public record ListTopicSubscriptions() implements Query<List<SubscriptionLag>> {}

    /**
     * How far a subscription is behind its topic.
     *
     * @param topic the topic's name
     * @param subscription the subscription's name, or an empty string
     * @param subscriber the client that has subscribed
     * @param isOfStaff whether the subscriber has a permit and no storage allowance, so that its party vouches for it
     * @param unread the retained messages from its position on
     * @param lost the unread messages that the topic no longer has
     * @param expiry when the oldest of the retained unread messages expires, unless an outage postpones that
     * @param retention how long the topic keeps a message
     */
    public record SubscriptionLag(
            String topic,
            String subscription,
            ClientId subscriber,
            boolean isOfStaff,
            long unread,
            long lost,
            Optional<Instant> expiry,
            Duration retention) {}

    private static List<Long> batch(String queue, List<Long> numbers) {
        MarketArguments.destination("queue", queue);
        MarketArguments.count("items", numbers.size(), MarketLimits.BATCH_ITEMS);
        return List.copyOf(numbers);
    }

    private static List<Long> tokensOf(List<Long> numbers, List<Long> tokens) {
        checkArgument(
                tokens.isEmpty() || tokens.size() == numbers.size(),
                "expected a token for each of the %s items, got %s",
                numbers.size(),
                tokens.size());
        return List.copyOf(tokens);
    }

    static void checkBody(ByteString body) {
        checkArgument(
                body.size() <= MarketLimits.MESSAGE_BYTES,
                "expected a body of at most %s bytes, got %s",
                MarketLimits.MESSAGE_BYTES,
                body.size());
    }
}
