package org.kingcobra.bft.schema;

import com.google.common.collect.ImmutableList;
import com.google.protobuf.ByteString;
import com.google.protobuf.CodedInputStream;
import com.google.protobuf.DiscardUnknownFieldsParser;
import com.google.protobuf.Message;
import com.google.protobuf.WireFormat;
import java.io.IOException;
import java.util.List;
import java.util.Optional;
import org.jspecify.annotations.Nullable;
import org.kingcobra.bft.internal.util.Wire;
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

/** Reads one value. It does not check that the encoding is the canonical one: {@link RecordCodec} writes it again for that. */
final class ValueReader {
    private final CodedInputStream input;
    private final int version;
    private final boolean skipsUnknown;
    private long valuesLeft;
    private int depth;

    /**
     * @param version fields, constants and cases of later versions count as unknown
     * @param valuesMax bounds the memory: fields and elements in all, whether they are written or left out
     */
    ValueReader(ByteString bytes, int version, boolean skipsUnknown, long valuesMax) {
        this.input = bytes.newCodedInput();
        this.version = version;
        this.skipsUnknown = skipsUnknown;
        this.valuesLeft = valuesMax;
    }

    /** Reads up to the input's limit. A record's constructor may throw any {@link RuntimeException}. */
    private Object message(Shape shape) throws IOException {
        if (++depth > Values.DEPTH_MAX) {
            throw new IOException("expected records nested at most " + Values.DEPTH_MAX + " deep");
        }
        Object value;
        if (shape instanceof Struct struct) {
            value = struct(struct);
        } else if (shape instanceof Union union) {
            value = union(union);
        } else {
            value = generated(((Generated) shape).prototype());
        }
        depth--;
        return value;
    }

    private Object struct(Struct struct) throws IOException {
        List<Field> fields = struct.fields();
        int known = fields.size();
        while (known > 0 && fields.get(known - 1).since() > version) {
            known--;
        }
        count(known);
        Object[] values = new Object[fields.size()];
        for (int tag = input.readTag(); tag != 0; tag = input.readTag()) {
            int index = WireFormat.getTagFieldNumber(tag) - 1;
            if (index < known) {
                values[index] = field(fields.get(index).shape(), tag, values[index]);
            } else {
                skip(tag, struct.name());
            }
        }
        for (int i = 0; i < values.length; i++) {
            Object value = values[i] == null ? Values.zeroOf(fields.get(i).shape()) : values[i];
            if (value == null) {
                throw new IOException("expected the field " + fields.get(i).name() + " of " + struct.name());
            }
            values[i] = value instanceof ImmutableList.Builder<?> list ? list.build() : value;
        }
        Object value = struct.constructor().apply(values);
        checkStaysEmpty(struct, values, value);
        return value;
    }

    /** With a default in a new field, a new release would store other bytes than an old one. */
    static void checkStaysEmpty(Struct struct, Object[] given, Object record) throws IOException {
        List<Field> fields = struct.fields();
        for (int i = given.length - 1; i >= 0 && fields.get(i).since() > 1; i--) {
            Field field = fields.get(i);
            if (given[i].equals(Values.zeroOf(field.shape()))
                    && !given[i].equals(field.accessor().apply(record))) {
                throw new IOException("expected the constructor of " + struct.name() + " to leave the new field "
                        + field.name() + " empty: supply a default where the field is used");
            }
        }
    }

    @SuppressWarnings("unchecked") // Only this method makes the earlier value of a list.
    private Object field(Shape shape, int tag, @Nullable Object earlier) throws IOException {
        if (shape instanceof OptionalOf optional) {
            return Optional.of(tagged(optional.element(), tag));
        }
        if (!(shape instanceof ListOf list)) {
            return tagged(shape, tag);
        }
        ImmutableList.Builder<Object> elements =
                earlier == null ? ImmutableList.builder() : (ImmutableList.Builder<Object>) earlier;
        if (Values.isPacked(list.element()) && WireFormat.getTagWireType(tag) == WireFormat.WIRETYPE_LENGTH_DELIMITED) {
            int outer = input.pushLimit(length());
            while (input.getBytesUntilLimit() > 0) {
                count(1);
                elements.add(value(list.element()));
            }
            input.popLimit(outer);
        } else {
            count(1);
            elements.add(tagged(list.element(), tag));
        }
        return elements;
    }

