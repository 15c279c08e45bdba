package org.kingcobra.bft;

import com.google.protobuf.ByteString;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.function.Function;
import org.apiguardian.api.API;
import org.kingcobra.bft.schema.RecordCodec;
import org.kingcobra.bft.state.MalformedStateException;

/**
 * A service's reply with a typed value, as the clients of services return it.
 *
 * @param status {@code DONE}, or why the request is not done. It comes from this service, from another one that took
 *     part, or is a {@link CoreStatus}
 * @param value present if and only if it is done
 * @param explanation more about a status other than {@code DONE}, for people; may be empty
 * @param isRefused whether the request was refused, so that it has no effect. An answer may be neither done nor refused: it
 *     {@linkplain #isPending waits for approvals}, or a {@link StateMachine} failed after it had changed its state
 * @param proposal the number of the {@link Proposal}, if the command waits for more approvals
 */
@API(status = API.Status.STABLE)
public record Answer<T>(
        Status status, Optional<T> value, String explanation, boolean isRefused, OptionalLong proposal) {
    /** The value of an answer that only says it is done. */
    public enum Done {
        DONE
    }

    /** A successful answer with this value. */
    public static <T> Answer<T> done(T value) {
        return new Answer<>(CoreStatus.DONE, Optional.of(value), "", /* isRefused= */ false, OptionalLong.empty());
    }

    /** A refusal with this status. The explanation may be empty. */
    public static <T> Answer<T> refused(Status status, String explanation) {
        return new Answer<>(status, Optional.empty(), explanation, /* isRefused= */ true, OptionalLong.empty());
    }

    /**
     * The typed form of a reply.
     *
     * @throws IllegalStateException if the codec cannot read the result: this program's types do not match the service's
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

    /** More about a status other than {@code DONE}, for people. As with {@link Reply#explanation}, a service must not store it. */
    @Override
    public String explanation() {
        return Statuses.render(explanation);
    }

    /** This answer with a converted value, if it has one. */
    public <U> Answer<U> map(Function<? super T, ? extends U> conversion) {
        return new Answer<>(status, value.map(conversion), explanation, isRefused, proposal);
    }

    /** This answer with another value, if it has one. */
    public <U> Answer<U> with(U other) {
        return map(unused -> other);
    }

    /** Whether the request succeeded, so that the answer has a value. */
    public boolean isDone() {
        return value.isPresent();
    }

    /** Whether the group has recorded the caller's approval, and runs the command once enough other keys approve. */
    public boolean isPending() {
        return proposal.isPresent();
    }

    /** Whether the answer has this status, or was refused for this reason. */
    public boolean is(Enum<?> expected) {
        return Statuses.matches(status, expected);
    }

    /**
     * The value of an answer that is done.
     *
     * @throws RefusedException with the status and the explanation if the request was refused
     * @throws Governance.MoreApprovalsNeededException if it waits for more approvals
     * @throws IllegalStateException if it took effect with any other status
     */
    public T orThrow() {
        return value.orElseThrow(this::failure);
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
