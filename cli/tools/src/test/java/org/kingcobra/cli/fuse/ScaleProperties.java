package org.kingcobra.cli.fuse;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import com.google.common.base.Splitter;
import java.io.IOException;
import java.math.BigDecimal;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Random;
import net.jqwik.api.ForAll;
import net.jqwik.api.Property;
import org.kingcobra.cli.CommandRun;
import org.kingcobra.fusion.HalfWidth;

/** Fuses files of three sensors with tau 1, whose rounds differ by up to 80 orders of magnitude. */
class ScaleProperties {
    private static final int ROUNDS = 4;
    private static final int SENSORS = 3;

    private static BigDecimal anyNumber(Random random) {
        return BigDecimal.valueOf(random.nextLong() >> random.nextInt(64), random.nextInt(81) - 40);
    }

    @Property(tries = 100)
    void aChangedCellChangesOnlyItsOwnRound(@ForAll Random random, @ForAll boolean isSorted) throws IOException {
        BigDecimal[][] values = new BigDecimal[ROUNDS][SENSORS];
        for (BigDecimal[] round : values) {
            for (int sensor = 0; sensor < SENSORS; sensor++) {
                round[sensor] = BigDecimal.valueOf(200 + random.nextInt(9), 1);
            }
            round[0] = random.nextBoolean() ? round[0] : anyNumber(random);
        }
        List<String> before = fuse(values, "0.5", isSorted);
        int changed = random.nextInt(ROUNDS);
        values[changed][random.nextInt(SENSORS)] = anyNumber(random);
        List<String> after = fuse(values, "0.5", isSorted);
        after.set(changed, before.get(changed));
        assertEquals(before, after);
    }

    @Property(tries = 100)
    void honestSensorsGiveTightBoundsAroundTheTruthAtAnyScale(@ForAll Random random, @ForAll boolean isSorted)
            throws IOException {
        HalfWidth half = HalfWidth.parse("1%");
        BigDecimal[][] values = new BigDecimal[ROUNDS][];
        List<BigDecimal> truths = new ArrayList<>();
        for (int round = 0; round < ROUNDS; round++) {
            BigDecimal value = anyNumber(random);
            truths.add(random.nextBoolean() ? value.add(half.at(value)) : value.subtract(half.at(value)));
            values[round] = new BigDecimal[] {value, value, value};
            values[round][random.nextInt(SENSORS)] = anyNumber(random);
        }
        List<String> rows = fuse(values, half.toString(), isSorted);
        for (int round = 0; round < ROUNDS; round++) {
            List<String> cells = Splitter.on(',').splitToList(rows.get(round));
            BigDecimal lo = new BigDecimal(cells.get(2));
            BigDecimal hi = new BigDecimal(cells.get(3));
            BigDecimal truth = truths.get(round);
            String context = truth + " in " + cells;
            assertTrue(lo.compareTo(truth) <= 0 && truth.compareTo(hi) <= 0, context);
            assertTrue(hi.subtract(lo).compareTo(truth.abs().movePointLeft(1)) <= 0, context);
        }
    }

    /** The printed rounds. An unsorted file lists one sensor after the other. */
    private static List<String> fuse(BigDecimal[][] values, String halfWidth, boolean isSorted) throws IOException {
        StringBuilder text = new StringBuilder("round,sensor,value\n");
        for (int cell = 0; cell < ROUNDS * SENSORS; cell++) {
            int round = isSorted ? cell / SENSORS : cell % ROUNDS;
            int sensor = isSorted ? cell % SENSORS : cell / ROUNDS;
            text.append(round + ",s" + sensor + "," + values[round][sensor] + "\n");
        }
        Path file = Files.writeString(Files.createTempFile("readings", ".csv"), text);
        try {
            CommandRun run = CommandRun.of(
                    "analyse", "fuse", "--local", "--input=" + file, "--tau=1", "--half-width=" + halfWidth);
            return new ArrayList<>(run.lines().subList(1, 1 + ROUNDS));
        } finally {
            Files.delete(file);
        }
    }
}
