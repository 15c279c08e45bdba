package org.kingcobra.bft;

import org.apiguardian.api.API;

/**
 * The call has had no effect and never will, so it is safe to repeat. Either a command was not sent, or a query got no answer. The
 * message gives the reason.
 */
@API(status = API.Status.STABLE)
public final class NotSentException extends ClientException {
    /** Creates the exception. The message is the reason, followed by "nothing was sent". */
    public NotSentException(String reason) {
        this(reason, "nothing was sent");
    }

    private NotSentException(String reason, String consequence) {
        super(reason + ": " + consequence);
    }

    /** A query has ended without an answer. Replicas may have run it, which changes nothing. */
    @API(status = API.Status.INTERNAL)
    public static NotSentException ofQuery(String reason) {
        return new NotSentException(reason, "a query has no effect, so it is safe to repeat");
    }
}
