package org.kingcobra.bft.internal.embedded;

import static org.junit.jupiter.api.Assertions.assertEquals;

import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.LongStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** A group with a small heap can run for ever, because its memory does not grow with the executed commands. */
class SoakIT {
    private static final String HEAP = "-Xmx256m";

    @ParameterizedTest
    @CsvSource({"3000, 1, 1", "50000, 100, 1", "300, 8, 100000"})
    @Tag("nightly")
    void liveHeapStaysLevel(long interval, int perEnvelope, int bytes) throws Exception {
        soak(3 * interval, interval, perEnvelope, bytes);
    }

    @ParameterizedTest
    @ValueSource(ints = {1, 100})
    @Tag("nightly")
    void liveHeapStaysLevelOverAMillionCommands(int perEnvelope) throws Exception {
        soak(1_000_000, 100_000, perEnvelope, 1);
    }

    private static void soak(long... arguments) throws IOException, InterruptedException {
        List<String> command = new ArrayList<>(List.of(
                Path.of(System.getProperty("java.home"), "bin", "java").toString(),
                HEAP,
                "-XX:TieredStopAtLevel=1",
                "-cp",
                System.getProperty("java.class.path"),
                Soak.class.getName()));
        LongStream.of(arguments).mapToObj(Long::toString).forEach(command::add);
        Process machine = new ProcessBuilder(command).redirectErrorStream(true).start();
        String said = new String(machine.getInputStream().readAllBytes(), StandardCharsets.UTF_8);
        System.out.print(said);
        assertEquals(0, machine.waitFor(), said);
    }
}
