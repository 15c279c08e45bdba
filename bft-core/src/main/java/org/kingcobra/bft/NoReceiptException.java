package org.kingcobra.bft;

import org.apiguardian.api.API;

/** The operation was answered, but no quorum has signed that answer in time. Do not repeat a command: its reply stands. */
@API(status = API.Status.STABLE)
public final class NoReceiptException extends ClientException {
    private final transient Reply reply;

    /**
     * Creates the exception.
     *
     * @param signers the number of replicas that have signed the same entry
     * @param quorum the number of signatures that a receipt needs
     */
    @API(status = API.Status.INTERNAL)
    public NoReceiptException(Reply reply, int signers, int quorum) {
        super("the group has answered " + reply.statusName() + ", but only " + signers + " of the " + quorum
                + " signatures for a receipt came in time. The answer is final, so do not repeat a command. Check"
                + " the replicas, then ask for the receipt of a query that shows its effect");
        this.reply = reply;
    }

    /** The reply on which f+1 replicas agreed. */
    public Reply reply() {
        return reply;
    }
}
