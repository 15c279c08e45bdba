package org.kingcobra.market;

import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;
import org.kingcobra.bft.Answer.Done;
import org.kingcobra.bft.RefusedException;
import org.kingcobra.bft.Requester;
import org.kingcobra.bft.model.ClientId;
import org.kingcobra.bft.service.Definition;
import org.kingcobra.bft.service.Invocation;
import org.kingcobra.bft.service.LeasedMap;
import org.kingcobra.bft.service.MapRange;
import org.kingcobra.bft.service.ServiceMap;
import org.kingcobra.market.MarketEvents.Removal;
import org.kingcobra.market.MessagingCommands.SubscriptionLag;

/** Stores the subscriptions of all topics, each with its position and its present reader. */
final class Subscriptions {
    /** @param topic the topic's name. A named subscription appends a slash and its own name, because a stored key cannot gain a field */
    record TopicSubscription(String topic, ClientId subscriber) {
        static TopicSubscription of(String topic, String name, ClientId subscriber) {
            return new TopicSubscription(name.isEmpty() ? topic : topic + "/" + name, subscriber);
        }

        String topicName() {
            return topic.contains("/") ? topic.substring(0, topic.indexOf('/')) : topic;
        }

        String name() {
            return topic.contains("/") ? topic.substring(topic.indexOf('/') + 1) : "";
        }
    }

    /**
     * @param token identifies the reader that has opened the subscription last; 0 if none has
     * @param fetched how far a client has read that keeps its position itself; empty once it has stored one
     */
    private record SubscriptionReader(long token, Optional<Long> fetched) {}

    private record StaffSubscription(ClientId account, TopicSubscription subscription) {}

    /** The most that need attention come first. */
    private static final Comparator<SubscriptionLag> URGENCY = Comparator.comparing(
                    (SubscriptionLag lag) -> !lag.isOfStaff())
            .thenComparing(lag -> lag.lost() == 0)
            .thenComparingLong(lag -> lag.expiry()
                    .map(time -> time.minus(lag.retention().dividedBy(2)).getEpochSecond())
                    .orElse(Long.MAX_VALUE));

    private final Definition service;
    private final Rights rights;
    private final LeasedMap<TopicSubscription, Done> subscriptions;
    /** A subscription of release 1 has none at first, and begins at the oldest retained message. */
    private final ServiceMap<TopicSubscription, Long> positions;

    private final ServiceMap<TopicSubscription, SubscriptionReader> readers;
    /** Keeps customers from hiding the staff's subscriptions. One of an earlier release enters at its next use. */
    private final ServiceMap<StaffSubscription, Done> ofStaff;

    Subscriptions(Definition service, Rights rights) {
        this.service = service;
        this.rights = rights;
        positions = service.since(2).map("positions", TopicSubscription.class, Long.class);
        readers = service.since(3).map("subscription-readers", TopicSubscription.class, SubscriptionReader.class);
        ofStaff = service.since(3).map("staff-subscriptions", StaffSubscription.class, Done.class);
        subscriptions = service.leasedMap(
                "subscriptions",
                TopicSubscription.class,
                Done.class,
                MarketLimits.leases(MarketLimits.SUBSCRIPTIONS, MarketLimits.SUBSCRIPTIONS_PER_CLIENT),
                (ended, call) -> {
                    forget(ended.key());
                    MarketEvents.removed(Removal.Kind.SUBSCRIPTION, ended.key().topic(), ended.owner(), call);
                });
    }

    boolean contains(TopicSubscription subscription) {
        return subscriptions.contains(subscription);
    }

    void add(TopicSubscription subscription, long position, Invocation call) {
        call.require(!contains(subscription), MarketStatus.ALREADY_SUBSCRIBED);
        subscriptions.openWithinQuota(
                subscription, Done.DONE, call, MarketStatus.QUOTA_EXHAUSTED, MarketStatus.MARKET_FULL);
        positions.put(subscription, position);
        list(subscription);
    }

