package org.kingcobra.bft.internal.storage.log;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.kingcobra.bft.internal.storage.log.ReplicaFolder.GrowingFile;

class GrowingFileTest {
    @Test
    void aRestartFindsNoByteOfAFailedSync(@TempDir Path folder) throws IOException {
        Path path = folder.resolve("log");
        GrowingFile file = new GrowingFile(path, 0);
        file.write(UTF_8.encode("synced"));
        file.sync();
        file.extend(100);
        file.write(UTF_8.encode(" and lost"));

        assertThrows(
                IOException.class,
                () -> file.sync(channel -> {
                    throw new IOException("Input/output error");
                }));
        file.close(false);

        assertEquals("synced", Files.readString(path));
    }

    @Test
    void theBytesOfAKilledProcessSurviveAFailedFirstSync(@TempDir Path folder) throws IOException {
        String found = "left by a killed process".repeat(1_000);
        Path path = Files.writeString(folder.resolve("log"), found);
        GrowingFile file = new GrowingFile(path, found.length());

        assertThrows(
                IOException.class,
                () -> file.sync(_ -> {
                    throw new IOException("Input/output error");
                }));
        file.close(false);

        assertEquals(found, Files.readString(path));
    }
}
