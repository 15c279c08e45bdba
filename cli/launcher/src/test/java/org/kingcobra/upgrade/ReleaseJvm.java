package org.kingcobra.upgrade;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNotSame;

import com.google.common.base.Splitter;
import java.io.File;
import java.io.IOException;
import java.io.PrintWriter;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Base64;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.TimeUnit;
import java.util.spi.ToolProvider;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.kingcobra.bft.GroupConfig;
import org.kingcobra.bft.internal.storage.Release;
import org.kingcobra.cli.CommandRun;
import org.kingcobra.cli.ExitCode;
import org.kingcobra.testing.ChildJvm;
import org.kingcobra.testing.PublishedRelease;

/**
 * A process with the classes of one release. It runs commands, replicas and programs as threads, because a JVM for each
 * would take minutes. {@link CommandHost} is the other side.
 */
final class ReleaseJvm implements AutoCloseable {
    static final Duration WAIT = Duration.ofMinutes(3);

    /** The log would mix with the output of programs. */
    static final String[] NO_LOG = {
        "-Dslf4j.internal.verbosity=WARN", "-Dslf4j.provider=org.slf4j.helpers.NOP_FallbackServiceProvider"
    };

    /** The password of all key files, also of those in the fixtures. */
    private static final String PASSWORD = "throwaway";

    final int number;
    private final Process process;
    private final PrintWriter input;
    private final Map<String, CompletableFuture<CommandRun>> results = new ConcurrentHashMap<>();

    /** A command that may still run. */
    final class Running {
        private final String id = Integer.toString(results.size());
        private final CompletableFuture<CommandRun> result = new CompletableFuture<>();
        private final List<Object> words;

        private Running(List<Object> words) {
            this.words = words;
        }

        boolean hasEnded() {
            return result.isDone();
        }

        CommandRun awaitEnd() {
            CommandRun timeout = new CommandRun(-1, "", "no end after " + WAIT);
            CommandRun run = result.copy()
                    .completeOnTimeout(timeout, WAIT.toSeconds(), TimeUnit.SECONDS)
                    .join();
            assertNotSame(timeout, run, () -> "release " + number + " still runs " + words);
            return run;
        }

        /** A replica then shuts down as after SIGTERM. */
        CommandRun stop() {
            input.println(id);
            return awaitEnd();
        }
    }

    ReleaseJvm(int number, String classPath) throws IOException {
        this(number, classPath, Path.of(ChildJvm.HOME));
    }

    private ReleaseJvm(int number, String classPath, Path java) throws IOException {
        this.number = number;
        ProcessBuilder command = ChildJvm.quick(NO_LOG)
                .on(java)
                .with("-Xmx2g")
                .classPath(classPath)
                .command(CommandHost.class);
        command.environment().put(GroupConfig.PASSWORD_VARIABLE, PASSWORD);
        process = command.start();
        input = new PrintWriter(process.getOutputStream(), true, UTF_8);
        new Thread(this::readResults).start();
        new Thread(() -> process.errorReader(UTF_8).lines().forEach(System.err::println)).start();
    }

    static ReleaseJvm ofThisBuild() throws IOException {
        return new ReleaseJvm(Release.NUMBER, System.getProperty("java.class.path"));
    }

    static ReleaseJvm of(PublishedRelease release) throws IOException {
        return new ReleaseJvm(release.number(), release.classPath());
    }

    /**
     * A release on the Java release of its fixtures, whose groups run on no other. Of the tests' programs, it runs only {@link LibraryClient}.
     *
     * @param classes an empty folder for the classes that this Java release can load
     */
    static ReleaseJvm onJavaOfFixtures(PublishedRelease release, Path classes) throws IOException {
        if (release.number() > Release.FIRST) {
            return of(release);
        }
        Path java = ChildJvm.java17();
        Path sources = Path.of("src/test/java/org/kingcobra/upgrade");
        String[] compiler = {
            "--release=17",
            "-proc:none",
            "-cp",
            release.classPath(),
            "-d",
            classes.toString(),
            sources.resolve("CommandHost.java").toString(),
            sources.resolve("LibraryClient.java").toString()
        };
        assertEquals(0, ToolProvider.findFirst("javac").orElseThrow().run(System.out, System.err, compiler));
        return new ReleaseJvm(release.number(), classes + File.pathSeparator + release.classPath(), java);
    }

    private void readResults() {
        process.inputReader(UTF_8).lines().map(Splitter.on('\t')::splitToList).forEach(fields -> {
            CompletableFuture<CommandRun> result = results.get(fields.get(0));
            if (result == null) {
                System.err.println(fields); // The JVM itself has printed this.
            } else {
                result.complete(
                        new CommandRun(Integer.parseInt(fields.get(1)), decode(fields.get(2)), decode(fields.get(3))));
            }
        });
        AssertionError ended = new AssertionError("the JVM of release " + number + " has ended");
        results.values().forEach(result -> result.completeExceptionally(ended));
    }

    private static String decode(String base64) {
        return new String(Base64.getDecoder().decode(base64), UTF_8);
    }

    /** A list among the words stands for its elements. */
    Running start(Object... words) {
        Running running = new Running(List.of(words));
        results.put(running.id, running.result);
        input.println(running.id + "\t" + flatten(List.of(words)).collect(Collectors.joining("\t")));
        return running;
    }

    private static Stream<String> flatten(Object word) {
        return word instanceof List<?> list ? list.stream().flatMap(ReleaseJvm::flatten) : Stream.of(word.toString());
    }

    CommandRun run(Object... words) {
        return start(words).awaitEnd();
    }

    /** Fails the test unless the command succeeds. Returns its standard output. */
    String succeed(Object... words) {
        CommandRun run = run(words);
        assertEquals(ExitCode.OK, run.status(), () -> "release " + number + " ran " + List.of(words) + ": " + run);
        return run.out();
    }

    /** The words that run a main class of these tests. */
    static List<Object> program(Class<?> main) {
        return program(PublishedRelease.testClasses(), main.getName());
    }

    static List<Object> program(Path code, String main) {
        return List.of(CommandHost.PROGRAM, code, main);
    }

    /** Kills the process, with all that runs in it. */
    @Override
    public void close() {
        process.toHandle().destroyForcibly();
        process.onExit().join();
    }
}
