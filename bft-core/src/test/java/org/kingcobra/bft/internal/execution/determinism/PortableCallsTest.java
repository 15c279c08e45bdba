package org.kingcobra.bft.internal.execution.determinism;

import static java.nio.charset.StandardCharsets.UTF_8;
import static java.util.Objects.requireNonNull;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import com.google.common.base.Splitter;
import com.google.common.collect.Iterators;
import com.google.common.collect.Lists;
import com.google.common.collect.Maps;
import com.google.common.hash.Hasher;
import com.google.common.hash.Hashing;
import com.google.common.primitives.Primitives;
import java.io.IOException;
import java.lang.reflect.Constructor;
import java.lang.reflect.Executable;
import java.lang.reflect.InvocationTargetException;
import java.lang.reflect.Method;
import java.lang.reflect.Modifier;
import java.math.BigDecimal;
import java.math.BigInteger;
import java.math.MathContext;
import java.math.RoundingMode;
import java.nio.ByteBuffer;
import java.time.DayOfWeek;
import java.time.Duration;
import java.time.Instant;
import java.time.LocalDate;
import java.time.LocalDateTime;
import java.time.LocalTime;
import java.time.Month;
import java.time.MonthDay;
import java.time.OffsetDateTime;
import java.time.OffsetTime;
import java.time.Period;
import java.time.Year;
import java.time.YearMonth;
import java.time.ZoneOffset;
import java.time.ZonedDateTime;
import java.time.format.DateTimeFormatter;
import java.time.temporal.ChronoField;
import java.time.temporal.ChronoUnit;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Base64;
import java.util.BitSet;
import java.util.Collection;
import java.util.Collections;
import java.util.HexFormat;
import java.util.LinkedHashMap;
import java.util.LinkedList;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.PriorityQueue;
import java.util.Random;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.UUID;
import java.util.function.Supplier;
import java.util.regex.Pattern;
import java.util.stream.BaseStream;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.kingcobra.testing.ChildJvm;
import org.kingcobra.testing.Programs;
import org.objectweb.asm.Type;

/** Calls the public methods of the JDK's value classes and collections with awkward operands, on two Java releases. */
@Tag("full")
class PortableCallsTest {
    private static final int CALLS_PER_METHOD = 400;

    /** These are not listed. They show that the samples can reveal a difference. */
    private static final Set<String> KNOWN_TO_DIFFER = Set.of(
            "java/lang/Character.isUpperCase(I)Z",
            "java/lang/String.toLowerCase(Ljava/util/Locale;)Ljava/lang/String;",
            "java/lang/Double.toString(D)Ljava/lang/String;",
            "java/time/Instant.until(Ljava/time/temporal/Temporal;Ljava/time/temporal/TemporalUnit;)J");

    /** The classes whose instances are no samples. */
    private static final List<Class<?>> UTILITIES =
            List.of(Math.class, StrictMath.class, Arrays.class, Collections.class, Byte.class, Short.class);

    @Test
    void allListedMethodsAgreeAndTheKnownDifferencesAreSeen() throws IOException {
        Map<String, String> other = results(ChildJvm.quick().on(ChildJvm.otherRelease()));
        Map<String, String> own = results(ChildJvm.quick());

        assertTrue(own.size() > 2_000, own.size() + " methods");
        assertEquals(
                KNOWN_TO_DIFFER, Maps.difference(own, other).entriesDiffering().keySet());
    }

    private static Map<String, String> results(ChildJvm jvm) throws IOException {
        return Splitter.on('\n')
                .omitEmptyStrings()
                .withKeyValueSeparator(' ')
                .split(Programs.run(0, jvm.command(PortableCallsTest.class)));
    }

    /** Prints the signature of each method, and a hash of its results. */
    public static void main(String[] arguments) {
        List<Supplier<Object>> samples = samples();
        Stream.concat(
                        UTILITIES.stream(),
                        samples.stream().map(sample -> sample.get().getClass()))
                .filter(type -> Modifier.isPublic(type.getModifiers()))
                .distinct()
                .forEach(type -> Stream.<Executable[]>of(type.getMethods(), type.getConstructors())
                        .flatMap(Arrays::stream)
                        .filter(code -> code.getDeclaringClass() != Object.class)
                        .forEach(code -> print(type, code, samples)));
    }

