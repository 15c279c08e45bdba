package org.kingcobra.bft.status;

/** How a request has ended, as the label {@code outcome} of the request metrics (docs/reference/metrics.md). */
public enum RequestOutcome {
    /** The query was answered, or the command took effect. */
    OK,
    /** A service or the group has refused a well-formed request. */
    REFUSED,
    /** The request was malformed, or no service handles it. */
    INVALID,
    /** The service has thrown an exception, which is a bug. */
    FAILED
}
