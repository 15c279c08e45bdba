package org.kingcobra.market;

import com.google.common.collect.Iterators;
import com.google.protobuf.ByteString;
import java.time.Instant;
import java.time.temporal.ChronoUnit;
import java.util.Comparator;
import java.util.Iterator;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.TimeUnit;
import org.kingcobra.bft.model.ClientId;
import org.kingcobra.bft.schema.Since;
import org.kingcobra.bft.service.Definition;
import org.kingcobra.bft.service.Invocation;
import org.kingcobra.bft.service.MapRange;
import org.kingcobra.bft.service.ServiceIndex;
import org.kingcobra.bft.service.ServiceMap;
import org.kingcobra.bft.service.TimerId;
import org.kingcobra.market.MarketCommands.FetchMessages;
import org.kingcobra.market.MarketCommands.MessagePage;
import org.kingcobra.market.MarketCommands.PublishMessage;
import org.kingcobra.market.MarketEvents.TopicMessage;

/**
 * Stores the messages of all topics, and deletes them after their retention period. Each message is charged to its publisher.
 *
 * <p>A message has no time of its own. The messages of about a minute form a <em>period</em>, and expire together when the retention has
 * passed since its end. Each topic has one timer, for its oldest period.
 */
final class TopicLog {
    /** A period lasts this part of the retention, but at most {@link #PERIOD_MICROS_MAX}. */
    private static final int PERIODS_MIN = 16;

    private static final long PERIOD_MICROS_MAX = 60 * MarketLimits.SECOND_MICROS;

    /**
     * @param firstNumber the number of the oldest retained message
     * @param retainedBytes only release 1 has used it
     * @param retentionMicros 0 stands for the default
     * @param periodEndMicros the running time at which the newest period ends. It is 0 before the first one, which then includes all earlier
     *     messages
     */
    record Topic(
            long firstNumber,
            long nextNumber,
            long retainedBytes,
            @Since(2) long retentionMicros,
            @Since(2) long periodEndMicros,
            @Since(2) Optional<TimerId> expiry) {
        static Topic startingAt(long number) {
            return new Topic(number, number, 0, 0, 0, Optional.empty());
        }

        long keptMicros() {
            return retentionMicros == 0
                    ? TimeUnit.MICROSECONDS.convert(MarketLimits.DEFAULT_RETENTION)
                    : retentionMicros;
        }

        Topic with(long first, long next, long periodEnd) {
            return new Topic(first, next, 0, retentionMicros, periodEnd, expiry);
        }

        Topic with(long retention, Optional<TimerId> timer) {
            return new Topic(firstNumber, nextNumber, 0, retention, periodEndMicros, timer);
        }
    }

    /** @param endNumber follows the number of its last message */
    private record Period(long endNumber, long endMicros) {}

    private record TopicExpiry(String topic) {}

    private record TopicCleanup(String topic, long fromNumber, long endNumber) {}

    private final Definition service;
    private final MessageRoom room;
    private final TopicTable topics;
    private final ServiceMap<NamedPosition, TopicMessage> messages;
    private final ServiceIndex<String, NamedPosition, TopicMessage> messagesByType;
    /** The end times of the periods before the newest, by the number that follows their last message. */
    private final ServiceMap<NamedPosition, Long> periodEnds;

    TopicLog(Definition service, TopicTable topics, MessageRoom room) {
        this.room = room;
        this.service = service;
        this.topics = topics;
        messages = service.map("messages", NamedPosition.class, TopicMessage.class);
        messagesByType = messages.index("byType", String.class, TopicMessage::type);
        periodEnds = service.since(2).map("period-ends", NamedPosition.class, Long.class);
        service.since(2).timer(TopicExpiry.class, (expiry, call) -> expire(expiry.topic, call));
        service.since(2).timer(TopicCleanup.class, this::clean);
    }

    /** Appends a message of the current client, whose quota may refuse it. */
    TopicMessage append(PublishMessage command, Topic topic, ClientId owner, Invocation call) {
        String name = command.topic();
        long number = Math.max(topic.nextNumber, call.advanced().idFloor());
        TopicMessage message =
                new TopicMessage(number, call.advanced().ordered().operation(), command.body(), command.type());
        messages.put(new NamedPosition(name, number), message);
        room.add(Destination.topic(name), owner, number, message.body().size(), call);
        long periodEnd = topic.periodEndMicros;
        if (runningMicros(call) >= periodEnd && call.advanced().nowMicros() > 0) {
            if (periodEnd > 0 && topic.firstNumber < topic.nextNumber) {
                periodEnds.put(new NamedPosition(name, topic.nextNumber), periodEnd);
            }
            periodEnd = runningMicros(call) + Math.min(PERIOD_MICROS_MAX, topic.keptMicros() / PERIODS_MIN);
        }
        save(name, topic.with(topic.firstNumber, Math.addExact(number, 1), periodEnd), owner, call);
        return message;
    }

    void setRetention(String name, Topic topic, long micros, ClientId owner, Invocation call) {
        topic.expiry.ifPresent(call::cancel);
        save(name, topic.with(micros, Optional.empty()), owner, call);
    }

