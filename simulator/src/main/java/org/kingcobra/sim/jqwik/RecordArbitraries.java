package org.kingcobra.sim.jqwik;

import static com.google.common.base.Preconditions.checkArgument;

import com.google.common.primitives.Primitives;
import com.google.protobuf.ByteString;
import com.google.protobuf.Descriptors.FieldDescriptor;
import com.google.protobuf.Message;
import java.math.BigDecimal;
import java.math.BigInteger;
import java.util.List;
import java.util.Optional;
import java.util.UUID;
import net.jqwik.api.Arbitraries;
import net.jqwik.api.Arbitrary;
import net.jqwik.api.Combinators;
import net.jqwik.api.Tuple;
import org.kingcobra.bft.Mount;
import org.kingcobra.bft.Request;
import org.kingcobra.bft.model.Digest;
import org.kingcobra.bft.schema.RecordCodec;
import org.kingcobra.bft.schema.Shape;
import org.kingcobra.bft.schema.Shape.Converted;
import org.kingcobra.bft.schema.Shape.Enumeration;
import org.kingcobra.bft.schema.Shape.Generated;
import org.kingcobra.bft.schema.Shape.ListOf;
import org.kingcobra.bft.schema.Shape.OptionalOf;
import org.kingcobra.bft.schema.Shape.Scalar;
import org.kingcobra.bft.schema.Shape.Struct;
import org.kingcobra.bft.schema.Shape.Union;
import org.kingcobra.bft.service.Declaration;
import org.kingcobra.bft.service.Declaration.Kind;
import org.kingcobra.bft.service.Services;
import org.kingcobra.bft.testing.ServiceHarness;

/**
 * Draws records for jqwik from their types. Three of four scalars are small, so that requests meet: texts are {@code a},
 * {@code b} or {@code c}, numbers are 0 to 5, and clients are the harness's {@code alice}, {@code bob} and {@code carol}.
 * The others come from the whole range. Values that a constructor refuses are left out.
 */
public final class RecordArbitraries {
    private static final int SMALL_MAX = 5;
    private static final int SMALL_WEIGHT = 3;
    private static final int LENGTH_MAX = 40;
    private static final int ELEMENTS_MAX = 5;
    /** From this depth on, lists and optionals are empty. */
    private static final int FULL_DEPTH = 4;
    /** A case of a sealed interface is left out if its smallest value would nest deeper. */
    private static final int DEPTH_MAX = 7;
    /** About 10,000 years, which is the range of a duration in Protocol Buffers. */
    private static final long SECONDS_MAX = 315_576_000_000L;

    private static final int NANOS_MAX = 999_999_999;

    private RecordArbitraries() {}

    /**
     * Values of a type that {@link RecordCodec} lists.
     *
     * @throws IllegalArgumentException for any other type
     */
    public static <T> Arbitrary<T> of(Class<T> type) {
        return of(RecordCodec.of(type).shape(), 0).map(Primitives.wrap(type)::cast);
    }

    /**
     * The commands and queries of a typed service, in all its versions, except those that are generated protobuf messages.
     *
     * @throws IllegalArgumentException if it has none
     */
    public static Arbitrary<Request<?>> requests(Mount mount) {
        List<Arbitrary<Object>> each = Services.declarations(mount).stream()
                .filter(declaration -> declaration.kind() == Kind.COMMAND || declaration.kind() == Kind.QUERY)
                .map(Declaration::type)
                .distinct()
                .filter(codec -> !(codec.shape() instanceof Generated))
                .map(codec -> of(codec.shape(), 0))
                .toList();
        checkArgument(!each.isEmpty(), "expected a typed service with a command or a query, got %s", mount.name());
        return Arbitraries.oneOf(each).map(request -> (Request<?>) request);
    }

    private static Arbitrary<Object> of(Shape shape, int depth) {
        if (shape instanceof Scalar scalar) {
            return scalar(scalar);
        } else if (shape instanceof Converted converted) {
            return scalarOf(converted).map(converted.fromScalar());
        } else if (shape instanceof Enumeration enumeration) {
            return Arbitraries.of(enumeration.constants()).asGeneric();
        } else if (shape instanceof ListOf list) {
            return depth >= FULL_DEPTH
                    ? Arbitraries.just(List.of())
                    : of(list.element(), depth + 1)
                            .list()
                            .ofMaxSize(ELEMENTS_MAX)
                            .map(List::copyOf);
        } else if (shape instanceof OptionalOf optional) {
            return depth >= FULL_DEPTH
                    ? Arbitraries.just(Optional.empty())
                    : of(optional.element(), depth + 1).optional(0.5).asGeneric();
        } else if (shape instanceof Union union) {
            return Arbitraries.oneOf(union.cases().stream()
                    .filter(each -> fits(each.shape(), depth))
                    .map(each -> of(each.shape(), depth))
                    .toList());
        } else if (shape instanceof Generated generated) {
            return message(generated.prototype(), depth);
        }
        return struct((Struct) shape, depth);
    }

    /** Whether a shape has a value that nests no deeper than the limit. */
    private static boolean fits(Shape shape, int depth) {
        if (shape instanceof Union union) {
            return union.cases().stream().anyMatch(each -> fits(each.shape(), depth));
        }
        return !(shape instanceof Struct struct)
                || (depth < DEPTH_MAX && struct.fields().stream().allMatch(field -> fits(field.shape(), depth + 1)));
    }

