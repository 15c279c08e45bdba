package org.kingcobra.codec;

import com.google.common.collect.ImmutableList;
import com.google.common.reflect.TypeToken;
import com.google.protobuf.ByteString;
import com.google.protobuf.Descriptors.FieldDescriptor;
import com.google.protobuf.Internal;
import com.google.protobuf.Message;
import java.lang.reflect.Constructor;
import java.lang.reflect.RecordComponent;
import java.lang.reflect.Type;
import java.math.BigDecimal;
import java.math.BigInteger;
import java.time.Duration;
import java.time.Instant;
import java.time.LocalDate;
import java.time.LocalDateTime;
import java.time.LocalTime;
import java.time.MonthDay;
import java.time.OffsetDateTime;
import java.time.OffsetTime;
import java.time.Period;
import java.time.Year;
import java.time.YearMonth;
import java.time.ZoneOffset;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Collection;
import java.util.Currency;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Random;
import java.util.Set;
import java.util.UUID;
import java.util.function.Supplier;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.kingcobra.bft.model.ClientId;
import org.kingcobra.bft.model.ClientKey;
import org.kingcobra.bft.model.Digest;

/** Draws values of a Java type by reflection, without the codec's help. Zeros, extremes and repeated values are common. */
public final class ValueDrawer {
    private static final int DEPTH_MAX = 5;
    private static final ImmutableList<Long> EDGES =
            ImmutableList.of(0L, 0L, 1L, -1L, 127L, 128L, 253L, 254L, 255L, Long.MIN_VALUE, Long.MAX_VALUE, 1L << 31);
    private static final ImmutableList<Double> REALS = ImmutableList.of(
            0d, -0d, 1.5, -1.5, Double.NaN, Double.longBitsToDouble(-1), Double.NEGATIVE_INFINITY, Double.MIN_VALUE);
    private static final ImmutableList<String> TEXTS =
            ImmutableList.of("a", "b", "\0", "\"", "ý", "þ", "ÿ", "Ā", "\uffff", "\ud83d\udc0d", "x".repeat(130));

    private final Random random;
    private final Map<Class<?>, Supplier<Object>> scalars = new LinkedHashMap<>();

    public ValueDrawer(Random random) {
        this.random = random;
        scalars.put(Boolean.class, random::nextBoolean);
        scalars.put(Byte.class, () -> (byte) number());
        scalars.put(Short.class, () -> (short) number());
        scalars.put(Character.class, () -> (char) number());
        scalars.put(Integer.class, () -> (int) number());
        scalars.put(Long.class, this::number);
        scalars.put(Float.class, () -> (float) real());
        scalars.put(Double.class, this::real);
        scalars.put(String.class, this::text);
        scalars.put(ByteString.class, () -> bytes(random.nextInt(3)));
        scalars.put(Duration.class, () -> Duration.ofSeconds(number(), nanos()));
        scalars.put(Instant.class, () -> Instant.ofEpochSecond(number() % Instant.MAX.getEpochSecond(), nanos()));
        scalars.put(LocalDate.class, () -> LocalDate.ofEpochDay(number() % LocalDate.MAX.toEpochDay()));
        scalars.put(LocalTime.class, () -> moment().toLocalTime());
        scalars.put(LocalDateTime.class, () -> moment().toLocalDateTime());
        scalars.put(OffsetTime.class, () -> moment().toOffsetTime());
        scalars.put(OffsetDateTime.class, this::moment);
        scalars.put(Year.class, () -> Year.from(moment()));
        scalars.put(YearMonth.class, () -> YearMonth.from(moment()));
        scalars.put(MonthDay.class, () -> MonthDay.from(moment()));
        scalars.put(ZoneOffset.class, () -> moment().getOffset());
        scalars.put(Period.class, () -> Period.of((int) number(), (int) number(), (int) number()));
        scalars.put(Currency.class, () -> Currency.getInstance(pick(List.of("CHF", "EUR", "XXX"))));
        scalars.put(UUID.class, () -> new UUID(number(), number()));
        scalars.put(BigDecimal.class, () -> BigDecimal.valueOf(number(), (byte) number()));
        scalars.put(BigInteger.class, () -> BigInteger.valueOf(number()).pow(1 + random.nextInt(3)));
        scalars.put(ClientId.class, () -> new ClientId(bytes(ClientId.BYTES)));
        scalars.put(ClientKey.class, () -> new ClientKey(bytes(ClientId.BYTES)));
        scalars.put(Digest.class, () -> new Digest(bytes(Digest.BYTES)));
    }

    public Object draw(Type type) {
        return draw(TypeToken.of(type), 0);
    }

