package org.kingcobra.codec;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import com.google.protobuf.ByteString;
import com.google.protobuf.DescriptorProtos.DescriptorProto;
import com.google.protobuf.DescriptorProtos.FieldDescriptorProto;
import com.google.protobuf.Descriptors.Descriptor;
import com.google.protobuf.Descriptors.FieldDescriptor;
import com.google.protobuf.DynamicMessage;
import com.google.protobuf.Int64Value;
import com.google.protobuf.InvalidProtocolBufferException;
import com.google.protobuf.Message;
import com.google.protobuf.Type;
import java.lang.management.ManagementFactory;
import java.time.Duration;
import java.time.Instant;
import java.util.HexFormat;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Random;
import java.util.function.BooleanSupplier;
import java.util.stream.LongStream;
import java.util.stream.Stream;
import net.jqwik.api.Arbitraries;
import net.jqwik.api.Arbitrary;
import net.jqwik.api.Example;
import net.jqwik.api.ForAll;
import net.jqwik.api.Property;
import net.jqwik.api.PropertyDefaults;
import net.jqwik.api.Provide;
import net.jqwik.api.ShrinkingMode;
import net.jqwik.api.Tag;
import org.kingcobra.bft.internal.schema.TextType;
import org.kingcobra.bft.model.ClientId;
import org.kingcobra.bft.model.ClientKey;
import org.kingcobra.bft.model.Digest;
import org.kingcobra.bft.model.MalformedStateException;
import org.kingcobra.bft.schema.RecordCodec;
import org.kingcobra.bft.schema.Shape;

/**
 * The rules of the record codec, for generated types and generated values. The oracles use reflection, never a
 * {@link Shape}.
 */
@PropertyDefaults(tries = 2_000, shrinking = ShrinkingMode.OFF)
class RecordCodecProperties {
    @Provide
    Arbitrary<GeneratedType> types() {
        return Arbitraries.of(GeneratedType.all());
    }

    @Property
    void protobufJavaReadsEachValueWithThePrintedSchemaAndWritesTheSameBytes(
            @ForAll("types") GeneratedType type, @ForAll Random random) throws Exception {
        Object value = type.value(random);
        ByteString bytes = type.codec().encode(value);
        Message expected = message(value, type.message());

        Message parsed = DynamicMessage.parseFrom(type.message(), bytes);
        if (type.hasTables()) {
            assertEquals(value, type.codec().decodeRequest(parsed.toByteString(), 2));
            assertEquals(bytes, type.codec().encode(type.codec().decodeRequest(expected.toByteString(), 2)));
        } else {
            assertEquals(expected, parsed);
            assertEquals(expected.toByteString(), bytes);
        }
        assertEquals(value, type.codec().decodeRequest(bytes, 2));
        assertEquals(value, type.codec().decode(bytes));
        assertEquals(value, type.codec().decodeAnswer(bytes));
    }

    /** The message that a programmer would build by hand from the printed file. */
    private static Message message(Object value, Descriptor type) throws InvalidProtocolBufferException {
        if (value instanceof Message generated) {
            return DynamicMessage.parseFrom(type, generated.toByteString());
        }
        DynamicMessage.Builder builder = DynamicMessage.newBuilder(type);
        if (!type.getRealOneofs().isEmpty()) {
            int number = 20_000
                    + Math.floorMod(
                            Digest.of(ByteString.copyFromUtf8(
                                            ValueDrawer.classOf(value).getSimpleName()))
                                    .bytes()
                                    .asReadOnlyByteBuffer()
                                    .getInt(),
                            (1 << 25) - 20_000);
            FieldDescriptor chosen = type.findFieldByNumber(number);
            return builder.setField(chosen, single(value, chosen)).build();
        }
        List<?> fields = List.of(value);
        if (value instanceof Record) {
            fields = ValueDrawer.fieldsOf(value);
        } else if (value instanceof Map.Entry<?, ?> entry) {
            fields = List.of(entry.getKey(), entry.getValue());
        } else if (value instanceof Duration duration) {
            long seconds = duration.getSeconds() + (duration.isNegative() && duration.getNano() > 0 ? 1 : 0);
            fields = List.of(seconds, (int) duration.minusSeconds(seconds).toNanos());
        } else if (value instanceof Instant instant) {
            fields = List.of(instant.getEpochSecond(), instant.getNano());
        }
        assertEquals(type.getFields().size(), fields.size());
        for (FieldDescriptor field : type.getFields()) {
            Object each = fields.get(field.getIndex());
            if (value instanceof Map.Entry) {
                builder.setField(field, single(each, field));
                continue;
            }
            assertEquals(each instanceof Optional, field.toProto().getProto3Optional());
            for (Object element : ValueDrawer.elements(each).orElse(List.of(each))) {
                var _ = field.isRepeated()
                        ? builder.addRepeatedField(field, single(element, field))
                        : builder.setField(field, single(element, field));
            }
        }
        return builder.build();
    }

