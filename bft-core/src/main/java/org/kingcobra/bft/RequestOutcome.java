package org.kingcobra.bft;

/** How a request has ended, as the label {@code outcome} of the request metrics (docs/reference/metrics.md). */
public enum RequestOutcome {
    /** The query was answered, or the command took effect. */
    OK,
    /** A service or the group has refused a well-formed request. */
    REFUSED,
    /** The request was malformed, or no service handles it. */
    INVALID,
    /** The service has thrown an exception, which is a bug. */
    FAILED;

    /** The outcome that a reply shows. */
    public static RequestOutcome of(Reply reply) {
        if (reply.is(CoreStatus.SERVICE_FAILED)) {
            return FAILED;
        } else if (reply.effective() || reply.isDone()) {
            return OK;
        }
        boolean isInvalid = reply.is(CoreStatus.MALFORMED_COMMAND)
                || reply.is(CoreStatus.UNKNOWN_REQUEST)
                || reply.is(CoreStatus.UNKNOWN_SERVICE)
                || reply.is(CoreStatus.NOT_READABLE)
                || reply.is(CoreStatus.TYPES_DIFFER);
        return isInvalid ? INVALID : REFUSED;
    }
}
