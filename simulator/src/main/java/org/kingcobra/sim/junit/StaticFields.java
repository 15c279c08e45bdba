package org.kingcobra.sim.junit;

import com.google.common.collect.ImmutableCollection;
import com.google.common.collect.ImmutableMap;
import com.google.common.primitives.Primitives;
import com.google.protobuf.ByteString;
import com.google.protobuf.Descriptors.FileDescriptor;
import com.google.protobuf.MessageLite;
import java.lang.reflect.Field;
import java.lang.reflect.Modifier;
import java.math.BigDecimal;
import java.math.BigInteger;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.UUID;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.kingcobra.bft.model.ClientId;
import org.kingcobra.bft.model.ClientKey;
import org.kingcobra.bft.model.Identity;

/** Decides whether a class can keep state in its static fields. In doubt it says yes, which only costs time. */
final class StaticFields {
    /** It also ends the search in a cycle of objects. */
    private static final int DEPTH_MAX = 6;

    private static final List<Class<?>> CONSTANTS = List.of(
            String.class,
            BigDecimal.class,
            BigInteger.class,
            UUID.class,
            Pattern.class,
            System.Logger.class,
            ByteString.class,
            MessageLite.class,
            ClientId.class,
            ClientKey.class,
            Identity.class);

    private StaticFields() {}

    static boolean canChange(Class<?> type) {
        try {
            return !isOfProtobuf(type)
                    && Stream.of(type.getDeclaredFields())
                            .filter(field -> Modifier.isStatic(field.getModifiers()) && !field.isSynthetic())
                            .anyMatch(field -> !isConstant(field, null, 0));
        } catch (LinkageError unreadable) {
            return true;
        }
    }

    private static boolean isOfProtobuf(Class<?> type) {
        return MessageLite.class.isAssignableFrom(type)
                || Stream.of(type.getDeclaredFields()).anyMatch(field -> field.getType() == FileDescriptor.class);
    }

    private static boolean isConstant(Field field, @Nullable Object owner, int depth) {
        try {
            return Modifier.isFinal(field.getModifiers())
                    && field.trySetAccessible()
                    && (field.getType().getName().equals("org.slf4j.Logger") || isConstant(field.get(owner), depth));
        } catch (IllegalAccessException unreadable) {
            return false;
        }
    }

    private static boolean isConstant(@Nullable Object value, int depth) {
        if (value == null || isValue(value.getClass())) {
            return true;
        } else if (depth == DEPTH_MAX || value.getClass().isArray()) {
            return false;
        } else if (value instanceof ImmutableCollection<?>
                || value instanceof ImmutableMap<?, ?>
                || value.getClass().getName().startsWith("java.util.ImmutableCollections$")) {
            Stream<?> parts = value instanceof Map<?, ?> map
                    ? Stream.concat(map.keySet().stream(), map.values().stream())
                    : value instanceof Collection<?> all ? all.stream() : Stream.of(value);
            return parts.allMatch(part -> isConstant(part, depth + 1));
        }
        return Stream.<Class<?>>iterate(
                        value.getClass(), type -> type != Object.class && type != Enum.class, Class::getSuperclass)
                .flatMap(type -> Stream.of(type.getDeclaredFields()))
                .allMatch(field -> Modifier.isStatic(field.getModifiers()) || isConstant(field, value, depth + 1));
    }

    static boolean isValue(Class<?> type) {
        return Primitives.isWrapperType(type)
                || type.getPackageName().equals("java.time")
                || CONSTANTS.stream().anyMatch(constant -> constant.isAssignableFrom(type));
    }
}
