package org.kingcobra.cli.group;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.io.IOException;
import java.nio.file.Path;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.kingcobra.bft.GroupConfig;
import org.kingcobra.bft.idempotency.IdempotencyService;
import org.kingcobra.cli.CommandRun;
import org.kingcobra.cli.ExitCode;
import org.kingcobra.testing.FreeAddresses;
import org.kingcobra.testing.LoopbackGroup;

/** During a key rotation, an operator has two folders with an authority.p12, and only one of them governs. */
class WrongKeyFolderIT {
    @Test
    void anAuthorityKeyThatDoesNotGovernIsNotToldToBecomeAClient(@TempDir Path folder, @TempDir Path other)
            throws IOException, InterruptedException {
        GroupConfig config = GroupConfig.create(folder, FreeAddresses.of(1));
        GroupConfig.create(other, FreeAddresses.of(1));
        Path file = folder.resolve("group.yaml");
        config.save(file);
        try (LoopbackGroup group = new LoopbackGroup(config).start(IdempotencyService.mount())) {
            group.awaitReady();

            CommandRun run = CommandRun.of("govern", "--config=" + file, "--keys=" + other, "refresh");

            assertEquals(ExitCode.FOUND_WRONG, run.status(), run.toString());
            assertTrue(run.err().contains("does not govern the group"), run.err());
            assertFalse(run.err().contains("govern permit"), run.err());
        }
    }
}
