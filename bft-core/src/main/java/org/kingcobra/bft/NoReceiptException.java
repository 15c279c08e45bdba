package org.kingcobra.bft;

import org.apiguardian.api.API;

/**
 * Thrown when a request was answered, but too few replicas signed the answer in time to form a {@link Receipt}. The
 * answer is final and available from {@link #reply}, so do not repeat the command.
 */
@API(status = API.Status.STABLE)
public final class NoReceiptException extends ClientException {
    private final transient Reply reply;

    /**
     * Creates the exception.
     *
     * @param reply the group's reply
     * @param signers the number of replicas that signed it
     * @param quorum the number of signatures that a receipt requires
     */
    @API(status = API.Status.INTERNAL)
    public NoReceiptException(Reply reply, int signers, int quorum) {
        super("the group has answered " + reply.statusName() + ", but only " + signers + " of the " + quorum
                + " signatures for a receipt came in time. The answer is final, so do not repeat a command. Check"
                + " the replicas, then ask for the receipt of a query that shows its effect");
        this.reply = reply;
    }

    /**
     * Returns the reply for which no receipt was obtained.
     *
     * @return the reply on which f+1 replicas agreed
     */
    public Reply reply() {
        return reply;
    }
}
