package org.kingcobra.bft.internal.execution.typed;

import com.google.common.primitives.Primitives;
import com.google.common.reflect.TypeToken;
import java.io.IOException;
import java.io.InputStream;
import java.lang.annotation.Annotation;
import java.lang.reflect.AnnotatedElement;
import java.lang.reflect.AnnotatedParameterizedType;
import java.lang.reflect.AnnotatedType;
import java.lang.reflect.AnnotatedWildcardType;
import java.lang.reflect.Constructor;
import java.lang.reflect.Field;
import java.lang.reflect.Method;
import java.lang.reflect.RecordComponent;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Collection;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.SortedMap;
import java.util.SortedSet;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/** Finds the annotations of Bean Validation in a class. Each becomes a {@link Constraint} or an {@link IllegalArgumentException}. */
final class ConstraintReader {
    private static final String PACKAGES =
            "(?:jakarta.validation|javax.validation|org.hibernate.validator)[./][\\w./$]+";
    private static final Pattern NAME = Pattern.compile(PACKAGES);
    private static final Pattern DESCRIPTOR = Pattern.compile("L(" + PACKAGES + ");");

    private static final ClassValue<List<Rules>> BY_CLASS = new ClassValue<>() {
        @Override
        protected List<Rules> computeValue(Class<?> type) {
            return read(type);
        }
    };

    /** The constraints on a value, and those on its type arguments by position. Only the reader changes them. */
    record Rules(SortedSet<Constraint> own, SortedMap<Integer, Rules> arguments) {
        static final Rules NONE = new Rules();

        /** Reflection promises no order, and a compiler copies an annotation to several places. */
        Rules() {
            this(
                    new TreeSet<>(Comparator.comparing(Constraint::text).thenComparingInt(Constraint::since)),
                    new TreeMap<>());
        }

        Rules argument(int position) {
            return arguments.getOrDefault(position, NONE);
        }

        Stream<Constraint> all() {
            return Stream.concat(own.stream(), arguments.values().stream().flatMap(Rules::all));
        }
    }

    private ConstraintReader() {}

    /** The rules of a record's components, in their order. Any other class has none. */
    static List<Rules> of(Class<?> type) {
        return type.getClassLoader() == null ? List.of() : BY_CLASS.get(type);
    }

    private static List<Rules> read(Class<?> type) {
        boolean namesConstraints = checkAnnotationsLoad(type);
        Stream.of(type.getInterfaces()).forEach(ConstraintReader::of);
        List<RecordComponent> components = type.isRecord() ? List.of(type.getRecordComponents()) : List.of();
        List<String> names = components.stream().map(RecordComponent::getName).toList();
        List<Rules> rules = components.stream().map(_ -> new Rules()).toList();
        String prefix = type.getSimpleName() + ".";
        annotations(type)
                .findFirst()
                .ifPresent(found -> rejectPlace(found.annotationType().getSimpleName(), type.getSimpleName()));
        for (Field field : type.getDeclaredFields()) {
            addMember(rules, names.indexOf(field.getName()), field, field.getAnnotatedType(), prefix + field.getName());
        }
        for (Method method : methodsOf(type, namesConstraints)) {
            if (!method.isSynthetic() && method.getParameterCount() == 0) {
                addMember(
                        rules,
                        names.indexOf(method.getName()),
                        method,
                        method.getAnnotatedReturnType(),
                        prefix + method.getName() + "()");
            }
        }
        Object[] canonical = components.stream().map(RecordComponent::getType).toArray();
        for (Constructor<?> constructor : type.isRecord() ? type.getDeclaredConstructors() : new Constructor<?>[0]) {
            String where = "a constructor of " + type.getSimpleName();
            boolean isCanonical = Arrays.equals(constructor.getParameterTypes(), canonical);
            addMember(rules, -1, constructor, constructor.getAnnotatedReturnType(), where);
            for (int i = 0; i < constructor.getParameterCount(); i++) {
                addMember(
                        rules,
                        isCanonical ? i : -1,
                        constructor.getParameters()[i],
                        constructor.getAnnotatedParameterTypes()[i],
                        where);
            }
        }
        return rules;
    }

    /** A record may have a helper method whose types only its clients have. */
    private static List<Method> methodsOf(Class<?> type, boolean namesConstraints) {
        try {
            return List.of(type.getDeclaredMethods());
        } catch (NoClassDefFoundError e) {
            if (namesConstraints) {
                throw new IllegalArgumentException(
                        "cannot read the constraints of " + type.getName() + ": put " + e.getMessage()
                                + " on the class path",
                        e);
            }
            return List.of();
        }
    }

