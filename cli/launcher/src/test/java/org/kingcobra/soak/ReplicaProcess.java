package org.kingcobra.soak;

import static java.nio.charset.StandardCharsets.UTF_8;

import java.io.File;
import java.io.IOException;
import java.io.InputStream;
import java.io.UncheckedIOException;
import java.net.HttpURLConnection;
import java.net.Proxy;
import java.net.URI;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Arrays;
import java.util.Optional;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.kingcobra.launcher.Launcher;
import org.kingcobra.testing.ChildJvm;
import org.kingcobra.testing.FreeAddresses;

/** One {@code kingcobra replica}, as its operator sees it: a process, a data folder and a monitoring port. */
final class ReplicaProcess {
    /** Those of {@code bin/kingcobra}. */
    private static final String[] JAVA_OPTIONS = {
        "-XX:+ExitOnOutOfMemoryError", "-XX:MaxInlineSize=20", "-XX:FreqInlineSize=80", "-XX:InlineSmallCode=1000"
    };

    private static final int HTTP_TIMEOUT_MILLIS = 10_000;

    final int id;
    final Path data;
    private final Path config;
    private final Path log;
    private final String monitor = FreeAddresses.hosts(1);
    private @Nullable Process process;

    ReplicaProcess(int id, Path config, Path logs) {
        this.id = id;
        this.config = config;
        data = config.resolveSibling("replica-" + id);
        log = logs.resolve("replica-" + id + ".log");
    }

    void start(int heapMebibytes) throws IOException {
        start(ChildJvm.plain(JAVA_OPTIONS).with("-Xmx" + heapMebibytes + "m"), VersionedRows.class.getName());
    }

    void start(ChildJvm jvm, String service, String... options) throws IOException {
        Stream<String> usual = Stream.of(
                "replica", "--config=" + config, "--id=" + id, "--monitor=" + monitor, "--service=" + service);
        process = jvm.command(
                        Launcher.class, Stream.concat(usual, Stream.of(options)).toArray())
                .redirectErrorStream(true)
                .redirectOutput(ProcessBuilder.Redirect.appendTo(log.toFile()))
                .start();
    }

    /** Sends SIGTERM, and waits for the end. */
    void stop() {
        if (process != null) {
            process.destroy();
            process.onExit().join();
        }
    }

    /** Sends SIGKILL, and waits for the end. */
    void kill() {
        if (process != null) {
            process.destroyForcibly().onExit().join();
        }
    }

    boolean hasEnded() {
        return process == null || !process.isAlive();
    }

    String log() {
        try {
            return Files.readString(log);
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    boolean isReady() {
        if (hasEnded()) {
            throw new AssertionError(
                    "replica " + id + " has ended: " + log().substring(Math.max(0, log().length() - 2_000)));
        }
        return health().equals("ready");
    }

    /** The answer to a liveness probe, or "down". */
    String health() {
        return get("livez").orElse("down");
    }

    /** The metrics at this moment. There are none while the replica is down. */
    Metrics metrics() {
        return new Metrics(get("metrics").orElse(""));
    }

    /** Whether it has deleted the log segment with the first batch. */
    boolean hasCutItsLog() {
        return !data.resolve("log-0000000000000000").toFile().exists();
    }

    long diskBytes() {
        return bytesOf(data.toFile());
    }

    /** {@link File} does not throw if the replica deletes a file meanwhile. */
    private static long bytesOf(File file) {
        File[] children = file.listFiles();
        return children == null
                ? file.length()
                : Arrays.stream(children).mapToLong(ReplicaProcess::bytesOf).sum();
    }

    private Optional<String> get(String path) {
        try {
            var http = (HttpURLConnection)
                    URI.create("http://" + monitor + "/" + path).toURL().openConnection(Proxy.NO_PROXY);
            http.setReadTimeout(HTTP_TIMEOUT_MILLIS);
            try (InputStream body = http.getResponseCode() == HttpURLConnection.HTTP_OK
                    ? http.getInputStream()
                    : http.getErrorStream()) {
                return Optional.of(new String(body.readAllBytes(), UTF_8).strip());
            }
        } catch (IOException down) {
            return Optional.empty();
        }
    }

    record Metrics(String text) {
        /** The sum of the series of a metric that have this text among their labels. */
        long sum(String name, String label) {
            return (long) text.lines()
                    .filter(line -> line.startsWith(name + "{") && line.contains(label))
                    .mapToDouble(line -> Double.parseDouble(line.substring(line.lastIndexOf(' ') + 1)))
                    .sum();
        }

        long of(String name) {
            return sum("kingcobra_" + name, "");
        }

        long ofAllServices(String name) {
            return sum("kingcobra_" + name, "all services");
        }
    }
}
