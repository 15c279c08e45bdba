package org.kingcobra.cli.fuse;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.io.ByteArrayInputStream;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.InputStream;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.zip.GZIPOutputStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.kingcobra.cli.CommandRun;
import org.kingcobra.cli.ExitCode;

/** The layouts of a table of readings. Each gives useful output with no more options than the messages propose. */
class ReadingFormatsTest {
    private static final String HISTORY = """
            sensor,state,time
            sensor.hall_temperature,21.3,2025-08-31T22:00:00.000Z
            sensor.kitchen_temperature,21.299999237060547,2025-08-31T22:00:00.000Z
            sensor.attic_temperature,21.4,2025-08-31T22:00:00.000Z
            sensor.cellar_temperature,NaN,2025-08-31T22:00:00.000Z
            sensor.hall_temperature,21.2,2025-08-31T23:00:00.000Z
            sensor.kitchen_temperature,21.200000762939453,2025-08-31T23:00:00.000Z
            sensor.attic_temperature,21.3,2025-08-31T23:00:00.000Z
            sensor.cellar_temperature,21.1,2025-08-31T23:00:00.000Z
            """;

    @TempDir
    private Path folder;

    @Test
    void aHistoryNeedsOnlyTheProposedOptions() throws IOException {
        CommandRun first = fuse(HISTORY);
        assertEquals(ExitCode.USAGE, first.status());
        assertEquals("", first.out());
        assertEquals(
                List.of(
                        "kingcobra: read as: times in `time`, sensors in `sensor`, values in `state`",
                        "kingcobra: a half-width of 0.1 notices errors above about 0.2; the readings range from 21.2 to 21.3",
                        "kingcobra: an option is missing: expected --tau, how many sensors may be faulty, and --half-width, how far an honest"
                                + " sensor may be from the truth; to begin with, try --tau 1 --half-width 0.1"),
                first.err().lines().toList());
        assertFused(
                fuseAsProposed(HISTORY),
                "2025-08-31T22:00:00.000Z,FUSED,21.300000,21.400000,21.300000,",
                "2025-08-31T23:00:00.000Z,FUSED,21.100000,21.300000,21.200000,");
    }

    @Test
    void sensorsThatReportAtTimesOfTheirOwnMeetInIntervals() throws IOException {
        String file = """
                sensor,state,time
                sensor.hall,21.3,2025-08-31T22:00:00.000Z
                sensor.hall,21.4,2025-08-31T22:07:12.512Z
                sensor.attic,21.2,2025-08-31T22:01:09.031Z
                sensor.attic,21.3,2025-08-31T22:09:44.870Z
                sensor.cellar,21.2,2025-08-31T22:03:31.204Z
                sensor.cellar,21.4,2025-08-31T22:08:02.118Z
                """;
        CommandRun apart = fuse(file, "--tau", "1", "--half-width", "0.1");
        assertTrue(
                apart.err()
                        .endsWith("in 6 of 6 rounds fewer than 2 of 3 sensors have a reading;"
                                + " they report at different times: add --every 5m\n"),
                apart.err());
        CommandRun run = fuseAsProposed(file);
        assertFused(
                run,
                "2025-08-31T22:00Z,FUSED,21.100000,21.300000,21.200000,",
                "2025-08-31T22:05Z,FUSED,21.300000,21.500000,21.400000,");
    }

    @Test
    void theLastReadingOfAnIntervalCountsUnlessAnotherIsChosen() throws IOException {
        String file = """
                time,sensor,value
                2025-08-31 22:04:59+02,a,7
                2025-08-31 22:00:00+02,a,1
                2025-08-31 22:01:00+02,a,2
                2025-08-31 22:05:00+02,a,9
                """;
        String[] options = {"--tau", "0", "--half-width", "0", "--every", "5m"};
        assertFused(
                fuse(file, options),
                "2025-08-31T22:00+02:00,FUSED,7.000000,7.000000,7.000000,",
                "2025-08-31T22:05+02:00,FUSED,9.000000,9.000000,9.000000,");
        assertEquals("1.000000", estimate(fuse(file, with(options, "--repeated", "first"))));
        // 10/3 lies between two units, of which the even one is taken
        assertEquals("3.33333333333333334", estimate(fuse(file, with(options, "--repeated", "mean"))));
        assertEquals(
                ExitCode.USAGE,
                fuse(file, with(options, "--repeated", "accuse")).status());
    }

