package org.kingcobra.bench.features;

import com.google.common.collect.Lists;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import org.kingcobra.bench.compare.ClassPaths;
import org.kingcobra.bench.load.internal.LoadFailedException;
import org.kingcobra.bft.Replicas;

/** Runs the command line of the measured build, and other programs. */
public final class Programs {
    private Programs() {}

    /** Runs a command to its end, and returns its standard output. */
    static String kingcobra(Path folder, String... arguments) {
        return run(folder, command(arguments));
    }

    /** Starts {@code kingcobra gateway} with the caller's key, and returns once it serves. It ends with the site. */
    public static void gateway(Site site, List<String> options) throws IOException {
        List<String> command = command("gateway", "--config=" + site.configFile(), "--as=" + Site.CALLER);
        command.addAll(options);
        var _ = firstLine(start(site, command));
    }

    private static List<String> command(String... arguments) {
        Path script = ClassPaths.checkoutOf(Replicas.class).resolve("kingcobra");
        return new ArrayList<>(Lists.asList(script.toString(), arguments));
    }

    /** Starts a program that ends with the site. */
    static Process start(Site site, List<String> command) throws IOException {
        Process process = builder(site.folder(), command).start();
        site.own(() -> process.destroyForcibly().onExit().join());
        return process;
    }

    static String firstLine(Process process) throws IOException {
        String line = process.inputReader().readLine();
        if (line == null) {
            throw new LoadFailedException("a program has ended at its start");
        }
        return line;
    }

    static String run(Path folder, List<String> command) {
        try {
            Process process = builder(folder, command).start();
            String output = new String(process.getInputStream().readAllBytes(), StandardCharsets.UTF_8);
            Site.expect(0, process.onExit().join().exitValue(), "the exit status of " + command);
            return output;
        } catch (IOException e) {
            throw new LoadFailedException("cannot run " + command.getFirst() + ": " + e.getMessage(), e);
        }
    }

    /** A failed row shows the end of this JVM's standard error. */
    private static ProcessBuilder builder(Path folder, List<String> command) {
        return new ProcessBuilder(command).directory(folder.toFile()).redirectError(ProcessBuilder.Redirect.INHERIT);
    }
}
