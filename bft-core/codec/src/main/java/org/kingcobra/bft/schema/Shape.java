package org.kingcobra.bft.schema;

import static com.google.common.base.Preconditions.checkArgument;

import com.google.common.collect.ImmutableList;
import com.google.common.collect.ImmutableSortedMap;
import com.google.common.collect.ImmutableSortedSet;
import com.google.protobuf.ByteString;
import com.google.protobuf.Message;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.Optional;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.function.Function;
import java.util.function.Supplier;
import java.util.function.UnaryOperator;
import org.jspecify.annotations.Nullable;

/**
 * How a Java type maps to Protocol Buffers. Tools walk it to print schemas, convert JSON or generate values.
 * {@link RecordCodec#shape()} returns it. A shape may contain itself, through a {@link Struct} or a {@link Union}.
 */
public sealed interface Shape {
    /** The value of a field that is left out; null for a shape that is always written. */
    @SuppressWarnings(
            "IfChainToSwitch") // This runs for each new field of each decoded record, and a type switch is slower.
    static @Nullable Object zeroOf(Shape shape) {
        if (shape instanceof Scalar scalar) {
            return switch (scalar) {
                case BOOL -> (Object) false;
                case INT32 -> (Object) 0;
                case INT64 -> (Object) 0L;
                case FLOAT -> (Object) 0f;
                case DOUBLE -> (Object) 0d;
                case STRING -> "";
                case BYTES -> ByteString.EMPTY;
            };
        } else if (shape instanceof Enumeration enumeration) {
            return enumeration.constants().getFirst();
        } else if (shape instanceof Converted converted && converted.scalar() == Scalar.INT32) {
            return converted.fromScalar().apply(0);
        } else if (shape instanceof ListOf list) {
            return list.collect(ImmutableList.of());
        }
        return shape instanceof OptionalOf ? Optional.empty() : null;
    }

    /** A scalar of Protocol Buffers. A field with the zero value is left out. */
    enum Scalar implements Shape {
        BOOL,
        INT32,
        INT64,
        FLOAT,
        DOUBLE,
        STRING,
        BYTES
    }

    /**
     * A Java type that travels as a scalar, such as a {@code UUID} or a {@code ClientId}. It is always written.
     *
     * @param fromScalar throws a {@link RuntimeException} for a scalar that stands for no value
     */
    record Converted(Class<?> type, Scalar scalar, UnaryOperator<Object> toScalar, UnaryOperator<Object> fromScalar)
            implements Shape {}

    /**
     * A Java enum. Each constant travels as its ordinal.
     *
     * @param since the first version of each constant
     */
    record Enumeration(String name, Class<?> type, List<Enum<?>> constants, List<Integer> since) implements Shape {}

    /** The Java interface of a {@link ListOf}. The sorted ones include {@code NavigableSet} and {@code NavigableMap}. */
    enum Container {
        LIST,
        SET,
        SORTED_SET,
        MAP,
        SORTED_MAP
    }

    /**
     * A list, a set or a map, as a repeated field.
     *
     * @param element neither a container nor an optional: those are boxed. For a map it is a {@link Struct} of the type
     *     {@link Map.Entry}, with the fields {@code key} and {@code value}
     * @param order in which a set's elements or a map's keys iterate; a list ignores it
     */
    record ListOf(Shape element, Container container, Comparator<Object> order) implements Shape {
        /** Whether the elements are the entries of a map. */
        public boolean isMap() {
            return container == Container.MAP || container == Container.SORTED_MAP;
        }

        /** The key of a map's entry, or any other element itself. */
        public Object keyOf(Object element) {
            return isMap() ? ((Map.Entry<?, ?>) element).getKey() : element;
        }

        /** The elements or entries of a value, in the order of a decoded value. */
        public List<?> elementsOf(Object value) {
            if (container == Container.LIST) {
                return (List<?>) value;
            } else if (value instanceof ImmutableSortedSet<?> set
                    && set.comparator().equals(order)) {
                return set.asList();
            } else if (value instanceof ImmutableSortedMap<?, ?> map
                    && map.comparator().equals(order)) {
                return map.entrySet().asList();
            }
            return ImmutableList.sortedCopyOf(
                    Comparator.comparing(this::keyOf, order), WireFormatRules.contents(value));
        }

