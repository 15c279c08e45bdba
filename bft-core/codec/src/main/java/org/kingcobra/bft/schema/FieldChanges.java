package org.kingcobra.bft.schema;

import static com.google.common.base.Preconditions.checkArgument;

import com.google.common.collect.ImmutableList;
import com.google.common.collect.ImmutableSortedMap;
import com.google.common.collect.Sets;
import com.google.common.primitives.Primitives;
import java.lang.reflect.RecordComponent;
import java.util.Map;
import java.util.NavigableMap;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.function.ToIntFunction;
import org.kingcobra.bft.schema.Shape.Converted;
import org.kingcobra.bft.schema.Shape.Field;
import org.kingcobra.bft.schema.Shape.ListOf;
import org.kingcobra.bft.schema.Shape.OptionalOf;
import org.kingcobra.bft.schema.Shape.Scalar;
import org.kingcobra.bft.schema.Shape.Struct;

/**
 * Reads the {@link Omittable}, {@link Renamed} and {@link Widened} marks of a field. Under an older version the field must be encoded, described
 * and refused exactly as by the older code. So it gets its former name, and a shape that converts to the former type.
 */
final class FieldChanges {
    private static final ImmutableList<Class<?>> INTEGERS =
            ImmutableList.of(Byte.class, Short.class, Integer.class, Long.class);

    private FieldChanges() {}

    /**
     * The field with its {@link Field#before() former forms}.
     *
     * @param where names the field for people
     */
    static Field withChanges(Field field, RecordComponent component, String where) {
        NavigableMap<Integer, Renamed> renamed =
                byVersion(component.getAnnotationsByType(Renamed.class), Renamed::since, field, where);
        NavigableMap<Integer, Widened> widened =
                byVersion(component.getAnnotationsByType(Widened.class), Widened::since, field, where);
        ImmutableSortedMap.Builder<Integer, Field> before = ImmutableSortedMap.naturalOrder();
        String name = field.name();
        Shape shape = field.shape();
        for (int version : new TreeSet<>(Sets.union(renamed.keySet(), widened.keySet())).descendingSet()) {
            Renamed rename = renamed.get(version);
            Widened widening = widened.get(version);
            name = rename == null ? name : rename.from();
            shape = widening == null ? shape : narrowed(shape, widening, where);
            before.put(version, new Field(name, field.number(), shape, field.since(), field.accessor()));
        }
        return new Field(
                field.name(),
                field.number(),
                field.shape(),
                field.since(),
                omittableSince(field, component, where),
                field.accessor(),
                before.buildOrThrow());
    }

    private static int omittableSince(Field field, RecordComponent component, String where) {
        Omittable mark = component.getAnnotation(Omittable.class);
        if (mark == null) {
            return Field.NEVER;
        }
        checkArgument(field.since() > 1, "%s is in version 1, so no client lacks it: remove its @Omittable", where);
        checkArgument(
                mark.since() == 0 || mark.since() >= field.since(),
                "%s is new in version %s: give its @Omittable that version or a later one",
                where,
                field.since());
        return Math.max(mark.since(), field.since());
    }

    private static <A> NavigableMap<Integer, A> byVersion(
            A[] marks, ToIntFunction<A> since, Field field, String where) {
        NavigableMap<Integer, A> byVersion = new TreeMap<>();
        for (A mark : marks) {
            int version = since.applyAsInt(mark);
            boolean isFirst = byVersion.put(version, mark) == null;
            checkArgument(
                    isFirst && version > field.since(),
                    "%s is changed in version %s: give each @Renamed or @Widened its own version after %s",
                    where,
                    version,
                    field.since());
        }
        return byVersion;
    }

    private static Shape narrowed(Shape shape, Widened mark, String where) {
        return switch (shape) {
            case OptionalOf(var element) -> new OptionalOf(narrowed(element, mark, where));
            case ListOf(var element, var container, var order) ->
                new ListOf(narrowed(element, mark, where), container, order);
            case Struct box
            when box.isBox() -> Shapes.box(narrowed(box.fields().getFirst().shape(), mark, where), box.type());
            case Struct entry
            when entry.type() == Map.Entry.class ->
                Shapes.entry(
                        entry.fields().get(0).shape(),
                        narrowed(entry.fields().get(1).shape(), mark, where),
                        where);
            default -> narrowedInteger(shape, mark, where);
        };
    }

    private static Shape narrowedInteger(Shape shape, Widened mark, String where) {
        Class<?> former = Primitives.wrap(mark.from());
        Object zero = Shape.zeroOf(shape);
        Class<?> declared = zero == null ? Void.class : zero.getClass();
        checkArgument(
                INTEGERS.contains(former)
                        && INTEGERS.indexOf(former)
                                < INTEGERS.indexOf(shape instanceof Converted later ? later.type() : declared),
                "%s cannot be widened from %s: @Widened changes a byte, short or int to a wider one of short, int and long. "
                        + "For another change, add a field with @Since, and fill it with service.migrate",
                where,
                mark.from().getSimpleName());
        return new Converted(
                former,
                Scalar.INT32,
                value -> {
                    Number number = (Number) value;
                    if (as(former, number).longValue() != number.longValue()) {
                        throw new IllegalArgumentException(where + " is " + number
                                + ", which does not fit its former type "
                                + mark.from().getSimpleName() + ": activate version " + mark.since() + " first");
                    }
                    return number.intValue();
                },
                number -> as(declared, (Number) number));
    }

    private static Number as(Class<?> type, Number number) {
        if (type == Byte.class) {
            return number.byteValue();
        } else if (type == Short.class) {
            return number.shortValue();
        } else if (type == Integer.class) {
            return number.intValue();
        }
        return number.longValue();
    }

    /** A {@code long} that was an {@code int} is described as the older code describes its {@code int}. */
    static Shape described(Shape shape) {
        return shape instanceof Converted converted && converted.type() == Integer.class ? Scalar.INT32 : shape;
    }
}
