package org.kingcobra.sim.junit;

import static com.google.common.base.Preconditions.checkArgument;

import com.google.common.collect.ImmutableSet;
import com.google.protobuf.ByteString;
import java.io.IOException;
import java.io.InputStream;
import java.io.UncheckedIOException;
import java.lang.reflect.Constructor;
import java.lang.reflect.Method;
import java.lang.reflect.Modifier;
import java.net.URL;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Queue;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.function.Supplier;
import org.kingcobra.bft.Ordered;
import org.kingcobra.bft.Reply;
import org.kingcobra.bft.StateMachine;
import org.kingcobra.sim.workload.StateMachineWorkload;
import org.kingcobra.sim.workload.Workload;

/**
 * Loads a test's own classes again, as another process would: with their own static fields, enum constants and hash
 * codes. A service that follows the order of a hash table then diverges between replicas, as it does in production.
 * This also holds for services in jars, and for their libraries. The JDK, KingCobra, its libraries and the test
 * frameworks are shared.
 */
final class SeparateClasses extends ClassLoader {
    static {
        registerAsParallelCapable();
    }

    private static final Set<String> SHARED = ImmutableSet.of(originOf(StateMachine.class), originOf(Workload.class));

    /** These packages are shared only if they come from a jar, because a test may have a package of the same name. */
    private static final List<String> SHARED_PACKAGES = List.of(
            "org.kingcobra.",
            "com.google.protobuf.",
            "com.google.common.",
            "org.bouncycastle.",
            "org.slf4j.",
            "org.junit.",
            "org.opentest4j.",
            "net.jqwik.",
            "org.mockito.",
            "net.bytebuddy.");

    /** @param isOfProject whether the class is the user's own, and not a library's */
    private record Code(ByteString bytes, boolean isOfProject) {}

    private final String tests;
    /** The first two names of the test's package, such as {@code com.example.}. */
    private final String project;
    /** All loaders of a test share this cache. An entry is empty for a shared class. */
    private final Map<String, Optional<Code>> codeByName;
    /** The project's loaded classes that are not known to hold only constants. */
    private final Queue<Class<?>> unproven = new ConcurrentLinkedQueue<>();

    SeparateClasses(Class<?> test) {
        super(test.getClassLoader());
        this.tests = originOf(test);
        this.project = test.getPackageName().replaceFirst("^([^.]+\\.[^.]+)\\..*", "$1") + ".";
        this.codeByName = new ConcurrentHashMap<>();
    }

    private SeparateClasses(SeparateClasses other) {
        super(other.getParent());
        this.tests = other.tests;
        this.project = other.project;
        this.codeByName = other.codeByName;
    }

    /** Another loader of the same classes. */
    SeparateClasses again() {
        return new SeparateClasses(this);
    }

    /** Whether a class of the project may have kept something. Libraries do not count, because most have harmless caches. */
    boolean haveStaticState() {
        while (!unproven.isEmpty() && !run(() -> StaticFields.canChange(unproven.element()))) {
            unproven.remove();
        }
        return !unproven.isEmpty();
    }

    /**
     * The test's workload with classes of its own. The test method is called again, on a new instance of its class.
     *
     * @throws ReflectiveOperationException if the class cannot be loaded or instantiated again
     */
    Workload workload(Class<?> test, Method method) throws ReflectiveOperationException {
        checkArgument(method.getParameterCount() == 1, "expected a method whose only parameter is a Sim");
        Method again = loadClass(method.getDeclaringClass().getName()).getDeclaredMethod(method.getName(), Sim.class);
        again.setAccessible(true);
        Workload workload = run(() -> {
            Sim sim = new Sim();
            again.invoke(instance(loadClass(test.getName())), sim);
            return sim.workload();
        });
        if (!(workload instanceof StateMachineWorkload separate)) {
            return workload;
        }
        Supplier<StateMachine> machine = () -> new Within(this, run(separate.machine()::get));
        machine.get().snapshot(); // Classes that do not fit together fail here.
        return new StateMachineWorkload(separate.name(), separate.size(), machine, separate.asks());
    }

    private interface Work<T, E extends Exception> {
        T run() throws E;
    }

    /** Libraries look for providers of their services in the thread's class loader. */
    private <T, E extends Exception> T run(Work<T, E> work) throws E {
        Thread thread = Thread.currentThread();
        ClassLoader usual = thread.getContextClassLoader();
        thread.setContextClassLoader(this);
        try {
            return work.run();
        } finally {
            thread.setContextClassLoader(usual);
        }
    }

    private record Within(SeparateClasses classes, StateMachine machine) implements StateMachine {
        @Override
        public Reply apply(Ordered command) {
            return classes.run(() -> machine.apply(command));
        }

        @Override
        public Reply read(ByteString query) {
            return classes.run(() -> machine.read(query));
        }

        @Override
        public ByteString snapshot() {
            return classes.run(machine::snapshot);
        }

        @Override
        public void restore(ByteString snapshot) {
            classes.run(() -> {
                machine.restore(snapshot);
                return snapshot;
            });
        }
    }

    /** An instance of an inner class needs an instance of its outer class. */
    private static Object instance(Class<?> type) throws ReflectiveOperationException {
        boolean isInner = type.isMemberClass() && !Modifier.isStatic(type.getModifiers());
        Constructor<?> constructor =
                isInner ? type.getDeclaredConstructor(type.getDeclaringClass()) : type.getDeclaredConstructor();
        constructor.setAccessible(true);
        return isInner ? constructor.newInstance(instance(type.getDeclaringClass())) : constructor.newInstance();
    }

    /** The folder or archive that a class is from. */
    private static String originOf(Class<?> type) {
        URL found = type.getResource("/" + fileOf(type.getName()));
        return found == null ? "" : originOf(found, type.getName());
    }

    private static String originOf(URL found, String name) {
        String url = found.toString();
        return url.substring(0, url.length() - fileOf(name).length());
    }

    private static String fileOf(String name) {
        return name.replace('.', '/') + ".class";
    }

    private boolean isOwn(URL found, String name) {
        String origin = originOf(found, name);
        boolean isShared = SHARED.contains(origin)
                || found.getProtocol().equals("jrt")
                || (!found.getProtocol().equals("file")
                        && SHARED_PACKAGES.stream().anyMatch(name::startsWith));
        return origin.equals(tests) || !isShared;
    }

    @Override
    protected Class<?> loadClass(String name, boolean resolve) throws ClassNotFoundException {
        synchronized (getClassLoadingLock(name)) {
            Class<?> loaded = findLoadedClass(name);
            if (loaded != null) {
                return loaded;
            }
            Optional<Code> code = codeByName.computeIfAbsent(name, this::read);
            if (code.isEmpty()) {
                return super.loadClass(name, resolve);
            }
            byte[] bytes = code.get().bytes().toByteArray();
            Class<?> defined = defineClass(name, bytes, 0, bytes.length);
            if (code.get().isOfProject()) {
                unproven.add(defined);
            }
            return defined;
        }
    }

    private Optional<Code> read(String name) {
        boolean isOfPlatform =
                getPlatformClassLoader().getResource(fileOf(name)) != null; // So are the classes of agents.
        URL found = isOfPlatform ? null : getParent().getResource(fileOf(name));
        if (found == null || !isOwn(found, name)) {
            return Optional.empty();
        }
        try (InputStream code = found.openStream()) {
            boolean isOfProject = found.getProtocol().equals("file") || name.startsWith(project);
            return Optional.of(new Code(ByteString.readFrom(code), isOfProject));
        } catch (IOException e) {
            throw new UncheckedIOException("cannot read the class " + name, e);
        }
    }
}
