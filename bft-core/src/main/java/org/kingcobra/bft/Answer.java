package org.kingcobra.bft;

import com.google.protobuf.ByteString;
import java.util.Optional;
import java.util.function.Function;
import org.apiguardian.api.API;
import org.kingcobra.bft.schema.RecordCodec;
import org.kingcobra.bft.state.MalformedStateException;

/**
 * A service's reply with a typed value, as the clients of services return it.
 *
 * @param status {@code DONE}, or the reason for the refusal. It comes from this service, from another one that took
 *     part, or is a {@link CoreStatus}
 * @param value present if and only if it is done
 * @param explanation more about a refusal; may be empty
 */
@API(status = API.Status.STABLE)
public record Answer<T>(Status status, Optional<T> value, String explanation) {
    /** The value of an answer that only says it is done. */
    public enum Done {
        DONE
    }

    /** A successful answer with this value. */
    public static <T> Answer<T> done(T value) {
        return new Answer<>(CoreStatus.DONE, Optional.of(value), "");
    }

    /** A refusal with this status. The explanation may be empty. */
    public static <T> Answer<T> refused(Status status, String explanation) {
        return new Answer<>(status, Optional.empty(), explanation);
    }

    /**
     * The typed form of a reply.
     *
     * @throws IllegalStateException if the codec cannot read the result: this program's types do not match the service's
     */
    public static <T> Answer<T> of(Reply reply, RecordCodec<T> codec) {
        return reply.isDone()
                ? done(decode(reply.result(), codec))
                : refused(Statuses.of(reply), Statuses.explanationOf(reply));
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

    /** This answer with a converted value, if it has one. */
    public <U> Answer<U> map(Function<? super T, ? extends U> conversion) {
        return new Answer<>(status, value.map(conversion), explanation);
    }

    /** This answer with another value, if it has one. */
    public <U> Answer<U> with(U other) {
        return new Answer<>(status, value.map(unused -> other), explanation);
    }

    /** Whether the request succeeded, so that the answer has a value. */
    public boolean isDone() {
        return value.isPresent();
    }

    /** Whether the answer has this status, or was refused for this reason. */
    public boolean is(Enum<?> expected) {
        return Statuses.matches(status, expected);
    }

    /**
     * The value of an answer that is done.
     *
     * @throws RefusedException with the status and the explanation if the request was refused
     */
    public T orThrow() {
        return value.orElseThrow(() -> new RefusedException(status, explanation, /* hasStack= */ true));
    }
}
