package org.kingcobra.bft.schema;

import static java.lang.invoke.MethodHandles.collectArguments;
import static java.lang.invoke.MethodHandles.dropArguments;
import static java.lang.invoke.MethodHandles.empty;
import static java.lang.invoke.MethodHandles.filterArguments;
import static java.lang.invoke.MethodHandles.filterReturnValue;
import static java.lang.invoke.MethodHandles.foldArguments;
import static java.lang.invoke.MethodHandles.insertArguments;
import static java.lang.invoke.MethodType.methodType;

import java.io.IOException;
import java.lang.invoke.MethodHandle;
import java.lang.invoke.MethodHandles;
import java.lang.invoke.MethodType;
import java.lang.ref.WeakReference;
import java.lang.reflect.RecordComponent;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;
import org.kingcobra.bft.schema.Plan.Slot;

/**
 * Calls the accessors and the constructor of one record through method handles, which the JIT compiler turns into straight code.
 * It knows no rule of the format. It makes the calls that {@link ValueReader} and {@link ValueWriter} would make by reflection, in the
 * same order, and with the same exceptions.
 *
 * <p>{@code tableSwitch} and {@code catchException} get only erased types. The JDK keeps their last type in a static cache, which would
 * keep a class loader alive.
 */
@SuppressWarnings("IllegalCatch") // A method handle declares Throwable.
final class CompiledRecord {
    /** The JDK generates a class for a handle after 127 calls. */
    private static final int WARM_UP_CALLS = 130;

    /** A method handle has fewer than 255 words of arguments, and a {@code long} takes two. */
    private static final int SPREAD_FIELDS_MAX = 120;

    /** The time to compose a reader grows with the square of its fields. A wider record is read in a loop. */
    private static final int UNROLLED_FIELDS_MAX = 48;

    private static final MethodType READER = methodType(Object.class, ValueReader.class);
    private static final MethodType WRITER = methodType(void.class, ValueWriter.class, Object.class);
    private static final MethodType GETTER = methodType(Object.class, int.class, Object.class);
    private static final MethodType CREATOR = methodType(Object.class, Object[].class);

    /** The references are weak, because a record's class may outlive this library. */
    private static final ClassValue<AtomicReference<WeakReference<CompiledRecord>>> BY_CLASS = new ClassValue<>() {
        @Override
        protected AtomicReference<WeakReference<CompiledRecord>> computeValue(Class<?> record) {
            return new AtomicReference<>();
        }
    };

    private final MethodHandle writer;
    private final MethodHandle reader;
    private final MethodHandle getter;
    private final MethodHandle creator;

    private CompiledRecord(Plan plan) throws ReflectiveOperationException {
        MethodHandles.Lookup lookup = MethodHandles.lookup();
        MethodHandle notNull =
                lookup.findStatic(Shapes.class, "notNull", methodType(Object.class, Object.class, String.class));
        List<MethodHandle> writers = new ArrayList<>();
        List<MethodHandle> getters = new ArrayList<>();
        for (RecordComponent component : plan.type.getRecordComponents()) {
            MethodHandle accessor = lookup.unreflect(Shapes.accessible(component.getAccessor(), plan.type));
            MethodHandle boxed = accessor.asType(methodType(Object.class, Object.class));
            if (!component.getType().isPrimitive()) {
                boxed = filterReturnValue(boxed, insertArguments(notNull, 1, Shapes.placeOf(component)));
            }
            getters.add(dropArguments(boxed, 0, int.class));
            writers.add(writer(lookup, plan.slots[writers.size()], accessor, boxed));
        }
        writer = skippingNull(lookup, inOrder(writers));
        reader = skippingNull(lookup, reader(lookup, plan));
        getter = getters.isEmpty()
                ? empty(GETTER)
                : MethodHandles.tableSwitch(empty(GETTER), getters.toArray(MethodHandle[]::new));
        creator = skippingNull(lookup, creator(lookup, plan).asType(CREATOR));
    }

