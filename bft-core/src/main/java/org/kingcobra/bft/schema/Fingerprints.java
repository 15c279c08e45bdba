package org.kingcobra.bft.schema;

import com.google.protobuf.ByteString;
import com.google.protobuf.Descriptors.Descriptor;
import com.google.protobuf.Descriptors.FieldDescriptor;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.stream.Stream;
import org.kingcobra.bft.model.Digest;
import org.kingcobra.bft.schema.Shape.Case;
import org.kingcobra.bft.schema.Shape.Converted;
import org.kingcobra.bft.schema.Shape.Enumeration;
import org.kingcobra.bft.schema.Shape.Field;
import org.kingcobra.bft.schema.Shape.Generated;
import org.kingcobra.bft.schema.Shape.ListOf;
import org.kingcobra.bft.schema.Shape.OptionalOf;
import org.kingcobra.bft.schema.Shape.Scalar;
import org.kingcobra.bft.schema.Shape.Struct;
import org.kingcobra.bft.schema.Shape.Union;

/** Digests a type as one version has it. Names count, because only they show that two fields of one type were swapped. */
final class Fingerprints {
    private final int version;
    private final StringBuilder text = new StringBuilder();
    /** Messages that were written, with their numbers, by which a later mention refers to them. */
    private final Map<Object, Integer> written = new LinkedHashMap<>();

    private Fingerprints(int version) {
        this.version = version;
    }

    static Digest of(Shape shape, int version) {
        Fingerprints fingerprints = new Fingerprints(version);
        fingerprints.add(shape);
        return Digest.of(ByteString.copyFromUtf8(fingerprints.text.toString()));
    }

    /** The versions that a shape's own fields, constants or cases name. */
    static Stream<Integer> versionsOf(Shape shape) {
        if (shape instanceof Struct struct) {
            return struct.fields().stream().map(Field::since);
        } else if (shape instanceof Union union) {
            return union.cases().stream().map(Case::since);
        }
        return shape instanceof Enumeration enumeration ? enumeration.since().stream() : Stream.empty();
    }

    private void add(Shape shape) {
        text.append('(');
        if (shape instanceof Scalar scalar) {
            word(scalar.name());
        } else if (shape instanceof Converted converted) {
            word(converted.type().getSimpleName());
        } else if (shape instanceof Enumeration enumeration) {
            word(enumeration.name());
            for (int i = 0;
                    i < enumeration.constants().size() && enumeration.since().get(i) <= version;
                    i++) {
                word(enumeration.constants().get(i).name());
            }
        } else if (shape instanceof ListOf list) {
            member("repeated", list.element());
        } else if (shape instanceof OptionalOf optional) {
            member("optional", optional.element());
        } else if (shape instanceof Generated generated) {
            add(generated.prototype().getDescriptorForType());
        } else if (shape instanceof Struct struct && isNew(struct, struct.name())) {
            struct.fields().stream()
                    .filter(field -> field.since() <= version)
                    .forEach(field -> member(field.name(), field.shape()));
        } else if (shape instanceof Union union && isNew(union, "oneof " + union.name())) {
            union.cases().stream()
                    .filter(each -> each.since() <= version)
                    .forEach(each -> member(each.name(), each.shape()));
        }
        text.append(')');
    }

    private void add(Descriptor message) {
        if (!isNew(message, message.getFullName())) {
            return;
        }
        for (FieldDescriptor field : message.getFields()) {
            word(field.getNumber() + " " + field.getName() + " " + field.getType() + " " + field.isRepeated() + " "
                    + field.hasPresence());
            if (field.getJavaType() == FieldDescriptor.JavaType.MESSAGE) {
                add(field.getMessageType());
            }
        }
        word("end");
    }

    private boolean isNew(Object message, String name) {
        Integer earlier = written.putIfAbsent(message, written.size());
        word(earlier == null ? name : "#" + earlier);
        return earlier == null;
    }

    private void member(String name, Shape shape) {
        word(name);
        add(shape);
    }

    private void word(String word) {
        text.append(word).append(' ');
    }
}
