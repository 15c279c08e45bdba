package org.kingcobra.bft.internal.order;

/**
 * What became of an envelope that a client has brought to a replica. It is that replica's word alone, given outside the order: it counts
 * towards no f+1 answers and proves nothing.
 *
 * @param reason for a person; empty where there is nothing to explain
 */
public record Admission(Outcome outcome, String reason) {
    /** What its client may conclude. */
    public enum Outcome {
        /** The envelope is pending. */
        TAKEN,
        /** The envelope was pending already. */
        KNOWN,
        /** More is pending than the group orders in good time: the client should send it again later, and less often. */
        BUSY,
        /** It will not be ordered, however often it is sent. */
        REFUSED
    }

    static final Admission TAKEN = new Admission(Outcome.TAKEN, "");
    static final Admission KNOWN = new Admission(Outcome.KNOWN, "");

    /** The client should try again later. */
    public static Admission busy(String reason) {
        return new Admission(Outcome.BUSY, reason);
    }

    static Admission refused(String reason) {
        return new Admission(Outcome.REFUSED, reason);
    }
}