    // Home Assistant writes a line only when something changes
    @Test
    void aSilentSensorsReadingIsHeldUntilItReportsAMissingValue() throws IOException {
        String file = """
                time,sensor,value
                2025-08-31T22:00Z,a,20
                2025-08-31T22:00Z,b,20
                2025-08-31T22:05Z,a,20.1
                2025-08-31T22:10Z,a,20.2
                2025-08-31T22:10Z,b,NaN
                2025-08-31T22:15Z,a,20.3
                """;
        CommandRun run = fuse(file, "--tau", "0", "--half-width", "1", "--every", "5m", "--hold", "1h");
        assertEquals(
                List.of("FUSED", "FUSED", "TOO_FEW_READINGS", "TOO_FEW_READINGS"),
                run.lines().stream().skip(1).map(line -> line.split(",", -1)[1]).toList());
        CommandRun shortly = fuse(file, "--tau", "0", "--half-width", "1", "--every", "5m", "--hold", "4m");
        assertTrue(shortly.lines().get(2).startsWith("2025-08-31T22:05Z,TOO_FEW"), shortly.out());
    }

    @Test
    void idsOfAnyTextComeBackAsTheyWere() throws IOException {
        CommandRun run = fuse("""
                round,sensor,value
                "1, noon",a,0
                "1, noon",b,0
                "1, noon",c,0
                "1, noon",d,0
                "1, noon",e,0
                "1, noon","x;y, ""z""\",9
                "1, noon",Küche ☕,9
                """, "--tau", "2", "--half-width", "1");
        assertEquals(
                "\"1, noon\",FUSED,-1.000000,1.000000,0.000000,\"\"\"x;y, \"\"\"\"z\"\"\"\"\"\";Küche ☕\"",
                run.lines().get(1));
    }

    // FUSED means here that a thousandth of the smallest number still counts
    @Test
    void smallNumbersAreNotRoundedAway() throws IOException {
        CommandRun run = fuse(
                "round,sensor,value\n1,a,1e-05\n1,b,1.2e-05\n1,c,0.0\n1,d,1.1E-5\n",
                "--tau",
                "1",
                "--half-width",
                "1e-6");
        assertFused(run, "1,FUSED,0.000011000,0.000011000,0.000011000,c");
    }

    @Test
    void moreThanTauSensorsDecideHowFineNumbersAreSoOneCannotBlurThem() throws IOException {
        CommandRun run = fuse(
                "round,sensor,value\n1,a,1e-15\n1,b,1.1e-15\n1,c,1.9e-15\n1,d,1e300\n1,e,1.05e-15\n",
                "--tau",
                "2",
                "--half-width",
                "1e-16");
        assertTrue(run.lines().get(1).endsWith(",c;d"), run.out());
    }

    @Test
    void overloadCodesOfTwoSensorsInDifferentRoundsSpoilNoRound() throws IOException {
        assertFused(
                fuse("round,a,b,c\n1,9.9E37,21,21\n2,21,9.9E37,21\n3,21,21,26\n", "--tau=1", "--half-width=0.5"),
                "1,FUSED,20.500000,21.500000,21.000000,a",
                "2,FUSED,20.500000,21.500000,21.000000,b",
                "3,FUSED,20.500000,21.500000,21.000000,c");
    }

    @Test
    void numbersWithMoreDigitsThanFitAreRoundedOutward() throws IOException {
        // a third and two thirds of a unit meet only in a point that no unit hits
        CommandRun run = fuse("""
                round,sensor,lo,hi
                1,a,1000000.3333333333333333333333,1000000.6666666666666666666666
                1,b,1000000.6666666666666666666666,1000001
                1,c,1000000.5,1000000.7
                """, "--tau", "0");
        assertEquals("FUSED", run.lines().get(1).split(",", -1)[1], run.out());
    }

    @Test
    void aColumnForEachSensorIsARoundALine() throws IOException {
        String file = """
                Time,Hall,Attic,Cellar
                2025-08-31 22:00:00,21.3,21.4,21.2
                2025-08-31 22:05:00,21.4,,99.0
                2025-08-31 22:10:00,21.4,21.3,21.4
                """;
        CommandRun run = fuse(file, "--tau", "1", "--half-width", "0.5");
        assertTrue(
                run.err()
                        .startsWith(
                                "kingcobra: read as: times in `Time`, a sensor in each of `Hall`, `Attic`, `Cellar`\n"),
                run.err());
        assertEquals(
                List.of("FUSED", "NO_QUORUM", "FUSED"),
                run.lines().stream().skip(1).map(line -> line.split(",", -1)[1]).toList());
        CommandRun chosen =
                fuse(file, "--tau", "0", "--half-width", "0.5", "--value-column", "Hall", "--value-column", "Attic");
        assertEquals(ExitCode.OK, chosen.status(), chosen.err());
    }

