package org.kingcobra.bft.internal.message;

import com.google.protobuf.ByteString;
import java.util.List;

/**
 * One replica's report on whether it has accepted a client's request (envelope) for ordering.
 *
 * <p>The report does not go through consensus, so it proves nothing. It does not count towards the f+1 matching replies
 * that the client waits for.
 *
 * @param reason an explanation for a person, or empty
 * @param displaced other clients' envelopes that the pool evicted to make room; those clients receive BUSY
 * @param isOvertaken whether the client sent the envelope to all replicas, and it was executed before its first copy
 *     arrived here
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

    /** The reason of a replica that is far behind. A client then spares it new envelopes for a while. */
    public static final String CATCHING_UP = "it is catching up";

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
