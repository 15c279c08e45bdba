package org.kingcobra.sim.internal.group;

import com.google.protobuf.ByteString;
import com.google.protobuf.InvalidProtocolBufferException;
import java.util.HashMap;
import java.util.Map;
import java.util.Optional;
import java.util.function.Supplier;
import org.kingcobra.bft.Client.TopicEvent;
import org.kingcobra.bft.internal.client.ReplyCollector;
import org.kingcobra.bft.internal.wire.Leaf;
import org.kingcobra.bft.internal.wire.PublishedEvent;
import org.kingcobra.bft.internal.wire.SignedReply;

/**
 * Collects a client's events. It delivers an event once f+1 replicas have signed it, unless it has delivered a later
 * one of the topic.
 */
final class TopicReceiver {
    private record EventId(String topic, long number) {}

    private final Supplier<ReplyCollector> collectors;
    private final Map<EventId, ReplyCollector> pending = new HashMap<>(); // never iterated
    private final Map<String, Long> latest = new HashMap<>(); // never iterated

    TopicReceiver(Supplier<ReplyCollector> collectors) {
        this.collectors = collectors;
    }

    /** Adds one replica's copy. Returns the event if this copy completes it. */
    Optional<TopicEvent> receive(int from, SignedReply reply) {
        Optional<PublishedEvent> event = parse(reply.getLeaf());
        if (event.isEmpty()
                || event.get().getNumber() <= latest.getOrDefault(event.get().getTopic(), 0L)) {
            return Optional.empty();
        }
        EventId id = new EventId(event.get().getTopic(), event.get().getNumber());
        ReplyCollector copies = pending.computeIfAbsent(id, any -> collectors.get());
        if (!copies.add(from, reply)) {
            return Optional.empty();
        }
        pending.remove(id);
        latest.put(id.topic(), id.number());
        return copies.accepted()
                .flatMap(TopicReceiver::parse)
                .map(one -> new TopicEvent(id.topic(), id.number(), copies.acceptedSequence(), one.getPayload()));
    }

    private static Optional<PublishedEvent> parse(ByteString leaf) {
        try {
            Leaf parsed = Leaf.parseFrom(leaf);
            return parsed.hasEvent() ? Optional.of(parsed.getEvent()) : Optional.empty();
        } catch (InvalidProtocolBufferException e) {
            return Optional.empty(); // It was falsified, or corrupted by a link.
        }
    }
}
