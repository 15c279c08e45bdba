package org.kingcobra.cli;

import static com.google.common.base.Preconditions.checkArgument;
import static java.util.Objects.requireNonNull;

import com.google.common.base.Throwables;
import java.io.IOException;
import java.io.InputStream;
import java.lang.reflect.Constructor;
import java.lang.reflect.InvocationTargetException;
import java.lang.reflect.Method;
import java.lang.reflect.Modifier;
import java.net.URI;
import java.net.URL;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.function.Supplier;
import java.util.stream.Stream;
import java.util.zip.ZipEntry;
import java.util.zip.ZipFile;
import org.jspecify.annotations.Nullable;
import org.kingcobra.bft.DatabaseStateMachine;
import org.kingcobra.bft.Mount;
import org.kingcobra.bft.StateMachine;
import org.kingcobra.bft.internal.text.SafeText;
import org.kingcobra.bft.model.Genesis;
import org.kingcobra.bft.service.Definition;
import org.kingcobra.bft.service.Services;
import org.kingcobra.mac.Ledger;
import org.kingcobra.mac.Money;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.Spec;

/** The options that name a user's services, and the loading of their classes. */
public final class ServiceOptions {
    /** The examples that ship, such as {@code shop.Inventory}, need no more than their short names. */
    private static final String EXAMPLES = "org.kingcobra.";

    private static final String BOOT_CLASSES = "BOOT-INF/classes/";

    @Spec(Spec.Target.MIXEE)
    private CommandSpec spec;

    @Option(
            names = "--service",
            paramLabel = "CLASS",
            description = "the class of one of your services. A class whose constructor takes a Definition runs"
                    + " alongside the standard services; write NAME=CLASS to choose its name. A StateMachine or a"
                    + " Supplier<List<Mount>> replaces the standard services. Repeatable")
    private List<String> classes = new ArrayList<>();

    @Option(
            names = "--class-path",
            paramLabel = "PATH",
            split = "${sys:path.separator}",
            description = "the jars and folders of the service classes and their libraries, as for java -cp; FOLDER/*"
                    + " selects all jars in a folder. The libraries inside a Spring Boot jar are loaded too")
    private List<String> classPath = new ArrayList<>();

    @Option(
            names = "--add-standard-services",
            paramLabel = "NAMES",
            description = "also run these standard services, which were not selected when the group was created, such"
                    + " as ledger,market (default: none)")
    private String added = "none";

    private final List<Mount> typed = new ArrayList<>();
    private final List<Mount> others = new ArrayList<>();
    private Map<String, String> groupSettings = Map.of();
    private @Nullable ClassLoader classLoader;

    /** Whether no service is named. */
    public boolean isEmpty() {
        return classes.isEmpty() && added.equals("none");
    }

    /** All services of a group with these settings. A group without settings has no standard services. */
    public List<Mount> mounts(Map<String, String> settings, Genesis genesis) {
        return mounts(settings, Optional.of(genesis), ServiceOptions::refuse);
    }

    /** As {@link #mounts(Map, Genesis)}, but it reports each class that cannot be mounted, and goes on without it. */
    public List<Mount> mountsThatLoad(Map<String, String> settings, Genesis genesis, Consumer<String> failures) {
        return mounts(settings, Optional.of(genesis), failures);
    }

    private static void refuse(String reason) {
        throw new UsageException(SafeText.line(reason));
    }

    private List<Mount> mounts(Map<String, String> settings, Optional<Genesis> genesis, Consumer<String> failures) {
        groupSettings = settings;
        load(genesis, failures);
        List<Mount> all = new ArrayList<>(typed);
        if (!others.isEmpty()) {
            UsageException.check(
                    added.equals("none"),
                    "a state machine replaces the standard services: remove --add-standard-services");
            all.addAll(0, StandardServices.withRequestIds(others, settings));
        } else if (classes.isEmpty() || !settings.isEmpty()) {
            all.addAll(0, StandardServices.mounts(settings, added));
        }
        return all;
    }

