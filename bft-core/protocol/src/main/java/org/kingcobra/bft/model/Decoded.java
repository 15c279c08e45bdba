package org.kingcobra.bft.model;

import java.util.Optional;
import java.util.function.Function;

/** The result of decoding untrusted bytes: a value, or the reason why they are invalid. */
public sealed interface Decoded<T> {
    /** The bytes held this value. */
    record Valid<T>(T value) implements Decoded<T> {}

    /** The bytes were refused. The reason is for people. */
    record Invalid<T>(String reason) implements Decoded<T> {}

    static <T> Decoded<T> valid(T value) {
        return new Valid<>(value);
    }

    static <T> Decoded<T> invalid(String reason) {
        return new Invalid<>(reason);
    }

    /** Applies the first function to the value, or the second to the reason. */
    default <R> R match(Function<T, R> valid, Function<String, R> invalid) {
        return switch (this) {
            case Valid(var value) -> valid.apply(value);
            case Invalid(var reason) -> invalid.apply(reason);
        };
    }

    /** The value; empty if the bytes were invalid. */
    default Optional<T> toOptional() {
        return match(Optional::of, reason -> Optional.empty());
    }
}
