package org.kingcobra.cli.fuse;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import java.io.IOException;
import java.math.BigDecimal;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;
import java.util.SplittableRandom;
import java.util.regex.Pattern;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.kingcobra.cli.CommandRun;
import org.kingcobra.fusion.Interval;
import org.kingcobra.fusion.service.ContractScore;

/** Tests the advice for rounds that do not fuse. */
class FuseAdviceTest {
    @TempDir
    private Path folder;

    /** Ten rounds of five sensors in five rooms, each of which is warmer than the one before by 1, 2, ... 10 tenths. */
    private Path rooms() throws IOException {
        StringBuilder file = new StringBuilder("round,sensor,value\n");
        for (int round = 1; round <= 10; round++) {
            for (int room = 0; room < 5; room++) {
                file.append(round + "," + room + "," + (200 + room * round) + "e-1\n");
            }
        }
        return Files.writeString(folder.resolve("readings.csv"), file);
    }

    @Test
    void groupsOfColumnsWithOtherNamesAndValuesAreNotFusedTogether() throws IOException {
        String header = "round,S1_Temp,S2_Temp,S1_Sound,S2_Sound\n";
        Path file = Files.writeString(folder.resolve("wide.csv"), header + "1,25,24,0.1,0.5\n2,26,25,0.2,0.4\n");
        assertTrue(fuse(file, "1", "30").err().contains("`S1_Temp`, `S2_Temp`; `S1_Sound`, `S2_Sound`. Give --value"));
        Files.writeString(file, header + "1,25,24,25,24\n2,26,25,26,27\n");
        assertEquals(0, fuse(file, "1", "30").status());
    }

    @Test
    void columnsAreRefusedUnlessMostLieNearEachOther() throws IOException {
        String header = "round,kitchen,hall,attic,cellar\n";
        Path file = folder.resolve("wide.csv");
        for (String rows : new String[] {"1,23,27,426,721\n2,24,27,429,714\n", "1,23,23,56,57\n2,24,23,55,57\n"}) {
            Files.writeString(file, header + rows);
            assertTrue(fuse(file, "1", "30").err().contains("`attic`, `cellar`. Give --value-column"));
        }
        Files.writeString(file, header + "1,23,21,24,57\n2,23,21,24,57\n");
        assertEquals(0, fuse(file, "1", "30").status());
    }

    @Test
    void theAdviceGivesTheSmallestHalfWidthThatFusesNineOfTenRounds() throws IOException {
        Path file = rooms();
        // four of five intervals have to meet: the rooms are 3 steps apart, in the ninth round 2.7 degrees
        assertTrue(
                fuse(file, "1", "0.5")
                        .err()
                        .contains(
                                "kingcobra: 3 of 10 rounds fuse: in others at most 3 of 5 intervals meet, and 4 have to."
                                        + " Nine of ten rounds fuse with --half-width 1.35, and accuse nobody with 1.8\n"),
                () -> "");
        assertEquals(9, fused(fuse(file, "1", "1.35")));
        assertEquals(8, fused(fuse(file, "1", "1.34")));
        long accusingNobody = fuse(file, "1", "1.8").lines().stream()
                .filter(line -> line.matches(".*,FUSED,.*,"))
                .count();
        assertTrue(accusingNobody >= 9);
    }

    @Test
    void thereIsNoAdviceIfAllRoundsFuse() throws IOException {
        assertEquals(1, fuse(rooms(), "1", "2").err().lines().count());
    }

    @Test
    void intervalsHaveToGrow() throws IOException {
        Path file =
                Files.writeString(folder.resolve("readings.csv"), "round,sensor,lo,hi\n1,a,0,1\n1,b,2,3\n1,c,10,11\n");
        CommandRun run = CommandRun.of("analyse", "fuse", "--input", file.toString(), "--local", "--tau", "1");
        assertTrue(
                run.err()
                        .contains("Nine of ten rounds fuse if every interval grows by 0.5 on both sides,"
                                + " and accuse nobody if by 4.5\n"),
                run.err());
    }

