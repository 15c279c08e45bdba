package org.kingcobra.request;

import java.util.HexFormat;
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
}
