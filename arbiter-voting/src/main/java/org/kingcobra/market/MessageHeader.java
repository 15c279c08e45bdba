package org.kingcobra.market;

import java.util.Optional;

/**
 * The first word of a message in text form: {@code REQUEST:<id>} or {@code REPLY:<id>}. A reply has the id of its
 * request.
 */
public record MessageHeader(Kind kind, MessageId id) {
    private static final char SEPARATOR = ':';

    /** The kind of a message. */
    public enum Kind {
        REQUEST,
        REPLY
    }

    public static MessageHeader request(MessageId id) {
        return new MessageHeader(Kind.REQUEST, id);
    }

    public static MessageHeader reply(MessageId id) {
        return new MessageHeader(Kind.REPLY, id);
    }

    /** Parses the form of {@link #toString()}, or returns empty for any other text. */
    public static Optional<MessageHeader> parse(String text) {
        int separator = text.indexOf(SEPARATOR);
        if (separator < 0) {
            return Optional.empty();
        }
        String word = text.substring(0, separator);
        Optional<MessageId> id = MessageId.parse(text.substring(separator + 1));
        for (Kind kind : Kind.values()) {
            if (kind.name().equals(word)) {
                return id.map(found -> new MessageHeader(kind, found));
            }
        }
        return Optional.empty();
    }

    /** Whether this is the header of the reply to that request. */
    public boolean answers(MessageHeader request) {
        return kind == Kind.REPLY && request.kind == Kind.REQUEST && id.equals(request.id);
    }

    @Override
    public String toString() {
        return kind.name() + SEPARATOR + id;
    }
}
