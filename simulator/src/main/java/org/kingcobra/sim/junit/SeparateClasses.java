package org.kingcobra.sim.junit;

import static com.google.common.base.Preconditions.checkArgument;

import com.google.common.collect.ImmutableSet;
import com.google.protobuf.ByteString;
import java.io.IOException;
import java.io.InputStream;
import java.lang.reflect.Constructor;
import java.lang.reflect.Method;
import java.lang.reflect.Modifier;
import java.net.URL;
import java.util.List;
import java.util.Set;
import java.util.function.Supplier;
import org.kingcobra.bft.Ordered;
import org.kingcobra.bft.Reply;
import org.kingcobra.bft.StateMachine;
import org.kingcobra.sim.workload.StateMachineWorkload;
import org.kingcobra.sim.workload.Workload;

/**
 * A test's own classes once more, as another process would have them: with static fields, enum constants and so hash codes of their own.
 * A service that follows the order of a hash table then differs between two replicas here as it does in production. This holds for
 * services in archives too, and for their libraries. Shared are the JDK, KingCobra with the libraries that its types are made of, and what
 * runs tests.
 */
final class SeparateClasses extends ClassLoader {
    static {
        registerAsParallelCapable();
    }

    private static final Set<String> SHARED = ImmutableSet.of(placeOf(StateMachine.class), placeOf(Workload.class));

    /** In archives alone: a test may have a package of the same name. */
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

    private final String tests;

    private SeparateClasses(Class<?> test) {
        super(test.getClassLoader());
        this.tests = placeOf(test);
    }

    /**
     * What the test method says is to run, with classes of its own: it is called once more, on a new instance of its class.
     *
     * @throws ReflectiveOperationException if that cannot be; the message says why
     */
    static Workload workload(Class<?> test, Method method) throws ReflectiveOperationException {
        checkArgument(method.getParameterCount() == 1, "expected a method whose only parameter is a Sim");
        SeparateClasses classes = new SeparateClasses(test);
        Method again =
                classes.loadClass(method.getDeclaringClass().getName()).getDeclaredMethod(method.getName(), Sim.class);
        again.setAccessible(true);
        Workload workload = classes.run(() -> {
            Sim sim = new Sim();
            again.invoke(instance(classes.loadClass(test.getName())), sim);
            return sim.workload();
        });
        if (!(workload instanceof StateMachineWorkload separate)) {
            return workload;
        }
        Supplier<StateMachine> machine = () -> new Within(classes, classes.run(separate.machine()::get));
        machine.get().snapshot(); // where classes do not fit together, it shows here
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

    /** One of a nested class has one of the class around it. */
    private static Object instance(Class<?> type) throws ReflectiveOperationException {
        boolean isInner = type.isMemberClass() && !Modifier.isStatic(type.getModifiers());
        Constructor<?> constructor =
                isInner ? type.getDeclaredConstructor(type.getDeclaringClass()) : type.getDeclaredConstructor();
        constructor.setAccessible(true);
        return isInner ? constructor.newInstance(instance(type.getDeclaringClass())) : constructor.newInstance();
    }

    /** The folder or archive that a class is from. */
    private static String placeOf(Class<?> type) {
        URL found = type.getResource("/" + fileOf(type.getName()));
        return found == null ? "" : placeOf(found, type.getName());
    }

    private static String placeOf(URL found, String name) {
        String url = found.toString();
        return url.substring(0, url.length() - fileOf(name).length());
    }

    private static String fileOf(String name) {
        return name.replace('.', '/') + ".class";
    }

    private boolean isOwn(URL found, String name) {
        String place = placeOf(found, name);
        boolean isShared = SHARED.contains(place)
                || found.getProtocol().equals("jrt")
                || (!found.getProtocol().equals("file")
                        && SHARED_PACKAGES.stream().anyMatch(name::startsWith));
        return place.equals(tests) || !isShared;
    }

    @Override
    protected Class<?> loadClass(String name, boolean resolve) throws ClassNotFoundException {
        synchronized (getClassLoadingLock(name)) {
            Class<?> loaded = findLoadedClass(name);
            if (loaded != null) {
                return loaded;
            }
            boolean isOfPlatform =
                    getPlatformClassLoader().getResource(fileOf(name)) != null; // agents' classes are, too
            URL found = isOfPlatform ? null : getParent().getResource(fileOf(name));
            return found != null && isOwn(found, name) ? define(found, name) : super.loadClass(name, resolve);
        }
    }

    private Class<?> define(URL found, String name) throws ClassNotFoundException {
        try (InputStream code = found.openStream()) {
            byte[] bytes = code.readAllBytes();
            return defineClass(name, bytes, 0, bytes.length);
        } catch (IOException e) {
            throw new ClassNotFoundException(name, e);
        }
    }
}