    private static Arbitrary<Object> struct(Struct struct, int depth) {
        List<Arbitrary<Object>> fields = struct.name().startsWith("google.protobuf.")
                ? List.of(
                        mostly(
                                Arbitraries.longs().between(0, SMALL_MAX),
                                Arbitraries.longs().between(-SECONDS_MAX, SECONDS_MAX)),
                        mostly(Arbitraries.just(0), Arbitraries.integers().between(0, NANOS_MAX)))
                : struct.fields().stream()
                        .map(field -> of(field.shape(), depth + 1))
                        .toList();
        return fields.isEmpty()
                ? Arbitraries.just(struct.constructor().apply(new Object[0]))
                : Combinators.combine(fields)
                        .as(values -> struct.constructor().apply(values.toArray()))
                        .ignoreException(RuntimeException.class);
    }

    private static Arbitrary<Object> mostly(Arbitrary<?> small, Arbitrary<?> any) {
        return Arbitraries.frequencyOf(
                List.of(Tuple.of(SMALL_WEIGHT, small.asGeneric()), Tuple.of(1, any.asGeneric())));
    }

    private static Arbitrary<Object> scalar(Scalar scalar) {
        Arbitrary<Integer> small = Arbitraries.integers().between(0, SMALL_MAX);
        Arbitrary<String> letter = Arbitraries.of("a", "b", "c");
        return switch (scalar) {
            case BOOL -> Arbitraries.of(false, true).asGeneric();
            case INT32 -> mostly(small, Arbitraries.integers());
            case INT64 -> mostly(small.map(Integer::longValue), Arbitraries.longs());
            case FLOAT ->
                mostly(small.map(Integer::floatValue), Arbitraries.floats().withSpecialValue(Float.NaN));
            case DOUBLE ->
                mostly(small.map(Integer::doubleValue), Arbitraries.doubles().withSpecialValue(Double.NaN));
            case STRING ->
                mostly(
                        letter,
                        Arbitraries.strings()
                                .withCharRange(Character.MIN_VALUE, (char) (Character.MIN_SURROGATE - 1))
                                .ofMaxLength(LENGTH_MAX));
            case BYTES ->
                mostly(
                        letter.map(ByteString::copyFromUtf8),
                        Arbitraries.bytes()
                                .array(byte[].class)
                                .ofMaxSize(LENGTH_MAX)
                                .map(ByteString::copyFrom));
        };
    }

    private static Arbitrary<Object> scalarOf(Converted converted) {
        Arbitrary<Integer> few = Arbitraries.integers().between(1, SMALL_MAX);
        Arbitrary<?> scalar = switch (converted.type().getSimpleName()) {
            case "ClientId" ->
                Arbitraries.of("alice", "bob", "carol")
                        .map(name -> ServiceHarness.identity(name).id().key());
            case "Digest" -> few.map(seed -> Digest.hasher().add(seed).digest().bytes());
            case "UUID" -> few.map(seed -> new UUID(0, seed).toString());
            case "LocalDate" ->
                mostly(few.map(day -> "1970-01-0" + day), Arbitraries.of("0001-01-01", "2024-02-29", "9999-12-31"));
            case "BigDecimal" ->
                mostly(few.map(String::valueOf), Arbitraries.bigDecimals().map(BigDecimal::toString));
            case "BigInteger" ->
                mostly(few.map(String::valueOf), Arbitraries.bigIntegers().map(BigInteger::toString));
            default -> scalar(converted.scalar());
        };
        return scalar.asGeneric();
    }

    private static Arbitrary<Object> message(Message prototype, int depth) {
        Arbitrary<Message> all = Arbitraries.just(prototype);
        for (FieldDescriptor field : prototype.getDescriptorForType().getFields()) {
            if (field.isRequired() || depth < FULL_DEPTH || field.getJavaType() != FieldDescriptor.JavaType.MESSAGE) {
                Arbitrary<List<Object>> values = field(prototype, field, depth)
                        .list()
                        .ofMinSize(field.isRequired() ? 1 : 0)
                        .ofMaxSize(field.isRepeated() ? ELEMENTS_MAX : 1);
                all = Combinators.combine(all, values).as((message, drawn) -> with(message, field, drawn));
            }
        }
        return all.asGeneric();
    }

    private static Message with(Message message, FieldDescriptor field, List<Object> values) {
        return values.isEmpty()
                ? message
                : message.toBuilder()
                        .setField(field, field.isRepeated() ? values : values.get(0))
                        .buildPartial();
    }

    private static Arbitrary<Object> field(Message prototype, FieldDescriptor field, int depth) {
        return switch (field.getJavaType()) {
            case BOOLEAN -> scalar(Scalar.BOOL);
            case INT -> scalar(Scalar.INT32);
            case LONG -> scalar(Scalar.INT64);
            case FLOAT -> scalar(Scalar.FLOAT);
            case DOUBLE -> scalar(Scalar.DOUBLE);
            case STRING -> scalar(Scalar.STRING);
            case BYTE_STRING -> scalar(Scalar.BYTES);
            case ENUM -> Arbitraries.of(field.getEnumType().getValues()).asGeneric();
            case MESSAGE ->
                message(prototype.toBuilder().newBuilderForField(field).buildPartial(), depth + 1);
        };
    }
}
