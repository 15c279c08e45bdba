package org.kingcobra.bft.internal.remote;

import static java.util.Objects.requireNonNull;
import static org.junit.jupiter.api.Assertions.assertTrue;

import com.google.common.io.MoreFiles;
import com.google.common.io.RecursiveDeleteOption;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.concurrent.Callable;
import java.util.concurrent.ConcurrentSkipListMap;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.stream.IntStream;
import org.awaitility.Awaitility;
import org.kingcobra.bft.Address;
import org.kingcobra.bft.Client;
import org.kingcobra.bft.ClientOptions;
import org.kingcobra.bft.Clients;
import org.kingcobra.bft.GroupConfig;
import org.kingcobra.bft.Identities;
import org.kingcobra.bft.Mount;
import org.kingcobra.bft.ReplicaOptions;
import org.kingcobra.bft.ReplicaServer;
import org.kingcobra.bft.Replicas;
import org.kingcobra.bft.internal.contract.Chronicle;
import org.kingcobra.bft.internal.contract.ContractGroup;
import org.kingcobra.bft.internal.runtime.GroupFolder;
import org.kingcobra.bft.membership.ConfigurationChain;
import org.kingcobra.bft.model.Genesis;
import org.kingcobra.bft.model.Identity;
import org.kingcobra.testing.FreeAddresses;

/** Replicas of a {@link Chronicle} in this JVM, with TLS over loopback and a folder each. */
public final class ChronicleGroup implements AutoCloseable {
    static final Duration WAIT = Duration.ofMinutes(2);
    static final ClientOptions CLIENT = ClientOptions.DEFAULT.withTimeouts(1_000, (int) WAIT.toMillis());
    static final Identity AUTHORITY = Identities.wellKnown("authority");

    final GroupConfig config;
    /** The services of the replicas that join from now on. */
    final List<Mount> mounts = new ArrayList<>(List.of(Chronicle.MOUNT));

    private final Map<Integer, ReplicaServer> servers = new ConcurrentSkipListMap<>();
    private final List<Runnable> opened = new CopyOnWriteArrayList<>();

    /** Starts no replica yet. */
    ChronicleGroup(Path folder, int n) {
        GroupConfig.Rules usual = GroupConfig.Rules.forHeap(2L << 30);
        GroupConfig.Rules rules = new GroupConfig.Rules(
                usual.window(),
                32,
                usual.clientsMax(),
                usual.rememberedBytesMax(),
                usual.pageBytes(),
                usual.batchEnvelopesMax(),
                usual.envelopeBytesMax(),
                usual.storedMebibytesMax());
        SortedMap<Integer, Address> addresses = new TreeMap<>();
        IntStream.range(0, n).forEach(replicaId -> addresses.put(replicaId, FreeAddresses.next()));
        Genesis genesis = new Genesis(
                rules.commitIn(Identities.nonce()),
                addresses.keySet().stream()
                        .map(replicaId -> ContractGroup.replica(replicaId).id())
                        .toList(),
                Optional.of(AUTHORITY.id()));
        config = new GroupConfig(
                genesis, ConfigurationChain.of(genesis), rules, addresses, new TreeMap<>(), new TreeMap<>(), folder);
    }

    static ReplicaOptions options(int replicaId) {
        return ReplicaOptions.DEFAULT.withIdentity(ContractGroup.replica(replicaId));
    }

    ReplicaServer join(int replicaId, ReplicaOptions options) {
        ReplicaServer server = Replicas.join(config, replicaId, options, mounts.toArray(Mount[]::new));
        servers.put(replicaId, server);
        opened.add(server::crash);
        return server;
    }

    /** Starts these replicas, and waits until they are ready. */
    void start(int... replicaIds) throws InterruptedException {
        for (ReplicaServer server : IntStream.of(replicaIds)
                .mapToObj(replicaId -> join(
                        replicaId,
                        Files.exists(config.keyFile("replica-" + replicaId))
                                ? ReplicaOptions.DEFAULT
                                : options(replicaId)))
                .toList()) {
            assertTrue(server.awaitReady(WAIT), "replica " + server.id());
        }
    }

    NetworkReplica server(int replicaId) {
        return (NetworkReplica) requireNonNull(servers.get(replicaId));
    }

    void wipe(int replicaId) throws IOException {
        server(replicaId).crash();
        MoreFiles.deleteRecursively(
                GroupFolder.replica(config.keyFolder(), replicaId), RecursiveDeleteOption.ALLOW_INSECURE);
    }

    Client client(Identity identity) {
        return client(config, identity);
    }

    Client client(GroupConfig known, Identity identity) {
        Client client = Clients.connect(known, identity, CLIENT);
        opened.add(client::close);
        client.awaitConnected();
        return client;
    }

    public static long append(Client client, String line) {
        return Long.parseLong(
                client.execute(Chronicle.TAG, Chronicle.line(line)).orThrow().text());
    }

    public static void await(Callable<Boolean> condition) {
        Awaitility.await().atMost(WAIT).until(condition);
    }

    @Override
    public void close() {
        opened.forEach(Runnable::run);
    }

    /** The replicas of a group that was recovered into a folder. It starts none yet. */
    ChronicleGroup(GroupConfig recovered) {
        config = recovered;
    }

    Path folder(int replicaId) {
        return GroupFolder.replica(config.keyFolder(), replicaId);
    }

    void crash(int... replicaIds) {
        IntStream.of(replicaIds).forEach(replicaId -> server(replicaId).crash());
    }

    /** The chronicle of a replica that has caught up with a client's last answer. */
    List<String> lines(int replicaId, long count) {
        await(() -> server(replicaId).inspect(Chronicle.class, Chronicle::lines).size() >= count);
        return server(replicaId).inspect(Chronicle.class, Chronicle::lines);
    }
}
