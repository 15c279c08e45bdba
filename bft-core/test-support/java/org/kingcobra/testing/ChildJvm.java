package org.kingcobra.testing;

import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;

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
