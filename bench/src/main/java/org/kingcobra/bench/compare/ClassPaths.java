package org.kingcobra.bench.compare;

import static java.util.stream.Collectors.joining;

import com.google.common.base.Splitter;
import com.google.common.base.Throwables;
import java.io.File;
import java.io.IOException;
import java.net.URISyntaxException;
import java.net.URL;
import java.net.URLClassLoader;
import java.nio.channels.FileChannel;
import java.nio.file.FileSystem;
import java.nio.file.FileSystems;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.function.Consumer;
import java.util.stream.Stream;
import org.HdrHistogram.Histogram;
import org.kingcobra.bench.load.internal.LoadFailedException;
import org.kingcobra.bft.internal.text.SafeText;
import site.ycsb.DB;

/** The class paths of the measured systems. */
public final class ClassPaths {
    private static final String PEERS = "bench/peers";
    private static final String DOORS = "bench/doors";

    private ClassPaths() {}

    /** This build, which also has the BFT-SMaRt artifact. */
    public static String own() {
        return System.getProperty("java.class.path");
    }

    /**
     * Another build: a checkout that its launcher has built, or the class path of its command line.
     *
     * @throws IllegalArgumentException if it is neither
     */
    public static String other(String given) {
        String expected = "expected a checkout that is built by its './kingcobra version', or the "
                + "class path of a build, got " + SafeText.of(given);
        try {
            String classPath = Files.exists(Path.of(given, "kingcobra")) ? ofCheckout(Path.of(given)) : given;
            List<URL> urls = new ArrayList<>();
            for (String entry :
                    Splitter.on(File.pathSeparator).omitEmptyStrings().split(classPath)) {
                urls.add(Path.of(entry).toUri().toURL());
            }
            try (URLClassLoader loader = new URLClassLoader(urls.toArray(URL[]::new), null)) {
                if (loader.findResource("org/kingcobra/bft/Replicas.class") == null) {
                    throw new IllegalArgumentException(expected);
                }
            }
            return classPath;
        } catch (IOException e) {
            throw new IllegalArgumentException(expected + ": " + SafeText.line(e.toString()), e);
        }
    }

    private static String ofCheckout(Path checkout) throws IOException {
        // Older checkouts have the launcher in bench.
        Path launcher =
                checkout.resolve(Files.exists(checkout.resolve("cli/launcher/pom.xml")) ? "cli/launcher" : "bench");
        Path built = launcher.resolve("target/quick");
        return built.resolve("classes")
                + File.pathSeparator
                + Files.readString(built.resolve("dependencies.classpath")).strip();
    }

    /** The checkout in which a class was built. */
    public static Path checkoutOf(Class<?> type) {
        return checkoutAround(locationOf(type))
                .orElseThrow(() ->
                        new LoadFailedException("the sources are missing: run './kingcobra bench' in a checkout"));
    }

    private static Optional<Path> checkoutAround(Path file) {
        return Stream.iterate(file.toAbsolutePath(), Objects::nonNull, Path::getParent)
                .filter(folder -> Files.exists(folder.resolve(PEERS + "/pom.xml")))
                .findFirst();
    }

    /** Ratis, SOFAJRaft and ActiveMQ, without our library. Builds {@code bench/peers} first if its sources have changed. */
    public static String peers(Consumer<String> notices) {
        return Stream.of(
                        built(checkoutOf(ClassPaths.class), List.of(PEERS), "target", List.of("-f", PEERS), notices),
                        locationOf(Histogram.class),
                        locationOf(DB.class),
                        locationOf(Throwables.class))
                .map(Object::toString)
                .collect(joining(File.pathSeparator));
    }

    /**
     * Adds the adapters in {@code bench/doors} and their libraries to the class path of a build. The adapters belong to the
     * harness, so they come from this build. The Spring Boot starter is measured, so it comes from the given build.
     */
    public static String withDoors(String build, Consumer<String> notices) {
        String own = doors(checkoutOf(ClassPaths.class), notices);
        String adapters = firstEntry(own).toString();
        return String.join(File.pathSeparator, build, adapters, doors(checkoutWithDoors(build), notices));
    }

    /** The checkout of a build's class path. A build from before {@code bench/doors} gets the starter of this checkout. */
    static Path checkoutWithDoors(String build) {
        return checkoutAround(firstEntry(build))
                .filter(checkout -> Files.exists(checkout.resolve(DOORS)))
                .orElseGet(() -> checkoutOf(ClassPaths.class));
    }

