package org.kingcobra.bft.schema;

import com.google.protobuf.ByteString;
import com.google.protobuf.Message;
import java.math.BigDecimal;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import org.kingcobra.bft.schema.Shape.Case;
import org.kingcobra.bft.schema.Shape.Container;
import org.kingcobra.bft.schema.Shape.Converted;
import org.kingcobra.bft.schema.Shape.Field;
import org.kingcobra.bft.schema.Shape.Generated;
import org.kingcobra.bft.schema.Shape.ListOf;
import org.kingcobra.bft.schema.Shape.OptionalOf;
import org.kingcobra.bft.schema.Shape.Struct;
import org.kingcobra.bft.schema.Shape.Union;

/**
 * The order in which a decoded set or map iterates. It is consistent with {@code equals}, and uses no hash codes. So it is
 * the same in every process, and no choice of keys makes a lookup linear.
 *
 * @param version the fields of later versions do not count
 */
record ValueOrder(Shape shape, int version) implements Comparator<Object> {
    @Override
    public int compare(Object one, Object other) {
        return compare(shape, one, other);
    }

    @SuppressWarnings(
            "IfChainToSwitch") // This runs for each field in each comparison of a sort, and a type switch is slower.
    private int compare(Shape shape, Object one, Object other) {
        if (shape instanceof Struct struct) {
            int order = 0;
            for (int i = 0; order == 0 && i < struct.fields().size(); i++) {
                Field field = struct.fields().get(i);
                order = field.since() > version
                        ? 0
                        : compare(
                                field.shape(),
                                field.accessor().apply(struct.type().cast(one)),
                                field.accessor().apply(struct.type().cast(other)));
            }
            return order;
        } else if (shape instanceof Union union) {
            Case first = union.caseOf(union.type().cast(one));
            int order = first.name()
                    .compareTo(union.caseOf(union.type().cast(other)).name());
            return order != 0 ? order : compare(first.shape(), one, other);
        } else if (shape instanceof OptionalOf optional) {
            return elements(
                    optional.element(),
                    ((Optional<?>) one).stream().toList(),
                    ((Optional<?>) other).stream().toList());
        } else if (shape instanceof ListOf list) {
            // The sizes come first, or one large set could be sorted again for each small one.
            int order = list.container() == Container.LIST
                    ? 0
                    : Integer.compare(
                            WireFormatRules.contents(one).size(),
                            WireFormatRules.contents(other).size());
            return order != 0 ? order : elements(list.element(), list.elementsOf(one), list.elementsOf(other));
        } else if (shape instanceof Generated) {
            int order = Integer.compare(((Message) one).getSerializedSize(), ((Message) other).getSerializedSize());
            return order != 0 ? order : scalars(((Message) one).toByteString(), ((Message) other).toByteString());
        } else if (shape instanceof Converted converted && !(one instanceof Comparable<?>)) {
            return scalars(converted.toScalar().apply(one), converted.toScalar().apply(other));
        }
        return scalars(one, other);
    }

    private int elements(Shape element, List<?> one, List<?> other) {
        int order = 0;
        for (int i = 0; order == 0 && i < Math.min(one.size(), other.size()); i++) {
            order = compare(element, one.get(i), other.get(i));
        }
        return order != 0 ? order : Integer.compare(one.size(), other.size());
    }

    @SuppressWarnings("unchecked") // A lookup of another class throws ClassCastException, and so finds nothing.
    private static int scalars(Object one, Object other) {
        if (one instanceof ByteString bytes) {
            return ByteString.unsignedLexicographicalComparator().compare(bytes, (ByteString) other);
        }
        int order = ((Comparable<Object>) one).compareTo(other);
        return order == 0 && one instanceof BigDecimal decimal
                ? Integer.compare(decimal.scale(), ((BigDecimal) other).scale())
                : order;
    }
}
