package org.kingcobra.sim.internal.model;

import com.google.protobuf.ByteString;
import com.google.protobuf.TextFormat;
import java.util.Optional;
import org.kingcobra.bft.membership.Configuration;

/** Keeps the first difference between the model's state and an executor's. */
final class FirstDifference {
    private Optional<String> first = Optional.empty();

    void expect(String what, Object expected, Object actual) {
        if (first.isEmpty() && !expected.equals(actual)) {
            first = Optional.of(what + " is " + text(actual) + " instead of " + text(expected));
        }
    }

    Optional<String> first() {
        return first;
    }

    /** The default text of bytes has their identity hash, and that of a configuration leaves out most of it. */
    private static String text(Object value) {
        return switch (value) {
            case Optional<?> optional -> optional.map(FirstDifference::text).orElse("none");
            case Configuration configuration ->
                configuration + ", " + configuration.members() + " and " + configuration.authority();
            case ByteString bytes -> "'" + TextFormat.escapeBytes(bytes) + "'";
            default -> value.toString();
        };
    }
}