    private static Path firstEntry(String classPath) {
        return Path.of(Splitter.on(File.pathSeparator).splitToList(classPath).getFirst());
    }

    private static String doors(Path checkout, Consumer<String> notices) {
        return built(
                checkout,
                List.of(DOORS, "bft-core/spring-boot"),
                "target/quick",
                List.of("-Pquick,doors", "-pl", DOORS, "-am"),
                notices);
    }

    /** The class path of the first module, which is built again after a change to any of the modules. */
    private static String built(
            Path checkout, List<String> modules, String output, List<String> options, Consumer<String> notices) {
        String module = modules.getFirst();
        Path target = checkout.resolve(module).resolve(output);
        Path jars = target.resolve(Path.of(module).getFileName() + ".classpath");
        try {
            Files.createDirectories(target);
            try (FileChannel lock = FileChannel.open(
                    target.resolve("build.lock"), StandardOpenOption.CREATE, StandardOpenOption.WRITE)) {
                var _ = lock.lock();
                for (String each : modules) {
                    if (isStale(checkout.resolve(each), jars)) {
                        notices.accept("building " + module + ", which downloads up to 100 MB once");
                        build(checkout, options, jars);
                    }
                }
            }
            return target.resolve("classes")
                    + File.pathSeparator
                    + Files.readString(jars).strip();
        } catch (IOException e) {
            throw new LoadFailedException("cannot build " + module + " with 'mvn' from the PATH: " + e.getMessage(), e);
        }
    }

    private static boolean isStale(Path module, Path jars) throws IOException {
        if (!Files.exists(jars)) {
            return true;
        }
        long built = jars.toFile().lastModified();
        try (Stream<Path> sources = Files.walk(module.resolve("src"))) {
            return Stream.concat(Stream.of(module.resolve("pom.xml")), sources)
                            .anyMatch(source -> source.toFile().lastModified() > built)
                    || Splitter.on(File.pathSeparator)
                            .splitToStream(Files.readString(jars).strip())
                            .anyMatch(jar -> !Files.exists(Path.of(jar)));
        }
    }

    /** Maven writes the list of jars last, so an interrupted build is repeated. */
    private static void build(Path checkout, List<String> options, Path jars) throws IOException {
        Files.deleteIfExists(jars);
        Path log = jars.resolveSibling("build.log");
        List<String> command = new ArrayList<>(List.of("mvn", "-B", "-ntp", "process-classes"));
        command.addAll(options);
        Process maven = new ProcessBuilder(command)
                .directory(checkout.toFile())
                .redirectErrorStream(true)
                .redirectOutput(log.toFile())
                .start();
        if (maven.onExit().join().exitValue() != 0) {
            throw new IOException("the build failed; see " + log);
        }
    }

    /** Copies the packages of the harness alone: the jar that holds them would hide other classes of another build. */
    static void copyHarness(Path to) throws IOException {
        copyPackages(locationOf(ClassPaths.class), List.of("compare", "features", "measure", "peer", "ycsb"), to);
        copyPackages(locationOf(LoadFailedException.class), List.of("load/internal"), to);
    }

    private static void copyPackages(Path location, List<String> packages, Path to) throws IOException {
        if (Files.isDirectory(location)) {
            copyFiles(location, packages, to);
        } else {
            try (FileSystem jar = FileSystems.newFileSystem(location)) {
                copyFiles(jar.getPath("/"), packages, to);
            }
        }
    }

    private static void copyFiles(Path root, List<String> packages, Path to) throws IOException {
        for (String name : packages) {
            try (Stream<Path> files = Files.walk(root.resolve("org/kingcobra/bench/" + name))) {
                for (Path file : files.filter(Files::isRegularFile).toList()) {
                    Path copy = to.resolve(root.relativize(file).toString());
                    Files.createDirectories(copy.getParent());
                    Files.copy(file, copy);
                }
            }
        }
    }

    /** The folder or the jar of a class. */
    public static Path locationOf(Class<?> type) {
        try {
            return Path.of(
                    type.getProtectionDomain().getCodeSource().getLocation().toURI());
        } catch (URISyntaxException e) {
            throw new LoadFailedException("expected " + type + " in a folder or a jar", e);
        }
    }
}