    /**
     * The compiled form of a record. Without type arguments, a record has an equal plan within every codec, so they share
     * one. The JIT compiler would otherwise have to optimize it again for each key, value and request that holds it.
     */
    static CompiledRecord of(Plan plan) {
        if (plan.type.getTypeParameters().length > 0) {
            return compile(plan);
        }
        AtomicReference<WeakReference<CompiledRecord>> shared = BY_CLASS.get(plan.type);
        synchronized (shared) { // The replicas of a process all get here after the same batch.
            WeakReference<CompiledRecord> known = shared.get();
            CompiledRecord compiled = known == null ? null : known.get();
            if (compiled == null) {
                compiled = compile(plan);
                shared.set(new WeakReference<>(compiled));
            }
            return compiled;
        }
    }

    /** Compiles a record, and lets the JDK generate its classes now instead of within a handler. It runs none of the record's code. */
    private static CompiledRecord compile(Plan plan) {
        try {
            CompiledRecord compiled = new CompiledRecord(plan);
            for (int i = 0; i < WARM_UP_CALLS; i++) {
                compiled.write(null, null);
                compiled.read(null);
                compiled.get(-1, null);
                compiled.create(null);
            }
            return compiled;
        } catch (ReflectiveOperationException | IOException e) {
            throw new LinkageError("expected the members that every record has", e);
        }
    }

    private static MethodHandle writer(
            MethodHandles.Lookup lookup, Slot slot, MethodHandle accessor, MethodHandle boxed)
            throws ReflectiveOperationException {
        Class<?> type = accessor.type().returnType();
        MethodHandle value = boxed;
        String method = slot.zero() == null ? "requiredField" : "field";
        if (isInteger(slot, type) || type == boolean.class) {
            method = "integerField";
            value = MethodHandles.explicitCastArguments(accessor, methodType(long.class, Object.class));
        } else if (slot.plan().kind == Plan.Kind.STRING) {
            method = "textField";
            value = boxed.asType(methodType(String.class, Object.class));
        }
        MethodHandle field = lookup.findVirtual(
                ValueWriter.class,
                method,
                methodType(void.class, Slot.class, value.type().returnType()));
        MethodHandle writer = filterArguments(insertArguments(field, 1, slot), 1, value);
        if (slot.since() == 1) {
            return writer;
        }
        MethodHandle has = lookup.findVirtual(ValueWriter.class, "has", methodType(boolean.class, Slot.class));
        return choose(insertArguments(has, 1, slot), writer, empty(WRITER));
    }

    /** A widened field has the range of its former type in an earlier version. */
    private static boolean isInteger(Slot slot, Class<?> type) {
        return slot.before() == null && (type == long.class || type == int.class);
    }

    private static MethodHandle reader(MethodHandles.Lookup lookup, Plan plan) throws ReflectiveOperationException {
        int count = plan.slots.length;
        MethodHandle rest = insertArguments(
                lookup.findVirtual(ValueReader.class, "rest", methodType(Object.class, Plan.class, Object[].class)),
                1,
                plan);
        if (count > UNROLLED_FIELDS_MAX) {
            return collectArguments(rest, 1, insertArguments(MethodHandles.arrayConstructor(Object[].class), 0, count));
        }
        RecordComponent[] components = plan.type.getRecordComponents();
        MethodHandle[] fields = new MethodHandle[count];
        MethodType ofValues = READER;
        for (int i = 0; i < count; i++) {
            fields[i] = next(lookup, plan.slots[i], components[i].getType());
            ofValues = ofValues.appendParameterTypes(fields[i].type().returnType());
        }
        MethodHandle finish = rest.asCollector(Object[].class, count).asType(ofValues);
        if (!plan.hasLaterFields()) { // Otherwise the reader checks that the constructor leaves them empty.
            finish = choose(
                    lookup.findVirtual(ValueReader.class, "isFinished", methodType(boolean.class)),
                    dropArguments(constructor(lookup, plan), 0, ValueReader.class)
                            .asType(ofValues),
                    finish);
        }
        // Filters run from left to right, and each gets the same reader.
        return MethodHandles.permuteArguments(filterArguments(finish, 1, fields), READER, new int[count + 1]);
    }

