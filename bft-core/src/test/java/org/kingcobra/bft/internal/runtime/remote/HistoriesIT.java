package org.kingcobra.bft.internal.runtime.remote;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNotEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;
import static org.kingcobra.bft.internal.request.UntypedClient.untyped;
import static org.kingcobra.bft.internal.runtime.remote.ChronicleGroup.append;
import static org.kingcobra.bft.internal.runtime.remote.ChronicleGroup.await;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.time.LocalDate;
import java.time.ZoneOffset;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.TimeUnit;
import java.util.stream.IntStream;
import org.awaitility.Awaitility;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.kingcobra.bft.Client;
import org.kingcobra.bft.ClientOptions;
import org.kingcobra.bft.Clients;
import org.kingcobra.bft.Identities;
import org.kingcobra.bft.IndeterminateOutcomeException;
import org.kingcobra.bft.NotSentException;
import org.kingcobra.bft.internal.archive.backup.StoredGroup;
import org.kingcobra.bft.internal.contract.Chronicle;
import org.kingcobra.bft.internal.storage.log.QuarantineFolder;
import org.kingcobra.bft.model.Digest;
import org.kingcobra.bft.model.Identity;
import org.kingcobra.bft.model.MalformedStateException;
import org.kingcobra.bft.status.GroupStatus;
import org.kingcobra.bft.status.ReplicaMetrics;
import org.kingcobra.bft.status.ReplicaMetrics.Health;
import org.kingcobra.testing.GroupReport;
import org.kingcobra.testing.LoopbackGroup;

/** Accidents on more than f folders of a group on the network. */
@Timeout(value = 5, unit = TimeUnit.MINUTES)
class HistoriesIT {
    private static final Identity ALICE = Identities.wellKnown("alice");
    private static final ClientOptions IMPATIENT =
            ClientOptions.DEFAULT.withRetryInterval(Duration.ofMillis(500)).withTimeout(Duration.ofMillis(1_500));

    private final Path folder;
    private final ChronicleGroup group;

    HistoriesIT(@TempDir Path folder) {
        this.folder = folder;
        this.group = new ChronicleGroup(folder.resolve("group"), 4);
    }

    @AfterEach
    void close() {
        group.close();
    }

    private GroupStatus status() {
        return Clients.status(group.config, LoopbackGroup.WAIT);
    }

    private void write(String line, int count) {
        try (Client client = group.client(ALICE)) {
            IntStream.range(0, count).forEach(i -> append(client, line));
        }
    }

    private List<String> stored(Path replica) throws IOException, MalformedStateException {
        return new StoredGroup(replica)
                .restore(List.of(Chronicle.MOUNT))
                .executor()
                .state()
                .service(Chronicle.class)
                .lines();
    }

    /** Stops the replicas in good order, once each has all lines. */
    private void stopAll(int lines) {
        IntStream.range(0, 4).forEach(id -> group.lines(id, lines));
        IntStream.range(0, 4).parallel().forEach(id -> group.server(id).close());
    }

    private List<Optional<Health>> health() {
        return status().replicas().stream()
                .map(GroupStatus.MemberStatus::health)
                .toList();
    }

    @Test
    void aSecondHistoryReplacesNeitherTheTrueFolderNorAClientsView() throws Exception {
        group.start(0, 1, 2, 3);
        Client early = Clients.connect(group.config, Identities.wellKnown("bob"), IMPATIENT);
        // Its timeout is meant for the lost command. Four handshakes may take longer.
        Awaitility.await()
                .atMost(LoopbackGroup.WAIT)
                .ignoreException(NotSentException.class)
                .untilAsserted(early::awaitConnected);
        write("true", 3);
        Digest first = status().historyId().orElseThrow();
        stopAll(3);
        for (int id = 1; id < 4; id++) {
            Files.move(group.folder(id), folder.resolve("unmounted-" + id));
        }

        group.startWithout(0);
        write("false", 40);
        assertNotEquals(first, status().historyId().orElseThrow());
        try (early) {
            assertThrows(
                    IndeterminateOutcomeException.class,
                    () -> untyped(early).execute(Chronicle.TAG, Chronicle.line("lost")));
        }
        assertEquals(
                Optional.of(Health.OTHER_HISTORY),
                Clients.status(group.config.withHistory(first), LoopbackGroup.WAIT)
                        .replicas()
                        .get(1)
                        .health());

        String reason = group.join(0, ChronicleGroup.options(0)).awaitStop().orElseThrow();
        assertTrue(reason.contains(first.toString()) && reason.contains("kingcobra recover"), reason);
        assertEquals(Collections.nCopies(3, "true"), stored(group.folder(0)));
        await(() -> status().replicas().stream()
                        .flatMap(replicaId -> replicaId.report().stream())
                        .filter(report -> report.foreignPeers().equals(List.of(0)))
                        .count()
                >= 2);

        // The operator mounts two of the volumes. The replica that is left in the second history must not stop the true
        // one.
        group.crash(1, 2, 3);
        for (int id = 1; id < 3; id++) {
            Folders.replace(group.folder(id), folder.resolve("unmounted-" + id));
        }
        group.start(0, 1, 2);
        assertTrue(group.join(3, ChronicleGroup.options(3)).awaitStop().isPresent());
        write("true", 1);
        assertEquals(Collections.nCopies(4, "true"), group.lines(0, 4));
    }

