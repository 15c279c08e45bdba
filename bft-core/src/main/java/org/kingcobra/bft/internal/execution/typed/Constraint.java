package org.kingcobra.bft.internal.execution.typed;

import static com.google.common.base.Preconditions.checkArgument;

import com.google.common.base.CharMatcher;
import com.google.protobuf.ByteString;
import java.lang.annotation.Annotation;
import java.math.BigDecimal;
import java.math.BigInteger;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.function.Predicate;
import java.util.stream.Stream;
import org.kingcobra.bft.schema.Since;

/**
 * One annotation of Bean Validation, as replicas enforce it. No validation provider takes part, because its version, locale and
 * clock could differ between replicas. Each test takes at most linear time in the length of its value.
 *
 * @param name such as {@code Size}
 * @param text such as {@code @Size(min=1, max=64)}. Refusals sign it, so its form never changes
 * @param since the first version of the service that has the constraint
 * @param limits the numbers, or the sizes, at which the result of the test changes
 */
record Constraint(String name, String text, int since, Predicate<Object> test, List<BigDecimal> limits) {
    private static final CharMatcher BLANK = CharMatcher.inRange('\0', ' ').or(CharMatcher.whitespace());

    private record Rule(String arguments, Predicate<Object> test, List<BigDecimal> limits) {
        Rule(String arguments, Predicate<Object> test) {
            this(arguments, test, List.of());
        }
    }

    /** Throws an {@link IllegalArgumentException}, with the reason and the remedy, unless replicas can enforce it on this type. */
    static Constraint of(Annotation annotation, Class<?> type) {
        String name = annotation.annotationType().getSimpleName();
        boolean isStandard =
                annotation.annotationType().getPackageName().matches("(jakarta|javax)\\.validation\\.constraints");
        Rule rule = rule(isStandard ? name : "", annotation, type);
        String text = "@" + name + (rule.arguments.isEmpty() ? "" : "(" + rule.arguments + ")");
        return new Constraint(name, text, firstVersion(annotation), rule.test, rule.limits);
    }

    /** Bean Validation treats the content of an empty {@code Optional} as null, which only these constraints refuse. */
    boolean requiresValue() {
        return name.equals("NotNull") || name.equals("NotEmpty") || name.equals("NotBlank");
    }

    private static Rule rule(String name, Annotation annotation, Class<?> type) {
        return switch (name) {
            case "NotNull" -> new Rule("", value -> true);
            case "AssertTrue", "AssertFalse" -> {
                checkType(type, Boolean.class);
                yield new Rule("", Predicate.isEqual(name.equals("AssertTrue")));
            }
            case "NotBlank" -> {
                checkType(type, String.class);
                yield new Rule("", value -> !BLANK.matchesAllOf((String) value));
            }
            case "NotEmpty" -> size("", type, 1, Integer.MAX_VALUE);
            case "Size" -> {
                int min = (int) attribute(annotation, "min");
                int max = (int) attribute(annotation, "max");
                yield size("min=" + min + (max == Integer.MAX_VALUE ? "" : ", max=" + max), type, min, max);
            }
            case "Positive", "PositiveOrZero", "Negative", "NegativeOrZero" ->
                bound("", type, BigDecimal.ZERO, name.startsWith("Positive"), name.endsWith("OrZero"));
            case "Min", "Max", "DecimalMin", "DecimalMax" -> {
                String limit = attribute(annotation, "value").toString();
                boolean isInclusive = !name.startsWith("Decimal") || (boolean) attribute(annotation, "inclusive");
                yield bound(
                        limit + (isInclusive ? "" : ", inclusive=false"),
                        type,
                        new BigDecimal(limit),
                        name.endsWith("Min"),
                        isInclusive);
            }
            case "Digits" ->
                digits(type, (int) attribute(annotation, "integer"), (int) attribute(annotation, "fraction"));
            case "Past", "PastOrPresent", "Future", "FutureOrPresent" ->
                throw new IllegalArgumentException("it reads the host's clock. Compare with call.now() in the handler");
            case "Pattern", "Email" ->
                throw new IllegalArgumentException(
                        "a regular expression has no bounded cost. Check the length and then the form in the record's constructor");
            case "Null" -> throw new IllegalArgumentException("no field is ever null. Remove the field");
            default ->
                throw new IllegalArgumentException(
                        "it is not a standard constraint. Move the check into the record's constructor");
        };
    }

