package org.kingcobra.sim.service;

import static com.google.common.base.Preconditions.checkArgument;

import com.google.common.base.Ascii;
import com.google.protobuf.ByteString;
import com.google.protobuf.Descriptors.FieldDescriptor;
import com.google.protobuf.Message;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.UUID;
import java.util.stream.Stream;
import org.kingcobra.bft.model.ClientId;
import org.kingcobra.bft.model.Digest;
import org.kingcobra.bft.schema.RecordCodec;
import org.kingcobra.bft.schema.Shape;
import org.kingcobra.bft.schema.Shape.Converted;
import org.kingcobra.bft.schema.Shape.Enumeration;
import org.kingcobra.bft.schema.Shape.Field;
import org.kingcobra.bft.schema.Shape.Generated;
import org.kingcobra.bft.schema.Shape.ListOf;
import org.kingcobra.bft.schema.Shape.OptionalOf;
import org.kingcobra.bft.schema.Shape.Scalar;
import org.kingcobra.bft.schema.Shape.Struct;
import org.kingcobra.bft.schema.Shape.Union;
import org.kingcobra.sim.random.RandomStream;

/** Draws one value of a shape from small domains, and from the parts of earlier answers. */
final class SmallValues {
    private static final List<Integer> NUMBERS = List.of(1, 1, 1, 2, 2, 2, 3, 3, 4, 5, 10, 100, 0, -1);
    private static final List<String> TEXTS = List.of("a", "a", "a", "b", "b", "c");
    private static final List<Long> MICROS = List.of(0L, 1_000L, 100_000L, 500_000L, 2_000_000L, 60_000_000L);
    private static final long MICROS_PER_SECOND = 1_000_000;
    private static final int NANOS_PER_MICRO = 1_000;
    private static final int ELEMENTS_MAX = 3;
    /** From this depth on, lists and optionals are empty. */
    private static final int FULL_DEPTH = 4;

    private static final int DEPTH_MAX = 12;
    private static final int TRIES_PER_RECORD = 100;
    private static final int REFUSALS_MAX = 2_000;

    private record Part(String subject, Object value) {}

    private final RandomStream random;
    private final List<ClientId> clients;
    private final long nowMicros;
    private final Map<Class<?>, List<?>> listed;
    private final List<String> furtherTexts;
    private final List<Part> seen = new ArrayList<>();
    private int refusals;

    SmallValues(
            RandomStream random,
            List<ClientId> clients,
            long nowMicros,
            List<Object> answers,
            Map<Class<?>, List<?>> listed,
            List<String> furtherTexts) {
        this.furtherTexts = furtherTexts;
        this.listed = listed;
        this.random = random;
        this.clients = clients;
        this.nowMicros = nowMicros;
        answers.forEach(answer -> see("", answer));
    }

    private void see(String name, Object value) {
        if (value instanceof List<?> list) {
            list.forEach(element -> see(name, element));
        } else if (value instanceof Optional<?> optional) {
            optional.ifPresent(element -> see(name, element));
        } else {
            seen.add(new Part(name, value));
            if (value instanceof Record
                    && value.getClass().getTypeParameters().length == 0
                    && RecordCodec.ofValue(value).shape() instanceof Struct struct
                    && !struct.isBox()) {
                String owner = struct.type().getSimpleName();
                struct.fields()
                        .forEach(field ->
                                see(subject(owner, field), field.accessor().apply(value)));
            }
        }
    }

    /** The subject of a field. It is {@code hold} for {@code Hold.id}, and for any field named {@code hold} or {@code holdId}. */
    private static String subject(String owner, Field field) {
        return Ascii.toLowerCase(
                field.name().equals("id") ? owner : field.name().replaceFirst("Id$", ""));
    }

    Object draw(Shape shape) {
        return fresh(shape, 0);
    }

    private Object draw(Shape shape, int depth) {
        return draw("", shape, depth);
    }

    /** It most often takes a part of an answer that is about the same subject, and sometimes any part of the right type. */
    private Object draw(String subject, Shape shape, int depth) {
        List<Part> fitting =
                seen.stream().filter(part -> fits(shape, part.value())).toList();
        List<Part> alike = fitting.stream()
                .filter(part -> !subject.isEmpty() && part.subject().equals(subject))
                .toList();
        if (!alike.isEmpty() && random.below(3) > 0) {
            return random.pick(alike).value();
        }
        return !fitting.isEmpty() && random.below(3) == 0 ? random.pick(fitting).value() : fresh(shape, depth);
    }

    /** Whether a part of an answer can stand for a shape. Names and ids have these types. */
    private static boolean fits(Shape shape, Object value) {
        if (shape instanceof Struct struct) {
            return value instanceof Record && struct.type() == value.getClass();
        } else if (shape instanceof Converted converted) {
            return converted.type() == value.getClass();
        }
        return (shape == Scalar.INT64 && value instanceof Long)
                || (shape == Scalar.STRING && value instanceof String)
                || (shape == Scalar.BYTES && value instanceof ByteString);
    }

