package org.kingcobra.bft.internal.storage.log;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class QuarantineFolderTest {
    private final Path replica;
    private final Path first;

    QuarantineFolderTest(@TempDir Path replica) throws IOException {
        this.replica = replica;
        this.first = replica.resolve(QuarantineFolder.NAME).resolve("1");
        Files.writeString(replica.resolve("log"), "batches");
        Files.writeString(replica.resolve("snapshot"), "pages");
    }

    private void quarantineFiles(long lastSequence) throws IOException {
        QuarantineFolder folder = new QuarantineFolder(replica);
        folder.finish(folder.begin("its log ends early", lastSequence));
    }

    @Test
    void theNextStartFinishesAnInterruptedMove() throws IOException {
        Path moving = new QuarantineFolder(replica).begin("its log ends early", 7);
        Files.move(replica.resolve("log"), moving.resolve("log"));

        new QuarantineFolder(replica).discard(6);

        assertEquals(List.of(first), QuarantineFolder.in(replica));
        assertEquals("batches", Files.readString(first.resolve("log")));
        assertEquals("pages", Files.readString(first.resolve("snapshot")));
        assertFalse(Files.exists(replica.resolve("snapshot")));
    }

    private void quarantineTwoMore() throws IOException {
        quarantineFiles(3);
        quarantineFiles(4);
    }

    @Test
    void filesStayUntilACheckpointCoversThemAndTwoNewerOnes() throws IOException {
        quarantineFiles(7);
        new QuarantineFolder(replica).discard(7);
        assertEquals(List.of(first), QuarantineFolder.in(replica));

        quarantineTwoMore();
        QuarantineFolder reopened = new QuarantineFolder(replica);
        reopened.discard(6);
        assertEquals(3, QuarantineFolder.in(replica).size());
        reopened.discard(7);
        assertEquals(List.of(first.resolveSibling("2"), first.resolveSibling("3")), QuarantineFolder.in(replica));
    }

    @Test
    void theOldestGoesFirstAlsoWhenNumbersGainADigit() throws IOException {
        for (int time = 1; time <= 11; time++) {
            quarantineFiles(time);
            new QuarantineFolder(replica).discard(time);
        }
        assertEquals(List.of(first.resolveSibling("10"), first.resolveSibling("11")), QuarantineFolder.in(replica));
    }

    @Test
    void filesThatNoCheckpointReplacesStay() throws IOException {
        quarantineFiles(Long.MAX_VALUE);
        quarantineTwoMore();
        new QuarantineFolder(replica).discard(Long.MAX_VALUE);
        assertTrue(QuarantineFolder.in(replica).contains(first));
    }

    @Test
    void filesStayIfTheOperatorRemovesTheirNote() throws IOException {
        quarantineFiles(7);
        quarantineTwoMore();
        QuarantineFolder reopened = new QuarantineFolder(replica);
        Files.delete(first.resolve("why.txt"));
        reopened.discard(8);
        assertEquals("batches", Files.readString(first.resolve("log")));
    }
}
