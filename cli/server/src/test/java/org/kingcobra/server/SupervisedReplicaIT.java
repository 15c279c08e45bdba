package org.kingcobra.server;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;
import static org.kingcobra.cli.CommandRun.succeed;

import java.io.IOException;
import java.io.InputStream;
import java.net.Proxy;
import java.net.URI;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import org.awaitility.Awaitility;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.kingcobra.bft.GroupConfig;
import org.kingcobra.bft.Mount;
import org.kingcobra.bft.ReplicaOptions;
import org.kingcobra.cli.CommandRun;
import org.kingcobra.cli.ExitCode;
import org.kingcobra.cli.StandardServices;
import org.kingcobra.cli.UsageException;
import org.kingcobra.testing.ChildJvm;
import org.kingcobra.testing.FreeAddresses;
import org.kingcobra.testing.LoopbackGroup;

/** A key rotation as in a pod: the group file is read-only, and the supervisor would restart a process that exits. */
class SupervisedReplicaIT {
    private final String monitor = FreeAddresses.hosts(1);
    private final List<Process> processes = new ArrayList<>();

    @AfterEach
    void endProcesses() {
        processes.forEach(process -> process.destroyForcibly().onExit().join());
    }

    @Test
    void aReplacedReplicaStaysLiveUntilSigtermEndsItWithSuccess(@TempDir Path folder)
            throws IOException, InterruptedException, UsageException {
        Path mounted = folder.resolve("group.yaml");
        Path updated = folder.resolve("updated.yaml");
        succeed("init", "--dir=" + folder, "--hosts=" + FreeAddresses.hosts(1), "--standard-services=ledger");
        String initial = Files.readString(mounted);
        Process old = start(mounted);
        awaitLive("ready");
        CommandRun unwritten =
                CommandRun.of("govern", "--config=" + mounted, "--out=" + mounted.resolve("file"), "refresh");
        assertEquals(ExitCode.GROUP_FAILED, unwritten.status(), unwritten::toString);
        assertTrue(unwritten.err().contains("govern --out FILE refresh"), unwritten::toString);

        succeed("client", "--config=" + mounted, "key", "replica-1");
        succeed(
                "govern",
                "--config=" + mounted,
                "--out=" + updated,
                "replace",
                "0",
                "replica-1",
                FreeAddresses.hosts(1));
        assertEquals(initial, Files.readString(mounted));
        try (LoopbackGroup group = new LoopbackGroup(GroupConfig.load(updated))) {
            group.join(
                    1,
                    ReplicaOptions.DEFAULT,
                    StandardServices.mounts(group.config.services()).toArray(Mount[]::new));
            awaitLive("left");
            assertThrows(IOException.class, () -> get("readyz"));
            old.destroy();
            assertEquals(ExitCode.OK, old.waitFor());

            succeed("govern", "--config=" + updated, "add", "0", "alice", FreeAddresses.hosts(1));
            Process restarted = start(updated);
            awaitLive("left");
            assertTrue(restarted.isAlive(), "it idles even if another replica has its id");
        }
    }

    private Process start(Path config) throws IOException {
        Process process = ChildJvm.quick()
                .command(
                        KingCobra.class,
                        "replica",
                        "--config=" + config,
                        "--key=replica-0",
                        "--monitor=" + monitor,
                        "--idle-after-leaving")
                .redirectOutput(ProcessBuilder.Redirect.DISCARD)
                .redirectError(ProcessBuilder.Redirect.appendTo(
                        config.resolveSibling("replica.log").toFile()))
                .start();
        processes.add(process);
        return process;
    }

    private void awaitLive(String state) {
        Awaitility.await().atMost(LoopbackGroup.WAIT).ignoreExceptions().until(() -> get("livez"), state::equals);
    }

    private String get(String path) throws IOException {
        try (InputStream body = URI.create("http://" + monitor + "/" + path)
                .toURL()
                .openConnection(Proxy.NO_PROXY)
                .getInputStream()) {
            return new String(body.readAllBytes(), UTF_8).strip();
        }
    }
}
