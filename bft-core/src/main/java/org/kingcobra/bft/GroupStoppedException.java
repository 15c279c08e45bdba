package org.kingcobra.bft;

import org.apiguardian.api.API;

/**
 * Thrown when so many replicas of an embedded group have stopped that it can no longer execute commands. The message
 * lists those replicas and why they stopped. A command sent before the group stopped may have taken effect, but one
 * submitted afterward has not.
 */
@API(status = API.Status.STABLE)
public final class GroupStoppedException extends ClientException {
    /**
     * Creates the exception.
     *
     * @param reason a message that lists the stopped replicas
     */
    @API(status = API.Status.INTERNAL)
    public GroupStoppedException(String reason) {
        super(reason);
    }
}
