package org.kingcobra.bft;

import org.apiguardian.api.API;

/**
 * Too many replicas have stopped, so the group executes nothing any more. The message names them and their reasons. An
 * operation that was sent earlier may have taken effect. One that was refused with this exception has not.
 */
@API(status = API.Status.STABLE)
public final class GroupStoppedException extends ClientException {
    /** Creates the exception with a message that names the stopped replicas. */
    @API(status = API.Status.INTERNAL)
    public GroupStoppedException(String reason) {
        super(reason);
    }
}
