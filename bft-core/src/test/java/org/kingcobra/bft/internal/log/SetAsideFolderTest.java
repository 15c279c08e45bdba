package org.kingcobra.bft.internal.log;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class SetAsideFolderTest {
    private final Path replica;
    private final Path first;

    SetAsideFolderTest(@TempDir Path replica) throws IOException {
        this.replica = replica;
        this.first = replica.resolve(SetAsideFolder.NAME).resolve("1");
        Files.writeString(replica.resolve("log"), "batches");
        Files.writeString(replica.resolve("snapshot"), "pages");
    }

    private void setAside(long lastSequence) throws IOException {
        SetAsideFolder folder = new SetAsideFolder(replica);
        folder.finish(folder.begin("its log ends early", lastSequence));
    }

    @Test
    void theNextStartFinishesAnInterruptedMove() throws IOException {
        Path moving = new SetAsideFolder(replica).begin("its log ends early", 7);
        Files.move(replica.resolve("log"), moving.resolve("log"));

        new SetAsideFolder(replica).discard(6);

        assertEquals(List.of(first), SetAsideFolder.in(replica));
        assertEquals("batches", Files.readString(first.resolve("log")));
        assertEquals("pages", Files.readString(first.resolve("snapshot")));
        assertFalse(Files.exists(replica.resolve("snapshot")));
    }

    private void setAsideTwoMore() throws IOException {
        setAside(3);
        setAside(4);
    }

    @Test
    void filesStayUntilACheckpointCoversThemAndTwoNewerOnes() throws IOException {
        setAside(7);
        new SetAsideFolder(replica).discard(7);
        assertEquals(List.of(first), SetAsideFolder.in(replica));

        setAsideTwoMore();
        SetAsideFolder reopened = new SetAsideFolder(replica);
        reopened.discard(6);
        assertEquals(3, SetAsideFolder.in(replica).size());
        reopened.discard(7);
        assertEquals(List.of(first.resolveSibling("2"), first.resolveSibling("3")), SetAsideFolder.in(replica));
    }

    @Test
    void theOldestGoesFirstAlsoWhenNumbersGainADigit() throws IOException {
        for (int time = 1; time <= 11; time++) {
            setAside(time);
            new SetAsideFolder(replica).discard(time);
        }
        assertEquals(List.of(first.resolveSibling("10"), first.resolveSibling("11")), SetAsideFolder.in(replica));
    }

    @Test
    void filesThatNoCheckpointReplacesStay() throws IOException {
        setAside(Long.MAX_VALUE);
        setAsideTwoMore();
        new SetAsideFolder(replica).discard(Long.MAX_VALUE);
        assertTrue(SetAsideFolder.in(replica).contains(first));
    }

    @Test
    void filesStayIfTheOperatorRemovesTheirNote() throws IOException {
        setAside(7);
        setAsideTwoMore();
        SetAsideFolder reopened = new SetAsideFolder(replica);
        Files.delete(first.resolve("why.txt"));
        reopened.discard(8);
        assertEquals("batches", Files.readString(first.resolve("log")));
    }
}
