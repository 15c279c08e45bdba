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
import org.junit.jupiter.params.provider.ValueSource;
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
    void errorCodesNeverOutvoteAWorkingSensor() throws IOException {
        assertRefused(ERROR_CODES, "--missing=-127,85 ");
        assertRefused(ERROR_CODES, "--missing=85 ", "--missing", "-127");
        assertEquals(
                List.of("FUSED:", "FUSED:", "TOO_FEW_READINGS:", "TOO_FEW_READINGS:"),
                outcomes(fuse(ERROR_CODES, "--missing=-127,85")));
        assertEquals(
                "FUSED:z",
                outcomes(fuse(ERROR_CODES, "--missing=-127", "--valid=85")).get(3));
    }

    @ParameterizedTest
    @ValueSource(strings = {"-9999", "-999.0", "-7999", "6553.5", "3276.699951171875", "999.9", "-99.9", "65535"})
    void theCodesOfOtherLoggersAreNoticed(String code) throws IOException {
        String file = "round,a,b,c\n1,20,20,20\n2," + code + "," + code + ",20\n";
        assertRefused(file, "--missing=");
        assertEquals(List.of("FUSED:", "TOO_FEW_READINGS:"), outcomes(fuse(file, "--missing=" + code)));
    }

    @Test
    void aCodeAmongSimilarReadingsIsAReading() throws IOException {
        assertEquals(List.of("FUSED:", "FUSED:"), outcomes(fuse("round,a,b,c\n1,84,84,84\n2,85,85,85\n")));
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
    void aColumnThatIsEmptyInTheFirstRowsIsASensorToo() throws IOException {
        StringBuilder file = new StringBuilder("round,a,b,c,late\n");
        for (int round = 1; round <= 600; round++) {
            file.append(round + ",20,20,20," + (round < 600 ? "" : "30") + "\n");
        }
        assertEquals("FUSED:late", outcomes(fuse(file.toString())).get(599));
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                """
                "TOA5","Field","CR1000","77","CR1000.Std.32","CPU:soil.CR1","123"
                "TIMESTAMP","RECORD","BattV","T(1)","T(2)","T(3)","T(4)"
                "TS","RN","Volts","Deg C","Deg C","Deg C","Deg C"
                "","","Min","Avg","Avg","Avg","Avg"
                "2025-05-01 10:00:00",0,12.9,20,20,20,"NAN"
                "2025-05-01 10:10:00",1,12.9,20,20,20,20
                """,
                """
                "Plot Title: Shed"
                "#","Date Time, GMT+01:00","Temp, °C (SEN S/N: 1)","Temp, °C (SEN S/N: 2)","Temp, °C (SEN S/N: 3)","RH, % (SEN S/N: 4)","Stopped"
                1,05/01/25 10:00:00 AM,20.000,20.000,20.000,61.2,
                2,05/01/25 10:10:00 AM,20.000,20.000,20.000,61.4,
                """,
                """
                Time;T1;T2;T3;U
                ;[°C];[°C];[°C];[V]
                01.05.2025 10:00;20,0;20,0;20,0;3,3
                01.05.2025 10:10;20,0;20,0;20,0;3,3
                """,
                "# time a b c\n1746093600 20 20 20\n1746094200   20  20 20\n",
                "time,0,1,2\n2025-05-01 10:00:00,20,20,20\n2025-05-01 10:10:00,20,20,20\n",
                "created_at,entry_id,field1,field2,field3\n2025-05-01 10:00:00 UTC,1,20,20,20\n2025-05-01 10:10:00 UTC,2,20,20,20\n",
                "Logger started\n2025-05-01 10:00,20,20,20\n2025-05-01 10:10,20,20,20\n"
            })
    void countersAndOtherQuantitiesAreNoSensors(String file) throws IOException {
        CommandRun run = fuse(file);
        assertEquals(List.of("FUSED:", "FUSED:"), outcomes(run));
        assertTrue(run.out().endsWith(",19.500000,20.500000,20.000000,\n"), run::toString);
    }

    @Test
    void twoUnitsNeverMeetInOneRound() throws IOException {
        String file = "round,sensor,value,unit\n1,a,20,C\n1,b,68,F\n1,c,68,F\n1,d,68,F\n";
        assertRefused(file, "--where unit=C");
        assertEquals(List.of("FUSED:"), outcomes(fuse(file, "--where", "unit=F")));
        assertRefused("round,a (°C),b (°C),c (°F),d (°F)\n1,20,20,68,68\n", "--value-column");
    }

    @Test
    void anOpenDecimalMarkOrDateOrderIsAskedFor() throws IOException {
        String pressures = "round;a;b;c\n1;1,013;1,013;1,013\n";
        assertRefused(pressures, "--decimal-mark");
        assertTrue(fuse(pressures, "--decimal-mark", "comma").out().contains(",1.013000,"));
        assertTrue(fuse(pressures, "--decimal-mark", "point").out().contains(",1013.000000,"));
        String days = "time,a,b,c\n01/02/2025 10:00,1,1,1\n";
        assertRefused(days, "--date-order", "--every", "1h");
        assertTrue(fuse(days, "--every", "1h", "--date-order", "mdy").out().contains("2025-01-02T10:00,"));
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
