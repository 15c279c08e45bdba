package org.kingcobra.bft.schema;

import com.google.common.collect.ImmutableList;
import com.google.common.collect.ImmutableMap;
import com.google.common.collect.ImmutableSet;
import com.google.common.collect.ImmutableSortedSet;
import com.google.common.math.IntMath;
import com.google.protobuf.ByteString;
import com.google.protobuf.CodedInputStream;
import com.google.protobuf.CodedOutputStream;
import com.google.protobuf.Descriptors.Descriptor;
import com.google.protobuf.Descriptors.FieldDescriptor;
import com.google.protobuf.DiscardUnknownFieldsParser;
import com.google.protobuf.Message;
import com.google.protobuf.UnsafeByteOperations;
import com.google.protobuf.WireFormat;
import java.io.IOException;
import java.math.RoundingMode;
import java.time.LocalDate;
import java.time.Period;
import java.time.temporal.TemporalAccessor;
import java.util.Arrays;
import java.util.List;
import java.util.Optional;
import java.util.function.UnaryOperator;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;
import org.kingcobra.bft.internal.bytes.BoundedProtoParser;
import org.kingcobra.bft.internal.text.CoreReason;
import org.kingcobra.bft.model.ClientId;
import org.kingcobra.bft.model.ClientKey;
import org.kingcobra.bft.model.Invariants;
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

/**
 * Reads one value. A reader of {@linkplain #ofRequest requests} accepts the bytes that {@link ValueWriter} writes for the
 * given fields, written zeros, and sets and maps in any order, but without duplicates.
 * So every parser finds the same fields in them. Other readers do not check the form.
 */
final class ValueReader {
    private static final int VARINT_BITS = 7;

    /** The largest set or map of a request that a constructor may pass to {@code Set.copyOf} or {@code Map.copyOf}. */
    private static final int REHASHED_MAX = 256;

    /** The parsers of {@code java.time} allocate about as much as this many further values. */
    private static final int PARSED_TIME_VALUES = 4;

    private final CodedInputStream input;
    private final int version;
    private final boolean skipsUnknown;
    private long valuesLeft;
    private int depth;
    private boolean isRequest;
    private long sortingSteps;
    private UnaryOperator<Object> ids = UnaryOperator.identity();

    /** The record that is being read, and its field, if the reader is within one. */
    private @Nullable Struct atStruct;

    private @Nullable Field atField;
    private boolean isConstructing;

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

    static ValueReader ofRequest(ByteString bytes, int version, UnaryOperator<Object> ids) {
        ValueReader reader = new ValueReader(bytes, version, /* skipsUnknown= */ false, RecordCodec.REQUEST_VALUES_MAX);
        reader.isRequest = true;
        reader.ids = ids;
        return reader;
    }

    /** The work of sorting the sets and maps so far: about n log n comparisons each, two to a step. */
    long sortingSteps() {
        return sortingSteps;
    }

    /** Says where a read has failed. The text has only names that the type's fingerprint covers, so replicas agree on it. */
    String failure() {
        if (atStruct == null) {
            return CoreReason.INVALID_ENCODING.with();
        } else if (isConstructing) {
            return CoreReason.CONSTRUCTOR_FAILED.with(atStruct.name());
        }
        return atField == null
                ? CoreReason.INVALID_FIELD_ORDER.with(atStruct.name())
                : CoreReason.INVALID_FIELD.with(atField.name(), atStruct.name());
    }

