package org.kingcobra.bft;

import com.google.protobuf.ByteString;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.function.Function;
import org.apiguardian.api.API;
import org.kingcobra.bft.model.MalformedStateException;
import org.kingcobra.bft.schema.RecordCodec;

/**
 * The outcome of a typed request: either a value, or the reason why there is none. {@link Client#submit(Request)}
 * returns an answer so that you can handle a refusal without catching an exception.
 *
 * <p>Most answers are either {@linkplain #isDone successful} or {@linkplain #isRefused refused}. Two cases are neither.
 * A command that the group's administrators must approve may be {@linkplain #isPending waiting for approvals}, and a
 * {@link StateMachine} may fail after it has changed its state.
 *
 * <p>An answer is immutable and thread-safe if its value is.
 *
 * @param <T> the type of the value
 * @param status {@link CoreStatus#DONE}, or the reason why the request did not succeed. The reason may come from the
 *     target service, a service that it called, or the library
 * @param value the result, present if and only if the request succeeded
 * @param explanation human-readable details of an unsuccessful status; may be empty
 * @param isRefused whether the request was refused and therefore had no effect
 * @param proposal the number of the proposal that others must approve, if the command is waiting for approvals
 */
@API(status = API.Status.STABLE)
public record Answer<T>(
        Status status, Optional<T> value, String explanation, boolean isRefused, OptionalLong proposal) {
    /** The answer type of a command that returns no value, comparable to {@code void}. */
    public enum Done {
        /** The command succeeded. */
        DONE
    }

    /**
     * Creates a successful answer.
     *
     * @param <T> the type of the value
     * @param value the result
     * @return an answer with the status {@link CoreStatus#DONE}
     */
    public static <T> Answer<T> done(T value) {
        return new Answer<>(CoreStatus.DONE, Optional.of(value), "", /* isRefused= */ false, OptionalLong.empty());
    }

    /**
     * Creates an answer that represents a refusal.
     *
     * @param <T> the type of the value
     * @param status the reason for the refusal
     * @param explanation human-readable details of an unsuccessful status; may be empty
     * @return an answer without a value
     */
    public static <T> Answer<T> refused(Status status, String explanation) {
        return new Answer<>(status, Optional.empty(), explanation, /* isRefused= */ true, OptionalLong.empty());
    }

    /**
     * Decodes an untyped reply.
     *
     * @param <T> the type of the value
     * @param reply the reply to decode
     * @param codec the codec of the value
     * @return the typed answer
     * @throws IllegalStateException if the result cannot be decoded, because this program's types do not match the
     *     service's
     */
    @API(status = API.Status.INTERNAL)
    public static <T> Answer<T> of(Reply reply, RecordCodec<T> codec) {
        return reply.isDone() ? done(decode(reply.result(), codec)) : notDone(reply);
    }

    static <T> Answer<T> notDone(Reply reply) {
        return new Answer<>(
                Statuses.of(reply),
                Optional.empty(),
                Statuses.signedExplanationOf(reply),
                !reply.effective(),
                reply.proposal());
    }

    static <T> T decode(ByteString bytes, RecordCodec<T> codec) {
        try {
            return codec.decodeAnswer(bytes);
        } catch (MalformedStateException e) {
            throw new IllegalStateException(
                    "the group has sent a " + codec.name() + " that this program cannot read (" + e.getMessage()
                            + "): build it with the service's current types",
                    e);
        }
    }

    /**
     * Returns human-readable details of an unsuccessful status. A service must not store this text, because library
     * releases may word it differently, and replicas would then diverge.
     *
     * @return the explanation, which may be empty
     */
    @Override
    public String explanation() {
        return Statuses.render(explanation);
    }

    /**
     * Transforms the value of a successful answer.
     *
     * @param <U> the type of the new value
     * @param conversion the function to apply to the value; must not return {@code null}
     * @return an answer with the same status, and the transformed value if this answer has one
     */
    public <U> Answer<U> map(Function<? super T, ? extends U> conversion) {
        return new Answer<>(status, value.map(conversion), explanation, isRefused, proposal);
    }

    /**
     * Replaces the value of a successful answer.
     *
     * @param <U> the type of the new value
     * @param other the new value
     * @return an answer with the same status, and the new value if this answer has a value
     */
    public <U> Answer<U> with(U other) {
        return map(_ -> other);
    }

    /**
     * Returns whether the request succeeded.
     *
     * @return {@code true} if this answer has a value
     */
    public boolean isDone() {
        return value.isPresent();
    }

    /**
     * Returns whether a governed command is waiting for approvals. The group has then recorded the caller's approval,
     * and executes the command once enough other administrator keys approve.
     *
     * @return {@code true} if {@link #proposal} is present
     */
    public boolean isPending() {
        return proposal.isPresent();
    }

    /**
     * Tests for a specific status or refusal reason.
     *
     * @param expected a {@link Status} constant, compared by code, or a service's refusal constant, compared by name
     * @return {@code true} if this answer has that status or reason
     */
    public boolean is(Enum<?> expected) {
        return Statuses.matches(status, expected);
    }

    /**
     * Returns the value, or throws an exception if the request did not succeed.
     *
     * @return the value
     * @throws RefusedException if the request was refused
     * @throws Governance.MoreApprovalsNeededException if the command is waiting for approvals
     * @throws IllegalStateException if the command took effect, but ended with any other unsuccessful status
     */
    public T orThrow() {
        return value.orElseThrow(this::failure);
    }

    /**
     * Describes this answer for people. A service must not store this text, for the same reason as the {@link #explanation}.
     *
     * @return the status, followed by the value or the explanation, such as {@code NOT_THE_AUTHORITY: only a party's own key may ask this}
     */
    @Override
    public String toString() {
        String details = value.map(String::valueOf).orElseGet(this::explanation);
        return status.name()
                + (isPending() ? " (proposal " + proposal.getAsLong() + ")" : "")
                + (details.isEmpty() ? "" : ": " + details);
    }

    RuntimeException failure() {
        if (isRefused) {
            return RefusedException.forCaller(status, RefusedException.replyOf(status, explanation));
        }
        return proposal.isPresent()
                ? new Governance.MoreApprovalsNeededException(proposal.getAsLong(), explanation())
                : new IllegalStateException("the command took effect, but ended with " + status.name()
                        + (explanation.isEmpty() ? "" : ": " + explanation()));
    }
}
