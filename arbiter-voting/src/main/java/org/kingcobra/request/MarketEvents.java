package org.kingcobra.request;

import com.google.protobuf.ByteString;
import java.util.HexFormat;
import org.kingcobra.bft.OperationId;
import org.kingcobra.bft.model.ClientId;
import org.kingcobra.bft.service.Invocation;

/** The events that the market publishes beside {@link TopicMessage} and {@link Removal}, and the subjects of all four. */
public final class MarketEvents {
    private MarketEvents() {}

    /** A buyer has published a request. The subject is its type. */
    public record RequestOpened(ServiceRequest request) {}

    /** A request has ended, with or without a reply. The subject is its buyer. */
    public record RequestClosed(ServiceRequest request) {}

    static String subject(TypeId type) {
        return Integer.toString(type.number());
    }

    static String subject(ClientId client) {
        return HexFormat.of().formatHex(client.key().toByteArray());
    }

    /** Notifies the owner of an entry that has lapsed or was displaced. */
    static void removed(Removal.Kind kind, Object name, ClientId owner, Invocation call) {
        call.publish(subject(owner), new Removal(kind, name.toString(), owner));
    }

    /**
     * One message of a topic.
     *
     * @param number counted within the topic from 1, without a gap
     * @param source who published it by which operation; the operations of one instance rise within a topic
     */
    public record TopicMessage(long number, OperationId source, ByteString body) {
        public TopicMessage {
            MarketArguments.number("message", number);
            MarketArguments.body(body);
        }
    }

    /**
     * Something that the market keeps no longer although its owner did not ask for that: nobody had used it for long, or all places were
     * taken and its place went to a client with more at stake.
     *
     * @param name of a topic, a queue or a subscription's topic; the number of a type or a suggestion; an offer's type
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
