package org.kingcobra.bft.internal.runtime.remote;

import static org.junit.jupiter.api.Assertions.assertTrue;
import static org.kingcobra.bft.internal.request.UntypedClient.untyped;

import com.google.common.io.MoreFiles;
import com.google.common.io.RecursiveDeleteOption;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.LocalDate;
import java.time.ZoneOffset;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.concurrent.Callable;
import java.util.stream.IntStream;
import org.awaitility.Awaitility;
import org.kingcobra.bft.Client;
import org.kingcobra.bft.GroupConfig;
import org.kingcobra.bft.Identities;
import org.kingcobra.bft.Mount;
import org.kingcobra.bft.ReplicaOptions;
import org.kingcobra.bft.ReplicaServer;
import org.kingcobra.bft.internal.contract.Chronicle;
import org.kingcobra.bft.internal.contract.ContractGroup;
import org.kingcobra.bft.internal.runtime.GroupFolder;
import org.kingcobra.bft.membership.ConfigurationChain;
import org.kingcobra.bft.model.Address;
import org.kingcobra.bft.model.Genesis;
import org.kingcobra.bft.model.Identity;
import org.kingcobra.testing.FreeAddresses;
import org.kingcobra.testing.LoopbackGroup;

/** Replicas of a {@link Chronicle}, with well-known keys and frequent checkpoints. */
public final class ChronicleGroup extends LoopbackGroup {
    static final Identity AUTHORITY = Identities.wellKnown("authority");

    /** The services of the replicas that join from now on. */
    final List<Mount> mounts = new ArrayList<>(List.of(Chronicle.MOUNT));

    /** Starts no replica yet. */
    ChronicleGroup(Path folder, int n) {
        this(found(folder, n));
    }

    ChronicleGroup(GroupConfig config) {
        super(config);
    }

    private static GroupConfig found(Path folder, int n) {
        GroupConfig.Rules defaults = GroupConfig.Rules.forHeap(2L << 30);
        GroupConfig.Rules rules = new GroupConfig.Rules(
                defaults.window(),
                32,
                defaults.clientsMax(),
                defaults.rememberedBytesMax(),
                defaults.pageBytes(),
                defaults.batchEnvelopesMax(),
                defaults.envelopeBytesMax(),
                defaults.storedMebibytesMax());
        SortedMap<Integer, Address> addresses = new TreeMap<>();
        IntStream.range(0, n).forEach(replicaId -> addresses.put(replicaId, FreeAddresses.next()));
        Genesis genesis = new Genesis(
                rules.commitIn(Identities.nonce()),
                addresses.keySet().stream()
                        .map(replicaId -> ContractGroup.replica(replicaId).id())
                        .toList(),
                Optional.of(AUTHORITY.id()));
        return new GroupConfig(genesis, ConfigurationChain.of(genesis), rules, addresses, new TreeMap<>(), folder);
    }

    static ReplicaOptions options(int replicaId) {
        return ReplicaOptions.DEFAULT.withIdentity(ContractGroup.replica(replicaId));
    }

    ReplicaServer join(int replicaId, ReplicaOptions options) {
        return join(replicaId, options, mounts.toArray(Mount[]::new));
    }

    /** Starts these replicas, and waits until they are ready. */
    void start(int... replicaIds) throws InterruptedException {
        start(Map.of(), replicaIds);
    }

    /** Starts all other replicas, whose operators declare this one lost. */
    void startWithout(int lost) throws InterruptedException {
        start(
                Map.of(lost, LocalDate.now(ZoneOffset.UTC)),
                config.addresses().keySet().stream()
                        .filter(id -> id != lost)
                        .mapToInt(id -> id)
                        .toArray());
    }

    private void start(Map<Integer, LocalDate> lost, int... replicaIds) throws InterruptedException {
        for (ReplicaServer server : IntStream.of(replicaIds)
                .mapToObj(replicaId -> join(
                        replicaId,
                        (Files.exists(config.keyFile("replica-" + replicaId))
                                        ? ReplicaOptions.DEFAULT
                                        : options(replicaId))
                                .withLostVoters(lost)))
                .toList()) {
            assertTrue(server.awaitReady(WAIT), "replica " + server.id());
        }
    }

    @Override
    public NetworkReplica server(int replicaId) {
        return (NetworkReplica) super.server(replicaId);
    }

    void wipe(int replicaId) throws IOException {
        server(replicaId).crash();
        MoreFiles.deleteRecursively(folder(replicaId), RecursiveDeleteOption.ALLOW_INSECURE);
    }

    public static long append(Client client, String line) {
        return Long.parseLong(untyped(client)
                .execute(Chronicle.TAG, Chronicle.line(line))
                .orThrow()
                .text());
    }

    public static void await(Callable<Boolean> condition) {
        Awaitility.await().atMost(WAIT).until(condition);
    }

    Path folder(int replicaId) {
        return GroupFolder.replica(config.keyFolder(), replicaId);
    }

    /** The chronicle of a replica that has caught up with a client's last answer. */
    List<String> lines(int replicaId, long count) {
        await(() -> server(replicaId).inspect(Chronicle.class, Chronicle::lines).size() >= count);
        return server(replicaId).inspect(Chronicle.class, Chronicle::lines);
    }
}
