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
import org.kingcobra.bft.NamedRequest;
import org.kingcobra.bft.ReplicaGroup;
import org.kingcobra.bft.Replicas;
import org.kingcobra.bft.internal.backup.StoredGroup;
import org.kingcobra.bft.model.Genesis;
import org.kingcobra.bft.model.Identity;
import org.kingcobra.bft.state.Codec;
import org.kingcobra.bft.state.MalformedStateException;
import org.kingcobra.bft.state.ReplicatedCell;
import org.kingcobra.cli.CommandRun;
import org.kingcobra.mac.CoinId;
import org.kingcobra.mac.Ledger;
import org.kingcobra.mac.LedgerCommands.Mint;
import org.kingcobra.mac.LedgerConfiguration;
import org.kingcobra.mac.Money;

/** A group whose second service moves coins, so that the ledger alone cannot replay the log. */
public class StoredGroupIT {
    private static final Identity MINT = Identities.wellKnown("mint");
    private static final Identity ALICE = Identities.wellKnown("alice");
    private static final int FEES = 9;

    @TempDir
    Path folder;

    public static List<Mount> mounts(Genesis genesis) {
        return mounts();
    }

    private static List<Mount> mounts() {
        return List.of(Ledger.mount(LedgerConfiguration.defaults(MINT.id(), 1_000)), new Mount(FEES, "fees", space -> {
            ReplicatedCell<Long> last = space.cell("last", Codec.LONG, 0L);
            return (command, context) -> {
                last.set(last.get() + 1);
                return context.call(
                        NamedRequest.payloadOf(new Money.PayCoins(MINT.id(), List.of(new CoinId(last.get())))));
            };
        }));
    }

    /** Returns the run without the second service's code. */
    private CommandRun chargeAndRead(int fees) throws IOException {
        try (ReplicaGroup group = Replicas.embedded(
                4, GroupOptions.DEFAULT.withFolder(folder, Durability.ASYNC), mounts().toArray(Mount[]::new))) {
            Client client = group.client(MINT);
            client.call(new Mint(1, 1_000, ALICE.id()));
            Client alice = group.client(ALICE);
            IntStream.range(0, fees)
                    .forEach(i -> alice.submit(FEES, ByteString.EMPTY).join());
            group.crash(0); // The group then stops without a final checkpoint.
        }
        Files.move(folder.resolve("replica-0"), folder.resolve("lost"));
        FlowCommandTest.assertHas(
                CommandRun.of(
                        "analyse",
                        "flow",
                        "--json",
                        "--input",
                        folder.toString(),
                        "--service",
                        getClass().getName()),
                "volume:" + (1_000 + fees) + ",",
                "inputWarnings:0,");
        CommandRun partial = CommandRun.of("analyse", "flow", "--json", "--input", folder.toString());
        assertTrue(partial.status() == 1 && partial.err().contains("give --service"), partial::toString);
        return partial;
    }

    @Test
    void theLogIsReplayedOnlyWithAllServices() throws IOException {
        FlowCommandTest.assertHas(chargeAndRead(2), "volume:0,");
        StoredGroup stored = new StoredGroup(folder);
        assertThrows(
                MalformedStateException.class,
                () -> stored.restore(List.of(Ledger.mount(LedgerConfiguration.defaults(ALICE.id(), 1_000)))));
    }

    @Test
    void aTileFileIsTakenFromAnyReplicaThatHasItIntact() throws IOException {
        GroupOptions options = GroupOptions.DEFAULT.withFolder(folder, Durability.ASYNC);
        try (ReplicaGroup group =
                Replicas.embedded(4, options, Ledger.mount(LedgerConfiguration.defaults(MINT.id(), 330_000)))) {
            Client mint = group.client(MINT);
            IntStream.range(0, 300).forEach(i -> mint.call(new Mint(1, 1_100, ALICE.id())));
            // An answer needs two replicas only, and one that lags has no tile file yet.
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
            Path file = onlyTileFile(replicaId);
            byte[] bytes = Files.readAllBytes(file);
            bytes[bytes.length - 9] ^= 1;
            Files.write(file, replicaId == 1 ? new byte[0] : bytes);
        }

        FlowCommandTest.assertHas(
                CommandRun.of("analyse", "flow", "--json", "--input", folder.toString()),
                "volume:330000,",
                "inputWarnings:0,");
    }

    private Path onlyTileFile(int replicaId) throws IOException {
        try (Stream<Path> files =
                Files.walk(folder.resolve("replica-" + replicaId).resolve("tiles"))) {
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
                Replicas.embedded(1, options, Ledger.mount(LedgerConfiguration.defaults(MINT.id(), 9)))) {
            Client mint = group.client(MINT);
            Client bob = group.client(Identities.wellKnown("bob"));
            mint.call(new Mint(2, 1, MINT.id()));
            mint.call(new Mint(5, 1, bob.id()));
            mint.call(new Money.Pay(ALICE.id(), 1, "hands in the coin of 2"));
            bob.call(new Money.Pay(ALICE.id(), 2, "gets it as change"));
        }
        FlowCommandTest.assertHas(
                CommandRun.of("analyse", "flow", "--json", "--input", folder.toString()),
                "volume:8,",
                "coins:6,gaps:0,");
    }
}
