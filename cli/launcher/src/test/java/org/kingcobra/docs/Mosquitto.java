package org.kingcobra.docs;

import static org.junit.jupiter.api.Assertions.assertTrue;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import com.google.common.base.Splitter;
import java.io.File;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import org.awaitility.Awaitility;
import org.kingcobra.testing.FreeAddresses;

/** A broker on a free port of loopback. Its sessions survive a restart. */
final class Mosquitto implements AutoCloseable {
    final int port;

    private final Path folder;
    private Process process;

    /** @param settings further lines of its configuration */
    Mosquitto(Path folder, String... settings) throws IOException {
        assumeInstalled();
        this.folder = folder;
        port = FreeAddresses.next().port();
        List<String> lines = new ArrayList<>(List.of(
                "user " + System.getProperty("user.name"),
                "persistence true",
                "persistence_location " + folder + "/",
                "max_queued_messages 100000",
                "set_tcp_nodelay true",
                "listener " + port + " 127.0.0.1"));
        lines.addAll(List.of(settings));
        Files.write(folder.resolve("mosquitto.conf"), lines);
        process = launch(folder);
    }

    static void assumeInstalled() {
        List<String> path =
                Splitter.on(File.pathSeparatorChar).splitToList(Objects.requireNonNull(System.getenv("PATH")));
        for (String program : List.of("mosquitto", "mosquitto_pub", "mosquitto_sub")) {
            assumeTrue(
                    path.stream().anyMatch(folder -> Files.isExecutable(Path.of(folder, program))),
                    program + " is not on the PATH: .ci/install unpacks it into target/tools/bin");
        }
    }

    private static Process launch(Path folder) throws IOException {
        Path log = folder.resolve("mosquitto.log");
        Process started = new ProcessBuilder(
                        "mosquitto", "-c", folder.resolve("mosquitto.conf").toString())
                .redirectErrorStream(true)
                .redirectOutput(log.toFile())
                .start();
        Awaitility.await()
                .atMost(Duration.ofMinutes(1))
                .until(() -> !started.isAlive() || Files.readString(log).contains(" running\n"));
        assertTrue(started.isAlive(), Files.readString(log));
        return started;
    }

    void stop() {
        process.destroy();
        process.onExit().join();
    }

    void start() throws IOException {
        process = launch(folder);
    }

    @Override
    public void close() {
        stop();
    }
}
