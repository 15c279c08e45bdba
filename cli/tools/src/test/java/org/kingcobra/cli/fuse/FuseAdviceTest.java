package org.kingcobra.cli.fuse;

import static org.junit.jupiter.api.Assertions.assertLinesMatch;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.kingcobra.cli.CommandRun;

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
    void roundsWithoutAQuorumAreCountedAndGetOneHalfWidth() throws IOException {
        String err = fuse(rooms(), "1", "0.5").err();
        assertTrue(err.endsWith("""
                        kingcobra: 3 of 10 rounds fuse: in others at most 3 of 5 intervals meet, and 4 have to
                        kingcobra: a half-width of 2 notices errors above about 4; the readings range from 20.2 to 22
                        kingcobra: the intervals may be too narrow for healthy sensors: try --half-width 2
                        """), err);
    }

    @Test
    void thereIsNoAdviceIfAllRoundsFuse() throws IOException {
        assertLinesMatch(
                List.of("kingcobra: read as: .*", "kingcobra: the largest typical offsets .*"),
                fuse(rooms(), "1", "2").err().lines().toList());
    }

    private static CommandRun fuse(Path file, String tau, String halfWidth) {
        return CommandRun.of(
                "analyse", "fuse", "--input", file.toString(), "--local", "--tau", tau, "--half-width", halfWidth);
    }
}
