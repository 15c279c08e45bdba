package org.kingcobra.bft.internal.storage.log;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;
import static org.junit.jupiter.api.Assumptions.assumeTrue;
import static org.kingcobra.bft.internal.storage.log.FileStorageTest.sync;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.kingcobra.bft.internal.storage.log.Storage.Outcome;

/** A disk that another program fills: a file system of 8 MiB in memory, if the machine lets us mount one. */
class FullDiskIT {
    private static final int OTHER_BYTES = 6 << 20;

    @TempDir
    Path disk;

    private boolean isMounted;

    @BeforeEach
    void mount() throws Exception {
        isMounted = run("mount", "-t", "tmpfs", "-o", "size=8m", "tmpfs", disk.toString());
        assumeTrue(isMounted, "this user cannot mount a file system, so no disk was filled");
    }

    @AfterEach
    void unmount() throws Exception {
        if (isMounted) {
            assertTrue(run("umount", disk.toString()));
        }
    }

    private static boolean run(String... command) throws InterruptedException {
        try {
            return new ProcessBuilder(command)
                            .redirectErrorStream(true)
                            .redirectOutput(ProcessBuilder.Redirect.DISCARD)
                            .start()
                            .waitFor()
                    == 0;
        } catch (IOException e) {
            return false; // there is no such command
        }
    }

    @Test
    void aNearlyFullDiskRefusesRecordsUntilSpaceIsFree() throws IOException {
        Path other = disk.resolve("other");
        long refusedAt;
        try (FileStorage storage = FileStorage.open(disk.resolve("replica"))) {
            ReplicaLog log = LoggingProcess.open(storage, 1).log();
            assertEquals(Outcome.WRITTEN, log.beginIncarnation(FirstBoot.FIRST_INCARNATION, LogMode.DURABLE));
            Files.write(other, new byte[OTHER_BYTES]);
            refusedAt = appendFrom(1, storage, log);
            assertTrue(refusedAt > 1, "expected space for some records");
            Files.delete(other);
            assertEquals(Outcome.WRITTEN, log.append(LoggingProcess.wrote(refusedAt)));
            sync(storage);
        }
        try (FileStorage storage = FileStorage.open(disk.resolve("replica"))) {
            assertEquals(
                    refusedAt,
                    LoggingProcess.lastOf(LoggingProcess.open(storage, 2).recovered()));
        }
    }

    /** Returns the first refused record. All earlier ones reach the disk. */
    private static long appendFrom(long first, FileStorage storage, ReplicaLog log) {
        long sequence = first;
        while (log.append(LoggingProcess.wrote(sequence)) == Outcome.WRITTEN) {
            sequence++;
            sync(storage);
        }
        sync(storage);
        return sequence;
    }
}