    private void list(TopicSubscription subscription) {
        if (rights.isOfStaff(subscription.subscriber)) {
            ofStaff.put(staffKey(subscription), Done.DONE);
        }
    }

    private StaffSubscription staffKey(TopicSubscription subscription) {
        return new StaffSubscription(service.accountOf(subscription.subscriber), subscription);
    }

    /** Returns false if there was no such subscription. */
    boolean remove(TopicSubscription subscription) {
        forget(subscription);
        return subscriptions.remove(subscription).isPresent();
    }

    private void forget(TopicSubscription subscription) {
        positions.remove(subscription);
        readers.remove(subscription);
        ofStaff.remove(staffKey(subscription));
    }

    /** Makes the sender the only reader, and returns its token. */
    long takeOver(TopicSubscription subscription, Invocation call) {
        long token = call.nextId();
        setReader(subscription, new SubscriptionReader(token, Optional.empty()), call);
        return token;
    }

    /** A full quota must not stop a subscriber. */
    private void setReader(TopicSubscription subscription, SubscriptionReader reader, Invocation call) {
        MarketService.onAccountOf(subscription.subscriber, call, () -> {
            if (!readers.contains(subscription)) {
                list(subscription);
            }
            readers.put(subscription, reader);
        });
    }

    /** Refuses if there is no such subscription, or if the token is that of an earlier reader. */
    void use(TopicSubscription subscription, long token, Invocation call) {
        call.require(contains(subscription), MarketStatus.NOT_SUBSCRIBED);
        call.require(
                token == 0
                        || readers.get(subscription)
                                .filter(reader -> reader.token == token)
                                .isPresent(),
                MarketStatus.SUBSCRIPTION_TAKEN_OVER);
        subscriptions.use(subscription, call);
    }

    /** A client that never stores its position would otherwise seem to lag. */
    void fetched(TopicSubscription subscription, long nextNumber, Invocation call) {
        if (readers.get(subscription).filter(reader -> reader.fetched.isEmpty()).isEmpty()) {
            setReader(subscription, new SubscriptionReader(0, Optional.of(nextNumber)), call);
        }
    }

    long position(TopicSubscription subscription, long oldest) {
        RefusedException.unless(contains(subscription), MarketStatus.NOT_SUBSCRIBED);
        return positions.getOrDefault(subscription, oldest);
    }

    /** A full quota must not make a subscriber repeat its messages. */
    void store(TopicSubscription subscription, long nextNumber, Invocation call) {
        if (readers.get(subscription).filter(reader -> reader.fetched.isEmpty()).isEmpty()) {
            setReader(subscription, new SubscriptionReader(0, Optional.empty()), call);
        }
        MarketService.onAccountOf(subscription.subscriber, call, () -> positions.put(subscription, nextNumber));
    }

    /** The first message that the subscriber has not read, as far as the group knows. */
    long firstUnread(TopicSubscription subscription, long oldest) {
        return readers.get(subscription)
                .flatMap(SubscriptionReader::fetched)
                .orElseGet(() -> positions.getOrDefault(subscription, oldest));
    }

    /** The subscriptions whose lag one query examines. The caller must check the reader's rights. */
    Stream<TopicSubscription> examined(Requester reader) {
        MapRange<StaffSubscription, Done> own =
                reader.party().isEmpty() ? ofStaff : ofStaff.withPrefix(service.accountOf(reader.client()));
        return Stream.concat(
                        own.keys()
                                .limit(MarketLimits.EXAMINED_SUBSCRIPTIONS)
                                .map(StaffSubscription::subscription)
                                .filter(this::contains),
                        subscriptions.all().keys().limit(MarketLimits.EXAMINED_SUBSCRIPTIONS))
                .distinct()
                .limit(MarketLimits.EXAMINED_SUBSCRIPTIONS);
    }

    static List<SubscriptionLag> mostUrgent(Stream<SubscriptionLag> lags) {
        return lags.sorted(URGENCY).limit(MarketLimits.LISTED_SUBSCRIPTIONS).toList();
    }
}
