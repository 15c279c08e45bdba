package org.kingcobra.docs;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.io.IOException;
import java.io.Writer;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Map;
import java.util.regex.Pattern;
import org.awaitility.Awaitility;
import org.awaitility.core.ConditionTimeoutException;
import org.kingcobra.launcher.Launcher;
import org.kingcobra.testing.ChildJvm;

/** One Bash process, which keeps its folder, variables, functions and background jobs from one block to the next. */
final class Terminal implements AutoCloseable {
    private static final Duration BLOCK_TIME_MAX = Duration.ofMinutes(10);

    /** Bash reports a killed background job whenever it notices, which may be during a later block. */
    private static final Pattern JOB_NOTICE = Pattern.compile("(?m)^.*: line \\d+: +\\d+ (Killed|Terminated) .*\n");

    /** A block's standard output and error, and whether any of its commands has ended with a status other than 0. */
    record Result(String output, boolean failed) {}

    private final Path scratch;
    private final Process bash;
    private final Writer keyboard;
    private Path folder;

    /** Starts in the folder, with only these variables and the build's choice of verifier threads. It keeps its own files in the scratch folder. */
    Terminal(Path folder, Map<String, String> environment, Path scratch) throws IOException {
        this.folder = folder;
        this.scratch = scratch;
        ProcessBuilder builder = new ProcessBuilder("bash", "-E")
                .directory(folder.toFile())
                .redirectErrorStream(true)
                .redirectOutput(ProcessBuilder.Redirect.DISCARD);
        builder.environment().keySet().removeIf(name -> !name.equals("KINGCOBRA_VERIFIER_THREADS"));
        builder.environment().putAll(environment);
        bash = builder.start();
        keyboard = bash.outputWriter(UTF_8);
        // If this JVM dies, the input ends, and the background jobs end with the shell.
        keyboard.write("trap 'kill -9 $(jobs -p)' EXIT\n");
    }

    /** A shell with the script {@code kingcobra} in its folder and on its path. The script uses this JVM's class path. */
    static Terminal withLauncher(Path folder) throws IOException {
        Path launcher = Files.writeString(
                folder.resolve("kingcobra"),
                "#!/bin/sh\nexec '"
                        + String.join(
                                "' '",
                                ChildJvm.quick(
                                                "--enable-native-access=ALL-UNNAMED",
                                                "--sun-misc-unsafe-memory-access=allow")
                                        .command(Launcher.class)
                                        .command())
                        + "' \"$@\"\n");
        assertTrue(launcher.toFile().setExecutable(true));
        return new Terminal(folder, Map.of("PATH", folder + ":" + System.getenv("PATH")), folder);
    }

    /** The shell's working folder. */
    Path folder() {
        return folder;
    }

    /** Runs the lines, and waits for all but their background jobs. */
    Result type(String lines) throws IOException {
        Path block = Files.createTempDirectory(scratch, "block");
        Files.writeString(block.resolve("lines"), lines);
        keyboard.write("""
                trap ': >"BLOCK/failed"' ERR
                source "BLOCK/lines" </dev/null >"BLOCK/output" 2>&1
                pwd >"BLOCK/folder"; : >"BLOCK/done"
                """.replace("BLOCK", block.toString()));
        keyboard.flush();
        try {
            Awaitility.await()
                    .pollInterval(Duration.ofMillis(100))
                    .atMost(BLOCK_TIME_MAX)
                    .until(() -> Files.exists(block.resolve("done")));
        } catch (ConditionTimeoutException e) {
            throw new AssertionError(
                    "these lines did not end:\n" + lines + Files.readString(block.resolve("output")), e);
        }
        folder = Path.of(Files.readString(block.resolve("folder")).strip());
        String output =
                JOB_NOTICE.matcher(Files.readString(block.resolve("output"))).replaceAll("");
        return new Result(output, Files.exists(block.resolve("failed")));
    }

    /** Kills the shell and all that it has started. */
    @Override
    public void close() {
        bash.descendants().toList().forEach(ProcessHandle::destroyForcibly);
        bash.destroyForcibly().onExit().join();
    }
}
