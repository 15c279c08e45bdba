package org.kingcobra.cli.fuse;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.kingcobra.cli.CommandRun;
import org.kingcobra.cli.ExitCode;

/** The files of data loggers: error codes, units, and sensors that come and go. */
class LoggerExportsTest {
    private static final String ERROR_CODES = """
            round,w,x,y,z
            1,6.0,6.1,5.9,6.0
            2,6.0,-127.00,5.9,6.0
            3,-127,-127,6.1,-127
            4,85,85,85,6.0
            """;

    @TempDir
    private Path folder;

    @Test
    void declaredErrorCodesNeverOutvoteAWorkingSensor() throws IOException {
        assertEquals(
                List.of("FUSED:", "FUSED:", "TOO_FEW_READINGS:", "TOO_FEW_READINGS:"),
                outcomes(fuse(ERROR_CODES, "--missing=-127,85")));
        assertEquals("FUSED:z", outcomes(fuse(ERROR_CODES, "--missing=-127")).get(3));
    }

    @Test
    void aWordCanStandForNoReading() throws IOException {
        String file = "round,a,b,c\n1,20,20,20\n2,20,20,20\n3,20,OPEN,20\n";
        assertEquals(ExitCode.FOUND_WRONG, fuse(file).status());
        assertEquals(List.of("FUSED:", "FUSED:", "FUSED:"), outcomes(fuse(file, "--missing", "OPEN")));
    }

    /** Sensors a and b stay. The successors of c and d overlap with them in round 3, and the new d lies in round 5. */
    private static String replaced() {
        StringBuilder file = new StringBuilder("round,sensor,value\n");
        for (int round = 1; round <= 6; round++) {
            List<String> sensors = new ArrayList<>(List.of("a", "b"));
            sensors.addAll(round <= 3 ? List.of("c", "d") : List.of());
            sensors.addAll(round >= 3 ? List.of("new c", "new d") : List.of());
            for (String sensor : sensors) {
                file.append(round + "," + sensor + "," + (round == 5 && sensor.equals("new d") ? 40 : 20) + "\n");
            }
        }
        return file.toString();
    }

    @Test
    void sensorsThatAreReplacedCountOnlyWhileTheyAreInService() throws IOException {
        CommandRun run = fuse(replaced());
        assertEquals(List.of("FUSED:", "FUSED:", "FUSED:", "FUSED:", "FUSED:new d", "FUSED:"), outcomes(run));
        assertTrue(run.err().contains("sensors come and go: in 5 of 6 rounds"), run.err());
        assertEquals(
                "TOO_FEW_READINGS:",
                outcomes(fuse(replaced(), "--roster", "fixed")).get(0));
    }

    @Test
    @Tag("full")
    void aGroupFollowsTheChangingRoster() throws IOException {
        CommandRun local = fuse(replaced());
        assertEquals(
                local,
                CommandRun.of(
                        "analyse",
                        "fuse",
                        "--input",
                        folder.resolve("log.csv").toString(),
                        "--tau",
                        "1",
                        "--half-width",
                        "0.5"));
    }

    @Test
    void aSilentSensorInServiceStillCountsAgainstTau() throws IOException {
        String file = "round,a,b,c,d,e\n1,1,1,1,1,1\n2,1,1,1,,\n3,1,1,1,1,1\n4,1,1,1,,\n";
        CommandRun run = fuse(file);
        assertEquals(List.of("FUSED:", "TOO_FEW_READINGS:", "FUSED:", "TOO_FEW_READINGS:"), outcomes(run));
        assertTrue(run.err().contains("--roster changing"), run.err());
        assertEquals(
                List.of("FUSED:", "TOO_FEW_READINGS:", "FUSED:", "FUSED:"),
                outcomes(fuse(file, "--roster", "changing")));
    }

    @Test
    void twoUnitsNeverMeetInOneRound() throws IOException {
        String file = "round,sensor,value,unit\n1,a,20,C\n1,b,68,F\n1,c,68,F\n1,d,68,F\n";
        assertRefused(file, "--where unit=VALUE");
        assertEquals(List.of("FUSED:"), outcomes(fuse(file, "--where", "unit=F")));
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
            at,a,b,c/1,1,1,1                  | found `at`, `a`, `b`, `c`; specify it with --round-column or --time-column
            time,a,b,c/01.02.2025 10:00,1,1,1 | ISO 8601
            time,a,b,c/1767225600000,1,1,1    | or Unix seconds
            time,a,b,c/9999-12-31,1,1,1       | expected a time
            time,a,b,c/2026-01-01,1,5,1,5,1,5 | expected 4 cells, got 7
            round,a,b,c/1,"1,5","1,5",21 °C   | a number such as 1234.5
            ,round,a,b,c/0,1,1,1,1            | no name of its own
            round,a,b,b/1,1,1,1               | no name of its own
            round,mote,floor,value/1,7,1,20   | --sensor-column
            round,sensor,heat,damp/1,a,20,55  | --value-column
            """)
    void aTableThatWouldNeedAGuessIsRefused(String lines, String reason) throws IOException {
        assertRefused(lines.replace('/', '\n'), reason);
    }

    private static List<String> outcomes(CommandRun run) {
        assertEquals(ExitCode.OK, run.status(), run::toString);
        return run.lines().stream()
                .skip(1)
                .map(line -> line.split(",", -1))
                .map(cells -> cells[1] + ":" + cells[5])
                .toList();
    }

    private void assertRefused(String file, String message, String... options) throws IOException {
        CommandRun run = fuse(file, options);
        assertTrue(
                run.status() == ExitCode.USAGE
                        && run.out().isEmpty()
                        && run.err().contains(message),
                run::toString);
    }

    private CommandRun fuse(String content, String... options) throws IOException {
        Path file = Files.writeString(folder.resolve("log.csv"), content);
        List<String> arguments = new ArrayList<>(
                List.of("analyse", "fuse", "--input", file.toString(), "--local", "--tau", "1", "--half-width", "0.5"));
        arguments.addAll(List.of(options));
        return CommandRun.of(arguments.toArray(String[]::new));
    }
}