    /** The owner pays for the topic's record, and for its timer, which this sets if it is missing. */
    private void save(String name, Topic topic, ClientId owner, Invocation call) {
        MarketService.onAccountOf(owner, call, () -> {
            Optional<TimerId> timer =
                    topic.expiry.or(() -> oldestPeriod(name, topic).map(period -> {
                        long leftMicros = period.endMicros + topic.keptMicros() - runningMicros(call);
                        return call.advanced()
                                .onBehalfOf(owner)
                                .advanced()
                                .afterRunningMicros(
                                        Math.max(PageBudget.CLEANUP_PAUSE_MICROS, leftMicros), new TopicExpiry(name));
                    }));
            topics.replace(name, topic.with(topic.retentionMicros, timer));
        });
    }

    /** When a retained message expires, by the distance of its period from the oldest, whose timer knows the outages. */
    Optional<Instant> expiryOf(String name, Topic topic, long number) {
        return periodOf(name, topic, number)
                .flatMap(own -> topic.expiry
                        .flatMap(service::dueTime)
                        .map(due -> due.plus(
                                own.endMicros - oldestPeriod(name, topic).orElseThrow().endMicros, ChronoUnit.MICROS)));
    }

    private Optional<Period> oldestPeriod(String name, Topic topic) {
        return periodOf(name, topic, topic.firstNumber);
    }

    private Optional<Period> periodOf(String name, Topic topic, long number) {
        if (number >= topic.nextNumber || topic.periodEndMicros == 0) {
            return Optional.empty();
        }
        return periodEnds
                .withPrefix(name)
                .after(new NamedPosition(name, number))
                .first()
                .map(end -> new Period(end.getKey().number(), end.getValue()))
                .or(() -> Optional.of(new Period(topic.nextNumber, topic.periodEndMicros)));
    }

    private void expire(String name, Invocation call) {
        Topic topic = topics.get(name).orElseThrow();
        PageBudget budget = PageBudget.ofCleanup();
        while (budget.hasRoom()) {
            Optional<Period> oldest = oldestPeriod(name, topic);
            if (oldest.isEmpty() || oldest.get().endMicros + topic.keptMicros() > runningMicros(call)) {
                break;
            }
            long first = remove(name, topic.firstNumber, oldest.get().endNumber, budget, call);
            topic = topic.with(first, topic.nextNumber, topic.periodEndMicros);
        }
        save(
                name,
                topic.with(topic.retentionMicros, Optional.empty()),
                topics.owner(name).orElseThrow(),
                call);
    }

    /** Removes the messages of a deleted topic gradually. A later topic of that name has higher numbers. */
    void delete(String name, Topic topic, ClientId owner, Invocation call) {
        room.forget(Destination.topic(name));
        topic.expiry.ifPresent(call::cancel);
        MarketService.onAccountOf(
                owner, call, () -> clean(new TopicCleanup(name, topic.firstNumber, topic.nextNumber), call));
    }

    private void clean(TopicCleanup cleanup, Invocation call) {
        long next = remove(cleanup.topic, cleanup.fromNumber, cleanup.endNumber, PageBudget.ofCleanup(), call);
        if (next < cleanup.endNumber) {
            call.advanced()
                    .afterRunningMicros(
                            PageBudget.CLEANUP_PAUSE_MICROS, new TopicCleanup(cleanup.topic, next, cleanup.endNumber));
        }
    }

    /** Removes messages and their periods within a budget, and returns the number at which to continue. */
    private long remove(String name, long fromNumber, long endNumber, PageBudget budget, Invocation call) {
        Iterator<NamedPosition> keys = from(messages, name, fromNumber)
                .before(new NamedPosition(name, endNumber))
                .keys()
                .iterator();
        MessageRoom.Removals removals = room.removals(Destination.topic(name));
        long next = fromNumber;
        while (budget.hasRoom() && keys.hasNext()) {
            NamedPosition key = keys.next();
            ByteString body = messages.remove(key).orElseThrow().body();
            budget.count(body);
            removals.count(key.number(), body.size());
            next = key.number() + 1;
            periodEnds.remove(new NamedPosition(name, next));
        }
        removals.save(call);
        return budget.hasRoom() ? endNumber : next;
    }

    /** A message that is neither expired nor deleted. Those of a deleted topic stay in the map for a while. */
    Optional<TopicMessage> find(String name, long number) {
        return topics.get(name)
                .filter(topic -> number >= topic.firstNumber)
                .flatMap(_ -> messages.get(new NamedPosition(name, number)));
    }

    /** The messages of other types add nothing to the cost. */
    MessagePage read(FetchMessages fetch, Topic topic) {
        String name = fetch.topic();
        Iterator<TopicMessage> wanted = fetch.types().isEmpty()
                ? from(messages, name, fetch.fromNumber()).values().iterator()
                : Iterators.transform(
                        Iterators.mergeSorted(
                                fetch.types().stream()
                                        .map(type -> from(messagesByType.withKey(type), name, fetch.fromNumber())
                                                .keys()
                                                .iterator())
                                        .toList(),
                                Comparator.comparingLong(NamedPosition::number)),
                        position -> messages.get(position).orElseThrow());
        PageBudget budget = PageBudget.ofAnswer(fetch.most());
        List<TopicMessage> page = budget.take(wanted, TopicMessage::body);
        return new MessagePage(
                page, budget.hasRoom() ? topic.nextNumber : page.getLast().number() + 1);
    }

    private static MapRange<NamedPosition, TopicMessage> from(
            MapRange<NamedPosition, TopicMessage> all, String name, long number) {
        return all.withPrefix(name).from(new NamedPosition(name, number));
    }

    private static long runningMicros(Invocation call) {
        return TimeUnit.MICROSECONDS.convert(call.runningTime());
    }
}
