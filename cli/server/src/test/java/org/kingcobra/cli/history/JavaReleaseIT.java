package org.kingcobra.cli.history;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import com.google.common.collect.Lists;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestInstance;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.kingcobra.bft.Client;
import org.kingcobra.bft.Command;
import org.kingcobra.bft.GroupConfig;
import org.kingcobra.bft.Mount;
import org.kingcobra.bft.ReplicaOptions;
import org.kingcobra.bft.admin.Backups;
import org.kingcobra.bft.service.Definition;
import org.kingcobra.bft.service.Services;
import org.kingcobra.cli.CommandRun;
import org.kingcobra.cli.ExitCode;
import org.kingcobra.testing.FreeAddresses;
import org.kingcobra.testing.LoopbackGroup;

/** The offline commands on the files of a group that has left this JVM's release. JavaUpgradeIT also runs the new release. */
@TestInstance(TestInstance.Lifecycle.PER_CLASS)
@Timeout(value = 5, unit = TimeUnit.MINUTES)
class JavaReleaseIT {
    private static final int OWN = Runtime.version().feature();
    private static final int OTHER = OWN == 25 ? 27 : 25;
    private static final String NEEDS_OTHER = "run this again with Java " + OTHER;

    private static final Mount MOUNT = Services.mount(Echoes::new);

    private Path folder = Path.of("");
    private long switched;

    public record Echo(String text) implements Command<String> {}

    public static final class Echoes {
        public Echoes(Definition service) {
            service.command(Echo.class, (echo, call) -> echo.text());
        }
    }

    @BeforeAll
    void changeTheRelease(@TempDir Path temporary) throws IOException, InterruptedException {
        folder = temporary;
        GroupConfig config = LoopbackGroup.createOpen(folder, FreeAddresses.of(1));
        try (LoopbackGroup group = new LoopbackGroup(config)) {
            group.start(id -> ReplicaOptions.DEFAULT.withHistory(folder.resolve("history")), MOUNT);
            Client authority = group.awaitReady().client(config.identity(GroupConfig.AUTHORITY));
            authority.call(new Echo("before"));
            Backups.Backup early =
                    Backups.take(config, config.identity(GroupConfig.AUTHORITY), folder.resolve("early"));
            switched = early.sequence() + config.rules().checkpointInterval(); // The backup ends on a checkpoint.
            run(ExitCode.OK, "govern", "set", "javaRelease=" + OTHER);
            String reason = group.server(0).awaitStop().orElseThrow();
            assertTrue(reason.contains("start it with Java " + OTHER), reason);
        }
    }

    @Test
    void aRecoveryAndAConversionNameTheReleaseThatTheyNeed() {
        assertContains(NEEDS_OTHER, replay(ExitCode.USAGE, "recover", "--rehearse", "--from", path("replica-0")));
        assertContains(
                NEEDS_OTHER,
                replay(ExitCode.GROUP_FAILED, "backup", "--from", path("replica-0"), "--out", path("refused")));
        assertFalse(Files.exists(folder.resolve("refused")));
        replay(ExitCode.OK, "recover", "--rehearse", "--from", path("early"));
    }

    @Test
    void anAuditSavesTheStateAtTheChangeForTheNewRelease() {
        assertContains(
                "REPRODUCED",
                replay(
                        ExitCode.OK,
                        "history",
                        path("history"),
                        "--to-batch=" + switched,
                        "--save-backup",
                        path("saved")));
        assertContains(
                "after batch " + switched + ", the group's services run only on Java " + OTHER,
                replay(ExitCode.USAGE, "recover", "--rehearse", "--from", path("saved")));
        assertContains(
                "no signed checkpoint of the state after batch 5",
                replay(ExitCode.USAGE, "history", path("history"), "--to-batch=5", "--save-backup", path("none")));
    }

    private static void assertContains(String expected, String text) {
        assertTrue(text.contains(expected), text);
    }

    private String path(String name) {
        return folder.resolve(name).toString();
    }

    private String replay(int status, String command, String... words) {
        return run(
                status,
                command,
                Lists.asList("--service=" + Echoes.class.getName(), words).toArray(String[]::new));
    }

    private String run(int status, String command, String... words) {
        CommandRun run = CommandRun.of(Lists.asList(command, "--config=" + path(GroupConfig.FILE_NAME), words)
                .toArray(String[]::new));
        assertEquals(status, run.status(), run::toString);
        return run.toString();
    }
}
