package org.kingcobra.bft;

import org.apiguardian.api.API;

/**
 * Thrown when a client is used after it or its group was closed. Queries that were pending at that moment also fail
 * with this exception. The failed call had no effect.
 */
@API(status = API.Status.STABLE)
public final class GroupClosedException extends ClientException {
    /** Creates the exception. */
    @API(status = API.Status.INTERNAL)
    public GroupClosedException() {
        super("the client or its group is closed");
    }
}
