package org.kingcobra.bft.internal.message;

/**
 * The reason why a replica discarded a protocol message. It is local information: it is never sent to a peer, and does
 * not prove that the sender is faulty.
 */
public enum Refusal {
    /** The sequence is at or below the stable checkpoint, or beyond the end of the log. */
    OUTSIDE_THE_LOG(false),
    /** The message belongs to another membership, or to a regency that is over or has not started. */
    OTHER_REGENCY(false),
    /** The replica knows this already, or no longer needs it. */
    NOT_NEEDED(false),
    /** The replica lacks the requested batch. */
    BATCH_UNKNOWN(false),
    /** The memory for such messages is used up, or the sender's rate limit is. */
    OVER_LIMIT(false),
    /** The forwarded envelope is spent, malformed or unsigned. */
    ENVELOPE_REFUSED(false),
    /** The replica handles no message while its disk is full. */
    DISK_FULL(false),
    /** The bytes do not decode, or the parts of the message do not fit each other. */
    MALFORMED(true),
    /** Only the leader of the regency may sign this. */
    NOT_THE_LEADER(true),
    INVALID_SIGNATURE(true),
    /** A certificate or a STOPDATA does not prove what it claims. */
    INVALID_PROOF(true);

    private final boolean isSuspicious;

    Refusal(boolean isSuspicious) {
        this.isSuspicious = isSuspicious;
    }

    /** Whether it points to a faulty sender. The other refusals are routine between correct replicas. */
    public boolean isSuspicious() {
        return isSuspicious;
    }
}
