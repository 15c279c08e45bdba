package org.kingcobra.request;

import com.google.protobuf.ByteString;
import java.util.Optional;
import org.kingcobra.bft.Reply;
import org.kingcobra.bft.model.ClientId;
import org.kingcobra.bft.state.Codec;
import org.kingcobra.bft.state.ReplicatedMap;
import org.kingcobra.bft.state.StateSpace;
import org.kingcobra.bft.state.WorkMeter;
import org.kingcobra.request.Removal.Kind;
import org.kingcobra.request.wire.MessageList;
import org.kingcobra.request.wire.Number;

/**
 * Publish and subscribe (M-REQ-04). A topic's messages are numbered in the group's order, so that all subscribers see one
 * sequence, and each publisher's messages in the order in which they were published. A subscription is to a name: it outlives the topic.
 */
final class Topics {
    /** What it costs to answer with one message. */
    private static final int MESSAGE_STEPS = 128;

    private final ReplicatedMap<String, Topic> topics;
    private final Places<String> placesOfTopics;
    private final ReplicatedMap<NamedPosition, TopicMessage> messages;
    private final Places<Subscription> subscriptions;
    private final WorkMeter work;

    Topics(StateSpace state) {
        work = state.work();
        topics = state.map("topics", Codec.STRING, Topic.CODEC);
        messages = state.map("messages", NamedPosition.CODEC, TopicMessage.CODEC);
        placesOfTopics = new Places<>(
                state,
                "topics",
                Codec.STRING,
                MarketLimits.places(MarketLimits.TOPICS, MarketLimits.TOPICS_PER_CLIENT),
                this::removeTopic);
        subscriptions = new Places<>(
                state,
                "subscriptions",
                Subscription.CODEC,
                MarketLimits.places(MarketLimits.SUBSCRIPTIONS, MarketLimits.SUBSCRIPTIONS_PER_CLIENT),
                left -> new Removal(Kind.SUBSCRIPTION, left.topic(), left.subscriber()));
    }

    Reply create(Call call, String name) {
        if (topics.contains(name)) {
            return Reply.refused(MarketStatus.TOPIC_ALREADY_EXISTS);
        }
        Optional<Reply> noPlace = placesOfTopics.take(call, name);
        if (noPlace.isPresent()) {
            return noPlace.get();
        }
        topics.put(name, Topic.createdBy(call.client()));
        return Reply.DONE;
    }

    Reply delete(ClientId client, String name) {
        if (!topics.contains(name)) {
            return Reply.refused(MarketStatus.TOPIC_UNKNOWN);
        }
        if (!placesOfTopics.isOwnedBy(name, client)) {
            return Reply.refused(MarketStatus.NOT_THE_OWNER);
        }
        placesOfTopics.remove(name);
        return Reply.DONE;
    }

    private Removal removeTopic(String name) {
        Topic topic = topics.get(name).orElseThrow();
        for (long number = topic.firstNumber(); number < topic.nextNumber(); number++) {
            messages.remove(new NamedPosition(name, number));
        }
        topics.remove(name);
        return new Removal(Kind.TOPIC, name, topic.creator());
    }

    Reply publish(Call call, String name, ByteString body) {
        Optional<Topic> found = topics.get(name);
        if (found.isEmpty()) {
            return Reply.refused(MarketStatus.TOPIC_UNKNOWN);
        }
        long number = found.get().nextNumber();
        TopicMessage message = new TopicMessage(number, call.command().operation(), body);
        messages.put(new NamedPosition(name, number), message);
        topics.put(name, trimmed(name, found.get().published(occupied(message))));
        placesOfTopics.use(call, name);
        call.context().publish(Pushes.topic(name), message.toWire().toByteString());
        return Reply.done(Number.newBuilder().setNumber(number).build().toByteString());
    }

    /** The topic without the oldest messages that it retains no longer. */
    private Topic trimmed(String name, Topic topic) {
        Topic left = topic;
        while (left.retainsTooMuch()) {
            NamedPosition first = new NamedPosition(name, left.firstNumber());
            TopicMessage dropped = messages.get(first).orElseThrow();
            messages.remove(first);
            left = left.droppedFirst(occupied(dropped));
        }
        return left;
    }

    private static int occupied(TopicMessage message) {
        return message.body().size() + MarketLimits.MESSAGE_OVERHEAD_BYTES;
    }

    /** The result is the number of the first message that will be new to the subscriber. */
    Reply subscribe(Call call, String name) {
        Optional<Topic> topic = topics.get(name);
        if (topic.isEmpty()) {
            return Reply.refused(MarketStatus.TOPIC_UNKNOWN);
        }
        Subscription subscription = new Subscription(name, call.client());
        if (subscriptions.isTaken(subscription)) {
            return Reply.refused(MarketStatus.ALREADY_SUBSCRIBED);
        }
        placesOfTopics.use(call, name);
        return subscriptions
                .take(call, subscription)
                .orElseGet(() -> Reply.done(Number.newBuilder()
                        .setNumber(topic.get().nextNumber())
                        .build()
                        .toByteString()));
    }

    /** Also from a topic that is there no more. */
    Reply unsubscribe(ClientId subscriber, String name) {
        Subscription subscription = new Subscription(name, subscriber);
        if (!subscriptions.isTaken(subscription)) {
            return Reply.refused(topics.contains(name) ? MarketStatus.NOT_SUBSCRIBED : MarketStatus.TOPIC_UNKNOWN);
        }
        subscriptions.remove(subscription);
        return Reply.DONE;
    }

    /** What was missed, from a number on, in bounded portions. */
    Reply fetch(Call call, String name, long fromNumber, int most) {
        Optional<Topic> found = topics.get(name);
        if (found.isEmpty()) {
            return Reply.refused(MarketStatus.TOPIC_UNKNOWN);
        }
        Topic topic = found.get();
        Subscription subscription = new Subscription(name, call.client());
        if (!subscriptions.isTaken(subscription)) {
            return Reply.refused(MarketStatus.NOT_SUBSCRIBED);
        }
        if (fromNumber < topic.firstNumber()) {
            return Reply.refused(MarketStatus.MESSAGE_NO_LONGER_RETAINED, Long.toString(topic.firstNumber()));
        }
        placesOfTopics.use(call, name);
        subscriptions.use(call, subscription);
        MessageList.Builder list = MessageList.newBuilder().setNextNumber(topic.nextNumber());
        long count = Math.max(0, Math.min(topic.nextNumber() - fromNumber, most));
        work.spend(MESSAGE_STEPS * count);
        for (long number = fromNumber; number < fromNumber + count; number++) {
            list.addMessages(
                    messages.get(new NamedPosition(name, number)).orElseThrow().toWire());
        }
        return Reply.done(list.build().toByteString());
    }

    void lapse(Call call) {
        placesOfTopics.lapse(call);
        subscriptions.lapse(call);
    }
}