    private Object union(Union union) throws IOException {
        count(1);
        int tag = input.readTag();
        for (Case each : union.cases()) {
            if (each.number() == WireFormat.getTagFieldNumber(tag) && each.since() <= version) {
                Object value = tagged(each.shape(), tag);
                if (input.readTag() == 0) {
                    return value;
                }
                break;
            }
        }
        throw new IOException("expected one known case of " + union.name());
    }

    private Object generated(Message prototype) throws IOException {
        int limit = input.getBytesUntilLimit();
        ByteString bytes = ByteString.copyFrom(input.readRawBytes(limit));
        if (valuesLeft != Long.MAX_VALUE) {
            valuesLeft = Wire.fieldsLeft(prototype, bytes, (int) valuesLeft);
            count(0);
        }
        return DiscardUnknownFieldsParser.wrap(prototype.getParserForType()).parseFrom(bytes);
    }

    /** Reads all of the input as a message. */
    Object whole(Shape shape, int size) throws IOException {
        input.pushLimit(size);
        return message(shape);
    }

    private Object tagged(Shape shape, int tag) throws IOException {
        if (WireFormat.getTagWireType(tag) != Values.wireTypeOf(shape)) {
            throw new IOException("expected another wire type in field " + WireFormat.getTagFieldNumber(tag));
        }
        return value(shape);
    }

    private Object value(Shape shape) throws IOException {
        if (shape instanceof Scalar scalar) {
            return scalar(scalar);
        } else if (shape instanceof Converted converted) {
            return converted.fromScalar().apply(scalar(converted.scalar()));
        } else if (shape instanceof Enumeration enumeration) {
            int ordinal = input.readEnum();
            if (ordinal < 0
                    || ordinal >= enumeration.constants().size()
                    || enumeration.since().get(ordinal) > version) {
                throw new IOException("expected a known constant of " + enumeration.name() + ", got number " + ordinal);
            }
            return enumeration.constants().get(ordinal);
        }
        int outer = input.pushLimit(length());
        Object value = message(shape);
        input.popLimit(outer);
        return value;
    }

    /** Reads a length that fits into the enclosing message. */
    private int length() throws IOException {
        int length = input.readRawVarint32();
        if (length < 0 || length > input.getBytesUntilLimit()) {
            throw new IOException("expected a length within its message, got " + length);
        }
        return length;
    }

    private Object scalar(Scalar scalar) throws IOException {
        return switch (scalar) {
            case BOOL -> (Object) input.readBool();
            case INT32 -> (Object) input.readInt32();
            case INT64 -> (Object) input.readInt64();
            case FLOAT -> (Object) input.readFloat();
            case DOUBLE -> (Object) input.readDouble();
            case STRING -> input.readStringRequireUtf8();
            case BYTES -> input.readBytes();
        };
    }

    private void skip(int tag, String message) throws IOException {
        if (!skipsUnknown
                || WireFormat.getTagWireType(tag) == WireFormat.WIRETYPE_START_GROUP
                || !input.skipField(tag)) {
            throw new IOException("expected no field " + WireFormat.getTagFieldNumber(tag) + " in " + message);
        }
    }

    private void count(int values) throws IOException {
        if (valuesLeft != Long.MAX_VALUE) {
            valuesLeft -= values;
        }
        if (valuesLeft < 0) {
            throw new IOException("expected at most " + RecordCodec.REQUEST_VALUES_MAX + " values");
        }
    }
}
