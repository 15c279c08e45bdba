package org.kingcobra.bft;

import org.apiguardian.api.API;

/**
 * Thrown when a call has had no effect and never will, so it is safe to repeat. A command was never sent or the group
 * has confirmed its withdrawal, or a query received no answer. The message states the cause.
 */
@API(status = API.Status.STABLE)
public final class NotSentException extends ClientException {
    /**
     * Creates an exception for a request that was never sent.
     *
     * @param reason the cause, which begins the message
     */
    public NotSentException(String reason) {
        this(reason, "nothing was sent");
    }

    private NotSentException(String reason, String consequence) {
        super(reason + ": " + consequence);
    }

    /**
     * Reports that a query received no answer. Replicas may have run the query, but that changes nothing.
     *
     * @param reason the cause, which begins the message
     * @return a new exception
     */
    @API(status = API.Status.INTERNAL)
    public static NotSentException ofQuery(String reason) {
        return new NotSentException(reason, "a query has no effect, so it is safe to repeat");
    }
}
