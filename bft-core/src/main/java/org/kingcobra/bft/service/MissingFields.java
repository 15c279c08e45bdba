package org.kingcobra.bft.service;

import com.google.common.collect.ImmutableSet;
import com.google.common.collect.Iterables;
import com.google.protobuf.ByteString;
import java.util.Collections;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;
import java.util.stream.Stream;
import org.kingcobra.bft.CoreStatus;
import org.kingcobra.bft.Mount;
import org.kingcobra.bft.RefusedException;
import org.kingcobra.bft.internal.text.CoreReason;
import org.kingcobra.bft.schema.RecordCodec;
import org.kingcobra.bft.schema.Shape;

/**
 * The fields that the active version of a command has, and that the older program which has sent it lacks. They arrive empty, so a
 * handler that stores them would erase what a newer program has stored.
 *
 * <p>A stored field counts as the same if it has the same name, so it may lie in another record than in the command.
 *
 * @param command the name of the command
 * @param version the active version. Later fields do not count, so that all releases of the service decide alike
 */
record MissingFields(String command, Set<String> names, int version) {
    static final MissingFields NONE = new MissingFields("", ImmutableSet.of(), Mount.FIRST_VERSION);

    /** @param hashes the client's form of the command, which fits the active version */
    static MissingFields of(Declaration command, ByteString hashes, int version) {
        RecordCodec<?> type = command.type();
        int known = type.versionOf(hashes, version);
        if (known == version) {
            return NONE;
        }
        Set<String> names = new TreeSet<>();
        for (Shape.Struct struct : Iterables.filter(type.parts(known), Shape.Struct.class)) {
            struct.fields().stream()
                    .filter(field -> field.since() > known && field.since() <= version)
                    .forEach(field -> names.add(field.at(version).name()));
        }
        return new MissingFields(command.name(), names, version);
    }

    boolean isEmpty() {
        return names.isEmpty();
    }

    /** Refuses a write after which one of the fields has a value less often, and is empty more often. */
    void requireKept(Shape shape, Object before, Object after) {
        for (String name : names) {
            List<Boolean> old = occurrences(name, shape, before).toList();
            List<Boolean> next = occurrences(name, shape, after).toList();
            if (Collections.frequency(next, true) < Collections.frequency(old, true)
                    && Collections.frequency(next, false) > Collections.frequency(old, false)) {
                throw new RefusedException(CoreStatus.TYPES_DIFFER, CoreReason.FIELD_ERASED.with(command, name));
            }
        }
    }

    /** For each later field of this name within a value, whether it has a value. */
    private Stream<Boolean> occurrences(String name, Shape shape, Object value) {
        if (shape instanceof Shape.Struct struct) {
            return struct.fields().stream()
                    .filter(field -> field.since() <= version)
                    .flatMap(field -> {
                        Object inner = field.accessor().apply(value);
                        return field.since() > Mount.FIRST_VERSION
                                        && field.at(version).name().equals(name)
                                ? Stream.of(!inner.equals(Shape.zeroOf(field.shape())))
                                : occurrences(name, field.shape(), inner);
                    });
        } else if (shape instanceof Shape.ListOf list) {
            return list.elementsOf(value).stream().flatMap(element -> occurrences(name, list.element(), element));
        } else if (shape instanceof Shape.OptionalOf optional) {
            return ((Optional<?>) value).stream().flatMap(present -> occurrences(name, optional.element(), present));
        }
        return shape instanceof Shape.Union union
                ? occurrences(name, union.caseOf(value).shape(), value)
                : Stream.empty();
    }
}