    /**
     * All services of a group that is about to be bootstrapped or started.
     *
     * @throws UsageException if no service reads a setting, or a service needs a missing one or is not deterministic
     */
    public List<Mount> checkedMounts(Map<String, String> settings, Optional<Genesis> genesis) {
        List<Mount> all = mounts(settings, genesis, ServiceOptions::refuse);
        try {
            if (all.stream().noneMatch(mount -> mount.name().equals(Ledger.NAME))) {
                for (Mount mount : typed) {
                    checkArgument(
                            !usesMoney(Services.implementationClass(mount)),
                            "the service %s uses Money, but the group has no ledger: create it with"
                                    + " kingcobra init --standard-services=ledger, or use"
                                    + " --add-standard-services=ledger",
                            mount.name());
                }
            }
            Services.check(all, settings);
            Services.checkDeterminism(typed);
            Services.checkDeterminism(others);
            if (others.isEmpty() && !settings.isEmpty()) {
                StandardServices.missingGrant(settings, added)
                        .ifPresent(advice -> spec.commandLine().getErr().println("kingcobra: " + advice));
            }
        } catch (IOException | IllegalArgumentException e) {
            throw new UsageException(String.valueOf(e.getMessage()).lines().toList());
        }
        return all;
    }

    /** A class file names each class that it uses. This finds a forgotten {@link Definition#requires}, but not in helper classes. */
    private static boolean usesMoney(Class<?> type) throws IOException {
        try (InputStream file = type.getResourceAsStream("/" + type.getName().replace('.', '/') + ".class")) {
            return file != null
                    && new String(file.readAllBytes(), StandardCharsets.ISO_8859_1)
                            .contains(Money.class.getName().replace('.', '/') + "$");
        }
    }

    /** The named services alone. */
    public List<Mount> named() {
        load(Optional.empty(), ServiceOptions::refuse);
        return Stream.concat(others.stream(), typed.stream()).toList();
    }

    private void load(Optional<Genesis> genesis, Consumer<String> failures) {
        typed.clear();
        others.clear();
        if (isEmpty()) {
            return;
        }
        ClassLoader loader = sharedLoader();
        for (String given : classes) {
            int equals = given.indexOf('=');
            String name = given.substring(equals + 1);
            try {
                add(
                        find(name, loader),
                        equals < 0 ? Optional.empty() : Optional.of(given.substring(0, equals)),
                        genesis);
            } catch (ClassNotFoundException | NoClassDefFoundError e) {
                failures.accept("cannot load " + name
                        + ": check the name, and specify its jars or folders with --class-path (" + e + ")");
            } catch (LinkageError e) {
                failures.accept("cannot load " + name + ": " + Throwables.getRootCause(e));
            } catch (IllegalArgumentException e) {
                failures.accept("cannot run " + name + ": " + e.getMessage());
            }
        }
    }

    /** Loads another class from the {@code --class-path}, and makes its loader that of the current thread. */
    public Class<?> loadClass(String name) throws ClassNotFoundException {
        return find(name, sharedLoader());
    }

    private ClassLoader sharedLoader() {
        if (classLoader == null) {
            classLoader = loader(classPath);
        }
        Thread.currentThread().setContextClassLoader(classLoader); // A replica's threads inherit it, for ServiceLoader.
        return classLoader;
    }

    private Class<?> find(String name, ClassLoader loader) throws ClassNotFoundException {
        try {
            return Class.forName(name, true, loader);
        } catch (ClassNotFoundException e) {
            if (!classPath.isEmpty() || loader.getResource((EXAMPLES + name).replace('.', '/') + ".class") == null) {
                throw e;
            }
            spec.commandLine()
                    .getErr()
                    .println("kingcobra: there is no --class-path, so " + name + " is the example " + EXAMPLES + name);
            return Class.forName(EXAMPLES + name, true, loader);
        }
    }

    private void add(Class<?> type, Optional<String> name, Optional<Genesis> genesis) {
        Optional<Constructor<?>> definer = Arrays.stream(type.getDeclaredConstructors())
                .filter(each ->
                        List.of(each.getParameterTypes()).equals(List.of(Definition.class)) && each.trySetAccessible())
                .findFirst();
        Optional<Method> factory = Arrays.stream(type.getMethods())
                .filter(each -> each.getName().equals("mounts")
                        && Modifier.isStatic(each.getModifiers())
                        && List.of(each.getParameterTypes()).equals(List.of(Genesis.class)))
                .findFirst();
        checkArgument(
                name.isEmpty() || definer.isPresent(), "only a typed service can be given a name; use --service CLASS");
        if (definer.isPresent()) {
            Function<Definition, ?> define = service -> call(() -> definer.get().newInstance(service));
            typed.add(
                    name.isPresent()
                            ? Services.mount(name.get(), define, groupSettings)
                            : Services.mount(define, groupSettings));
        } else if (StateMachine.class.isAssignableFrom(type)) {
            var _ = call(type::getConstructor);
            others.add(Mount.of(() -> (StateMachine) instance(type)));
        } else if (DatabaseStateMachine.class.isAssignableFrom(type)) {
            others.add(databaseMount(type.asSubclass(DatabaseStateMachine.class)));
        } else if (Supplier.class.isAssignableFrom(type)) {
            addAll(((Supplier<?>) instance(type)).get());
        } else {
            checkArgument(
                    factory.isPresent() && genesis.isPresent(),
                    "it is not a service: expected a class whose constructor takes a Definition, a "
                            + "StateMachine, or a Supplier<List<Mount>>");
            addAll(call(() -> factory.get().invoke(null, genesis.get())));
        }
    }