    @SuppressWarnings("EnumOrdinal") // The ordinal is the number on the wire.
    private static Object single(Object value, FieldDescriptor field) throws InvalidProtocolBufferException {
        return switch (field.getJavaType()) {
            case MESSAGE -> message(value, field.getMessageType());
            case ENUM -> field.getEnumType().findValueByNumber(((Enum<?>) value).ordinal());
            case INT -> (Object) (value instanceof Character character ? (int) character : ((Number) value).intValue());
            case FLOAT -> (Object) Float.intBitsToFloat(Float.floatToIntBits((Float) value));
            case DOUBLE -> (Object) Double.longBitsToDouble(Double.doubleToLongBits((Double) value));
            case STRING ->
                Stream.of(TextType.values())
                        .filter(text -> text.type().isInstance(value))
                        .findFirst()
                        .map(text -> text.format(value))
                        .orElse(value.toString());
            case BYTE_STRING -> bytesOf(value instanceof ClientKey key ? key.asId() : value);
            default -> value;
        };
    }

    private static Object bytesOf(Object value) {
        return value instanceof ClientId id ? id.key() : value instanceof Digest digest ? digest.bytes() : value;
    }

    @Property
    @Tag("heavy")
    void hostileBytesAreRefusedUnlessTheyAreTheOneEncodingOfAValue(
            @ForAll("types") GeneratedType type, @ForAll Random random) {
        ByteString valid = type.codec().encode(type.value(random));
        for (int i = 0; i < 10; i++) {
            ByteString bytes = damaged(valid, random);
            Optional<Object> value =
                    BothPaths.accepted(type.codec(), bytes, 2); // This first run also loads the classes.
            value.ifPresent(found -> {
                assertEquals(bytes, type.codec().encode(found));
                assertEquals(
                        bytes.equals(valid),
                        found.equals(BothPaths.accepted(type.codec(), valid, 2).orElseThrow()));
            });
            long allocated = allocatedBytes(
                    () -> BothPaths.accepted(type.codec(), bytes, 2).isPresent());
            assertTrue(
                    allocated < 100_000 + 1_000L * bytes.size(),
                    () -> allocated + " bytes were allocated for " + bytes.size());
        }
    }

    @Property
    void aRequestIsRefusedUnlessItIsTheOneEncodingWithZerosAdded(
            @ForAll("types") GeneratedType type, @ForAll Random random)
            throws InvalidProtocolBufferException, MalformedStateException {
        ByteString valid = type.codec().encode(type.value(random));
        for (int i = 0; i < 10; i++) {
            ByteString bytes = damaged(valid, random);
            Object value;
            try {
                value = type.codec().decodeRequest(bytes, 2);
            } catch (MalformedStateException e) {
                assertEquals(Optional.empty(), BothPaths.accepted(type.codec(), bytes, 2));
                continue;
            }
            ByteString canonical = type.codec().encode(value);
            if (type.hasTables()) {
                assertEquals(
                        type.codec()
                                .decode(DynamicMessage.parseFrom(type.message(), canonical)
                                        .toByteString()),
                        type.codec()
                                .decode(DynamicMessage.parseFrom(type.message(), bytes)
                                        .toByteString()));
                continue;
            }
            assertEquals(
                    DynamicMessage.parseFrom(type.message(), canonical),
                    DynamicMessage.parseFrom(type.message(), bytes));
            assertTrue(bytes.equals(canonical) || bytes.size() >= canonical.size() + 2);
        }
    }

