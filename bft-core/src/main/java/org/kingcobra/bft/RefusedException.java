package org.kingcobra.bft;

import com.google.protobuf.ByteString;
import org.apiguardian.api.API;
import org.jspecify.annotations.Nullable;

/**
 * A request was refused, and all its changes were undone. A service throws this to refuse, under the name of any enum
 * constant. {@link Client#call} throws it again with that name.
 */
@API(status = API.Status.STABLE)
public final class RefusedException extends RuntimeException {
    private final transient Status status;
    private final String explanation;

    /** The reply that a caller has received. If a service passes it on, its signed form stays the same. */
    private final transient @Nullable Reply received;

    /** A refusal without an explanation. */
    public RefusedException(Enum<?> reason) {
        this(reason, "");
    }

    /**
     * A refusal with an explanation for people. The explanation is part of the answer, so it must be equal on every
     * replica.
     */
    public RefusedException(Enum<?> reason, String explanation) {
        this(Statuses.of(reason), explanation, /* hasStack= */ false);
    }

    RefusedException(Status status, String explanation, boolean hasStack) {
        this(status, explanation, hasStack, null);
    }

    private RefusedException(Status status, String explanation, boolean hasStack, @Nullable Reply received) {
        super(withName(status, explanation), null, true, hasStack);
        this.received = received;
        this.status = status;
        this.explanation = explanation;
    }

    static RefusedException forCaller(Status status, Reply refusal) {
        return new RefusedException(status, refusal.explanation(), /* hasStack= */ true, refusal);
    }

    /** The refusal of another service, as a handler sees it. Its texts are the signed ones, which no release rewords. */
    @API(status = API.Status.INTERNAL)
    public static RefusedException forHandler(Reply refusal) {
        return new RefusedException(Statuses.of(refusal), Statuses.signedExplanationOf(refusal), /* hasStack= */ false);
    }

    /**
     * Refuses unless the condition holds.
     *
     * @throws RefusedException if the condition is false
     */
    public static void unless(boolean condition, Enum<?> reason) {
        if (!condition) {
            throw new RefusedException(reason);
        }
    }

    /**
     * Refuses unless the condition holds, with an explanation.
     *
     * @throws RefusedException if the condition is false
     */
    public static void unless(boolean condition, Enum<?> reason, String explanation) {
        if (!condition) {
            throw new RefusedException(reason, explanation);
        }
    }

    /** Whether the request was refused for this reason. */
    public boolean is(Enum<?> reason) {
        return Statuses.matches(status, reason);
    }

    /** The reason for the refusal. */
    public Status status() {
        return status;
    }

    /**
     * The explanation for people, which may be empty. Inside a handler, a refusal by the library has the signed form of its
     * {@link org.kingcobra.bft.model.Reason} here, which is safe to store or to pass on.
     */
    public String explanation() {
        return explanation;
    }

    /** The refusal as a reply. */
    public Reply reply() {
        return received == null ? replyOf(status, explanation) : received;
    }

    static Reply replyOf(Status status, String explanation) {
        boolean isNamed = status.code() == CoreStatus.REFUSED.code();
        return new Reply(
                false, status.code(), ByteString.copyFromUtf8(isNamed ? withName(status, explanation) : explanation));
    }

    private static String withName(Status status, String explanation) {
        return status.name() + (explanation.isEmpty() ? "" : ": " + explanation);
    }
}
