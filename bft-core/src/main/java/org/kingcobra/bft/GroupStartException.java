package org.kingcobra.bft;

import org.apiguardian.api.API;

/**
 * Thrown when a group or replica cannot start, or when its configuration or key files cannot be used. Any components
 * that had already started have been stopped again.
 */
@API(status = API.Status.STABLE)
public final class GroupStartException extends RuntimeException {
    /**
     * Creates an exception without a cause.
     *
     * @param message a description of what failed
     */
    public GroupStartException(String message) {
        super(message);
    }

    /**
     * Creates an exception with a cause.
     *
     * @param message a description of what failed
     * @param cause the underlying failure
     */
    public GroupStartException(String message, Throwable cause) {
        super(message, cause);
    }
}
