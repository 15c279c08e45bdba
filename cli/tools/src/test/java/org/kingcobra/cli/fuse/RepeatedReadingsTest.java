package org.kingcobra.cli.fuse;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;
import org.kingcobra.cli.CommandRun;
import org.kingcobra.cli.ExitCode;

/** Ambiguous labels of rounds never lead to the accusation of an honest sensor. */
class RepeatedReadingsTest {
    private static final String CLOCKS_BACK = """
            time,sensor,value
            2025-10-26T01:30,hall,20.1
            2025-10-26T01:30,attic,20.2
            2025-10-26T01:30,cellar,20.0
            2025-10-26T02:30,hall,20.0
            2025-10-26T02:30,attic,20.1
            2025-10-26T02:30,cellar,19.9
            2025-10-26T02:30,hall,19.8
            2025-10-26T02:30,attic,19.9
            2025-10-26T02:30,cellar,19.7
            2025-10-26T03:30,hall,19.7
            2025-10-26T03:30,attic,19.8
            2025-10-26T03:30,cellar,19.6
            """;
    private static final String ROUNDS = "1,a,20\n1,b,20\n1,c,20\n1,d,20\n2,a,21\n2,b,21\n2,c,21\n2,d,21\n";

    @TempDir
    private Path folder;

    @Test
    void theHourThatComesTwiceAccusesNobody() throws IOException {
        CommandRun run = fuse(CLOCKS_BACK);
        assertNobodyAccused(run, "FUSED", "LABEL_NOT_UNIQUE", "FUSED");
        assertTrue(
                run.err().contains("1 of 3 labels stand for more than one round, the first 2025-10-26T02:30. "),
                run.err());
    }

    // the cellar is silent in the second hour, which is much colder
    @Test
    void anIntervalWithAnHourThatComesTwiceAccusesNobodyEither() throws IOException {
        assertNobodyAccused(fuse("""
                time,sensor,value
                2025-10-26T02:30,hall,20
                2025-10-26T02:30,attic,20
                2025-10-26T02:30,cellar,20
                2025-10-26T02:30,hall,10
                2025-10-26T02:30,attic,10
                """, "--every", "1h"), "LABEL_NOT_UNIQUE");
    }

    @ParameterizedTest
    @CsvSource({"first,20.000000", "last,19.800000", "mean,19.900000", "accuse,''"})
    void theUserChoosesWhichReadingCounts(String repeated, String estimate) throws IOException {
        CommandRun run = fuse(CLOCKS_BACK, "--repeated", repeated);
        assertEquals(ExitCode.OK, run.status());
        List<String> fields = List.of(run.lines().get(2).split(",", -1));
        assertEquals(estimate, fields.get(4));
        assertEquals(repeated.equals("accuse") ? "hall;attic;cellar" : "", fields.get(5));
    }

    @Test
    void halfHoursThatComeTwiceInTurnAccuseNobody() throws IOException {
        StringBuilder file = new StringBuilder("time,sensor,value\n");
        int value = 200;
        for (String time : List.of("01:30", "02:00", "02:30", "02:00", "02:30", "03:00")) {
            for (String sensor : List.of("a", "b", "c")) {
                file.append("2025-10-26 " + time + "," + sensor + "," + value + "\n");
            }
            value += 10;
        }
        assertNobodyAccused(fuse(file.toString()), "FUSED", "LABEL_NOT_UNIQUE", "LABEL_NOT_UNIQUE", "FUSED");
        // the last reading of an interval counts, unless the order is ambiguous
        assertNobodyAccused(
                fuse(file.toString(), "--every", "30m"), "FUSED", "LABEL_NOT_UNIQUE", "LABEL_NOT_UNIQUE", "FUSED");
    }

    @Test
    void clocksPutBackAreNoticedWhereTimesGoBackFromOneIntervalToAnother() throws IOException {
        // one reading each five minutes; b is silent in the second hour, when it has become much colder
        String first = minutes("2025-10-26 02:", 1, 20)
                + minutes("2025-10-26 02:", 2, 20).replace(",a,", ",b,");
        String file = "time,sensor,value\n2025-10-26 01:55,c,20\n" + first + minutes("2025-10-26 02:", 3, 10)
                + minutes("2025-10-26 02:", 4, 10).replace(",a,", ",c,");
        CommandRun run = fuse(file, "--every", "5m");
        assertTrue(run.lines().stream().skip(1).allMatch(line -> line.endsWith(",")), run.out());
        assertEquals(ExitCode.FOUND_WRONG, run.status());
    }

