package org.kingcobra.bft;

/** The client or its group was closed. An operation that was still pending may or may not take effect. */
public final class GroupClosedException extends ClientException {
    public GroupClosedException() {
        super("the client or its group is closed");
    }
}
