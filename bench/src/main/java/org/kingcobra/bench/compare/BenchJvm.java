package org.kingcobra.bench.compare;

import java.io.File;
import java.io.IOException;
import java.lang.management.ManagementFactory;
import java.nio.BufferUnderflowException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import org.kingcobra.bench.load.internal.LoadFailedException;
import org.kingcobra.bench.measure.Load;
import org.kingcobra.bench.measure.Window;
import org.kingcobra.bench.peer.TemporaryFolder;

/** The JVM of one system, with the tuning options of this one. It stays warm, and runs one window on each request. */
public final class BenchJvm implements AutoCloseable {
    /** A request may take this much longer than its window, for starts and for whole terms. */
    private static final long OVERTIME_NANOS_MAX = TimeUnit.MINUTES.toNanos(10);

    private static final int LOG_CHARACTERS_SHOWN = 600;

    private final TemporaryFolder folder = TemporaryFolder.create();
    private final Path log = folder.path().resolve("output.log");
    private final Process process;
    private final Thread onInterrupt = new Thread(this::end, "bench-cleanup");
    private boolean hasFailed;

    /**
     * Starts the JVM. It runs the harness of this build.
     *
     * @param classPath of the system
     * @param main a program of the harness, which calls {@link BenchJvmMain#serve}
     */
    public BenchJvm(String classPath, Class<?> main, List<String> arguments) {
        List<String> command = new ArrayList<>();
        command.add(Path.of(System.getProperty("java.home"), "bin", "java").toString());
        ManagementFactory.getRuntimeMXBean().getInputArguments().stream()
                .filter(option ->
                        option.matches("-XX:(?!MaxRAMPercentage).*|-Xm.*|--enable-native-access.*|-Dsun.misc.unsafe.*"))
                .forEach(command::add);
        command.add("-Djava.io.tmpdir=" + folder.path());
        try {
            Path harness = folder.path().resolve("harness");
            ClassPaths.copyHarness(harness);
            command.addAll(List.of("-cp", harness + File.pathSeparator + classPath, main.getName()));
            command.addAll(arguments);
            process = new ProcessBuilder(command).redirectError(log.toFile()).start();
        } catch (IOException e) {
            folder.close();
            throw new LoadFailedException("cannot start a JVM: " + e, e);
        }
        Runtime.getRuntime().addShutdownHook(onInterrupt);
    }

    /** The group starts with the first window, and runs until {@link #stopGroups}. */
    public Load load(GroupSpec group, Traffic traffic, int clients) {
        return load(group.encode() + " " + traffic + " " + clients);
    }

    /** Each window sends this request, followed by its length in nanoseconds. */
    public Load load(String request) {
        return nanos -> measure(request, nanos);
    }

    /** Whether a window has failed. The JVM has then ended, so that its threads slow no other system. */
    public boolean hasFailed() {
        return hasFailed;
    }

    private Window measure(String request, long nanos) {
        hasFailed = true; // until the answer is decoded
        try {
            Window window = Window.decode(ask(request + " " + nanos, nanos));
            hasFailed = false;
            return window;
        } catch (IllegalArgumentException | IndexOutOfBoundsException | BufferUnderflowException e) {
            throw new LoadFailedException("its JVM sent a malformed result: " + e, e);
        } finally {
            if (hasFailed) {
                kill();
            }
        }
    }

    /** An idle group uses the processor too. */
    public void stopGroups() {
        var _ = ask(BenchJvmMain.STOP, 0);
    }

    private String ask(String request, long nanos) {
        CompletableFuture<Boolean> isAnswered = new CompletableFuture<Boolean>()
                .completeOnTimeout(false, nanos + OVERTIME_NANOS_MAX, TimeUnit.NANOSECONDS);
        var _ = isAnswered.thenAccept(inTime -> {
            if (!inTime) {
                kill();
            }
        });
        try {
            process.outputWriter().append(request).append('\n').flush();
            for (String line = process.inputReader().readLine();
                    line != null;
                    line = process.inputReader().readLine()) {
                if (line.startsWith(BenchJvmMain.DONE)) {
                    return line.substring(BenchJvmMain.DONE.length());
                } else if (line.startsWith(BenchJvmMain.FAILED)) {
                    throw new LoadFailedException(line.substring(BenchJvmMain.FAILED.length()));
                }
            }
            throw new IOException("the end of its output");
        } catch (IOException e) {
            throw new LoadFailedException(
                    (isAnswered.isDone() ? "its JVM gave no answer and was killed" : "its JVM has ended") + logTail(),
                    e);
        } finally {
            isAnswered.complete(true);
        }
    }

    private String logTail() {
        try {
            String text = new String(Files.readAllBytes(log), StandardCharsets.UTF_8).strip();
            return text.isEmpty() ? "" : ":\n" + text.substring(Math.max(0, text.length() - LOG_CHARACTERS_SHOWN));
        } catch (IOException e) {
            return ", and its output cannot be read: " + e;
        }
    }

    @Override
    public void close() {
        try {
            Runtime.getRuntime().removeShutdownHook(onInterrupt);
        } catch (IllegalStateException shuttingDown) {
            return; // The hook cleans up.
        }
        end();
    }

    /** Also ends the programs that the JVM has started, such as a gateway. */
    private void kill() {
        process.descendants().forEach(ProcessHandle::destroyForcibly);
        process.destroyForcibly();
    }

    private void end() {
        kill();
        process.onExit().join();
        folder.close();
    }
}
