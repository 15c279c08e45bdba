package org.kingcobra.workload.market;

import com.google.protobuf.ByteString;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.concurrent.TimeUnit;
import org.kingcobra.bft.Answer;
import org.kingcobra.bft.Reply;
import org.kingcobra.bft.internal.execution.GroupState;
import org.kingcobra.bft.internal.request.NamedRequest;
import org.kingcobra.bft.model.ClientId;
import org.kingcobra.bft.schema.RecordCodec;
import org.kingcobra.market.MarketCommands.CreateTopic;
import org.kingcobra.market.MarketCommands.DeleteTopic;
import org.kingcobra.market.MarketCommands.FetchMessages;
import org.kingcobra.market.MarketCommands.MessagePage;
import org.kingcobra.market.MarketCommands.PublishMessage;
import org.kingcobra.market.MarketCommands.Subscribe;
import org.kingcobra.market.MarketEvents.TopicMessage;
import org.kingcobra.market.MarketEvents.TypedMessage;
import org.kingcobra.market.MarketLimits;
import org.kingcobra.market.MarketStatus;
import org.kingcobra.market.MessagingCommands.LookUpPosition;
import org.kingcobra.market.MessagingCommands.OpenTopicSubscription;
import org.kingcobra.market.MessagingCommands.OpenedSubscription;
import org.kingcobra.market.MessagingCommands.Right;
import org.kingcobra.market.MessagingCommands.SetRetention;
import org.kingcobra.market.MessagingCommands.StorePosition;
import org.kingcobra.workload.market.ActivityCounts.Kind;

/**
 * A reference model of the topic: one sequence of messages, which every page and every event must follow. So all subscribers with
 * the same filter see the same messages, without a loss or a duplicate.
 */
final class TopicModel {
    private record Message(long number, String type, ByteString body) {
        static Message of(TopicMessage message) {
            return new Message(message.number(), message.type(), message.body());
        }
    }

    private record Subscription(ClientId client, String name) {}

    private record Event(String topic, Message message) {}

    /** A message is retained at least until the retention has passed since this agreed time. */
    private record Stored(Message message, long publishedMicros) {}

    final AccessModel access;
    /** The messages that may still be retained. */
    private final TreeMap<Long, Stored> retained = new TreeMap<>();

    private final Map<Subscription, Long> positions = new LinkedHashMap<>();
    private final Map<Subscription, Long> tokens = new LinkedHashMap<>();
    private final ArrayDeque<Event> unheard = new ArrayDeque<>();
    private final List<String> wrong;
    private final ActivityCounts tally;
    private long nextNumber = 1;
    /** The messages from this number on must still be retained. */
    private long firstCertain = 1;

    private Duration retention = MarketLimits.DEFAULT_RETENTION;
    private long nowMicros;

    /** @param wrong receives the wrong answers and events */
    TopicModel(List<String> wrong, ActivityCounts tally) {
        this.wrong = wrong;
        this.tally = tally;
        access = new AccessModel(QueueActivity.TOPIC, Set.of(Right.PUBLISH, Right.SUBSCRIBE), wrong, tally);
    }

    void onTime(long agreedMicros) {
        nowMicros = agreedMicros;
        long oldestMicros = nowMicros - TimeUnit.MICROSECONDS.convert(retention);
        firstCertain = retained.tailMap(firstCertain).values().stream()
                .filter(stored -> stored.publishedMicros() > oldestMicros)
                .map(stored -> stored.message().number())
                .findFirst()
                .orElse(nextNumber);
    }

    void answered(ByteString payload, ClientId signer, Reply reply) {
        NamedRequest.decode(payload, PublishMessage.class).ifPresent(command -> {
            access.used(Right.PUBLISH, signer, reply);
            NamedRequest.answer(command, reply).value().ifPresent(number -> published(command, number));
        });
        NamedRequest.decode(payload, FetchMessages.class).ifPresent(command -> {
            access.used(Right.SUBSCRIBE, signer, reply);
            fetched(command, NamedRequest.answer(command, reply));
        });
        NamedRequest.decode(payload, Subscribe.class).ifPresent(command -> access.used(Right.SUBSCRIBE, signer, reply));
        NamedRequest.decode(payload, OpenTopicSubscription.class).ifPresent(command -> {
            access.used(Right.SUBSCRIBE, signer, reply);
            NamedRequest.answer(command, reply).value().ifPresent(opened -> opened(signer, opened));
        });
        if (reply.isDone()) {
            done(payload, signer);
        }
    }

