package org.kingcobra.market;

import com.google.protobuf.ByteString;
import org.kingcobra.bft.model.ClientId;
import org.kingcobra.bft.model.OperationId;
import org.kingcobra.bft.service.Invocation;

/** The events that the market publishes. An event whose subject is a client is private to that client and its party. */
public final class MarketEvents {
    private MarketEvents() {}

    /** A buyer has published a request. The subject is its provider. */
    public record RequestOpened(ServiceRequest request) {}

    /** A request has ended, with or without a reply. The subject is its buyer. */
    public record RequestClosed(ServiceRequest request) {}

    static String subject(ClientId client) {
        return client.toHex();
    }

    /** Notifies the owner of an entry that was displaced. */
    static void removed(Removal.Kind kind, Object name, ClientId owner, Invocation call) {
        call.publish(subject(owner), new Removal(kind, name.toString(), owner));
    }

    /**
     * One message of a topic, which is also the event's subject.
     *
     * @param number counted from 1 for each name of a topic. Only a disaster recovery leaves a gap
     * @param source the operation that published it; the operation numbers of one instance rise within a topic
     * @param type as its publisher has named it; empty if it has none
     */
    public record TopicMessage(long number, OperationId source, ByteString body, String type) {
        public TopicMessage {
            MarketArguments.number("message", number);
            MessagingCommands.checkBody(body);
            MarketArguments.messageType(type);
        }
    }

    /** A queue that had no ready item has one now. The subject is the queue's name. */
    public record ItemsReady(String queue) {}

    /** A message with a type is also published as this event, for the listeners of that type alone. */
    public record TypedMessage(TopicMessage message) {
        /** The event's subject. */
        public static String subject(String topic, String type) {
            return topic + "/" + type;
        }
    }

    /**
     * The market has removed an entry without its owner's request. Another client has
     * displaced it from a full table. The subject is the owner.
     *
     * @param name the name of a topic or queue, the topic of a subscription, the number of a type or suggestion, or the
     *     type of an offer
     */
    public record Removal(Kind kind, String name, ClientId owner) {
        /** The kind of thing that was removed. */
        public enum Kind {
            TYPE,
            OFFER,
            TOPIC,
            SUBSCRIPTION,
            QUEUE,
            SUGGESTION
        }
    }
}