        /**
         * The immutable value with these elements or entries.
         *
         * @throws IllegalArgumentException if a set's element or a map's key occurs twice
         */
        public Object collect(List<?> elements) {
            if (container == Container.LIST) {
                return ImmutableList.copyOf(elements);
            } else if (isMap()) {
                SortedMap<Object, Object> map = new TreeMap<>(order);
                for (Object element : elements) {
                    Map.Entry<?, ?> entry = (Map.Entry<?, ?>) element;
                    map.put(entry.getKey(), entry.getValue());
                }
                checkArgument(map.size() == elements.size(), "expected each key of a map once");
                return ImmutableSortedMap.copyOfSorted(map);
            }
            Set<Object> set = ImmutableSortedSet.copyOf(order, elements);
            checkArgument(set.size() == elements.size(), "expected each element of a set once");
            return set;
        }
    }

    /** An {@code Optional}, as a field with explicit presence. Its element is boxed as that of a {@link ListOf}. */
    record OptionalOf(Shape element) implements Shape {}

    /** A message class that {@code protoc} generated. */
    record Generated(Message prototype) implements Shape {}

    /**
     * One field of a {@link Struct}.
     *
     * @param number its position, from 1
     * @param since the first version that has it
     * @param omittableSince the first version in which it is {@link Omittable}, or {@link #NEVER}
     * @param before for each version that {@linkplain Renamed renames} or {@linkplain Widened widens} it, its form until then.
     *     A former integer is a {@link Converted} with the former type, whose values have the present one
     */
    record Field(
            String name,
            int number,
            Shape shape,
            int since,
            int omittableSince,
            UnaryOperator<Object> accessor,
            NavigableMap<Integer, Field> before) {
        static final int NEVER = 0;

        Field(String name, int number, Shape shape, int since, UnaryOperator<Object> accessor) {
            this(name, number, shape, since, NEVER, accessor, ImmutableSortedMap.of());
        }

        /** Whether a version has the field, and serves a command that lacks it. */
        public boolean isOmittable(int version) {
            return omittableSince != NEVER && omittableSince <= version;
        }

        /** The field with the name and the shape that it has in a version. */
        public Field at(int version) {
            Map.Entry<Integer, Field> former = before.isEmpty() ? null : before.higherEntry(version);
            return former == null ? this : former.getValue();
        }
    }

    /**
     * One case of a {@link Union}.
     *
     * @param number follows from the name, so the order of a {@code permits} clause does not matter
     * @param shape a {@link Struct} or an {@link Enumeration}
     */
    record Case(String name, int number, Class<?> type, Shape shape, int since) {}

    /**
     * A message: a record, a {@code Duration}, an {@code Instant}, a map's entry, or a box around one value that is no message itself.
     *
     * @param name such as {@code Hold}, {@code market.Offer}, {@code google.protobuf.Duration} or {@code ListOfHold}
     * @param type the raw Java type of its values
     * @param isBox whether its only field, {@code value}, is the value itself
     * @param constructor takes the values of all fields; it throws a {@link RuntimeException} if they are not valid
     */
    record Struct(
            String name,
            Class<?> type,
            boolean isBox,
            Supplier<List<Field>> lazyFields,
            Function<Object[], Object> constructor)
            implements Shape {
        /** The fields by ascending number. */
        public List<Field> fields() {
            return lazyFields.get();
        }
    }

    /** A sealed interface, as a message with one {@code oneof}. */
    record Union(String name, Class<?> type, Supplier<List<Case>> lazyCases) implements Shape {
        /** The cases by ascending name. */
        public List<Case> cases() {
            return lazyCases.get();
        }

        /**
         * The case of a value.
         *
         * @throws IllegalArgumentException if the value belongs to no case
         */
        public Case caseOf(Object value) {
            for (Case each : cases()) {
                if (each.type().isInstance(value)) {
                    return each;
                }
            }
            throw new IllegalArgumentException(
                    "expected a " + name + ", got a " + value.getClass().getName());
        }
    }
}
