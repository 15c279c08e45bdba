package org.kingcobra.bft;

/** The operation was answered, but no quorum has signed that answer in time. Do not repeat a command: its reply stands. */
public final class NoReceiptException extends ClientException {
    private final transient Reply reply;

    /** @param signers how many replicas have signed the same entry */
    public NoReceiptException(Reply reply, int signers, int quorum) {
        super("the group has answered " + reply.statusName() + ", but only " + signers + " of the " + quorum
                + " signatures for a receipt came in time. The answer stands, so do not repeat a command."
                + " Check the replicas, then ask for the receipt of a query that shows its effect");
        this.reply = reply;
    }

    /** The answers of f+1 replicas. */
    public Reply reply() {
        return reply;
    }
}