    // 50 thermometers as accurate as their data sheet says, in rooms that differ
    @Test
    void theSensorsOfARealLaboratoryFuseWithTheAdvisedOptions() {
        Path file = Path.of("")
                .toAbsolutePath()
                .resolve("../../../shared/data/intel-lab-temperature.csv")
                .normalize();
        assumeTrue(Files.isRegularFile(file), "real data is not here: intel-lab-temperature.csv");
        assertTrue(
                fuse(file, "12", "0.5")
                        .err()
                        .contains(
                                "kingcobra: 2 of 144 rounds fuse: in others at most 37 of 50 intervals meet, and 38 have to."
                                        + " Nine of ten rounds fuse with --half-width 3.55, and accuse nobody with 7.45\n"),
                () -> "");
        assertEquals(Optional.of(new BigDecimal("8.15")), widthForAccusing(fuse(file, "12", "3.55")));
        assertTrue(fused(fuse(file, "12", "3.55")) >= 130);
        assertFalse(fused(fuse(file, "12", "3.54")) >= 130);
    }

    /** Seven sensors with their own offsets and noise. All numbers are whole, so half-widths are multiples of a half. */
    @Test
    void theWidthForAccusingRaisesNoAlarm() throws IOException {
        for (int seed = 0; seed < 6; seed++) {
            SplittableRandom random = new SplittableRandom(seed);
            int[] offsets = random.ints(7, 0, 40).toArray();
            StringBuilder text = new StringBuilder("round,sensor,value\n");
            for (int line = 0; line < 7 * 80; line++) {
                text.append(line / 7 + ",s" + line % 7 + "," + (offsets[line % 7] + random.nextInt(30)) + "\n");
            }
            Path file = Files.writeString(folder.resolve("readings.csv"), text);
            BigDecimal advised = widthForAccusing(fuse(file, "2", "1")).orElseThrow();
            CommandRun enough = fuse(file, "2", advised.toString());
            assertFalse(raisesAnAlarm(enough), "seed " + seed);
            assertEquals(Optional.empty(), widthForAccusing(enough), "seed " + seed);
        }
    }

    /** The outer rooms differ by 2.8 degrees or more in four rounds. Then s2 sides with the warm one, against s0. */
    @Test
    void theWidthForAccusingIsTheSmallestAtWhichAFaultySensorCannotFrameAnother() throws IOException {
        StringBuilder text = new StringBuilder("round,sensor,value\n");
        for (int tenths = 225; tenths <= 231; tenths++) {
            text.append("R,s0,20\nR,s1,21.5\nR,s2,21.4\nR,s3,Re-1\n".replace("R", Integer.toString(tenths)));
        }
        Path file = Files.writeString(folder.resolve("readings.csv"), text);
        assertEquals(Optional.of(new BigDecimal("1.4")), widthForAccusing(fuse(file, "1", "1")));
        assertFalse(raisesAnAlarm(fuse(file, "1", "1")));
        Files.writeString(file, text.toString().replace("21.4", "23"));
        assertFalse(raisesAnAlarm(fuse(file, "1", "1.4")));
        assertTrue(raisesAnAlarm(fuse(file, "1", "1.39")));
    }

    static Optional<BigDecimal> widthForAccusing(CommandRun run) {
        return Pattern.compile("to avoid false accusations, use at least --half-width ([0-9.]+)")
                .matcher(run.err())
                .results()
                .findFirst()
                .map(found -> new BigDecimal(found.group(1)));
    }

    /** Feeds the printed accusations to the channel's test. */
    private static boolean raisesAnAlarm(CommandRun run) {
        for (int sensor = 0; sensor < 7; sensor++) {
            ContractScore score = ContractScore.START;
            for (String line : run.lines()) {
                score = score.next(line.contains("s" + sensor));
                if (score.isAlarmed()) {
                    return true;
                }
            }
        }
        return false;
    }

    private static long fused(CommandRun run) {
        return run.lines().stream().filter(line -> line.contains(",FUSED,")).count();
    }

    static CommandRun fuse(Path file, String tau, String halfWidth) {
        return CommandRun.of(
                "analyse", "fuse", "--input", file.toString(), "--local", "--tau", tau, "--half-width", halfWidth);
    }

    @Test
    void aHeldOutlierCountsOnceForTheWidthAgainstAlarms() {
        for (int reports : List.of(3, 4)) {
            RoundBuffer buffer = new RoundBuffer(3, Optional.empty(), 100);
            AlarmWidth width = new AlarmWidth(1);
            for (int round = 0; round < 9; round++) {
                buffer.add(0, new Interval(0, 2), round);
                buffer.add(1, new Interval(0, 2), round);
                if (round < reports) {
                    buffer.add(2, new Interval(7, 9), round);
                }
                width.round(buffer.close("round " + round, round, /* isNumbered= */ true));
            }
            assertEquals(reports == 4 ? Optional.of(new AlarmWidth.Widest(2, 5)) : Optional.empty(), width.widest());
        }
    }
}