    private static void print(Class<?> owner, Executable code, List<Supplier<Object>> samples) {
        String signature = Type.getInternalName(owner) + "."
                + (code instanceof Method method
                        ? method.getName() + Type.getMethodDescriptor(method)
                        : "<init>" + Type.getConstructorDescriptor((Constructor<?>) code));
        if (!(PortableCalls.isListed(signature) && Hazard.of(signature).isEmpty())
                && !KNOWN_TO_DIFFER.contains(signature)) {
            return;
        }
        List<Class<?>> operands = new ArrayList<>(List.of(code.getParameterTypes()));
        boolean hasReceiver = code instanceof Method && !Modifier.isStatic(code.getModifiers());
        if (hasReceiver) {
            operands.add(0, owner);
        }
        Hasher results = Hashing.murmur3_128().newHasher();
        for (List<Supplier<Object>> tuple : tuples(owner, operands, samples)) {
            Object[] values = tuple.stream().map(Supplier::get).toArray();
            results.putUnencodedChars(invoke(code, hasReceiver, values) + text(values));
        }
        System.out.println(signature + " " + results.hash());
    }

    /** A method about one character gets every character. */
    private static List<List<Supplier<Object>>> tuples(
            Class<?> owner, List<Class<?>> operands, List<Supplier<Object>> samples) {
        if (owner == Character.class && !operands.isEmpty() && operands.stream().allMatch(Class::isPrimitive)) {
            boolean isChar = operands.get(0) == char.class;
            return Stream.iterate(0, point -> point < (isChar ? 1 << 16 : 1 << 17), point -> point + 1)
                    .map(point ->
                            List.<Supplier<Object>>of(() -> isChar ? (Object) (char) (int) point : point, () -> 36))
                    .map(pair -> pair.subList(0, Math.min(2, operands.size())))
                    .toList();
        }
        List<List<Supplier<Object>>> all = Lists.cartesianProduct(operands.stream()
                .limit(5)
                .map(type -> samples.stream()
                        .filter(sample -> Primitives.wrap(type).isInstance(sample.get()))
                        .filter(sample ->
                                (type != Object.class && type != Comparable.class) || sample.get() instanceof String)
                        .toList())
                .toList());
        return all.size() <= CALLS_PER_METHOD
                ? all
                : Stream.iterate(0L, step -> step + 1_000_003)
                        .limit(CALLS_PER_METHOD)
                        .map(step -> all.get((int) (step % all.size())))
                        .toList();
    }

    private static String invoke(Executable code, boolean hasReceiver, Object[] values) {
        try {
            return text(
                    code instanceof Method method
                            ? method.invoke(
                                    hasReceiver ? values[0] : null,
                                    Arrays.copyOfRange(values, hasReceiver ? 1 : 0, values.length))
                            : ((Constructor<?>) code).newInstance(values));
        } catch (InvocationTargetException e) {
            return "throws " + requireNonNull(e.getCause()).getClass().getName();
        } catch (ReflectiveOperationException | IllegalArgumentException e) {
            return "cannot be called";
        }
    }

    /** It depends neither on the digits of a floating-point number, nor on the identity of an object. */
    private static String text(@Nullable Object value) {
        if (value instanceof Double || value instanceof Float) {
            return Double.toHexString(((Number) value).doubleValue());
        } else if (value instanceof Object[] array) {
            return Arrays.stream(array).map(PortableCallsTest::text).toList().toString();
        } else if (value instanceof BaseStream<?, ?> stream) {
            return text(
                    Lists.newArrayList(Iterators.limit(stream.iterator(), 10)).toArray());
        }
        String text = Arrays.deepToString(new Object[] {value});
        return value instanceof Collection<?> || !text.contains("@") ? text : "an object";
    }

