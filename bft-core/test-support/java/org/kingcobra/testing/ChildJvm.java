package org.kingcobra.testing;

import static org.junit.jupiter.api.Assumptions.assumeTrue;

import java.io.File;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;

/** Builds the command line of a JVM that a test starts, with this JVM's JDK and class path. */
public final class ChildJvm {
    /** The {@code JAVA_HOME} of a script. */
    public static final String HOME = System.getProperty("java.home");

    /** Most children end before the optimizing compiler or a parallel collector would pay. */
    public static final String QUICK_OPTIONS = "-XX:TieredStopAtLevel=1 -XX:+UseSerialGC";

    private final List<String> words =
            new ArrayList<>(List.of(Path.of(HOME, "bin", "java").toString()));
    private String classPath = System.getProperty("java.class.path");

    private ChildJvm() {}

    public static ChildJvm quick(String... options) {
        return plain(QUICK_OPTIONS.split(" ", -1)).with(options);
    }

    /** A JVM with only these options, for a child that measures or computes for long. */
    public static ChildJvm plain(String... options) {
        return new ChildJvm().with(options);
    }

    public ChildJvm with(String... options) {
        words.addAll(List.of(options));
        return this;
    }

    /** Runs the JVM of another JDK. Call it before {@link #under}. */
    public ChildJvm on(Path home) {
        words.set(0, home.resolve("bin/java").toString());
        return this;
    }

    /** The home of Java 17, on which release 1 has run, from {@code OTHER_JAVA_HOME} or /usr/lib/jvm. The test is skipped without it. */
    public static Path java17() {
        Optional<Path> home = Optional.ofNullable(System.getenv("OTHER_JAVA_HOME"))
                .map(Path::of)
                .or(() -> Stream.ofNullable(new File("/usr/lib/jvm").listFiles())
                        .flatMap(Arrays::stream)
                        .filter(jdk -> jdk.getName().contains("-17-") && new File(jdk, "bin/java").exists())
                        .map(File::toPath)
                        .findFirst());
        assumeTrue(home.isPresent(), "set OTHER_JAVA_HOME to a JDK 17");
        return home.orElseThrow();
    }

    /** Lets another program start the JVM, such as a shell that sets a limit. */
    public ChildJvm under(String... program) {
        words.addAll(0, List.of(program));
        return this;
    }

    public ChildJvm classPath(String entries) {
        classPath = entries;
        return this;
    }

    public ProcessBuilder command(Class<?> main, Object... arguments) {
        return command(main.getName(), arguments);
    }

    public ProcessBuilder command(String main, Object... arguments) {
        List<String> command = new ArrayList<>(words);
        command.addAll(List.of("-cp", classPath, main));
        List.of(arguments).forEach(argument -> command.add(argument.toString()));
        return new ProcessBuilder(command);
    }
}