    private void done(ByteString payload, ClientId signer) {
        access.done(payload, signer);
        NamedRequest.decode(payload, CreateTopic.class).ifPresent(command -> {
            access.created(signer);
            retention = MarketLimits.DEFAULT_RETENTION;
        });
        NamedRequest.decode(payload, DeleteTopic.class).ifPresent(command -> {
            access.deleted();
            retained.clear();
            firstCertain = nextNumber;
        });
        NamedRequest.decode(payload, SetRetention.class).ifPresent(command -> retention = command.retention());
        NamedRequest.decode(payload, Subscribe.class)
                .ifPresent(command -> positions.put(new Subscription(signer, ""), nextNumber));
        NamedRequest.decode(payload, StorePosition.class).ifPresent(command -> {
            Subscription subscription = new Subscription(signer, command.subscription());
            if (command.token() != 0 && command.token() != tokens.getOrDefault(subscription, 0L)) {
                wrong.add("an earlier reader has moved the position of " + subscription);
            }
            positions.put(subscription, Math.min(command.nextNumber(), nextNumber));
        });
    }

    private void opened(ClientId signer, OpenedSubscription opened) {
        Subscription subscription = new Subscription(signer, opened.subscription());
        long expected = positions.computeIfAbsent(subscription, _ -> nextNumber);
        if (opened.nextNumber() != expected) {
            wrong.add(subscription + " goes on at message " + opened.nextNumber() + " instead of " + expected);
        }
        tokens.put(subscription, opened.token());
    }

    private void published(PublishMessage command, long number) {
        if (number != nextNumber) {
            wrong.add("a message has got the number " + number + " instead of " + nextNumber);
        }
        Message message = new Message(nextNumber++, command.type(), command.body());
        retained.put(message.number(), new Stored(message, nowMicros));
        unheard.add(new Event(NamedRequest.topic(TopicMessage.class, command.topic()), message));
        if (!command.type().isEmpty()) {
            unheard.add(
                    new Event(NamedRequest.topic(TypedMessage.class, command.topic() + "/" + command.type()), message));
        }
    }

    private void fetched(FetchMessages command, Answer<MessagePage> reply) {
        if (reply.is(MarketStatus.MESSAGE_NO_LONGER_RETAINED)) {
            long oldest = Long.parseLong(reply.explanation());
            if (oldest <= command.fromNumber() || oldest > firstCertain) {
                wrong.add(command + " gets " + reply + ", and the messages from " + firstCertain
                        + " on must be retained");
            }
            retained.headMap(oldest).clear();
            tally.count(Kind.EXPIRED_MESSAGES);
        } else if (reply.isDone()) {
            List<Message> expected = retained.tailMap(command.fromNumber()).values().stream()
                    .map(Stored::message)
                    .filter(message ->
                            command.types().isEmpty() || command.types().contains(message.type()))
                    .limit(command.most())
                    .toList();
            long next = expected.size() < command.most()
                    ? nextNumber
                    : expected.getLast().number() + 1;
            MessagePage page = reply.orThrow();
            if (command.fromNumber() < nextNumber - retained.size()
                    || page.nextNumber() != next
                    || !page.messages().stream().map(Message::of).toList().equals(expected)) {
                wrong.add(command + " gets " + page + " instead of " + expected + " before " + next);
            }
            if (!expected.isEmpty() && expected.getLast().number() >= command.fromNumber() + expected.size()) {
                tally.count(Kind.FILTERED_PAGES);
            }
        }
    }

    /** Checks who can read the events, and where each subscriber would go on. */
    void compare(List<ClientId> readers, GroupState state) {
        String name = QueueActivity.TOPIC;
        access.compare(Right.SUBSCRIBE, NamedRequest.topic(TopicMessage.class, name), readers, state);
        access.compare(
                Right.SUBSCRIBE,
                NamedRequest.topic(TypedMessage.class, TypedMessage.subject(name, "alarm")),
                readers,
                state);
        positions.forEach((reader, expected) -> MoneyTrailModel.read(
                        new LookUpPosition(name, reader.name()), reader.client(), state)
                .filter(position -> !position.equals(expected))
                .ifPresent(position ->
                        wrong.add(reader + " would go on at message " + position + " instead of " + expected)));
    }

    boolean mayBeDeleted(String topic, ByteString event) {
        if (topic.startsWith(NamedRequest.topic(TypedMessage.class, QueueActivity.TOPIC))) {
            return RecordCodec.of(TypedMessage.class).readBack(event).message().number() < firstCertain;
        }
        return topic.equals(NamedRequest.topic(TopicMessage.class, QueueActivity.TOPIC))
                && RecordCodec.of(TopicMessage.class).readBack(event).number() < firstCertain;
    }

    /** The market has published an event with a message. */
    void heard(String topic, TopicMessage message) {
        Event heard = new Event(topic, Message.of(message));
        Event expected = unheard.poll();
        if (!heard.equals(expected)) {
            wrong.add("the market has published " + heard + " instead of " + expected);
        }
    }
}