    @Test
    void threeEmptyFoldersWaitForTheFourthVoterDespiteAnOldDeclaration() throws Exception {
        Map<Integer, LocalDate> lastWeek =
                Map.of(0, LocalDate.now(ZoneOffset.UTC).minusWeeks(1));
        IntStream.range(1, 4)
                .forEach(id -> group.join(id, ChronicleGroup.options(id).withLostVoters(lastWeek)));

        await(() -> GroupReport.text()
                        .lines()
                        .filter(line -> line.contains("kingcobra lost-voter 0 "))
                        .count()
                == 3);
        assertEquals(3, Collections.frequency(health(), Optional.of(Health.STARTING)));
        assertEquals(Optional.empty(), status().historyId());

        group.start(0);
        write("true", 1);
    }

    @Test
    void emptyFoldersWaitIfTheGroupFileNamesAHistory() throws Exception {
        try (ChronicleGroup pinned = new ChronicleGroup(group.config.withHistory(Digest.of(new byte[] {1})))) {
            IntStream.range(0, 4).forEach(id -> pinned.join(id, ChronicleGroup.options(id)));

            await(() -> health().equals(Collections.nCopies(4, Optional.of(Health.NOT_VOTING))));
        }
    }

    @Test
    void oldCopiesOfThreeFoldersAreQuarantinedWhenTheFourthShowsTheirVotes() throws Exception {
        backDateThreeFolders();

        group.join(0, ChronicleGroup.options(0));
        IntStream.range(1, 4).forEach(id -> group.join(id, ChronicleGroup.options(id)));

        await(() -> Collections.frequency(health(), Optional.of(Health.NOT_VOTING)) >= 2);
        assertTrue(IntStream.range(1, 4)
                        .mapToLong(id -> group.server(id).metrics().count(ReplicaMetrics.Count.DAMAGED_FILES))
                        .sum()
                >= 2);
        group.close();
        assertEquals(22, stored(group.config.keyFolder()).size());
    }

    @Test
    @Tag("nightly")
    void aForkFromOldCopiesDoesNotReplaceTheFolderThatWasAway() throws Exception {
        backDateThreeFolders();
        group.start(1, 2, 3);
        write("fork", 100);
        // The logs must lose the batches that replica 0 knows, or the three see their old votes, as in the test above.
        List<Path> segments = new ArrayList<>();
        for (int id = 1; id < 4; id++) {
            try (var files = Files.newDirectoryStream(group.folder(id), "log-*")) {
                files.forEach(segments::add);
            }
        }
        while (segments.stream().anyMatch(Files::exists)) {
            write("x".repeat(48 << 10), 32);
        }

        String reason = group.join(0, ChronicleGroup.options(0)).awaitStop().orElseThrow();

        assertTrue(reason.contains("old copies"), reason);
        assertEquals(Collections.nCopies(22, "true"), stored(group.folder(0)));
    }

    /** Replica 0 keeps 22 lines. The others get copies that hold two, and that look intact. */
    private void backDateThreeFolders() throws Exception {
        group.start(0, 1, 2, 3);
        write("true", 2);
        stopAll(2);
        Folders.copy(group.config.keyFolder(), folder.resolve("copy"));
        group.start(0, 1, 2, 3);
        write("true", 20);
        stopAll(22);
        for (int id = 1; id < 4; id++) {
            Folders.replace(group.folder(id), folder.resolve("copy/replica-" + id));
        }
    }

    @Test
    @Tag("nightly")
    void oneDamagedFolderStaysQuarantinedUntilACheckpointCoversIt() throws Exception {
        group.start(0, 1, 2, 3);
        write("true", 3);
        stopAll(3);
        for (Path file : Folders.files(group.folder(2))) {
            if (file.getFileName().toString().matches("log-.*|record|group")) {
                Files.write(file, Arrays.copyOf(Files.readAllBytes(file), (int) Files.size(file) * 3 / 4));
            }
        }

        group.join(2, ChronicleGroup.options(2));
        assertEquals(1, QuarantineFolder.in(group.folder(2)).size());
        assertEquals(2, group.server(2).metrics().count(ReplicaMetrics.Count.DAMAGED_FILES));

        group.start(0, 1, 3);
        write("true", 70);
        group.lines(2, 73);
        assertEquals(1, QuarantineFolder.in(group.folder(2)).size());
    }
}