    @Test
    void aSensorThatMeasuresSomethingElseIsNotCalledFaultyWithoutAQuestion() throws IOException {
        String file = """
                "Time","T1","T2","T3","rH"
                "2025-08-31 22:00:00","21.3","21.4","21.2","55"
                "2025-08-31 22:05:00","21.4","21.4","21.2","56"
                """;
        CommandRun run = fuse(file, "--tau", "1", "--half-width", "0.5");
        assertTrue(run.err().contains("`rH` is accused in 2 of 2 rounds"), run.err());
        assertTrue(
                run.err()
                        .contains("Does it measure the same as the others, in the same"
                                + " unit? If not, --where or --value-column leaves it out\n"),
                run.err());
    }

    @Test
    void someOfTheSensorsCanBeChosen() throws IOException {
        String file = HISTORY + "binary_sensor.door,on,2025-08-31T23:00:00.000Z\n"
                + "sensor.hall_humidity,55,2025-08-31T23:00:00.000Z\n";
        CommandRun all = fuse(file, "--tau", "1", "--half-width", "0.1");
        assertEquals(ExitCode.FOUND_WRONG, all.status());
        assertTrue(all.err().contains("kingcobra: no readings of `binary_sensor.door`, "), all.err());
        CommandRun some = fuse(file, "--tau", "1", "--half-width", "0.1", "--where", "sensor=sensor.*_temperature");
        assertEquals(fuse(HISTORY, "--tau", "1", "--half-width", "0.1"), some);
    }

    @Test
    void timesSince1970AreTimes() throws IOException {
        CommandRun run = fuse(
                "ts,sensor,value\n1756677600,hall,21\n1756677601.5,attic,21\n1756677660,hall,21\n1756677660,attic,21\n",
                "--tau",
                "0",
                "--half-width",
                "0.5",
                "--time-column=ts",
                "--every",
                "1m");
        assertFused(
                run,
                "2025-08-31T22:00Z,FUSED,20.500000,21.500000,21.000000,",
                "2025-08-31T22:01Z,FUSED,20.500000,21.500000,21.000000,");
    }

    @Test
    void equalTimesInDifferentZonesAreOneRound() throws IOException {
        CommandRun run = fuse("""
                time,sensor,value
                2025-10-26T02:30+02:00,a,1
                2025-10-26T00:30Z,b,1
                2025-10-26T02:30+01:00,a,2
                2025-10-26T01:30Z,b,2
                """, "--tau", "0", "--half-width", "0");
        assertFused(
                run,
                "2025-10-26T02:30+02:00,FUSED,1.000000,1.000000,1.000000,",
                "2025-10-26T02:30+01:00,FUSED,2.000000,2.000000,2.000000,");
    }

    @Test
    void standardInputIsReadLikeAFile() throws IOException {
        InputStream before = System.in;
        try {
            System.setIn(new ByteArrayInputStream(HISTORY.getBytes(StandardCharsets.UTF_8)));
            CommandRun run =
                    CommandRun.of("analyse", "fuse", "--input", "-", "--local", "--tau", "1", "--half-width", "0.1");
            assertEquals(fuse(HISTORY, "--tau", "1", "--half-width", "0.1"), run);
        } finally {
            System.setIn(before);
        }
    }

    @Test
    void packedTablesAreRead() throws IOException {
        ByteArrayOutputStream packed = new ByteArrayOutputStream();
        try (GZIPOutputStream gzip = new GZIPOutputStream(packed)) {
            gzip.write(HISTORY.getBytes(StandardCharsets.UTF_8));
        }
        Path file = Files.write(folder.resolve("history.csv.gz"), packed.toByteArray());
        CommandRun run = CommandRun.of(
                "analyse", "fuse", "--input", file.toString(), "--local", "--tau", "1", "--half-width", "0.1");
        assertEquals(fuse(HISTORY, "--tau", "1", "--half-width", "0.1"), run);
    }

    /** Runs with the options that the message proposes. */
    private CommandRun fuseAsProposed(String content) throws IOException {
        String message = fuse(content).err().strip();
        String marker = "to begin with, try ";
        assertTrue(message.contains(marker), message);
        return fuse(
                content,
                message.substring(message.indexOf(marker) + marker.length()).split(" ", -1));
    }

    private static void assertFused(CommandRun run, String... rounds) {
        assertEquals(List.of(rounds), run.lines().stream().skip(1).toList(), run.err());
        assertEquals(ExitCode.OK, run.status(), run.err());
    }

    private static String estimate(CommandRun run) {
        return run.lines().get(1).split(",", -1)[4];
    }

    private static String[] with(String[] options, String... more) {
        List<String> all = new ArrayList<>(List.of(options));
        all.addAll(List.of(more));
        return all.toArray(String[]::new);
    }

    private CommandRun fuse(String content, String... options) throws IOException {
        Path file = Files.writeString(folder.resolve("readings.csv"), content);
        List<String> arguments = new ArrayList<>(List.of("analyse", "fuse", "--input", file.toString(), "--local"));
        arguments.addAll(List.of(options));
        return CommandRun.of(arguments.toArray(String[]::new));
    }
}