    @Property
    @Tag("heavy")
    void compilingChangesNoBytesValuesErrorsOrWork(@ForAll("types") GeneratedType type, @ForAll Random random) {
        BothPaths<Object> paths = new BothPaths<>(type.codec());
        for (int version = 1; version <= 2; version++) {
            Object value = type.value(random);
            ByteString valid =
                    version == 1 ? type.olderBytes(random) : type.codec().encode(value);
            paths.writeAlike(value, version);
            paths.readAlike(valid, version);
            paths.readAlike(valid.concat(type.codec().encode(value)), version); // Fields repeat, and lists continue.
            for (int i = 0; i < 10; i++) {
                paths.readAlike(damaged(valid, random), version);
            }
        }
    }

    record Wrapped(Type type) {}

    /** Field 1 of a {@code Type} is a string, and field 5 is a message. */
    @Example
    void aGeneratedMessageMayHaveAZeroButNoOtherWireTypeAndNoPaddedLength() {
        RecordCodec<Wrapped> codec = RecordCodec.of(Wrapped.class);
        List<String> requests = List.of("0a020a00", "0a020800", "0a022a00", "0a032a8000");

        assertEquals(
                List.of("0a020a00", "0a022a00"),
                requests.stream()
                        .filter(hex -> failure(codec, ByteString.fromHex(hex)).isEmpty())
                        .toList());
    }

    private record Counted(Int64Value count) {}

    /** A handler may decode a client's bytes. Protocol Buffers 3.25 reads this zero as negative, and 4 as 0. */
    @Example
    void noDecoderReadsAPaddedNumberInAGeneratedMessage() throws MalformedStateException {
        RecordCodec<Counted> codec = RecordCodec.of(Counted.class);
        ByteString padded = ByteString.fromHex("0a0b08" + "80".repeat(9) + "00");
        Counted negative = new Counted(Int64Value.of(Long.MIN_VALUE));

        assertThrows(MalformedStateException.class, () -> codec.decode(padded));
        assertThrows(MalformedStateException.class, () -> codec.decodeAnswer(padded));
        assertThrows(MalformedStateException.class, () -> codec.decodeRequest(padded, 1));
        assertEquals(Optional.empty(), codec.tryDecode(padded));
        assertEquals(negative, codec.decode(codec.encode(negative)));
    }

    private record Described(DescriptorProto type) {}

    @Example
    void aDeepGeneratedMessageIsReadBackButHidesNoPaddedNumber() throws MalformedStateException {
        RecordCodec<Described> codec = RecordCodec.of(Described.class);
        DescriptorProto deep = DescriptorProto.newBuilder()
                .addField(FieldDescriptorProto.newBuilder().setNumber(-1))
                .build();
        for (int i = 0; i < 20; i++) {
            deep = DescriptorProto.newBuilder().addNestedType(deep).build();
        }
        ByteString stored = codec.encode(new Described(deep));
        ByteString padded = stored.substring(0, stored.size() - 1).concat(ByteString.fromHex("00"));

        assertEquals(new Described(deep), codec.decode(stored));
        assertThrows(MalformedStateException.class, () -> codec.decode(padded));
    }

    private static String failure(RecordCodec<?> codec, ByteString request) {
        try {
            var _ = codec.decodeRequest(request, 1);
            return "";
        } catch (MalformedStateException e) {
            return String.valueOf(e.getMessage());
        }
    }

    private record Note(String text) {}

    @Example
    void aLongMalformedTextIsRefusedBeforeItIsDecoded() {
        RecordCodec<Note> codec = RecordCodec.of(Note.class);
        byte[] bytes = codec.encode(new Note("a".repeat(900_000))).toByteArray();
        bytes[bytes.length - 1] = (byte) 0xFF;
        ByteString request = ByteString.copyFrom(bytes);
        assertFalse(failure(codec, request).isEmpty());
        long allocated = allocatedBytes(() -> failure(codec, request).isEmpty());
        assertTrue(allocated < 100_000, allocated + " bytes");
    }

    private record Measured(String text, long count) {}

    /** Without the JVM option, the JDK generates a class after 127 calls, which a property measures only by chance. */
    @Example
    void aMeasuredAllocationIncludesNoClassThatTheJdkGenerates() {
        RecordCodec<Measured> codec = RecordCodec.of(Measured.class);
        ByteString bytes = codec.encode(new Measured("a", 1));
        BooleanSupplier decode = () -> BothPaths.accepted(codec, bytes, 1).isPresent();
        assertTrue(decode.getAsBoolean());

        long most = LongStream.generate(() -> allocatedBytes(decode))
                .limit(1_000)
                .max()
                .orElseThrow();

        assertTrue(most < 5_000, most + " bytes. Set the JVM option test.jvm.reflection from this module's POM.");
    }

