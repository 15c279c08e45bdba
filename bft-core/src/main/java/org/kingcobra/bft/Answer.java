package org.kingcobra.bft;

import java.util.Optional;

/**
 * A service's reply with a typed value, as the clients of services return it.
 *
 * @param status done, or the reason why not: a status of this service, of another one that took part, or of the host
 * @param value present if and only if it is done
 * @param explanation more about a refusal; may be empty
 */
public record Answer<T>(Status status, Optional<T> value, String explanation) {
    /** The value of an answer that only says it is done. */
    public enum Done {
        DONE
    }

    public static <T> Answer<T> done(T value) {
        return new Answer<>(HostStatus.DONE, Optional.of(value), "");
    }

    public static <T> Answer<T> refused(Status status, String explanation) {
        return new Answer<>(status, Optional.empty(), explanation);
    }

    /** This answer with another value, if it has one. */
    public <U> Answer<U> with(U other) {
        return new Answer<>(status, value.map(unused -> other), explanation);
    }

    public boolean isDone() {
        return value.isPresent();
    }

    public boolean is(Status expected) {
        return status.code() == expected.code();
    }

    /**
     * The value of an answer that is done.
     *
     * @throws IllegalStateException naming the status of one that is not
     */
    public T orThrow() {
        return value.orElseThrow(() -> new IllegalStateException(
                "expected a value, got " + status.name() + (explanation.isEmpty() ? "" : ": " + explanation)));
    }
}
