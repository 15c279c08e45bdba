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

/** What a client hears of topics: an event as soon as f+1 replicas have signed it, unless a later one of the topic was there before. */
final class TopicReceiver {
    private record Place(String topic, long number) {}

    private final Supplier<ReplyCollector> collectors;
    private final Map<Place, ReplyCollector> told = new HashMap<>(); // never iterated
    private final Map<String, Long> latest = new HashMap<>(); // never iterated

    TopicReceiver(Supplier<ReplyCollector> collectors) {
this.collectors = collectors;
    }

    /** The event that is to be believed now, if this completes one. */
    Optional<TopicEvent> receive(int from, SignedReply reply) {
        Optional<PublishedEvent> event = parse(reply.getLeaf());
        if (event.isEmpty()
                || event.get().getNumber() <= latest.getOrDefault(event.get().getTopic(), 0L)) {
            return Optional.empty();
        }
        Place place = new Place(event.get().getTopic(), event.get().getNumber());
        ReplyCollector copies =
                told.computeIfAbsent(place, any -> collectors.get());
        if (!copies.add(from, reply)) {
            return Optional.empty();
        }
        told.remove(place);
        latest.put(place.topic(), place.number());
        return copies.accepted()
                .flatMap(TopicReceiver::parse)
                .map(one -> new TopicEvent(place.topic(), place.number(), copies.acceptedSequence(), one.getPayload()));
    }

    private static Optional<PublishedEvent> parse(ByteString leaf) {
        try {
            Leaf told = Leaf.parseFrom(leaf);
            return told.hasEvent() ? Optional.of(told.getEvent()) : Optional.empty();
        } catch (InvalidProtocolBufferException e) {
            return Optional.empty(); // falsified, or damaged on the way
        }
    }
}
