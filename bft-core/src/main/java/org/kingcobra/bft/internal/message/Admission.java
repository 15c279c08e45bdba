package org.kingcobra.bft.internal.message;

import com.google.protobuf.ByteString;
import java.util.List;

/**
 * What became of an envelope that a client has brought to a replica. It is that replica's word alone, given outside the order: it counts
 * towards no f+1 answers and proves nothing.
 *
 * @param reason for a person; empty where there is nothing to explain
 * @param displaced envelopes of other clients that were dropped to make room. Those clients get BUSY
 */
public record Admission(Outcome outcome, String reason, List<ByteString> displaced) {
    public static final String DISPLACED = "a client with less pending took its place";

    private Admission(Outcome outcome, String reason) {
        this(outcome, reason, List.of());
    }

    /** What its client may conclude. */
    public enum Outcome {
        /** The envelope is pending. */
        TAKEN,
        /** The envelope was pending already, or its answer is on its way. */
        KNOWN,
        /** The group is overloaded: the client should send it again later, and less often. */
        BUSY,
        /** It will not be ordered, however often it is sent. */
        REFUSED
    }

    public static final Admission ANSWERED = new Admission(Outcome.KNOWN, "its answer is on its way");
    public static final Admission KNOWN = new Admission(Outcome.KNOWN, "");
    public static final Admission QUEUED = busy("it is pending behind more than half a leader timeout of other work");
    public static final String FULL = "the pool is full";

    /** The client should try again later. */
    public static Admission busy(String reason) {
        return new Admission(Outcome.BUSY, reason);
    }

    public static Admission refused(String reason) {
        return new Admission(Outcome.REFUSED, reason);
    }
}
