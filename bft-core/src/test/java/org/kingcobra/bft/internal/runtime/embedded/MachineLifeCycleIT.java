package org.kingcobra.bft.internal.runtime.embedded;

import static java.util.Objects.requireNonNull;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertInstanceOf;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import com.google.common.io.MoreFiles;
import com.google.protobuf.ByteString;
import java.io.IOException;
import java.nio.file.Path;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicInteger;
import org.awaitility.Awaitility;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.kingcobra.bft.Client;
import org.kingcobra.bft.GroupOptions;
import org.kingcobra.bft.GroupStartException;
import org.kingcobra.bft.Identities;
import org.kingcobra.bft.Mount;
import org.kingcobra.bft.Ordered;
import org.kingcobra.bft.Receipt;
import org.kingcobra.bft.ReplicaGroup;
import org.kingcobra.bft.ReplicaOptions;
import org.kingcobra.bft.Replicas;
import org.kingcobra.bft.Reply;
import org.kingcobra.bft.StateMachine;
import org.kingcobra.bft.admin.Backups;
import org.kingcobra.bft.internal.execution.machine.Drawers;
import org.kingcobra.bft.testing.ServiceHarness;
import org.kingcobra.bft.verify.ProofFile;
import org.kingcobra.bft.verify.Proven;
import org.kingcobra.testing.LoopbackGroup;

/** A replica has one state machine at a time, and the library closes each. {@link Drawers} fails if it meets a second. */
class MachineLifeCycleIT {
    private final Drawers.Probe probe = new Drawers.Probe();
    private final AtomicInteger open = new AtomicInteger();
    private final AtomicInteger mostOpen = new AtomicInteger();
    private final Path folder;

    MachineLifeCycleIT(@TempDir Path folder) {
        this.folder = folder;
    }

    private final class Register implements StateMachine, AutoCloseable {
        private ByteString value = ByteString.EMPTY;

        Register() {
            mostOpen.accumulateAndGet(open.incrementAndGet(), Math::max);
        }

        @Override
        public Reply apply(Ordered command) {
            ByteString before = value;
            value = command.payload();
            return Reply.done(before);
        }

        @Override
        public ByteString snapshot() {
            return value;
        }

        @Override
        public void restore(ByteString snapshot) {
            value = snapshot;
        }

        @Override
        public void close() {
            open.decrementAndGet();
        }
    }

    /** Large envelopes give a short checkpoint interval. */
    private GroupOptions in(String name) {
        return GroupOptions.in(folder.resolve(name))
                .withClient(LoopbackGroup.PATIENT)
                .withSettings(GroupOptions.EngineSettings.DEFAULT.withEnvelopeBytesMax(16 << 20));
    }

    @AfterEach
    void nothingStaysOpen() {
        assertEquals(Map.of(), probe.openFolders);
        assertEquals(0, open.get());
    }

    @Test
    void aCloseableStateMachineIsClosedBeforeItsSuccessorOpens() throws IOException {
        Mount mount = Mount.of(Register::new);
        try (ReplicaGroup group = Replicas.embedded(4, in("old"), mount)) {
            Client client = group.client(Identities.generate());
            client.execute("a").orThrow();
            group.crash(2);
            assertEquals(3, open.get());
            assertFalse(group.status(2).stateRoots().containsKey(mount.name()));
            group.restart(2);
            assertEquals("a", client.execute("b").text());
        }
        Backups.recover(folder.resolve("old"), 1, in("new"), mount);
        assertEquals(0, open.get());
        try (ReplicaGroup group = Replicas.embedded(1, in("new"), mount)) {
            assertEquals("b", group.client(Identities.generate()).execute("c").text());
        }
        assertEquals(4, mostOpen.get());
    }