    /** Reads up to the input's limit. A record's constructor may throw any {@link RuntimeException}. */
    private Object message(Shape shape) throws IOException {
        if (++depth > WireFormatRules.DEPTH_MAX) {
            throw new IOException("expected records nested at most " + WireFormatRules.DEPTH_MAX + " deep");
        }
        Object value;
        if (shape instanceof Struct struct) {
            Struct outerStruct = atStruct;
            Field outerField = atField;
            value = struct(struct);
            atStruct = outerStruct;
            atField = outerField;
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
        atStruct = struct;
        atField = null;
        Object[] values = new Object[fields.size()];
        int last = -1;
        for (int tag = tag(); tag != 0; tag = tag()) {
            int index = WireFormat.getTagFieldNumber(tag) - 1;
            if (index < known) {
                Field field = fields.get(index).at(version);
                atField = field;
                if (isRequest) {
                    checkPlace(field, tag, index - last);
                }
                values[index] = field(field.shape(), tag, values[index]);
                atField = null;
                last = index;
            } else {
                skip(tag, struct.name());
            }
        }
        for (int i = 0; i < values.length; i++) {
            Object value = values[i] == null ? Shape.zeroOf(fields.get(i).shape()) : values[i];
            atField = fields.get(i).at(version);
            if (value == null) {
                throw new IOException("expected the field " + fields.get(i).name() + " of " + struct.name());
            }
            values[i] = value instanceof ImmutableList.Builder<?> list
                    ? collect((ListOf) fields.get(i).shape(), list.build())
                    : value;
        }
        atField = null;
        isConstructing = struct.type().isRecord();
        if (isRequest && isConstructing) {
            checkRehashing(struct, values);
        }
        Object value = struct.constructor().apply(values);
        checkStaysEmpty(struct, values, value);
        if (isRequest) {
            checkTidying(struct, values, value);
        }
        isConstructing = false;
        return value;
    }

    /** The elements of a set in an answer may differ only in fields that this code skips. */
    private Object collect(ListOf list, List<?> elements) {
        if (list.container() != Shape.Container.LIST && !elements.isEmpty()) {
            sortingSteps += (long) elements.size() * (IntMath.log2(elements.size(), RoundingMode.FLOOR) / 2);
        }
        boolean isSet = !list.isMap() && list.container() != Shape.Container.LIST;
        return isSet && skipsUnknown ? ImmutableSortedSet.copyOf(list.order(), elements) : list.collect(elements);
    }

    /**
     * {@code Set.copyOf} and {@code Map.copyOf} take quadratic time for keys with equal hash codes. So before a constructor gets
     * a large set or map, a call with its first elements shows whether it makes such a copy.
     */
    @SuppressWarnings("IllegalCatch") // A constructor that others wrote may throw anything.
    private static void checkRehashing(Struct struct, Object[] values) throws IOException {
        Object[] shortened = null;
        for (int i = 0; i < values.length; i++) {
            if (isLargeTable(values[i])) {
                ListOf list = (ListOf) struct.fields().get(i).shape();
                shortened = shortened == null ? values.clone() : shortened;
                shortened[i] = list.collect(list.elementsOf(values[i]).subList(0, REHASHED_MAX));
            }
        }
        if (shortened == null) {
            return;
        }
        Object[] kept;
        try {
            kept = fieldsOf(struct, struct.constructor().apply(shortened));
        } catch (RuntimeException refused) {
            Invariants.stopUnlessCommon(refused);
            return; // It may accept the whole value.
        }
        for (int i = 0; i < values.length; i++) {
            if (isLargeTable(values[i]) && kept[i].getClass().getName().startsWith("java.util.ImmutableCollections")) {
                throw new IOException(
                        "expected at most " + REHASHED_MAX + " elements in "
                                + struct.fields().get(i).name()
                                + ", because the constructor calls Set.copyOf or Map.copyOf: remove that copy, since a decoded value is immutable");
            }
        }
    }

    private static boolean isLargeTable(Object value) {
        return (value instanceof ImmutableSet<?> || value instanceof ImmutableMap<?, ?>)
                && WireFormatRules.contents(value).size() > REHASHED_MAX;
    }

    /** @param advance the field's number less that of the field before it */
    private static void checkPlace(Field field, int tag, int advance) throws IOException {
        boolean isList = field.shape() instanceof ListOf;
        boolean repeats = isList && !WireFormatRules.isPacked(((ListOf) field.shape()).element());
        require(advance >= (repeats ? 0 : 1), "expected each field once, by ascending number");
        require(
                !isList || WireFormat.getTagWireType(tag) == WireFormat.WIRETYPE_LENGTH_DELIMITED,
                "expected a packed list");
    }

    /**
     * A record's constructor may tidy its fields. It runs at a Java client and again at each replica, so tidy fields must
     * stay as they are. Two runs must agree too, or any caller could make the replicas diverge.
     */
    private static void checkTidying(Struct struct, Object[] given, Object value) throws IOException {
        Object[] tidy = fieldsOf(struct, value);
        if (Arrays.equals(given, tidy)) {
            return;
        }
        require(struct.type().isRecord(), "expected nanos of less than a second, with the canonical sign");
        require(
                Arrays.equals(tidy, fieldsOf(struct, struct.constructor().apply(given))),
                "the constructor creates different records from equal fields: use no clock and no random"
                        + " numbers in it");
        require(
                Arrays.equals(tidy, fieldsOf(struct, struct.constructor().apply(tidy))),
                "the constructor changes fields that it has already normalized: compute in a factory"
                        + " method instead");
    }

    private static Object[] fieldsOf(Struct struct, Object value) {
        Object[] values = new Object[struct.fields().size()];
        Arrays.setAll(values, i -> struct.fields().get(i).accessor().apply(value));
        return values;
    }

    /** With a default in a new field, a new release would store other bytes than an old one. */
    static void checkStaysEmpty(Struct struct, Object[] given, Object record) throws IOException {
        List<Field> fields = struct.fields();
        for (int i = given.length - 1; i >= 0 && fields.get(i).since() > 1; i--) {
            Field field = fields.get(i);
            if (given[i].equals(Shape.zeroOf(field.shape()))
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
        if (WireFormatRules.isPacked(list.element())
                && WireFormat.getTagWireType(tag) == WireFormat.WIRETYPE_LENGTH_DELIMITED) {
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
        int tag = tag();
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
            valuesLeft = BoundedProtoParser.fieldsLeft(prototype, bytes, (int) valuesLeft);
            count(0);
        }
        Message message =
                DiscardUnknownFieldsParser.wrap(prototype.getParserForType()).parseFrom(bytes);
        if (isRequest) {
            ValueWriter.checkPlain(message, depth);
            ByteString canonical = message.toByteString();
            require(
                    canonical.equals(bytes) || canonical.equals(withoutZeros(message.getDescriptorForType(), bytes)),
                    "expected known fields, each once, by ascending number");
        }
        return message;
    }

    /** Leaves out the zeros that generated code does not write. The bytes have been parsed, so their depth is bounded. */
    private static ByteString withoutZeros(Descriptor type, ByteString bytes) throws IOException {
        CodedInputStream from = bytes.newCodedInput();
        ByteString.Output kept = ByteString.newOutput();
        CodedOutputStream to = CodedOutputStream.newInstance(kept, Long.SIZE);
        while (!from.isAtEnd()) {
            int start = from.getTotalBytesRead();
            int tag = from.readTag();
            FieldDescriptor field = type.findFieldByNumber(WireFormat.getTagFieldNumber(tag));
            if (field == null) {
                return bytes;
            } else if (field.getType() == FieldDescriptor.Type.MESSAGE
                    && WireFormat.getTagWireType(tag) == WireFormat.WIRETYPE_LENGTH_DELIMITED) {
                ByteString inner = from.readBytes();
                if (from.getTotalBytesRead() - start != CodedOutputStream.computeBytesSize(field.getNumber(), inner)) {
                    return bytes; // Writing it again would hide a padded tag or length.
                }
                to.writeBytes(field.getNumber(), withoutZeros(field.getMessageType(), inner));
                continue;
            }
            int valueStart = from.getTotalBytesRead();
            from.skipField(tag);
            int end = from.getTotalBytesRead();
            boolean isZero =
                    WireFormat.getTagWireType(tag) == field.getLiteType().getWireType()
                            && IntStream.range(valueStart, end).allMatch(at -> bytes.byteAt(at) == 0);
            if (!isZero || field.hasPresence() || field.isRepeated()) {
                to.writeRawBytes(bytes.substring(start, end));
            }
        }
        to.flush();
        return kept.toByteString();
    }

    /** Reads all of the input as a message. */
    Object whole(Shape shape, int size) throws IOException {
        input.pushLimit(size);
        return message(shape);
    }

    private Object tagged(Shape shape, int tag) throws IOException {
        if (WireFormat.getTagWireType(tag) != WireFormatRules.wireTypeOf(shape)) {
            throw new IOException("expected another wire type in field " + WireFormat.getTagFieldNumber(tag));
        }
        return value(shape);
    }

    private Object value(Shape shape) throws IOException {
        if (shape instanceof Scalar scalar) {
            return scalar(scalar);
        } else if (shape instanceof Converted converted) {
            Object scalar = scalar(converted.scalar());
            Object value = converted.fromScalar().apply(scalar);
            if (value instanceof Period || (value instanceof TemporalAccessor && !(value instanceof LocalDate))) {
                count(PARSED_TIME_VALUES);
            }
            require(
                    (!isRequest && converted.scalar() != Scalar.INT32)
                            || converted.toScalar().apply(value).equals(scalar),
                    "expected a value in its range and in its canonical form");
            return value instanceof ClientId || value instanceof ClientKey ? ids.apply(value) : value;
        } else if (shape instanceof Enumeration enumeration) {
            int ordinal = int32();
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
        int length = int32();
        if (length < 0 || length > input.getBytesUntilLimit()) {
            throw new IOException("expected a length within its message, got " + length);
        }
        return length;
    }

    private Object scalar(Scalar scalar) throws IOException {
        return switch (scalar) {
            case BOOL -> {
                long value = varint();
                require(!isRequest || value >>> 1 == 0, "expected 0 or 1");
                yield (Object) (value != 0);
            }
            case INT32 -> (Object) int32();
            case INT64 -> (Object) varint();
            case FLOAT -> {
                int bits = input.readRawLittleEndian32();
                float value = Float.intBitsToFloat(bits);
                require(!isRequest || Float.floatToIntBits(value) == bits, "expected the canonical quiet NaN");
                yield (Object) value;
            }
            case DOUBLE -> {
                long bits = input.readRawLittleEndian64();
                double value = Double.longBitsToDouble(bits);
                require(!isRequest || Double.doubleToLongBits(value) == bits, "expected the canonical quiet NaN");
                yield (Object) value;
            }
            case STRING -> isRequest ? text() : input.readStringRequireUtf8();
            case BYTES -> isRequest ? bytes() : input.readBytes();
        };
    }

    private String text() throws IOException {
        ByteString bytes = bytes();
        require(bytes.isValidUtf8(), "expected UTF-8");
        return bytes.toStringUtf8();
    }

    private ByteString bytes() throws IOException {
        return UnsafeByteOperations.unsafeWrap(input.readRawBytes(length())); // Nobody else has that array.
    }

    /** It is 0 at the end of a message. */
    private int tag() throws IOException {
        if (!isRequest || input.isAtEnd()) {
            return input.readTag();
        }
        int tag = int32();
        require(WireFormat.getTagFieldNumber(tag) > 0, "expected field numbers from 1");
        return tag;
    }

    private int int32() throws IOException {
        long value = varint();
        require(
                value == (int) value,
                isRequest
                        ? "expected a number of 32 bits"
                        : "expected a number of 32 bits: if the field was widened, update its record");
        return (int) value;
    }

    private long varint() throws IOException {
        if (!isRequest) {
            return input.readRawVarint64();
        }
        long value = 0;
        for (int shift = 0; ; shift += VARINT_BITS) {
            byte next = input.readRawByte();
            require(shift < Long.SIZE - 1 || next == 1, "expected a number of 64 bits");
            value |= (next & 0x7FL) << shift;
            if (next >= 0) {
                require(next > 0 || shift == 0, "expected the shortest varint");
                return value;
            }
        }
    }

    private static void require(boolean condition, String expected) throws IOException {
        if (!condition) {
            throw new IOException(expected);
        }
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