    private Object fresh(Shape shape, int depth) {
        checkArgument(depth <= DEPTH_MAX, "expected a value that nests at most %s deep", DEPTH_MAX);
        List<?> own = listed.get(classOf(shape));
        if (own != null) {
            return random.pick(own);
        } else if (shape instanceof Scalar scalar) {
            return scalar(scalar);
        } else if (shape instanceof Converted converted) {
            return converted.fromScalar().apply(scalarOf(converted));
        } else if (shape instanceof Enumeration enumeration) {
            return random.pick(enumeration.constants());
        } else if (shape instanceof ListOf list) {
            return Stream.generate(() -> draw(list.element(), depth + 1))
                    .limit(count(ELEMENTS_MAX, depth))
                    .toList();
        } else if (shape instanceof OptionalOf optional) {
            return count(1, depth) == 0 ? Optional.empty() : Optional.of(draw(optional.element(), depth + 1));
        } else if (shape instanceof Union union) {
            return fresh(random.pick(union.cases()).shape(), depth);
        } else if (shape instanceof Generated generated) {
            return message(generated.prototype().newBuilderForType(), depth);
        }
        return struct((Struct) shape, depth);
    }

    /** The class under which a test lists values. A list, an optional or a box has none, and draws its contents instead. */
    private static Class<?> classOf(Shape shape) {
        if (shape instanceof Scalar scalar) {
            return switch (scalar) {
                case BOOL -> Boolean.class;
                case INT32 -> Integer.class;
                case INT64 -> Long.class;
                case FLOAT -> Float.class;
                case DOUBLE -> Double.class;
                case STRING -> String.class;
                case BYTES -> ByteString.class;
            };
        } else if (shape instanceof Converted converted) {
            return converted.type();
        } else if (shape instanceof Enumeration enumeration) {
            return enumeration.type();
        } else if (shape instanceof Union union) {
            return union.type();
        } else if (shape instanceof Generated generated) {
            return generated.prototype().getClass();
        }
        return shape instanceof Struct struct && !struct.isBox() ? struct.type() : Void.class;
    }

    private int count(int max, int depth) {
        return depth >= FULL_DEPTH ? 0 : random.below(max + 1);
    }

    private Object scalar(Scalar scalar) {
        int number = random.pick(NUMBERS);
        return switch (scalar) {
            case BOOL -> random.below(2) == 0;
            case INT32 -> number;
            case INT64 -> (long) number;
            case FLOAT -> number / 2f;
            case DOUBLE -> number / 2d;
            case STRING -> random.pick(furtherTexts.isEmpty() || random.below(2) == 0 ? TEXTS : furtherTexts);
            case BYTES -> ByteString.copyFromUtf8(random.pick(TEXTS));
        };
    }

    private Object scalarOf(Converted converted) {
        int few = 1 + random.below(ELEMENTS_MAX);
        return switch (converted.type().getSimpleName()) {
            case "ClientId" -> random.pick(clients).key();
            case "Digest" -> Digest.hasher().add(few).digest().bytes();
            case "UUID" -> new UUID(0, few).toString();
            case "LocalDate" -> "1970-01-0" + few;
            case "Character" -> (int) random.pick(TEXTS).charAt(0);
            case "BigDecimal", "BigInteger" -> random.pick(NUMBERS).toString();
            default -> scalar(converted.scalar());
        };
    }

    @SuppressWarnings("IllegalCatch") // A constructor that others wrote may refuse with any exception.
    private Object struct(Struct struct, int depth) {
        if (struct.name().startsWith("google.protobuf.")) {
            long micros = random.pick(MICROS) + (struct.name().endsWith("Timestamp") ? nowMicros : 0);
            Object[] fields = {micros / MICROS_PER_SECOND, (int) (micros % MICROS_PER_SECOND) * NANOS_PER_MICRO};
            return struct.constructor().apply(fields);
        }
        for (int tries = 1; ; tries++) {
            try {
                return struct.constructor()
                        .apply(struct.fields().stream()
                                .map(field ->
                                        draw(subject(struct.type().getSimpleName(), field), field.shape(), depth + 1))
                                .toArray());
            } catch (RuntimeException refused) {
                if (++refusals > REFUSALS_MAX || tries == TRIES_PER_RECORD) {
                    throw new IllegalArgumentException(
                            "found no small values that " + struct.name() + " accepts: list some with sim.values(...)",
                            refused);
                }
            }
        }
    }

    private Message message(Message.Builder builder, int depth) {
        for (FieldDescriptor field : builder.getDescriptorForType().getFields()) {
            if (field.isRepeated()) {
                for (int left = count(ELEMENTS_MAX, depth); left > 0; left--) {
                    builder.addRepeatedField(field, field(builder, field, depth));
                }
            } else if (field.isRequired() || !field.hasPresence() || count(1, depth) > 0) {
                builder.setField(field, field(builder, field, depth));
            }
        }
        return builder.build();
    }

    private Object field(Message.Builder builder, FieldDescriptor field, int depth) {
        return switch (field.getJavaType()) {
            case BOOLEAN -> scalar(Scalar.BOOL);
            case INT -> scalar(Scalar.INT32);
            case LONG -> draw(Scalar.INT64, depth);
            case FLOAT -> scalar(Scalar.FLOAT);
            case DOUBLE -> scalar(Scalar.DOUBLE);
            case STRING -> draw(Scalar.STRING, depth);
            case BYTE_STRING -> draw(Scalar.BYTES, depth);
            case ENUM -> random.pick(field.getEnumType().getValues());
            case MESSAGE -> message(builder.newBuilderForField(field), depth + 1);
        };
    }
}
