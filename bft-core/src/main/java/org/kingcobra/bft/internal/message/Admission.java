package org.kingcobra.bft.internal.message;

import com.google.protobuf.ByteString;
import java.util.List;

/**
 * A replica's response to a client's envelope. It is one replica's unordered claim, so it proves nothing and does not
 * count as one of the f+1 answers.
 *
 * @param reason an explanation for a person, or empty
 * @param displaced envelopes of other clients that the pool has dropped for this one. Those clients get BUSY
 * @param isOvertaken whether this is the first copy of an envelope to all, which a batch has executed before it arrived
 */
public record Admission(Outcome outcome, String reason, List<ByteString> displaced, boolean isOvertaken) {
    public static final String DISPLACED = "a client with less pending took its place";

    public Admission(Outcome outcome, String reason, List<ByteString> displaced) {
        this(outcome, reason, displaced, /* isOvertaken= */ false);
    }

    private Admission(Outcome outcome, String reason) {
        this(outcome, reason, List.of());
    }

    /** The conclusion for the client. */
    public enum Outcome {
        /** The envelope is pending. */
        TAKEN,
        /** The envelope was pending already, or its answer is in flight. */
        KNOWN,
        /** The group is overloaded: the client should send it again later, and less often. */
        BUSY,
        /** The envelope will not be ordered, however often it is sent. */
        REFUSED
    }

    public static final Admission ANSWERED = new Admission(Outcome.KNOWN, "its answer is on its way").asOvertaken();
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

    public Admission asOvertaken() {
        return new Admission(outcome, reason, displaced, /* isOvertaken= */ true);
    }

    /** Whether no batch pays for the request, so that its sender is charged. */
    public boolean isInVain() {
        return outcome != Outcome.TAKEN && !isOvertaken;
    }
}
