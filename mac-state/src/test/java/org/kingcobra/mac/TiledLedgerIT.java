package org.kingcobra.mac;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.function.BooleanSupplier;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.kingcobra.bft.Client;
import org.kingcobra.bft.GroupOptions;
import org.kingcobra.bft.Identities;
import org.kingcobra.bft.NamedRequest;
import org.kingcobra.bft.ReplicaGroup;
import org.kingcobra.bft.Replicas;
import org.kingcobra.bft.Reply;
import org.kingcobra.bft.Request;
import org.kingcobra.bft.model.Identity;
import org.kingcobra.mac.LedgerCommands.Mint;
import org.kingcobra.mac.LedgerQueries.HopsAfter;
import org.kingcobra.mac.LedgerQueries.TotalSupply;
import org.kingcobra.mac.LedgerQueries.TrailOf;

/** Four replicas in a folder, whose first hops are in one tile file each. */
@Timeout(180)
class TiledLedgerIT {
    private static final Identity MINT = Identities.wellKnown("mint");

    @TempDir
    Path folder;

    /** The allowance for large envelopes makes checkpoints frequent. */
    private ReplicaGroup start() {
        GroupOptions options = GroupOptions.in(folder)
                .withSettings(GroupOptions.EngineSettings.DEFAULT
                        .withLeaderTimeout(Duration.ofSeconds(30))
                        .withEnvelopeBytesMax(64 << 20));
        return Replicas.embedded(4, options, Ledger.mount(LedgerConfiguration.defaults(MINT.id(), Long.MAX_VALUE)));
    }

    private List<Path> tiles() throws IOException {
        try (Stream<Path> files = Files.walk(folder)) {
            return files.filter(file -> file.getFileName().toString().matches("[0-9a-f]{64}"))
                    .sorted()
                    .toList();
        }
    }

    private static void damage(Path file) throws IOException {
        Files.write(file, new byte[(int) Files.size(file)]);
    }

    /** Orders a query too. */
    private static Reply order(Client client, Request<?> request) {
        return client.execute(NamedRequest.TAG, NamedRequest.payloadOf(request));
    }

    private static void assertProved(Client client, int serial) {
        CoinId coin = new CoinId(serial);
        TrailOf query = new TrailOf(coin, 0);
        Trail trail = NamedRequest.answer(query, order(client, query)).orThrow();
        assertEquals("", trail.reasonAgainst(coin, trail.roots()));
        assertEquals(List.of(), client.faults());
    }

    private static void orderUntil(Client client, BooleanSupplier condition) {
        while (!condition.getAsBoolean()) {
            order(client, new TotalSupply());
        }
    }

    /** A replica executes only while it has all its files. */
    private static void orderUntilAllExecute(ReplicaGroup group, Client client) {
        for (int replicaId = 0; replicaId < 4; replicaId++) {
            long newest = IntStream.range(0, 4)
                    .mapToLong(other -> group.status(other).sequence())
                    .max()
                    .orElseThrow();
            while (group.status(replicaId).sequence() <= newest) {
                assertTrue(group.status(replicaId).running(), "replica " + replicaId + " has stopped");
                order(client, new TotalSupply());
            }
        }
    }

    private static void assertReadsSurviveDamage(ReplicaGroup group, Client client, List<Path> files)
            throws IOException {
        orderUntilAllExecute(group, client);
        damage(files.get(0));
        damage(files.get(1));

        int reads = 0;
        do { // Only the replicas that run the query notice their damage.
            assertTrue(++reads < 2_000, "a damaged file was not repaired");
            assertTrue(client.submit(new HopsAfter(50_000, 1)).join().isDone());
            orderUntilAllExecute(group, client);
        } while (!isRepaired(files.get(0), files.get(2)) || !isRepaired(files.get(1), files.get(2)));
    }

    private static boolean isRepaired(Path file, Path intact) throws IOException {
        try {
            return Files.mismatch(file, intact) < 0;
        } catch (NoSuchFileException e) {
            return false; // Its replica is still fetching it.
        }
    }

    @Test
    void lostFilesComeBackFromPeersAndNeverChangeAnAnswer() throws IOException {
        try (ReplicaGroup group = start();
                Client client = group.client(MINT)) {
            order(client, new Mint(1, 1 << 18, MINT.id()));
            orderUntil(
                    client,
                    () -> IntStream.range(0, 4)
                            .allMatch(replicaId -> group.status(replicaId).sequence() > 60));
        }
        List<Path> files = tiles();
        assertEquals(4, files.size());
        Files.delete(files.get(0));
        damage(files.get(1));

        try (ReplicaGroup group = start();
                Client client = group.client(MINT)) {
            assertProved(client, 1);
            assertReadsSurviveDamage(group, client, files);
            damage(files.get(3));
            assertProved(client, 1_000);
            // The query makes replica 3 start again, unless scrubbing finds the damage first.
            orderUntil(client, () -> Files.exists(Path.of(files.get(3) + ".damaged")));
            orderUntilAllExecute(group, client);
            assertProved(client, 2_000);
            orderUntil(client, () -> files.stream().allMatch(Files::exists));
        }
        for (Path file : files) {
            assertEquals(-1, Files.mismatch(files.get(2), file));
        }
    }
}
