package org.kingcobra.bft.internal.runtime.embedded;

import static java.nio.charset.StandardCharsets.ISO_8859_1;
import static org.awaitility.Awaitility.await;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import com.google.common.io.MoreFiles;
import com.google.protobuf.ByteString;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.Consumer;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.kingcobra.bft.Client;
import org.kingcobra.bft.CoreStatus;
import org.kingcobra.bft.Durability;
import org.kingcobra.bft.GroupOptions;
import org.kingcobra.bft.GroupStoppedException;
import org.kingcobra.bft.Identities;
import org.kingcobra.bft.Mount;
import org.kingcobra.bft.ReplicaGroup;
import org.kingcobra.bft.ReplicaOptions;
import org.kingcobra.bft.Replicas;
import org.kingcobra.bft.Reply;
import org.kingcobra.bft.admin.Backups;
import org.kingcobra.bft.admin.GroupAuthority;
import org.kingcobra.bft.internal.execution.machine.Drawers;
import org.kingcobra.bft.model.Identity;
import org.kingcobra.bft.status.ReplicaMetrics.Health;
import org.kingcobra.testing.LoopbackGroup;

/** The behavior of a group when its databases throw, or forget to report a change. */
class DatabaseFailuresIT {
    private static final List<Integer> ALL = List.of(0, 1, 2, 3);

    private final Drawers.Probe probe = new Drawers.Probe();
    private final Identity admin = Identities.generate();
    private final Path folder;
    private final Mount mount = probe.mount();

    DatabaseFailuresIT(@TempDir Path folder) {
        this.folder = folder;
    }

    /** Large envelopes give a short checkpoint interval. */
    private GroupOptions options() {
        return GroupOptions.DEFAULT
                .withAuthority(admin.id())
                .withClient(LoopbackGroup.PATIENT)
                .withSettings(GroupOptions.EngineSettings.DEFAULT.withEnvelopeBytesMax(16 << 20));
    }

    private GroupOptions in(String name) {
        return options().withFolder(folder.resolve(name), Durability.DURABLE);
    }

    private void run(Consumer<Client> action) {
        try (ReplicaGroup group = Replicas.embedded(4, in("group"), mount)) {
            action.accept(group.client(admin));
        }
    }

    private static void assertStops(Client client, String command, String reason) {
        String message = assertThrows(GroupStoppedException.class, () -> client.execute(command))
                .toString();
        assertTrue(message.contains(reason), message);
    }

    private static CompletableFuture<String> firstStop(ReplicaGroup group) {
        CompletableFuture<String> stop = new CompletableFuture<>();
        group.onStop(stopped -> stop.complete("replica " + stopped.replica() + ": " + stopped.reason()));
        return stop;
    }

    private static void assertStopped(CompletableFuture<String> stop, String start) {
        await().atMost(LoopbackGroup.WAIT).until(stop::isDone);
        assertTrue(stop.join().startsWith(start), stop.join());
    }

    @AfterEach
    void nothingStaysOpen() {
        assertEquals(Map.of(), probe.openFolders);
    }

    @Test
    void aCommandThatMeetsAFullDiskEverywhereRunsAfterTheRestartWithoutABreaker() {
        run(client -> {
            client.execute("1=a").orThrow();
            probe.failingCommands.addAll(ALL);
            assertStops(client, "2=b", "no space left");
        });
        probe.failingCommands.clear();

        run(client -> {
            client.execute("3=c").orThrow();
            assertEquals("a b", client.read("1").text() + " " + client.read("2").text());
        });
    }

    @Test
    void aCommandThatThrowsEverywhereCostsOneRestartAndKeepsNoChange() {
        run(client -> {
            client.execute("1=a").orThrow();
            assertStops(client, "1=" + Drawers.TOO_LONG, "value too long");
        });

        run(client -> {
            assertTrue(client.execute("1=" + Drawers.TOO_LONG).is(CoreStatus.CIRCUIT_BREAKER_OPEN));
            client.execute("2=b").orThrow();
            assertEquals("a", client.read("1").text());
        });
        run(client -> assertEquals("b", client.read("2").text()));
    }

    @Test
    void replicasOnTheNetworkAgreeOnABreakerAfterTheirRestarts() throws InterruptedException {
        try (LoopbackGroup group = LoopbackGroup.in(folder)) {
            Client client = group.start(mount).awaitReady().client(admin);
            CompletableFuture<Reply> bad = client.submit(ByteString.copyFromUtf8("1=" + Drawers.TOO_LONG));
            List<Integer> restarted = new ArrayList<>();

            await().atMost(LoopbackGroup.WAIT).until(() -> {
                for (int id : ALL) {
                    if (group.server(id).metrics().health() == Health.STOPPED) {
                        var _ = group.server(id).awaitStop();
                        restarted.add(id);
                        group.join(id, ReplicaOptions.DEFAULT, mount);
                    }
                }
                return bad.isDone();
            });

            assertTrue(bad.join().is(CoreStatus.CIRCUIT_BREAKER_OPEN));
            assertEquals(ALL, restarted.stream().sorted().toList());
            client.execute("2=b").orThrow();
            assertEquals(List.of(), client.faults());
        }
    }

