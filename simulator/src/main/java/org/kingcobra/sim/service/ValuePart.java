package org.kingcobra.sim.service;

import com.google.common.base.Ascii;
import com.google.common.collect.Iterables;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import org.jspecify.annotations.Nullable;
import org.kingcobra.bft.internal.request.RequestedOperation;
import org.kingcobra.bft.schema.RecordCodec;
import org.kingcobra.bft.schema.Shape;
import org.kingcobra.bft.schema.Shape.ListOf;
import org.kingcobra.bft.schema.Shape.OptionalOf;
import org.kingcobra.bft.schema.Shape.Scalar;
import org.kingcobra.bft.schema.Shape.Struct;
import org.kingcobra.bft.schema.Shape.Union;

/**
 * A request or an answer, or a value nested in one. The generator reuses parts of earlier calls, the shrinker replaces parts,
 * and a report prints them as Java.
 */
final class ValuePart {
    /** How likely a part is the value that a field of a request asks for, judged by their names. */
    enum Relation {
        UNRELATED,
        /** The part may identify something, but its name does not match the field's. */
        POSSIBLE_ID,
        /** For example {@code Hold.id} for a field named {@code hold} or {@code holdId}. */
        SAME_SUBJECT
    }

    /** A field of a record. The name is empty for a whole answer, whose owner is its request. */
    record Label(String owner, String name) {
        static final Label NONE = new Label("", "");

        private static final List<String> ID_SUFFIXES = List.of("Id", "Ids", "ID", "Number", "No");

        boolean isId() {
            return idSuffixLength() > 0;
        }

        /** It is {@code hold} for {@code Hold.id}, and for any field named {@code hold} or {@code holdId}. */
        String subject() {
            int end = name.length() - idSuffixLength();
            return Ascii.toLowerCase(end == 0 && isId() ? owner : name.substring(0, end));
        }

        private int idSuffixLength() {
            for (String suffix : ID_SUFFIXES) {
                if (name.endsWith(suffix) || Ascii.equalsIgnoreCase(name, suffix)) {
                    return suffix.length();
                }
            }
            return 0;
        }
    }

    /** Longer lists contribute only their first elements, so that a large answer costs little. */
    private static final int ELEMENTS_MAX = 16;

    private final @Nullable ValuePart parent;
    private final int position;
    private final Label label;
    private final String subject;
    private final boolean isId;
    private final Shape shape;
    private final Object value;
    private final boolean isUnionCase;

    private ValuePart(@Nullable ValuePart parent, int position, Label label, Shape declared, Object value) {
        Shape unboxed = declared instanceof Struct box && box.isBox()
                ? box.fields().getFirst().shape()
                : declared;
        this.parent = parent;
        this.position = position;
        this.label = label;
        this.subject = label.subject();
        this.isId = label.isId();
        this.shape = unboxed instanceof Union union ? union.caseOf(value).shape() : unboxed;
        this.value = value;
        this.isUnionCase = unboxed instanceof Union;
    }

    /** A request without a type is one part. */
    static ValuePart ofRequest(Object request) {
        Shape shape = request instanceof RequestedOperation
                ? Scalar.BYTES
                : RecordCodec.ofValue(request).shape();
        return new ValuePart(null, 0, Label.NONE, shape, request);
    }

    static ValuePart ofAnswer(String request, Shape shape, Object answer) {
        return new ValuePart(null, 0, new Label(request, ""), shape, answer);
    }

    Object value() {
        return value;
    }

    Shape shape() {
        return shape;
    }

    Label label() {
        return label;
    }

    /** Whether the value is a record of a sealed interface. */
    boolean isUnionCase() {
        return isUnionCase;
    }

    /** Whether the value is a record, whose components are its {@link #children}. */
    boolean hasFields() {
        return shape instanceof Struct && !(value instanceof Duration || value instanceof Instant);
    }

    /** Whether this value, or one that contains it, is an instance of one of these types. */
    boolean isWithin(Set<Class<?>> types) {
        return types.stream().anyMatch(type -> type.isInstance(value)) || (parent != null && parent.isWithin(types));
    }

