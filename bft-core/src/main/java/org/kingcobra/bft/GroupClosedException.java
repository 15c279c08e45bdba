package org.kingcobra.bft;

import org.apiguardian.api.API;

/** The client or its group was closed. Pending queries and all later calls fail with this exception, and have no effect. */
@API(status = API.Status.STABLE)
public final class GroupClosedException extends ClientException {
    @API(status = API.Status.INTERNAL)
    public GroupClosedException() {
        super("the client or its group is closed");
    }
}
