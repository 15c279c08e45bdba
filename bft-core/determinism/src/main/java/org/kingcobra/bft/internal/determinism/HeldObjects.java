package org.kingcobra.bft.internal.determinism;

import com.google.common.collect.Sets;
import java.lang.reflect.Field;
import java.lang.reflect.Modifier;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Collection;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Queue;
import java.util.Set;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.kingcobra.bft.internal.determinism.ClassFiles.Scope;
import org.objectweb.asm.Type;
import org.objectweb.asm.tree.AbstractInsnNode;
import org.objectweb.asm.tree.ClassNode;
import org.objectweb.asm.tree.InvokeDynamicInsnNode;
import org.objectweb.asm.tree.MethodNode;

/** Adds the objects and lambdas that a service was handed, as far as its code reads the fields that hold them. */
final class HeldObjects {
    private static final String LAMBDA = "$$Lambda";
    private static final Pattern TABLE = Pattern.compile(
            "java.util.((concurrent.Concurrent|Identity)?Hash(Map|Set|table)|ImmutableCollections.(Set12|SetN|MapN))");

    private record Unread(String name, Field field, Object holder) {}

    private record Candidate(MethodCode maker, InvokeDynamicInsnNode lambda) {}

    private final ClassFiles files;
    private final ReachedCode reached;
    private final Set<Object> seen = Sets.newIdentityHashSet();
    private final Queue<Unread> unread = new ArrayDeque<>();
    private final Set<Class<?>> lambdas = new LinkedHashSet<>();
    private final Set<String> fieldsWithTables = new LinkedHashSet<>();

    HeldObjects(ClassFiles files, ReachedCode reached) {
        this.files = files;
        this.reached = reached;
    }

    static boolean isLambda(Object value) {
        return value.getClass().getName().contains(LAMBDA);
    }

    /** The values that a lambda has captured. */
    static Stream<Object> capturedBy(Object lambda) {
        return fields(lambda.getClass()).flatMap(field -> read(field, lambda).stream());
    }

    /** The positions of the hash tables among the values that a lambda has captured. */
    static List<Integer> positionsOfTables(Object lambda) {
        List<Integer> positions = new ArrayList<>();
        List<Field> captured = isLambda(lambda) ? fields(lambda.getClass()).toList() : List.of();
        for (int position = 0; position < captured.size(); position++) {
            if (isTable(read(captured.get(position), lambda).orElse(null))) {
                positions.add(position);
            }
        }
        return positions;
    }

    private static boolean isTable(@Nullable Object value) {
        if (value == null || !TABLE.matcher(value.getClass().getName()).matches()) {
            return false;
        }
        int size = value instanceof Map<?, ?> map ? map.size() : ((Collection<?>) value).size();
        return size > 1 || !value.getClass().getName().contains("Immutable");
    }

    /** The fields that hold a hash table, which may have been made outside the service. */
    Set<String> fieldsWithTables() {
        return fieldsWithTables;
    }

    static Stream<Field> fields(Class<?> type) {
        return Stream.of(type.getDeclaredFields()).filter(field -> !Modifier.isStatic(field.getModifiers()));
    }

    static Optional<Object> read(Field field, @Nullable Object holder) {
        try {
            return field.trySetAccessible() ? Optional.ofNullable(field.get(holder)) : Optional.empty();
        } catch (IllegalAccessException e) {
            throw new IllegalStateException("expected access to " + field, e);
        }
    }

    void add(@Nullable Object value) {
        if (value == null || !seen.add(value)) {
            return;
        }
        String name = files.register(value.getClass());
        if (isLambda(value)) {
            if (files.isFollowed(hostOf(value.getClass()))) {
                lambdas.add(value.getClass());
                capturedBy(value).forEach(this::add);
            }
        } else if (files.isFollowed(name)) {
            reached.addInstance(name, null);
            for (Class<?> type = value.getClass(); type != null; type = type.getSuperclass()) {
                addFields(type, value);
            }
        } else {
            switch (value) {
                case Collection<?> elements -> add(elements.toArray());
                case Map<?, ?> map -> add(map.values());
                case Optional<?> optional -> optional.ifPresent(this::add);
                case Object[] elements -> Stream.of(elements).forEach(this::add);
                default -> {}
            }
        }
    }

    private void addFields(Class<?> type, Object holder) {
        try {
            fields(type)
                    .forEach(field ->
                            unread.add(new Unread(Type.getInternalName(type) + "." + field.getName(), field, holder)));
        } catch (NoClassDefFoundError e) {
            files.unchecked().add(type.getName() + " has a field of the missing class " + e.getMessage());
        }
    }

    /** Follows code and fields in turn, until neither leads further. */
    void follow() {
        boolean hasGrown = true;
        while (hasGrown) {
            hasGrown = reached.follow();
            for (int left = unread.size(); left > 0; left--) {
                Unread next = unread.remove();
                if (reached.readers(next.name()).isEmpty()) {
                    unread.add(next);
                } else {
                    Object value = read(next.field(), next.holder()).orElse(null);
                    if (isTable(value)) {
                        fieldsWithTables.add(next.name());
                    }
                    add(value);
                    if (files.scope()
                            == Scope.APPLICATION) { // The field's initializer may have run outside the service.
                        reached.addMethods(Type.getInternalName(next.holder().getClass()), "<init>", null);
                    }
                    hasGrown = true;
                }
            }
            if (!hasGrown) {
                hasGrown = !lambdas.isEmpty();
                lambdas.forEach(this::addBody);
                lambdas.clear();
            }
        }
    }

    static String hostOf(Class<?> lambda) {
        String name = Type.getInternalName(lambda);
        return name.substring(0, name.indexOf(LAMBDA));
    }

    /** Java does not tell which body a lambda has, so its interface and its captured types must identify it. */
    private void addBody(Class<?> lambda) {
        String descriptor = Type.getMethodDescriptor(
                Type.getType(lambda.getInterfaces()[0]),
                fields(lambda).map(field -> Type.getType(field.getType())).toArray(Type[]::new));
        ClassNode host = files.find(hostOf(lambda)).orElseThrow();
        List<Candidate> candidates = new ArrayList<>();
        for (MethodNode method : host.methods) {
            for (AbstractInsnNode instruction : method.instructions) {
                if (instruction instanceof InvokeDynamicInsnNode made && made.desc.equals(descriptor)) {
                    candidates.add(new Candidate(new MethodCode(host, method), made));
                }
            }
        }
        if (files.scope() == Scope.APPLICATION) {
            candidates.stream()
                    .filter(each -> !reached.reaches(each.lambda()))
                    .forEach(each -> reached.addLambda(each.maker(), each.lambda()));
            return;
        }
        if (candidates.stream()
                .anyMatch(each -> reached.reaches(each.lambda()) || each.maker().isExempt())) {
            return;
        }
        if (candidates.size() == 1) {
            reached.addLambda(
                    candidates.getFirst().maker(), candidates.getFirst().lambda());
        } else {
            files.unchecked()
                    .add(host.name.replace('/', '.') + " has several lambdas of the type "
                            + lambda.getInterfaces()[0].getSimpleName() + ", and the service holds one of them");
        }
    }
}