    private static Stream<List<?>> textsAndNumbers() {
        return Stream.of(
                List.of("", " a\u2003", "-12", "+1f", "1.9e22", "\u2c2f\u0130\u00df", "\u2c5f", "\u0661\u0662"),
                List.of("\ud800", "2030-02-28", "10:00", "PT-0.5S", "P1M", "+01", "a\nb", 'a', '\u2c2f'),
                List.of(-1, 0, 1, 2, 7, 16, 31, 2030, true, (byte) -1, (short) 9),
                List.of(-1L, 0L, 3L, 86_399L, 1L << 40, Long.MIN_VALUE),
                List.of(-0.0, 0.1, 0.5, -2.5, Double.MIN_VALUE, Double.NaN, 0.1f, 1.0e10f),
                List.of(Double.valueOf("2e23"), Double.valueOf("1.9e22")),
                List.of(new BigDecimal("-0.015"), new BigDecimal("1E+3"), new BigDecimal("123456789012345678901.5")),
                List.of(BigInteger.TEN, new BigInteger("-98765432109876543210")),
                List.of(MathContext.DECIMAL64, RoundingMode.HALF_EVEN, Pattern.compile("(?i)\\w+|\\s"), Locale.ROOT),
                List.of(UTF_8, new UUID(1, -2), HexFormat.of(), Base64.getDecoder(), Base64.getMimeEncoder()));
    }

    private static Stream<List<?>> times() {
        Instant instant = Instant.parse("2030-03-01T10:00:00.000900Z");
        OffsetDateTime offset = instant.atOffset(ZoneOffset.ofHoursMinutes(-3, -30));
        return Stream.of(
                List.of(instant.toString(), offset.toString()),
                List.of(instant, instant.plusNanos(100_000), Instant.MIN, offset, offset.getOffset(), ZoneOffset.UTC),
                List.of(LocalDate.from(offset), LocalDate.of(-4, 2, 29), Year.of(2028), YearMonth.of(2030, 2)),
                List.of(LocalTime.from(offset), LocalDateTime.from(offset)),
                List.of(OffsetTime.from(offset), ZonedDateTime.from(offset)),
                List.of(MonthDay.of(2, 29), Month.MAY, DayOfWeek.SUNDAY),
                List.of(Period.of(1, -14, 40), Duration.ofNanos(-1_500), Duration.ofDays(400)),
                List.of(ChronoUnit.MILLIS, ChronoUnit.MONTHS, ChronoField.ALIGNED_WEEK_OF_YEAR),
                List.of(DateTimeFormatter.ISO_LOCAL_DATE, DateTimeFormatter.ISO_INSTANT),
                List.of(DateTimeFormatter.ISO_OFFSET_DATE_TIME));
    }

    @SuppressWarnings({"JdkObsolete", "UnnecessaryStringBuilder"}) // Services may use these classes.
    private static List<Supplier<Object>> samples() {
        List<String> words = List.of("b", "a", "\u2c2f", "a");
        Stream<Object> immutable = Stream.concat(textsAndNumbers(), times()).flatMap(List::stream);
        Stream<Supplier<Object>> mutable = Stream.of(
                () -> new byte[] {'a', (byte) 0xf0, (byte) 0x9f, 'b', (byte) 0xed, (byte) 0xa0, (byte) 0x80},
                () -> new long[] {3, -1, 3},
                () -> new StringBuilder("a\ud83d\udc0d"),
                () -> new ArrayList<>(words),
                () -> new LinkedList<>(words),
                () -> new ArrayDeque<>(words),
                () -> new PriorityQueue<>(words),
                () -> new TreeSet<>(words),
                () -> new TreeMap<>(Maps.toMap(words, String::length)),
                () -> new LinkedHashMap<>(Maps.toMap(words, String::length)),
                () -> BitSet.valueOf(ByteBuffer.wrap(new byte[] {5, 0, -1})),
                () -> new Random(7));
        return Stream.concat(immutable.map(value -> () -> value), mutable).toList();
    }
}