    @Test
    void aDatabaseOpensOnceForEachStartAndSurvivesATransferAndARecovery() throws IOException, InterruptedException {
        Path backup = folder.resolve("backup");
        try (ReplicaGroup group = Replicas.embedded(4, in("old"), probe.mount())) {
            Client client = group.client(Identities.generate());
            client.execute("1=a").orThrow();
            client.execute("2=b").orThrow();
            Backups.take(group, backup);
            group.crash(1);
            group.restart(1);
            assertEquals(List.of(0, 1, 2, 3, 1), probe.starts);
            assertTrue(requireNonNull(probe.openFolders.get(1)).startsWith(folder.resolve("old/replica-1")));
            client.execute("2=x").orThrow();
            Backups.take(group, folder.resolve("later")); // After two more checkpoints, no log has the first batch.
            client.execute("2=c").orThrow();
        }
        MoreFiles.deleteRecursively(folder.resolve("old/replica-2"));
        probe.starts.clear();
        try (ReplicaGroup group = Replicas.embedded(4, in("old"), probe.mount())) {
            Client client = group.client(Identities.generate());
            Awaitility.await()
                    .atMost(LoopbackGroup.WAIT)
                    .until(() -> group.status(2).ready());
            assertTrue(Collections.frequency(probe.starts, 2) >= 2, "its start and its transfer open one each");
            group.crash(3); // Now each command needs the replicas 1 and 2.
            assertEquals(
                    "c",
                    client.readReceipt(ByteString.copyFromUtf8("2")).reply().text());
            assertEquals(
                    "a",
                    client.readReceipt(ByteString.copyFromUtf8("1")).reply().text());
        }
        for (Path source : List.of(backup, folder.resolve("old"))) {
            GroupOptions successor = in("from-" + source.getFileName());
            Backups.recover(source, 1, successor, probe.mount());
            assertEquals(Map.of(), probe.openFolders);
            try (ReplicaGroup group = Replicas.embedded(1, successor, probe.mount())) {
                assertEquals(
                        source.equals(backup) ? "b" : "c",
                        group.client(Identities.generate()).read("2").text());
            }
        }
    }

    @Test
    void anAuditReplaysTheHistoryOfADatabase() throws IOException, InterruptedException {
        Path history = folder.resolve("history");
        try (LoopbackGroup group = LoopbackGroup.in(folder)) {
            group.start(
                            id -> id == 0 ? ReplicaOptions.DEFAULT.withHistory(history) : ReplicaOptions.DEFAULT,
                            probe.mount())
                    .awaitReady();
            long batch = group.client(Identities.generate())
                    .receipt(ByteString.copyFromUtf8("5=audited"))
                    .sequence();
            Awaitility.await()
                    .atMost(LoopbackGroup.WAIT)
                    .until(() -> group.server(0).status().sequence() >= batch);
            group.server(0).close();

            ServiceHarness replayed = ServiceHarness.replay(history, group.config, batch, probe.mount());

            assertFalse(probe.openFolders.containsKey(-1));
            Awaitility.await()
                    .atMost(LoopbackGroup.WAIT)
                    .until(() -> group.server(1).status().sequence() >= batch);
            String name = probe.mount().name();
            assertEquals(
                    group.server(1).status().stateRoots().get(name),
                    replayed.stateRoots().get(name));
        }
    }

    @Test
    void aReplicaWhoseStorageFailsStopsAndSignsNoAnswer() {
        try (ReplicaGroup group = Replicas.embedded(4, in("group"), probe.mount())) {
            CompletableFuture<ReplicaGroup.ReplicaStop> stop = new CompletableFuture<>();
            group.onStop(stop::complete);
            Client client = group.client(Identities.generate());
            probe.failingReplicas.add(3);

            Receipt<ByteString> receipt = client.receipt(ByteString.copyFromUtf8("1=a"));

            assertEquals("stored", receipt.reply().text());
            Object verdict = ProofFile.verify(receipt.file(), group.configurations())
                    .<Object>match(proven -> proven, reason -> reason);
            assertInstanceOf(Proven.Answered.class, verdict);
            Awaitility.await().atMost(LoopbackGroup.WAIT).until(stop::isDone);
            assertTrue(
                    stop.join().reason().contains("the state machine has failed in a request"),
                    stop.join().reason());
            assertEquals(List.of(), client.faults());

            String refusal = assertThrows(GroupStartException.class, () -> group.restart(3))
                    .toString();
            assertTrue(refusal.contains("cannot be opened") && refusal.contains("no space left"), refusal);
            probe.failingReplicas.clear();
            group.restart(3);
            assertEquals("a", client.read("1").text());
        }
    }

    @Test
    void aStartThatFailsClosesTheDatabasesOfTheOtherReplicas() {
        probe.failingReplicas.add(2);

        assertThrows(GroupStartException.class, () -> Replicas.embedded(4, probe.mount()));

        assertEquals(List.of(0, 1), probe.starts);
    }
}