    private static void checkType(Class<?> type, Class<?>... allowed) {
        checkArgument(
                Stream.of(allowed).anyMatch(each -> each.isAssignableFrom(type)),
                "it applies to %s, but not to %s. For the content of a container, annotate the type argument",
                Stream.of(allowed).map(Class::getSimpleName).toList(),
                type.getSimpleName());
    }

    private static Rule size(String arguments, Class<?> type, int min, int max) {
        checkType(type, String.class, ByteString.class, Collection.class, Map.class);
        checkArgument(0 <= min && min <= max, "expected 0 <= min <= max, got %s and %s", min, max);
        return new Rule(
                arguments,
                value -> sizeOf(value) >= min && sizeOf(value) <= max,
                List.of(BigDecimal.valueOf(min), BigDecimal.valueOf(max)));
    }

    private static int sizeOf(Object value) {
        return switch (value) {
            case String text -> text.length();
            case ByteString bytes -> bytes.size();
            case Map<?, ?> map -> map.size();
            default -> ((Collection<?>) value).size();
        };
    }

    /** NaN is within no bound, and the two zeros are equal. */
    private static Rule bound(String arguments, Class<?> type, BigDecimal limit, boolean isLower, boolean isInclusive) {
        checkType(type, Number.class);
        double rounded =
                type == Float.class ? Float.parseFloat(limit.toString()) : Double.parseDouble(limit.toString());
        Predicate<Object> test = value -> {
            double excess = value instanceof Double || value instanceof Float
                    ? ((Number) value).doubleValue() - rounded
                    : exact(value).compareTo(limit);
            return (isLower ? excess > 0 : excess < 0) || (isInclusive && excess == 0);
        };
        return new Rule(arguments, test, List.of(limit));
    }

    private static Rule digits(Class<?> type, int integer, int fraction) {
        checkType(type, BigDecimal.class, BigInteger.class, Long.class, Integer.class, Short.class, Byte.class);
        Predicate<Object> test = value -> {
            BigDecimal number = exact(value);
            return number.precision() - number.scale() <= integer && number.scale() <= fraction;
        };
        BigDecimal tooLarge = BigDecimal.ONE.scaleByPowerOfTen(integer);
        return new Rule(
                "integer=" + integer + ", fraction=" + fraction,
                test,
                List.of(tooLarge, BigDecimal.ONE.scaleByPowerOfTen(-fraction)));
    }

    private static BigDecimal exact(Object number) {
        return switch (number) {
            case BigDecimal decimal -> decimal;
            case BigInteger whole -> new BigDecimal(whole);
            default -> BigDecimal.valueOf(((Number) number).longValue());
        };
    }

    private static int firstVersion(Annotation annotation) {
        return Stream.of((Class<?>[]) attribute(annotation, "groups"))
                .mapToInt(group -> {
                    Since since = group.getAnnotation(Since.class);
                    checkArgument(
                            since == null ? group.getName().endsWith(".validation.groups.Default") : since.value() >= 1,
                            "nothing selects the group %s. Remove it, or mark it with the @Since of the version that adds the constraint",
                            group.getSimpleName());
                    return since == null ? 1 : since.value();
                })
                .min()
                .orElse(1);
    }

    /** The library does not depend on the annotations' classes. */
    static Object attribute(Annotation annotation, String name) {
        try {
            return annotation.annotationType().getMethod(name).invoke(annotation);
        } catch (ReflectiveOperationException e) {
            throw new IllegalArgumentException(
                    "cannot read '" + name + "' of @"
                            + annotation.annotationType().getName()
                            + ". Put the classes that it names on the class path",
                    e);
        }
    }
}