    private static <M extends DatabaseStateMachine> Mount databaseMount(Class<M> type) {
        Constructor<?> constructor =
                (Constructor<?>) call(() -> type.getConstructor(DatabaseStateMachine.Context.class));
        return Mount.of(type, context -> type.cast(call(() -> constructor.newInstance(context))));
    }

    private void addAll(Object mounts) {
        checkArgument(
                mounts instanceof List<?> list
                        && !list.isEmpty()
                        && list.stream().allMatch(Mount.class::isInstance),
                "it supplies no service: expected a list of at least one Mount");
        ((List<?>) mounts).forEach(mount -> others.add((Mount) mount));
    }

    /** The loader for the entries of a {@code --class-path}. It stays open as long as the process runs. */
    public static ClassLoader loader(List<String> classPath) {
        List<URL> urls = new ArrayList<>();
        for (String entry : classPath) {
            try {
                for (Path path : expand(entry)) {
                    urls.add(path.toRealPath().toUri().toURL());
                    urls.addAll(withinBootJar(path.toRealPath()));
                }
            } catch (IOException e) {
                throw new UsageException(SafeText.line("invalid --class-path: " + entry + " cannot be read"));
            }
        }
        ServiceClassLoader loader = new ServiceClassLoader(urls);
        loader.checkVersions();
        return loader;
    }

    /** The classes and libraries of a Spring Boot jar. No loader of the JDK reads a nested jar, so each gets a temporary copy. */
    private static List<URL> withinBootJar(Path path) throws IOException {
        List<URL> urls = new ArrayList<>();
        if (Files.isRegularFile(path) && path.toString().endsWith(".jar")) {
            try (ZipFile jar = new ZipFile(path.toFile())) {
                if (jar.getEntry(BOOT_CLASSES) != null) {
                    urls.add(URI.create("jar:" + path.toUri() + "!/" + BOOT_CLASSES)
                            .toURL());
                }
                for (ZipEntry library : jar.stream()
                        .filter(entry -> entry.getName().startsWith("BOOT-INF/lib/") && !entry.isDirectory())
                        .toList()) {
                    Path copy = Files.createTempFile("kingcobra-", ".jar");
                    copy.toFile().deleteOnExit();
                    try (InputStream bytes = jar.getInputStream(library)) {
                        Files.write(copy, bytes.readAllBytes());
                    }
                    urls.add(copy.toUri().toURL());
                }
            }
        }
        return urls;
    }

    private static List<Path> expand(String entry) throws IOException {
        if (!entry.endsWith("*")) {
            return List.of(Path.of(entry));
        }
        try (Stream<Path> files = Files.list(Path.of(entry.substring(0, entry.length() - 1)))) {
            return files.filter(file -> file.toString().endsWith(".jar"))
                    .sorted()
                    .toList();
        }
    }

    private static Object instance(Class<?> type) {
        return call(() -> type.getConstructor().newInstance());
    }

    private interface Reflective {
        Object call() throws ReflectiveOperationException;
    }

    private static Object call(Reflective reflective) {
        try {
            return reflective.call();
        } catch (InvocationTargetException e) {
            Throwable cause = requireNonNull(e.getCause());
            throw cause instanceof IllegalArgumentException explained
                    ? explained
                    : new IllegalArgumentException("it threw " + cause, cause);
        } catch (ReflectiveOperationException e) {
            throw new IllegalArgumentException(
                    "it cannot be instantiated: expected a public class with a public constructor: " + e, e);
        }
    }
}