    /** This requires the JVM option {@code test.jvm.reflection} from this module's POM. */
    static long allocatedBytes(BooleanSupplier work) {
        com.sun.management.ThreadMXBean threads = (com.sun.management.ThreadMXBean) ManagementFactory.getThreadMXBean();
        long before = threads.getCurrentThreadAllocatedBytes();
        var _ = work.getAsBoolean();
        return threads.getCurrentThreadAllocatedBytes() - before;
    }

    /** Replaces a stretch by nothing, a byte, a copy of another stretch, a zero field, a long varint or a huge length. */
    private static ByteString damaged(ByteString bytes, Random random) {
        int start = random.nextInt(bytes.size() + 1);
        int end = Math.min(
                bytes.size(), start + (random.nextInt(4) == 0 ? random.nextInt(bytes.size() + 1) : random.nextInt(2)));
        byte old = start < bytes.size() ? bytes.byteAt(start) : 0;
        ByteString middle = switch (random.nextInt(7)) {
            case 0 -> ByteString.EMPTY;
            case 1 -> ByteString.copyFrom(new byte[] {(byte) random.nextInt()});
            case 2 -> ByteString.copyFrom(new byte[] {(byte) (old ^ (1 << random.nextInt(Byte.SIZE)))});
            case 3 -> bytes.substring(random.nextInt(bytes.size() + 1));
            case 4 -> ByteString.copyFrom(new byte[] {(byte) random.nextInt(64), 0});
            case 5 -> ByteString.copyFrom(new byte[] {(byte) (old | 0x80), 0});
            default -> ByteString.fromHex(random.nextBoolean() ? "ffffffff07" : "ffffffffffffffffff01");
        };
        ByteString result = bytes.substring(0, start).concat(middle).concat(bytes.substring(end));
        return random.nextInt(4) == 0 ? damaged(result, random) : result;
    }

    @Property
    void twoReleasesAcceptTheSameBytesAtTheOldVersion(@ForAll("types") GeneratedType type, @ForAll Random random) {
        ByteString older = type.olderCodec().encode(new ValueDrawer(random).draw(type.older()));
        ByteString newer = type.codec().encode(type.value(random));

        Object upgraded = BothPaths.accepted(type.codec(), older, 1).orElseThrow();
        assertEquals(type.olderCodec().fingerprint(1), type.codec().fingerprint(1));
        assertTrue(type.codec().fits(type.olderCodec().hashes(), 2));
        assertTrue(type.olderCodec().fits(type.codec().hashes(), 1));
        assertEquals(Optional.of(upgraded), BothPaths.accepted(type.codec(), older, 2));
        for (ByteString bytes :
                List.of(newer, damaged(older, random), damaged(older, random), damaged(newer, random))) {
            assertEquals(
                    BothPaths.accepted(type.olderCodec(), bytes, 1).isPresent(),
                    BothPaths.accepted(type.codec(), bytes, 1).isPresent(),
                    () -> HexFormat.of().formatHex(bytes.toByteArray()));
            assertEquals(failure(type.olderCodec(), bytes), failure(type.codec(), bytes));
        }
    }

    @Property
    @Tag("heavy")
    void theOldReleaseReadsAllThatTheNewOneWritesAtTheOldVersion(
            @ForAll("types") GeneratedType type, @ForAll Random random) throws MalformedStateException {
        Object value = type.value(random);
        ByteString bytes;
        try {
            bytes = type.codec().encode(value, 1);
        } catch (IllegalArgumentException e) {
            assertTrue(
                    String.valueOf(e.getMessage())
                            .matches(".*(is new in version 2|activate version 2|have the same encoding).*"),
                    e::toString);
            return;
        }
        Object old = type.olderCodec().decodeRequest(bytes, 1);
        assertEquals(old, type.olderCodec().decodeAnswer(type.codec().encode(value, 2)));
        assertEquals(bytes, type.codec().encode(type.codec().copy(value, 1), 2));
    }
}
