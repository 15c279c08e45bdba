package org.kingcobra.bft;

import org.apiguardian.api.API;

/** A group could not be started. All parts that had started were stopped again. The message says what failed. */
@API(status = API.Status.STABLE)
public final class GroupStartException extends RuntimeException {
    public GroupStartException(String message) {
        super(message);
    }

    public GroupStartException(String message, Throwable cause) {
        super(message, cause);
    }
}