    private static MethodHandle next(MethodHandles.Lookup lookup, Slot slot, Class<?> type)
            throws ReflectiveOperationException {
        String method = "next";
        Class<?> result = Object.class;
        if (slot.since() == 1 && isInteger(slot, type)) {
            method = type == long.class ? "nextLong" : "nextInt";
            result = type;
        } else if (slot.since() == 1 && slot.before() == null && slot.plan().kind == Plan.Kind.STRING) {
            method = "nextText";
        } else if (slot.zero() == null && slot.before() == null) {
            method = slot.plan().kind == Plan.Kind.CONVERTED ? "nextConverted" : "nextMessage";
        }
        return insertArguments(lookup.findVirtual(ValueReader.class, method, methodType(result, Slot.class)), 1, slot);
    }

    /** As {@link MethodHandles#guardWithTest}, which generates classes later, when a branch has run often. */
    private static MethodHandle choose(MethodHandle test, MethodHandle yes, MethodHandle no) {
        MethodType erased = yes.type().erase();
        MethodHandle branches = MethodHandles.tableSwitch(
                dropArguments(yes.asType(erased), 0, int.class), dropArguments(no.asType(erased), 0, int.class));
        return foldArguments(
                branches.asType(yes.type().insertParameterTypes(0, int.class)),
                MethodHandles.explicitCastArguments(test, test.type().changeReturnType(int.class)));
    }

    /** A balanced tree keeps the stack short for a record with many fields. */
    private static MethodHandle inOrder(List<MethodHandle> writers) {
        if (writers.size() <= 1) {
            return writers.isEmpty() ? empty(WRITER) : writers.get(0);
        }
        int half = writers.size() / 2;
        return foldArguments(inOrder(writers.subList(half, writers.size())), inOrder(writers.subList(0, half)));
    }

    private static MethodHandle creator(MethodHandles.Lookup lookup, Plan plan) throws ReflectiveOperationException {
        if (plan.slots.length > SPREAD_FIELDS_MAX) {
            return lookup.findVirtual(Function.class, "apply", methodType(Object.class, Object.class))
                    .bindTo(plan.struct().constructor());
        }
        return constructor(lookup, plan).asSpreader(Object[].class, plan.slots.length);
    }

    private static MethodHandle constructor(MethodHandles.Lookup lookup, Plan plan)
            throws ReflectiveOperationException {
        MethodHandle constructor = lookup.unreflectConstructor(Shapes.canonicalConstructor(plan.type))
                .asFixedArity();
        // A constructor's own IOException must not pass for one of the reader.
        MethodHandle wrap = filterReturnValue(
                lookup.findStatic(Shapes.class, "unchecked", methodType(RuntimeException.class, Throwable.class)),
                MethodHandles.throwException(Object.class, RuntimeException.class));
        return MethodHandles.catchException(
                constructor.asType(constructor.type().erase()), Throwable.class, wrap);
    }

    /** The handle does nothing if its first argument is null, so that it can be warmed up. */
    private static MethodHandle skippingNull(MethodHandles.Lookup lookup, MethodHandle handle)
            throws ReflectiveOperationException {
        MethodHandle isNull = lookup.findStatic(Objects.class, "isNull", methodType(boolean.class, Object.class))
                .asType(methodType(boolean.class, handle.type().parameterType(0)));
        return choose(isNull, empty(handle.type()), handle);
    }

    /** Passes each field that the writer's version has to the writer. */
    void write(@Nullable ValueWriter out, @Nullable Object record) {
        try {
            writer.invokeExact(out, record);
        } catch (Throwable thrown) {
            throw Shapes.unchecked(thrown);
        }
    }

    /** Reads the fields up to the reader's limit, and creates the record. */
    Object read(@Nullable ValueReader in) throws IOException {
        try {
            return (Object) reader.invokeExact(in);
        } catch (IOException malformed) {
            throw malformed;
        } catch (Throwable thrown) {
            throw Shapes.unchecked(thrown);
        }
    }

    /** As {@link Shape.Field#accessor}. */
    Object get(int index, @Nullable Object record) {
        try {
            return (Object) getter.invokeExact(index, record);
        } catch (Throwable thrown) {
            throw Shapes.unchecked(thrown);
        }
    }

    /** As {@link Shape.Struct#constructor}. */
    Object create(Object @Nullable [] values) {
        try {
            return (Object) creator.invokeExact(values);
        } catch (Throwable thrown) {
            throw Shapes.unchecked(thrown);
        }
    }
}
