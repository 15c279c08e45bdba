package org.kingcobra.bench.peer;

import com.google.common.io.Resources;
import java.io.File;
import java.io.IOException;
import java.lang.management.ManagementFactory;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Base64;
import java.util.List;
import org.HdrHistogram.Histogram;
import org.kingcobra.bench.measure.CpuTime;
import org.kingcobra.bench.measure.Load;
import org.kingcobra.bench.measure.LoadFailedException;
import org.kingcobra.bench.measure.Window;

/**
 * A built checkout of commit 57f9961, in a process of its own with the options of this one. The resource
 * {@code BaselineDriver.txt} is compiled against it and runs that build's own loads, one window on each request. So the
 * baseline stays warm, and takes turns like any other entrant.
 */
public final class Baseline implements AutoCloseable {
    private static final String DRIVER = "BaselineDriver";
    private static final String WINDOW = "window ";

    private final Path checkout;
    private final TemporaryFolder classes;
    private final Process process;

    /** @throws LoadFailedException if the folder holds no such build */
    public Baseline(Path checkout) {
        this.checkout = checkout;
        this.classes = TemporaryFolder.create();
        try {
            process = start();
        } catch (IOException e) {
            classes.close();
            throw new LoadFailedException(
                    "expected a checkout of commit 57f9961 in " + checkout + ", built by its './kingcobra version': "
                            + e,
                    e);
        }
    }

    private Process start() throws IOException {
        Path built = checkout.resolve("bench/target");
        String classPath = String.join(
                File.pathSeparator,
                classes.path().toString(),
                built.resolve("classes").toString(),
                Files.readString(built.resolve("dependencies.classpath")).strip());
        Path source = Files.write(
                classes.path().resolve(DRIVER + ".java"),
                Resources.toByteArray(Resources.getResource(Baseline.class, DRIVER + ".txt")));
        Process compiler = new ProcessBuilder(
                        tool("javac"),
                        "-proc:none",
                        "-cp",
                        classPath,
                        "-d",
                        classes.path().toString(),
                        source.toString())
                .redirectErrorStream(true)
                .start();
        String errors = new String(compiler.getInputStream().readAllBytes(), StandardCharsets.UTF_8);
        if (compiler.onExit().join().exitValue() != 0) {
            throw new IOException(errors);
        }
        List<String> command = new ArrayList<>(List.of(tool("java")));
        ManagementFactory.getRuntimeMXBean().getInputArguments().stream()
                .filter(option -> option.startsWith("-XX:") || option.startsWith("-Xm"))
                .forEach(command::add);
        command.addAll(List.of("-cp", classPath, "org.kingcobra.bench." + DRIVER));
        return new ProcessBuilder(command)
                .redirectError(ProcessBuilder.Redirect.INHERIT)
                .start();
    }

    private static String tool(String name) {
        return Path.of(System.getProperty("java.home"), "bin", name).toString();
    }

    /** The load of a row. The baseline keeps one group, that of the row that ran last. */
    public Load load(String row) {
        return nanos -> ask(row + " " + nanos);
    }

    /** Closes its group, which uses the processor even when idle. */
    public void rest() {
        var unused = ask("none 1");
    }

    private Window ask(String request) {
        try {
            process.outputWriter().append(request).append('\n').flush();
            String line;
            do {
                line = process.inputReader().readLine();
            } while (line != null && !line.startsWith(WINDOW));
            if (line == null) {
                throw new IOException("its process has ended");
            }
            String[] fields = line.split(" ", -1);
            Histogram latencies = Histogram.decodeFromByteBuffer(
                    ByteBuffer.wrap(Base64.getDecoder().decode(fields[4])), 0);
            return new Window(
                    Long.parseLong(fields[1]),
                    Long.parseLong(fields[2]),
                    latencies,
                    Window.NOT_MEASURED,
                    new CpuTime(Long.parseLong(fields[3]), Window.NOT_MEASURED));
        } catch (IOException e) {
            throw new LoadFailedException("the baseline in " + checkout + " failed: " + e.getMessage(), e);
        }
    }

    @Override
    public void close() {
        process.destroyForcibly().onExit().join();
        classes.close();
    }
}
