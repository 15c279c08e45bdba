package org.kingcobra.sim.junit;

import static com.google.common.base.Preconditions.checkArgument;

import com.google.common.primitives.Primitives;
import java.lang.annotation.Annotation;
import java.lang.reflect.Constructor;
import java.lang.reflect.Field;
import java.lang.reflect.Method;
import java.lang.reflect.Modifier;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.TreeMap;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.junit.platform.commons.support.AnnotationSupport;
import org.junit.platform.commons.support.HierarchyTraversalMode;

/**
 * The method that describes a test. Each simulated process calls it again in its own classes, on a copy of the test instance.
 *
 * <p>The copy must describe the same service. So it gets the original's plain values, which an extension may have injected, and then
 * runs the test's set-up methods. Its {@code @AfterEach} methods run when the test ends.
 */
final class TestMethod {
    /** These are names, because a user may have only one of the two frameworks. */
    private static final List<String> BEFORE_CLASS =
            List.of("org.junit.jupiter.api.BeforeAll", "net.jqwik.api.lifecycle.BeforeContainer");

    private static final List<String> BEFORE_METHOD =
            List.of("org.junit.jupiter.api.BeforeEach", "net.jqwik.api.lifecycle.BeforeProperty");
    private static final List<String> AFTER_METHOD = List.of("org.junit.jupiter.api.AfterEach");

    private record TearDown(Object instance, Method method) {}

    private final Class<?> testClass;
    private final Method method;
    private final List<Class<?>> instanceClasses;
    /** For each instance, the values of its fields when the test began. */
    private final List<Map<String, Object>> fieldValues = new ArrayList<>();

    private final List<TearDown> tearDowns = new ArrayList<>();

    /** @param instances the test instance after those that enclose it; empty for a static method */
    TestMethod(Class<?> testClass, Method method, List<Object> instances) {
        this.testClass = testClass;
        this.method = method;
        instanceClasses = instances.stream().<Class<?>>map(Object::getClass).toList();
        for (Object instance : instances) {
            Map<String, Object> values = new TreeMap<>();
            for (Field field : instanceFields(instance)) {
                valueOf(field, instance).ifPresent(value -> values.put(field.toString(), value));
            }
            fieldValues.add(values);
        }
    }

    Class<?> testClass() {
        return testClass;
    }

    /** @throws ReflectiveOperationException if the test cannot be instantiated or set up again, or if it throws */
    Sim callIn(ClassLoader classes) throws ReflectiveOperationException {
        checkArgument(
                method.getParameterCount() == 1,
                "expected a method whose only parameter is a Sim, or a lambda that uses no local variable");
        Object instance = null;
        if (instanceClasses.isEmpty()) {
            invoke(annotated(classes.loadClass(testClass.getName()), BEFORE_CLASS), null);
        }
        for (int i = 0; i < instanceClasses.size(); i++) {
            instance = setUp(classes.loadClass(instanceClasses.get(i).getName()), instance, fieldValues.get(i));
        }
        Method again =
                classes.loadClass(method.getDeclaringClass().getName()).getDeclaredMethod(method.getName(), Sim.class);
        again.setAccessible(true);
        Sim sim = new Sim();
        again.invoke(instance, sim);
        return sim;
    }

    private Object setUp(Class<?> type, @Nullable Object outer, Map<String, Object> values)
            throws ReflectiveOperationException {
        Map<Boolean, List<Method>> beforeAllByStatic = annotated(type, BEFORE_CLASS).stream()
                .collect(Collectors.groupingBy(each -> Modifier.isStatic(each.getModifiers())));
        invoke(beforeAllByStatic.getOrDefault(true, List.of()), null);
        Constructor<?> constructor =
                outer == null ? type.getDeclaredConstructor() : type.getDeclaredConstructor(type.getDeclaringClass());
        constructor.setAccessible(true);
        Object instance = outer == null ? constructor.newInstance() : constructor.newInstance(outer);
        for (Field field : instanceFields(instance)) {
            if (field.getAnnotations().length
                    > 0) { // An extension fills such a field before the set-up, as for @TempDir.
                copy(field, instance, values);
            }
        }
        invoke(beforeAllByStatic.getOrDefault(false, List.of()), instance);
        invoke(annotated(type, BEFORE_METHOD), instance);
        annotated(type, AFTER_METHOD).forEach(after -> tearDowns.add(new TearDown(instance, after)));
        for (Field field : instanceFields(instance)) {
            copy(field, instance, values);
        }
        return instance;
    }

    /**
     * Gives a field the original's value, if that is a plain value or the field is still null. Only a plain value overrides the
     * set-up's, which may be random.
     *
     * @throws IllegalArgumentException if an extension has injected an object of the project's own classes
     */
    private static void copy(Field field, Object instance, Map<String, Object> values) throws IllegalAccessException {
        Object value = values.get(field.toString());
        boolean isPlain = value != null
                && StaticFields.isValue(value.getClass())
                && Primitives.wrap(field.getType()).isInstance(value);
        if (isPlain || field.get(instance) == null) {
            field.set(instance, value);
        }
    }

    /** Runs the {@code @AfterEach} methods of all copies, the newest first. */
    void tearDown() {
        for (TearDown each : tearDowns.reversed()) {
            try {
                invoke(List.of(each.method()), each.instance());
            } catch (ReflectiveOperationException e) {
                // It may assert something that only the original has done.
                System.getLogger(Sim.class.getName())
                        .log(System.Logger.Level.DEBUG, each.method() + " failed on a copy of the test", e);
            }
        }
        tearDowns.clear();
    }

    private static void invoke(List<Method> methods, @Nullable Object instance) throws ReflectiveOperationException {
        for (Method each : methods) {
            if (each.getParameterCount() > 0) {
                throw new NoSuchMethodException("expected no parameters in " + each);
            }
            each.setAccessible(true);
            each.invoke(instance);
        }
    }

    private static List<Method> annotated(Class<?> type, List<String> annotations) {
        List<Method> methods = new ArrayList<>();
        for (String name : annotations) {
            try {
                Class<? extends Annotation> annotation =
                        Class.forName(name, false, type.getClassLoader()).asSubclass(Annotation.class);
                methods.addAll(
                        AnnotationSupport.findAnnotatedMethods(type, annotation, HierarchyTraversalMode.TOP_DOWN));
            } catch (ClassNotFoundException absent) {
                // The test does not use this framework.
            }
        }
        return methods;
    }

    private static List<Field> instanceFields(Object instance) {
        return Stream.<Class<?>>iterate(instance.getClass(), Objects::nonNull, Class::getSuperclass)
                .flatMap(type -> Stream.of(type.getDeclaredFields()))
                .filter(field ->
                        !Modifier.isStatic(field.getModifiers()) && !field.isSynthetic() && field.trySetAccessible())
                .toList();
    }

    private static Optional<Object> valueOf(Field field, Object instance) {
        try {
            return Optional.ofNullable(field.get(instance));
        } catch (IllegalAccessException e) {
            throw new IllegalStateException("expected " + field + " to be accessible", e);
        }
    }

    @Override
    public String toString() {
        return testClass.getName() + "." + method.getName();
    }
}