    private static String minutes(String hour, int offset, int value) {
        return IntStream.range(0, 12)
                .mapToObj(i -> String.format("%s%02d,a,%d%n", hour, 5 * i + offset, value))
                .collect(Collectors.joining());
    }

    @Test
    void aDayOfTwentyThreeHoursHasNoHourWithoutReadings() throws IOException {
        StringBuilder file = new StringBuilder("time,sensor,value\n");
        for (int hour : new int[] {0, 1, 3, 4}) {
            for (String sensor : List.of("a", "b", "c")) {
                file.append(String.format("2025-03-30 %02d:30,%s,20%n", hour, sensor));
            }
        }
        CommandRun run = fuse(file.toString(), "--every", "1h");
        assertEquals(ExitCode.OK, run.status(), run.err());
        assertEquals(
                List.of("2025-03-30T00:00", "2025-03-30T01:00", "2025-03-30T03:00", "2025-03-30T04:00"),
                run.lines().stream().skip(1).map(line -> line.split(",", -1)[0]).toList());
    }

    @ParameterizedTest
    @ValueSource(strings = {"2025-10-26", "26.10.2025", "20251026", "Sunday", "2025-10-26 morning", "02:30", "Oct 26"})
    void labelsThatAreCoarserThanReadingsAccuseNobody(String day) throws IOException {
        // only one sensor reports twice
        String file = "time,sensor,value\n" + day + ",a,20\n" + day + ",b,20\n" + day + ",c,20\n" + day + ",c,25\n";
        assertNobodyAccused(fuse(file, "--round-column=time"), "LABEL_NOT_UNIQUE");
    }

    @Test
    void twoConcatenatedFilesAccuseNobody() throws IOException {
        String header = "round,sensor,value\n";
        String next = ROUNDS.replace(",2", ",3");
        assertNobodyAccused(fuse(header + ROUNDS + next), "LABEL_NOT_UNIQUE", "LABEL_NOT_UNIQUE");
        // the second file has one sensor
        String other = "1,a,30\n2,a,31\n3,a,32\n";
        assertNobodyAccused(fuse(header + ROUNDS + other), "LABEL_NOT_UNIQUE", "LABEL_NOT_UNIQUE", "TOO_FEW_READINGS");
    }

    @Test
    void aSensorThatCountsItsRoundsAnewIsNotAccused() throws IOException {
        assertNobodyAccused(
                fuse("round,sensor,value\n" + ROUNDS + "1,a,22\n2,a,23\n3,a,23\n3,b,23\n3,c,23\n"),
                "LABEL_NOT_UNIQUE",
                "LABEL_NOT_UNIQUE",
                "FUSED");
    }

    @Test
    void rowsOfOneTimeInATableWithAColumnForEachSensorAccuseNobody() throws IOException {
        assertNobodyAccused(
                fuse("time,a,b,c\n2025-10-26 02:30,20,20,20\n2025-10-26 02:30,19,19,19\n"), "LABEL_NOT_UNIQUE");
    }

    @ParameterizedTest
    @ValueSource(strings = {"1,d,25", "2,d,25"})
    void aSensorWithTwoReadingsInANumberedRoundIsAccusedInAnyLineOrder(String line) throws IOException {
        CommandRun run = fuse("round,sensor,value\n" + ROUNDS + line + "\n");
        assertEquals(ExitCode.OK, run.status(), run.err());
        List<String> accusing =
                run.lines().stream().filter(round -> round.endsWith(",d")).toList();
        assertEquals(1, accusing.size(), run.out());
        assertTrue(accusing.get(0).startsWith(line.charAt(0) + ",FUSED"), run.out());
    }

    private static void assertNobodyAccused(CommandRun run, String... outcomes) {
        assertEquals(
                List.of(outcomes),
                run.lines().stream().skip(1).map(line -> line.split(",", -1)[1]).toList(),
                run.err());
        assertTrue(run.lines().stream().skip(1).allMatch(line -> line.endsWith(",")), run.out());
        assertEquals(ExitCode.FOUND_WRONG, run.status());
    }

    private CommandRun fuse(String content, String... options) throws IOException {
        Path file = Files.writeString(folder.resolve("readings.csv"), content);
        List<String> arguments = new ArrayList<>(
                List.of("analyse", "fuse", "--input", file.toString(), "--local", "--tau", "1", "--half-width", "0.5"));
        arguments.addAll(List.of(options));
        return CommandRun.of(arguments.toArray(String[]::new));
    }
}
