package org.kingcobra.bft;

/** The client or its group was closed. Pending queries and all later calls fail with this exception, and have no effect. */
public final class GroupClosedException extends ClientException {
    public GroupClosedException() {
        super("the client or its group is closed");
    }
}