    @Test
    void anErasureRemovesOnePartFromAmongOthersAlthoughItsChangeIsUnreported() throws Exception {
        AtomicReference<Duration> skipped = new AtomicReference<>(Duration.ZERO);
        GroupOptions options = in("group").withClock(() -> Instant.now().plus(skipped.get()));
        try (ReplicaGroup group = Replicas.embedded(1, options, mount)) {
            Client client = group.client(admin);
            for (int part = 1; part < 20; part++) {
                client.execute(part + "=" + (part == 7 ? "Rumpelstiltskin" : (part + " ").repeat(20_000)))
                        .orThrow();
            }
            Backups.take(group, folder.resolve("backup"));
            probe.unreportedPart = 7;
            client.execute("7=").orThrow();
            GroupAuthority authority = new GroupAuthority(client);
            authority.erase();
            skipped.set(Duration.ofSeconds(31));
            group.syncClocks();
            await().atMost(LoopbackGroup.WAIT).until(() -> {
                passCheckpoints(client);
                return !authority.isErasing();
            });

            assertEquals("", client.read("7").text());
            assertEquals("8 ".repeat(20_000), client.read("8").text());
            assertEquals(List.of(0, 0), probe.starts);
        }
        for (Path file : MoreFiles.fileTraverser().breadthFirst(folder.resolve("group"))) {
            assertFalse(
                    Files.isRegularFile(file)
                            && Files.readString(file, ISO_8859_1).contains("Rumpelstiltskin"),
                    file::toString);
        }
    }

    @Test
    void aRecoveryEndsBeforeACommandThatNoReplicaHasAnswered() throws IOException {
        run(client -> {
            client.execute("1=a").orThrow();
            assertStops(client, "1=" + Drawers.TOO_LONG, "value too long");
        });

        Backups.recover(folder.resolve("group"), 1, in("new"), mount);

        try (ReplicaGroup group = Replicas.embedded(1, in("new"), mount)) {
            assertEquals("a", group.client(admin).read("1").text());
        }
    }

    @Test
    void severalClientsWithBadRequestsDoNotCloseTheService() {
        try (ReplicaGroup group = Replicas.embedded(1, options(), mount)) {
            for (int i = 0; i < 4; i++) {
                Client client = group.client(Identities.generate());
                assertTrue(client.execute("no command").is(CoreStatus.CIRCUIT_BREAKER_OPEN));
            }
            assertTrue(group.client(admin).read("no query").is(CoreStatus.CIRCUIT_BREAKER_OPEN));

            group.client(Identities.generate()).execute("1=a").orThrow();
        }
    }

    @Test
    void aReplicaWithoutAFolderStopsOnceItsPeersHaveFinishedTheCommand() {
        try (ReplicaGroup group = Replicas.embedded(4, options(), mount)) {
            CompletableFuture<String> stop = firstStop(group);
            Client client = group.client(admin);
            probe.failingCommands.add(3);

            client.execute("1=a").orThrow();

            assertStopped(stop, "replica 3: the state machine has failed in a request");
            assertEquals(List.of(), client.faults());
        }
    }

    @Test
    void aQueryThatFailsAtSomeHostsGetsTheAnswerOfTheOthers() {
        run(client -> {
            client.execute("1=a").orThrow();
            probe.failingReads.addAll(List.of(0, 1));

            assertEquals("a", client.read("1").text());
            probe.failingReads.clear();
        });
    }

    @Test
    void aFailedMigrationStopsItsReplicaAndRunsAgainAtTheNextStart() {
        try (ReplicaGroup group = Replicas.embedded(4, in("group"), mount)) {
            Client client = group.client(admin);
            client.execute("1=a").orThrow();
            probe.failingMigrations.add(2);
            for (int id : ALL) {
                group.crash(id);
                group.restart(id, mount.withVersions(1, 2));
            }
            CompletableFuture<String> stop = firstStop(group);
            new GroupAuthority(client).upgrade(Mount.STATE_MACHINE_TAG, 2);

            await().atMost(LoopbackGroup.WAIT).until(() -> client.execute("2=b").isDone() && stop.isDone());

            assertStopped(stop, "replica 2: the state machine has failed in setVersion");
            probe.failingMigrations.clear();
            group.restart(2);
            group.crash(0);
            client.execute("3=c").orThrow();
            assertEquals(List.of(), client.faults());
        }
    }

    @Test
    void aSnapshotThatFailsStopsTheGroupOnlyOnce() {
        run(client -> {
            client.execute("1=" + Drawers.UNWRITABLE).orThrow();
            String message = assertThrows(GroupStoppedException.class, () -> passCheckpoints(client))
                    .toString();
            assertTrue(message.contains("cannot write its snapshot"), message);
        });

        run(client -> {
            passCheckpoints(client);
            client.execute("1=a").orThrow();
        });
        run(client -> assertEquals("a", client.read("1").text()));
    }

    private static void passCheckpoints(Client client) {
        for (int i = 0; i < 100; i++) {
            client.execute("2=" + i).orThrow();
        }
    }

    @Test
    void anUnreportedChangeSurvivesACleanStop() {
        run(client -> client.execute("7=100").orThrow());
        probe.unreportedPart = 7;
        run(client -> client.execute("7=0").orThrow());

        run(client -> assertEquals("0", client.read("7").text()));
    }

    /** No sample of this state has all parts, and each command reports another part. */
    @Test
    void aCleanStopChecksAllPartsOfALargeState() {
        probe.declaredParts = 1 << 19;
        probe.unreportedPart = 7;
        probe.alsoReported = 1;
        try (ReplicaGroup group = Replicas.embedded(1, in("group"), mount)) {
            passCheckpoints(group.client(admin)); // The first one writes all parts.
            group.client(admin).execute("7=kept").orThrow();
        }

        try (ReplicaGroup group = Replicas.embedded(1, in("group"), mount)) {
            assertEquals("kept", group.client(admin).read("7").text());
        }
    }
}