    /** @param wanted the {@link Label#subject} of a field */
    Relation relationTo(String wanted) {
        boolean isWholeAnswer = label.name().isEmpty();
        boolean isKey = isWholeAnswer || (position == 0 && !root().label.equals(Label.NONE));
        boolean isAboutOwner = isKey && Ascii.toLowerCase(label.owner()).endsWith(wanted);
        if (!wanted.isEmpty() && (subject.equals(wanted) || isAboutOwner || (isId && wanted.endsWith(subject)))) {
            return Relation.SAME_SUBJECT;
        }
        return isKey || isId ? Relation.POSSIBLE_ID : Relation.UNRELATED;
    }

    private ValuePart root() {
        return parent == null ? this : parent.root();
    }

    /** The components of a record, the elements of a collection, the entries of a map, or the content of an optional. */
    List<ValuePart> children() {
        return children(Integer.MAX_VALUE);
    }

    private List<ValuePart> children(int elementsMax) {
        List<ValuePart> children = new ArrayList<>();
        switch (shape) {
            case Struct struct
            when hasFields() -> {
                for (Shape.Field field : struct.fields()) {
                    Label name = struct.type() == Map.Entry.class
                            ? label
                            : new Label(struct.type().getSimpleName(), field.name());
                    children.add(new ValuePart(
                            this,
                            children.size(),
                            name,
                            field.shape(),
                            field.accessor().apply(value)));
                }
            }
            case ListOf list -> {
                for (Object element : Iterables.limit(list.elementsOf(value), elementsMax)) {
                    children.add(new ValuePart(this, children.size(), label, list.element(), element));
                }
            }
            case OptionalOf(Shape element) ->
                ((Optional<?>) value)
                        .ifPresent(content -> children.add(new ValuePart(this, 0, label, element, content)));
            default -> {}
        }
        return children;
    }

    /** This part and all that it contains. Each part precedes its children. */
    List<ValuePart> flatten() {
        List<ValuePart> all = new ArrayList<>(List.of(this));
        for (int next = 0; next < all.size(); next++) {
            all.addAll(all.get(next).children(ELEMENTS_MAX));
        }
        return all;
    }

    /** The Java accessors that lead from the whole value to this part, such as {@code .lines().get(0).sku()}. */
    String path() {
        if (parent == null) {
            return "";
        }
        String accessor = switch (parent.shape) {
            case ListOf list -> {
                String asList = list.container() == Shape.Container.LIST ? "" : ".stream().toList()";
                yield (list.isMap() ? ".entrySet()" : "") + asList + ".get(" + position + ")";
            }
            case Struct struct when struct.type() == Map.Entry.class -> position == 0 ? ".getKey()" : ".getValue()";
            case OptionalOf _ -> ".orElseThrow()";
            default -> "." + label.name() + "()";
        };
        return parent.path() + accessor;
    }

    /** Whether the {@link #path} passes through a sealed interface, so that it does not compile without a cast. */
    boolean needsCast() {
        return isUnionCase || (parent != null && parent.needsCast());
    }

    Optional<ValuePart> find(String path) {
        return flatten().stream().filter(part -> part.path().equals(path)).findFirst();
    }

    /** The whole value with this part replaced; empty if a constructor rejects the result. */
    @SuppressWarnings("IllegalCatch") // A user's constructor may throw any exception.
    Optional<Object> replacedBy(Object replacement) {
        if (parent == null) {
            return Optional.of(replacement);
        }
        Object[] siblings = parent.children().stream().map(ValuePart::value).toArray();
        siblings[position] = replacement;
        try {
            return parent.replacedBy(
                    switch (parent.shape) {
                        case Struct struct -> struct.constructor().apply(siblings);
                        case ListOf list -> list.collect(List.of(siblings));
                        default -> Optional.of(replacement);
                    });
        } catch (RuntimeException rejected) {
            return Optional.empty();
        }
    }
}