    /** The position is that of the member's record component, or -1. */
    private static void addMember(
            List<Rules> components, int position, AnnotatedElement member, AnnotatedType type, String where) {
        Rules rules = position < 0 ? new Rules() : components.get(position);
        add(rules, member, type, where);
        if (position < 0) {
            rules.all().findFirst().ifPresent(found -> rejectPlace(found.name(), where));
        }
    }

    private static void add(Rules rules, AnnotatedElement member, AnnotatedType type, String where) {
        Class<?> raw = Primitives.wrap(TypeToken.of(type.getType()).getRawType());
        Stream.concat(annotations(member), annotations(type)).forEach(annotation -> {
            try {
                rules.own().add(Constraint.of(annotation, raw));
            } catch (IllegalArgumentException e) {
                throw new IllegalArgumentException(
                        cannotEnforce(annotation.annotationType().getSimpleName(), where) + e.getMessage(), e);
            }
        });
        if (type instanceof AnnotatedWildcardType wildcard) {
            Stream.of(wildcard.getAnnotatedUpperBounds()).forEach(bound -> add(rules, bound, bound, where));
        } else if (type instanceof AnnotatedParameterizedType generic) {
            AnnotatedType[] arguments = generic.getAnnotatedActualTypeArguments();
            for (int i = 0; i < arguments.length; i++) {
                Rules inner = rules.arguments().computeIfAbsent(i, _ -> new Rules());
                add(inner, arguments[i], arguments[i], where);
                if (raw != Optional.class
                        && !Collection.class.isAssignableFrom(raw)
                        && !Map.class.isAssignableFrom(raw)) {
                    inner.all()
                            .findFirst()
                            .ifPresent(found -> rejectPlace(found.name(), "a type argument of " + where));
                }
            }
        }
    }

    private static void rejectPlace(String constraint, String where) {
        throw new IllegalArgumentException(
                cannotEnforce(constraint, where)
                        + "they check only record components and the elements of containers. Move the check into the record's constructor");
    }

    private static String cannotEnforce(String constraint, String where) {
        return "replicas cannot enforce @" + constraint + " on " + where + ": ";
    }

    /** {@code @Valid} is left out, because nested records are checked anyway. */
    private static Stream<Annotation> annotations(AnnotatedElement element) {
        List<Annotation> found = new ArrayList<>();
        for (Annotation annotation : element.getDeclaredAnnotations()) {
            String name = annotation.annotationType().getName();
            if (NAME.matcher(name).matches() && name.endsWith("$List")) {
                found.addAll(List.of((Annotation[]) Constraint.attribute(annotation, "value")));
            } else if (isValidation(annotation.annotationType())
                    && !name.matches("(jakarta|javax)\\.validation\\.Valid")) {
                found.add(annotation);
            }
        }
        return found.stream();
    }

    /** True also for a custom or composed constraint, and for the container of a repeated one. */
    private static boolean isValidation(Class<?> annotation) {
        if (NAME.matcher(annotation.getName()).matches()) {
            return true;
        }
        checkAnnotationsLoad(annotation);
        return Stream.of(annotation.getDeclaredAnnotations())
                        .anyMatch(meta ->
                                NAME.matcher(meta.annotationType().getName()).matches())
                || Stream.of(annotation.getDeclaredMethods())
                        .map(attribute -> attribute.getReturnType().getComponentType())
                        .anyMatch(element -> element != null && element.isAnnotation() && isValidation(element));
    }

    /** Reflection silently omits an annotation whose class is missing, but the class file still names it. Returns whether it names any. */
    private static boolean checkAnnotationsLoad(Class<?> type) {
        try (InputStream file = type.getResourceAsStream("/" + type.getName().replace('.', '/') + ".class")) {
            String text = file == null ? "" : new String(file.readAllBytes(), StandardCharsets.ISO_8859_1);
            if (!text.contains("/validat")) {
                return false; // This search is much faster than the pattern, and a start reads hundreds of classes.
            }
            Matcher named = DESCRIPTOR.matcher(text);
            while (named.find()) {
                Class.forName(named.group(1).replace('/', '.'), /* initialize= */ false, type.getClassLoader());
            }
            return named.find(0);
        } catch (ClassNotFoundException e) {
            throw new IllegalArgumentException(
                    type.getName() + " uses " + e.getMessage()
                            + ", which is not on the class path, so this replica cannot"
                            + " enforce it: add its jar, such as jakarta.validation-api",
                    e);
        } catch (IOException e) {
            throw new IllegalArgumentException(
                    "cannot read the constraints of " + type.getName() + ": check its jar", e);
        }
    }
}
