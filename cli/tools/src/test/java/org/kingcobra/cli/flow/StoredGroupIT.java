package org.kingcobra.cli.flow;

import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import com.google.common.collect.MoreCollectors;
import com.google.protobuf.ByteString;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.awaitility.Awaitility;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.kingcobra.bft.Client;
import org.kingcobra.bft.Durability;
import org.kingcobra.bft.GroupOptions;
import org.kingcobra.bft.Identities;
import org.kingcobra.bft.Mount;
import org.kingcobra.bft.ReplicaGroup;
import org.kingcobra.bft.Replicas;
import org.kingcobra.bft.Reply;
import org.kingcobra.bft.internal.backup.StoredGroup;
import org.kingcobra.bft.model.ClientId;
import org.kingcobra.bft.model.Genesis;
import org.kingcobra.bft.model.Identity;
import org.kingcobra.bft.state.Codec;
import org.kingcobra.bft.state.MalformedStateException;
import org.kingcobra.bft.state.ReplicatedCell;
import org.kingcobra.cli.CommandRun;
import org.kingcobra.mac.CoinId;
import org.kingcobra.mac.EscrowId;
import org.kingcobra.mac.Ledger;
import org.kingcobra.mac.LedgerConfiguration;
import org.kingcobra.mac.MacClient;

/** A group whose second service moves coins, so that the ledger alone cannot replay the log. */
public class StoredGroupIT {
    private static final Identity MINT = Identities.wellKnown("mint");
    private static final ClientId ALICE = Identities.wellKnown("alice").id();
    private static final int FEES = 9;

    @TempDir
    Path folder;

    public static List<Mount> mounts(Genesis genesis) {
        return mounts();
    }

    private static List<Mount> mounts() {
        return List.of(Ledger.mount(LedgerConfiguration.usual(MINT.id(), 1_000)), new Mount(FEES, "fees", space -> {
            ReplicatedCell<Long> last = space.cell("last", Codec.LONG, 0L);
            return (command, context) -> {
                last.set(last.get() + 1);
                Ledger ledger = context.service(Ledger.class);
                EscrowId fee = new EscrowId(FEES, Codec.LONG.encode(last.get()));
                ledger.hold(fee, ALICE, MINT.id(), List.of(new CoinId(last.get())), command.agreedTimeMicros() + 1)
                        .orRefuse();
                ledger.release(fee, command, context).orRefuse();
                return Reply.DONE;
            };
        }));
    }

    /** Returns the run without the second service's code. */
    private CommandRun chargeAndRead(int fees) throws IOException {
        try (ReplicaGroup group = Replicas.embedded(
                4, GroupOptions.DEFAULT.withFolder(folder, Durability.ASYNC), mounts().toArray(Mount[]::new))) {
            Client client = group.client(MINT);
            new MacClient(client).mint(1, 1_000, ALICE).join().orThrow();
            IntStream.range(0, fees)
                    .forEach(i -> client.submit(FEES, ByteString.EMPTY).join());
        }
        Files.move(folder.resolve("replica-0"), folder.resolve("lost"));
        FlowCommandTest.assertHas(
                CommandRun.of(
                        "flow",
                        "--json",
                        "--input",
                        folder.toString(),
                        "--service",
                        getClass().getName()),
                "volume:" + (1_000 + fees) + ",",
                "inputWarnings:0,");
        CommandRun partial = CommandRun.of("flow", "--json", "--input", folder.toString());
        assertTrue(partial.status() == 1 && partial.err().contains("give --service"), partial::toString);
        return partial;
    }

    @Test
    void theLogIsReplayedOnlyWithAllServices() throws IOException {
        FlowCommandTest.assertHas(chargeAndRead(2), "volume:0,");
        StoredGroup stored = new StoredGroup(folder);
        assertThrows(
                MalformedStateException.class,
                () -> stored.restore(List.of(Ledger.mount(LedgerConfiguration.usual(ALICE, 1_000)))));
    }

    @Test
    void anArchiveFileIsTakenFromAnyReplicaThatHasItIntact() throws IOException {
        GroupOptions options = GroupOptions.DEFAULT.withFolder(folder, Durability.ASYNC);
        try (ReplicaGroup group =
                Replicas.embedded(4, options, Ledger.mount(LedgerConfiguration.usual(MINT.id(), 330_000)))) {
            MacClient mint = new MacClient(group.client(MINT));
            IntStream.range(0, 300)
                    .forEach(i -> mint.mint(1, 1_100, ALICE).join().orThrow());
            // An answer needs two replicas only, and one that lags has no archive file yet.
            long last = IntStream.range(0, 4)
                    .mapToLong(id -> group.status(id).sequence())
                    .max()
                    .orElseThrow();
            Awaitility.await()
                    .atMost(Duration.ofMinutes(2))
                    .until(() -> IntStream.range(0, 4)
                            .allMatch(id -> group.status(id).sequence() >= last));
        }
        for (int replicaId = 0; replicaId < 3; replicaId++) {
            Path file = onlyArchiveFile(replicaId);
            byte[] bytes = Files.readAllBytes(file);
            bytes[bytes.length - 9] ^= 1;
            Files.write(file, replicaId == 1 ? new byte[0] : bytes);
        }

        FlowCommandTest.assertHas(
                CommandRun.of("flow", "--json", "--input", folder.toString()), "volume:330000,", "inputWarnings:0,");
    }

    private Path onlyArchiveFile(int replicaId) throws IOException {
        try (Stream<Path> files =
                Files.walk(folder.resolve("replica-" + replicaId).resolve("archive"))) {
            return files.filter(Files::isRegularFile).collect(MoreCollectors.onlyElement());
        }
    }

    @Test
    @Tag("nightly")
    void aCheckpointIsReadWithoutTheOtherServices() throws IOException {
        FlowCommandTest.assertHas(chargeAndRead(290), "parties:2,edges:2,", "coins:1000,gaps:0,");
    }

    @Test
    void aCoinThatAnotherKeyGetsAsChangeIsNoGapAndNoVolume() {
        GroupOptions options = GroupOptions.DEFAULT.withFolder(folder, Durability.ASYNC);
        try (ReplicaGroup group =
                Replicas.embedded(1, options, Ledger.mount(LedgerConfiguration.usual(MINT.id(), 9)))) {
            MacClient mint = new MacClient(group.client(MINT));
            MacClient bob = new MacClient(group.client(Identities.wellKnown("bob")));
            mint.mint(2, 1, MINT.id()).join().orThrow();
            mint.mint(5, 1, bob.id()).join().orThrow();
            mint.pay(ALICE, 1, "hands in the coin of 2").join().orThrow();
            bob.pay(ALICE, 2, "gets it as change").join().orThrow();
        }
        FlowCommandTest.assertHas(
                CommandRun.of("flow", "--json", "--input", folder.toString()), "volume:8,", "coins:6,gaps:0,");
    }
}
