package org.kingcobra.cli.bench;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.io.IOException;
import java.io.PrintWriter;
import java.io.StringWriter;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.kingcobra.cli.ExitCode;
import org.kingcobra.cli.TestedCommands;

/** The parts that start JVMs, with the shortest windows. */
class ComparisonIT {
    private final StringWriter out = new StringWriter();
    private final StringWriter err = new StringWriter();

    private void bench(int status, String... options) {
        long children = ProcessHandle.current().children().count();
        String[] arguments = Stream.concat(Stream.of("bench", "--windows=1", "--window-millis=5"), Stream.of(options))
                .toArray(String[]::new);
        assertEquals(
                status,
                TestedCommands.ALL.run(new PrintWriter(out, true), new PrintWriter(err, true), arguments),
                err::toString);
        assertTrue(ProcessHandle.current().children().count() <= children);
    }

    private void expectOutput(String... parts) {
        for (String part : parts) {
            assertTrue(out.toString().contains(part), out::toString);
        }
    }

    @Test
    void theEchoServiceIsMeasuredOverTlsAndAcrossACrashOfTheLeader(@TempDir Path folder) throws IOException {
        Path page = folder.resolve("bench.html");
        bench(ExitCode.OK, "--payload=16", "--only=kingcobra-tls-1,kingcobra-crash", "--html=" + page);
        List<String> lines = out.toString().lines().toList();
        assertTrue(lines.getFirst().startsWith("One client waits "), out::toString);
        assertTrue(lines.get(1).startsWith("A crashed leader costs a pause of "), out::toString);
        expectOutput("  floor ");
        assertTrue(Files.readString(page).contains("Throughput against latency"));
    }

    @Test
    @Tag("nightly")
    void aPaidRequestIsMeasuredInPaymentsAndAQueueByItsItems() {
        bench(ExitCode.OK, "--only=kingcobra-market-pay,kingcobra-market-request,kingcobra-items");
        expectOutput("against kingcobra-market-pay ", "CPU time of a paid request, median ", "  kingcobra-items ");
    }

    @Test
    @Tag("nightly") // It builds bench/peers, which downloads ActiveMQ.
    @Tag("long")
    void aQueueIsComparedWithActiveMq() {
        bench(ExitCode.OK, "--only=requests");
        expectOutput("  activemq-items ", "queue items over ActiveMQ's, median ");
    }

    @Test
    @Tag("nightly") // It builds bench/peers, which downloads Ratis and SOFAJRaft.
    @Tag("long")
    void everyPeerIsComparedWithAndWithoutFsync() {
        bench(ExitCode.OK, "--only=peers", "--json");
        for (String peer : List.of(
                "ratis-fsync",
                "ratis-nosync",
                "jraft-fsync",
                "jraft-nosync",
                "bftsmart-nosync",
                "bftsmart-signed-nosync")) {
            expectOutput("{\"peer\":\"" + peer + "-1\",\"times\":", "{\"peer\":\"" + peer + "-64\",\"times\":");
            expectOutput("{\"peer\":\"" + peer + "-shared\",\"times\":");
        }
    }

    @Test
    @Tag("nightly") // It builds bench/doors and the TypeScript client.
    @Tag("long")
    void aJobRunsThroughEachDoorAtBothSizes() {
        bench(ExitCode.OK, "--only=features-pay,mqtt-sensors,spring-projection,java-backup,shell-audit", "--json");
        for (String row :
                List.of("spring-pay", "typescript-pay", "amqp-pay", "mqtt-sensors", "shell-pay", "shell-audit")) {
            expectOutput("\"name\":\"" + row + "-x10\"", "{\"peer\":\"" + row + "\",\"times\":");
        }
    }

    @Test
    @Tag("nightly") // It waits for whole terms.
    @Tag("long")
    void anotherBuildTakesTurnsWithThisOne() {
        bench(
                ExitCode.OK,
                "--against=" + System.getProperty("java.class.path"),
                "--only=summary,application,embedded,kingcobra-n7-20ms-1");
        expectOutput(
                "ms late leaves ",
                "against other-tls-64 ",
                " floor [",
                "against other-app-transfer ",
                "against other-app-query ",
                "against other-app-pay ",
                "against other-single ",
                "  kingcobra-n7-20ms-1 ");
    }
}