    private Object draw(TypeToken<?> type, int depth) {
        Class<?> raw = type.wrap().getRawType();
        Supplier<Object> scalar = scalars.get(raw);
        if (scalar != null) {
            return scalar.get();
        } else if (raw == List.class || raw == Optional.class) {
            TypeToken<?> element = type.resolveType(raw.getTypeParameters()[0]);
            Stream<Object> values =
                    Stream.generate(() -> draw(element, depth + 1)).limit(depth < DEPTH_MAX ? random.nextInt(3) : 0);
            return raw == List.class ? values.toList() : values.findFirst();
        } else if (raw == Set.class || raw == Map.class) {
            Map<Object, Object> map = new LinkedHashMap<>();
            for (int left = depth < DEPTH_MAX ? random.nextInt(3) : 0; left > 0; left--) {
                map.put(
                        draw(type.resolveType(raw.getTypeParameters()[0]), depth + 1),
                        raw == Set.class ? "" : draw(type.resolveType(raw.getTypeParameters()[1]), depth + 1));
            }
            // JSON has one null, so it could not tell such a key from another.
            map.keySet().removeIf(key -> key.toString().contains("Optional[Optional.empty]"));
            return raw == Set.class ? map.keySet() : map;
        } else if (raw.isEnum()) {
            return pick(List.of(raw.getEnumConstants()));
        } else if (raw.isInterface()) {
            return draw(TypeToken.of(pick(List.of(raw.getPermittedSubclasses()))), depth + 1);
        } else if (raw.isRecord()) {
            return make(
                    raw,
                    Arrays.stream(raw.getRecordComponents())
                            .map(field -> draw(type.resolveType(field.getGenericType()), depth + 1))
                            .toArray());
        }
        return message(
                Internal.getDefaultInstance(raw.asSubclass(Message.class)).newBuilderForType());
    }

    private Message message(Message.Builder builder) {
        for (FieldDescriptor field : builder.getDescriptorForType().getFields()) {
            if (field.isRepeated()) {
                IntStream.range(0, random.nextInt(3))
                        .forEach(i -> builder.addRepeatedField(field, field(builder, field)));
            } else if (field.isRequired() || random.nextBoolean()) {
                builder.setField(field, field(builder, field));
            }
        }
        return builder.build();
    }

    private Object field(Message.Builder builder, FieldDescriptor field) {
        return switch (field.getJavaType()) {
            case MESSAGE -> message(builder.newBuilderForField(field));
            case ENUM -> pick(field.getEnumType().getValues());
            case BYTE_STRING -> draw(ByteString.class);
            case FLOAT -> (Object) (float) number();
            case DOUBLE -> (Object) (double) number();
            default ->
                draw(
                        field.isRepeated() && field.getJavaType() == FieldDescriptor.JavaType.INT
                                ? Integer.class
                                : field.isRepeated()
                                        ? String.class
                                        : field.getDefaultValue().getClass());
        };
    }

    public static Object make(Class<?> record, Object... fields) {
        try {
            Constructor<?> constructor = record.getDeclaredConstructors()[0];
            constructor.setAccessible(true);
            return constructor.newInstance(fields);
        } catch (ReflectiveOperationException e) {
            throw new LinkageError("expected a record", e);
        }
    }

    public static List<Object> fieldsOf(Object record) {
        List<Object> values = new ArrayList<>();
        for (RecordComponent component : record.getClass().getRecordComponents()) {
            try {
                component.getAccessor().setAccessible(true);
                values.add(component.getAccessor().invoke(record));
            } catch (ReflectiveOperationException e) {
                throw new LinkageError("expected a record", e);
            }
        }
        return values;
    }

    private <T> T pick(List<T> choices) {
        return choices.get(random.nextInt(choices.size()));
    }

    private long number() {
        return random.nextInt(3) > 0 ? pick(EDGES) : random.nextLong() >> random.nextInt(Long.SIZE);
    }

    private OffsetDateTime moment() {
        return Instant.ofEpochSecond(number() % OffsetDateTime.MAX.minusDays(2).toEpochSecond(), nanos())
                .atOffset(ZoneOffset.ofTotalSeconds((int) (number() % ZoneOffset.MAX.getTotalSeconds())));
    }

    private int nanos() {
        return pick(List.of(0, 1, 999_999_999));
    }

    private double real() {
        return random.nextBoolean() ? pick(REALS) : Double.longBitsToDouble(random.nextLong());
    }

    private String text() {
        return Stream.generate(() -> pick(TEXTS)).limit(random.nextInt(3)).collect(Collectors.joining());
    }

    private ByteString bytes(int size) {
        byte[] bytes = new byte[size];
        IntStream.range(0, size).forEach(i -> bytes[i] = (byte) number());
        return ByteString.copyFrom(bytes);
    }

    public static Optional<List<?>> elements(Object value) {
        if (value instanceof Optional<?> optional) {
            return Optional.of(optional.stream().toList());
        } else if (value instanceof Map<?, ?> map) {
            return elements(map.entrySet());
        }
        return value instanceof Collection<?> all ? Optional.of(List.copyOf(all)) : Optional.empty();
    }

    public static Class<?> classOf(Object value) {
        return value instanceof Enum<?> constant ? constant.getDeclaringClass() : value.getClass();
    }
}
