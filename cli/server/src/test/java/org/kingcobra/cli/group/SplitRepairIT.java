package org.kingcobra.cli.group;

import static java.util.Objects.requireNonNull;
import static org.awaitility.Awaitility.await;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import com.google.common.base.Splitter;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.atomic.AtomicReference;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.kingcobra.bft.Client;
import org.kingcobra.bft.Clients;
import org.kingcobra.bft.Command;
import org.kingcobra.bft.GroupConfig;
import org.kingcobra.bft.Identities;
import org.kingcobra.bft.Receipt;
import org.kingcobra.bft.ReplicaOptions;
import org.kingcobra.bft.model.Identity;
import org.kingcobra.bft.service.Definition;
import org.kingcobra.bft.service.ServiceCell;
import org.kingcobra.bft.service.Services;
import org.kingcobra.bft.status.ReplicaMetrics;
import org.kingcobra.bft.status.Split;
import org.kingcobra.cli.CommandRun;
import org.kingcobra.cli.ExitCode;
import org.kingcobra.testing.LoopbackGroup;

/** Follows docs/how-to/handle-an-incident.md. */
class SplitRepairIT {
    private static final Identity ALICE = Identities.wellKnown("alice");

    public record Add() implements Command<Long> {}

    public record Stamp() implements Command<String> {}

    public static final class Notes {
        public Notes(Definition service) {
            this(service, new AtomicReference<>("mended"));
        }

        /** Replicas would compare a plain argument, and refuse to start. */
        Notes(Definition service, AtomicReference<String> host) {
            ServiceCell<Long> count = service.cell("count", Long.class, 0L);
            ServiceCell<String> stamp = service.cell("stamp", String.class, "");
            service.command(Add.class, (add, call) -> count.update(old -> old + 1));
            service.command(Stamp.class, (it, call) -> stamp.update(_ -> requireNonNull(host.get())));
        }
    }

    private final Path folder;

    SplitRepairIT(@TempDir Path folder) {
        this.folder = folder;
    }

    private void join(LoopbackGroup group, int id, String name) {
        AtomicReference<String> host = new AtomicReference<>(name);
        group.join(
                id,
                ReplicaOptions.DEFAULT.withHistory(folder.resolve("history-" + id)),
                Services.mount(service -> new Notes(service, host)));
    }

    private CommandRun run(String line) {
        return CommandRun.of(Splitter.on(' ')
                .splitToStream(line)
                .map(word -> word.replace("~", folder.toString()))
                .toArray(String[]::new));
    }

    private void expect(String line, String... parts) {
        CommandRun run = run(line);
        Stream.of(parts).forEach(part -> assertTrue(run.out().contains(part), run.toString()));
    }

    private void eventually(String line, String... parts) {
        await().atMost(LoopbackGroup.WAIT).untilAsserted(() -> expect(line, parts));
    }

    private long addWithReceipt(Client client, String file) throws IOException {
        Receipt<Long> receipt = client.receipt(new Add());
        Files.write(folder.resolve(file), receipt.file().toByteArray());
        return receipt.answer().orThrow();
    }

    /** Each letter stands for the host of one replica. The client checks all answers, so it accuses. */
    private void split(LoopbackGroup group, String hosts, String... shown) throws IOException, InterruptedException {
        IntStream.range(0, 4).forEach(id -> join(group, id, hosts.substring(id, id + 1)));
        addWithReceipt(group.awaitReady().client(ALICE), "before");
        try (Client client = Clients.connect(group.config, ALICE, LoopbackGroup.PATIENT.withEveryAnswerVerified())) {
            var _ = client.submit(new Stamp());
            eventually(
                    "status --config ~/old/group.yaml", "Stamp by " + ALICE.id().abbreviated(), Split.PAGE);
            await().atMost(LoopbackGroup.WAIT)
                    .until(() -> IntStream.range(0, 4)
                            .anyMatch(id -> group.server(id).metrics().level(ReplicaMetrics.Level.CONVICTIONS) > 0));
        }
        assertEquals(2, group.client(ALICE).call(new Add()));
        eventually("status --config ~/old/group.yaml", shown);
    }

    private void checkRepaired(LoopbackGroup group, String name) throws IOException, InterruptedException {
        Client client = group.awaitReady().client(ALICE);
        assertEquals(3, addWithReceipt(client, "after"));
        assertEquals(
                List.of(),
                client.faultRecord().convictions().stream()
                        .filter(each -> each.lift().isEmpty())
                        .toList());
        String history = "history ~/history-0 --config ~/" + name + "/group.yaml ";
        List.of("before", "after").forEach(file -> eventually(history + "--receipt ~/" + file, "CONFIRMED"));
    }

    @ParameterizedTest
    @CsvSource(
            delimiter = ';',
            value = {"aabb;[0, 1] against [2, 3]", "abcd;[0] against [1] against [2] against [3]"})
    void withoutAQuorumTheServiceIsBlamedAndARecoveryKeepsAll(String hosts, String sides)
            throws IOException, InterruptedException {
        String service = " --service " + Notes.class.getName();
        try (LoopbackGroup group = LoopbackGroup.in(folder.resolve("old"))) {
            split(group, hosts, sides, "a service is to blame, and no party");
            assertEquals(
                    ExitCode.OK,
                    run("backup --config ~/old/group.yaml --out ~/backup").status());
            await().atMost(LoopbackGroup.WAIT)
                    .until(() -> group.server(0).metrics().health() == ReplicaMetrics.Health.SPLIT);
            assertFalse(group.server(0).awaitReady(Duration.ZERO));
            expect(
                    "recover --from ~/backup --config ~/old/group.yaml --dir ~/early --accept-different-results"
                            + service,
                    "recovered batch");
        }
        expect(
                "backup --from ~/old/replica-3 --history ~/history-3 --config ~/old/group.yaml --out ~/own" + service,
                "up to batch");
        String recover = "recover --from ~/backup ~/own --config ~/old/group.yaml --dir ~/new" + service;
        CommandRun refused = run(recover);
        assertTrue(refused.err().contains("--accept-different-results"), refused::toString);
        expect(recover + " --accept-different-results", "recovered batch", "answered differently");
        try (LoopbackGroup group = new LoopbackGroup(GroupConfig.load(folder.resolve("new/group.yaml")))) {
            IntStream.range(0, 4).forEach(id -> join(group, id, "mended"));
            checkRepaired(group, "new");
        }
        expect("history ~/history-0 ~/history-3 --config ~/new/group.yaml" + service, "VALID", "REPRODUCED");
    }

    @Test
    void aLoneReplicaIsConvictedUntilTheAuthorityLiftsThat() throws IOException, InterruptedException {
        try (LoopbackGroup group = LoopbackGroup.in(folder.resolve("old"))) {
            split(group, "aaab", "[0, 1, 2] against [3]", "convicted");
            group.crash(3);
            Files.move(folder.resolve("old/replica-3"), folder.resolve("kept"));
            join(group, 3, "a");
            group.awaitReady();
            expect("govern --config ~/old/group.yaml lift 3 mended", "done");
            checkRepaired(group, "old");
        }
    }
}
