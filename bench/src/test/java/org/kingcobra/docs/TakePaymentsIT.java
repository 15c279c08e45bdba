package org.kingcobra.docs;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import java.io.File;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.kingcobra.bft.GroupConfig;
import org.kingcobra.bft.Mount;
import org.kingcobra.bft.ReplicaServer;
import org.kingcobra.bft.Replicas;
import org.kingcobra.cli.CommandRun;
import org.kingcobra.cli.StandardServices;
import org.kingcobra.cli.UsageException;
import org.kingcobra.testing.ChildJvm;
import org.kingcobra.testing.FreeAddresses;

/** Follows the page on payments in a shell. Gateways, shop and customer are processes, and the four replicas run in this one. */
class TakePaymentsIT {
    private final List<ReplicaServer> replicas = new ArrayList<>();

    @TempDir
    Path folder;

    @AfterEach
    void stop() {
        replicas.forEach(ReplicaServer::close);
    }

    @Test
    void aShopCountsEachOfAThousandPaymentsOnceAcrossCrashes() throws IOException, UsageException {
        Map<String, String> environment = new TreeMap<>(System.getenv());
        environment.put("JAVA_HOME", ChildJvm.HOME);
        environment.put("CLASSPATH", System.getProperty("java.class.path"));
        environment.put("PATH", folder + File.pathSeparator + System.getenv("PATH"));
        Path launcher = Files.writeString(folder.resolve("kingcobra"), """
                #!/bin/sh
                exec "$JAVA_HOME/bin/java" -XX:TieredStopAtLevel=1 -XX:+UseSerialGC org.kingcobra.server.KingCobra "$@"
                """);
        assertTrue(launcher.toFile().setExecutable(true));
        try (Terminal terminal = new Terminal(folder, environment, folder)) {
            assumeTrue(!terminal.type("curl --json {} --version").failed(), "the page needs curl 7.82 or later");
            startGroup(folder.resolve("group"));
            int port = FreeAddresses.firstOfPorts(2);
            TutorialPage.follow(
                    Files.readString(Path.of("../docs/how-to/take-payments.md"))
                            .replaceAll("\\b7680\\b", Integer.toString(port))
                            .replaceAll("\\b7681\\b", Integer.toString(port + 1)),
                    terminal);
        }
    }

    private void startGroup(Path group) throws IOException, UsageException {
        assertEquals(
                0,
                CommandRun.of("init", "--dir=" + group, "--hosts=" + FreeAddresses.hosts(4))
                        .status());
        Path file = group.resolve(GroupConfig.FILE_NAME);
        GroupConfig config = GroupConfig.load(file);
        Mount[] mounts = StandardServices.mounts(config.services()).toArray(Mount[]::new);
        IntStream.range(0, 4).forEach(id -> replicas.add(Replicas.join(config, id, mounts)));
        assertEquals(
                0, CommandRun.of("status", "--config=" + file, "--wait=120").status());
        assertEquals(
                0,
                CommandRun.of("client", "--config=" + file, "--as=authority", "mint", "100000", "alice", "5000")
                        .status());
    }
}
