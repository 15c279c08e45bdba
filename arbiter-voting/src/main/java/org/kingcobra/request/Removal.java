package org.kingcobra.request;

import org.kingcobra.bft.model.ClientId;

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
