package org.kingcobra.bft.internal.runtime.remote;

import static com.google.common.base.Preconditions.checkArgument;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.function.UnaryOperator;
import java.util.stream.Stream;
import org.kingcobra.bft.Client;
import org.kingcobra.bft.ClientOptions;
import org.kingcobra.bft.Clients;
import org.kingcobra.bft.GroupConfig;
import org.kingcobra.bft.GroupOptions.EngineSettings;
import org.kingcobra.bft.GroupStartException;
import org.kingcobra.bft.Identities;
import org.kingcobra.bft.Mount;
import org.kingcobra.bft.ReplicaOptions;
import org.kingcobra.bft.ReplicaServer;
import org.kingcobra.bft.Replicas;
import org.kingcobra.bft.internal.execution.determinism.CheckedMounts;
import org.kingcobra.bft.internal.execution.typed.MountChecks;
import org.kingcobra.bft.internal.runtime.Links;
import org.kingcobra.bft.internal.runtime.ReplicaSetup;
import org.kingcobra.bft.internal.storage.state.StateImage;
import org.kingcobra.bft.membership.ClientPolicy;
import org.kingcobra.bft.membership.ConfigurationChain;
import org.kingcobra.bft.model.Address;
import org.kingcobra.bft.model.ClientId;
import org.kingcobra.bft.model.Genesis;
import org.kingcobra.bft.model.GroupSize;
import org.kingcobra.bft.model.Identity;
import org.kingcobra.bft.model.Limits;
import org.kingcobra.bft.status.GroupStatus;

/** Implements groups on several machines for {@link Replicas}, {@link Clients} and {@link GroupConfig}. */
public final class NetworkLauncher implements Replicas.Networking {
    /** The largest envelope is this part of the heap. So the batches between two checkpoints fit, and checkpoints stay rare. */
    private static final int ENVELOPES_PER_HEAP = 2_048;

    private static final long HEAP_BYTES_MIN = 128L << 20;

    @Override
    public GroupConfig.Rules rules(long heapBytes) {
        checkArgument(heapBytes >= HEAP_BYTES_MIN, "expected a heap of at least %s MiB", HEAP_BYTES_MIN >> 20);
        int envelopeBytes = (int) Math.min(Limits.ENVELOPE_BYTES_MAX, heapBytes / ENVELOPES_PER_HEAP);
        return ReplicaSetup.rulesForHeap(
                heapBytes, heapBytes, EngineSettings.DEFAULT.batchEnvelopesMax(), envelopeBytes, /* isOnDisk= */ true);
    }

    @Override
    public GroupConfig create(
            Path folder,
            List<Address> replicas,
            List<Address> standbys,
            GroupConfig.Rules rules,
            ClientPolicy clients) {
        List<Identity> keys = Stream.generate(Identities::generate)
                .limit((long) new GroupSize(replicas.size()).n() + standbys.size())
                .toList();
        Identity authority = Identities.generate();
        List<ClientId> ids = keys.stream().map(Identity::id).toList();
        Genesis genesis = new Genesis(
                        rules.commitIn(Identities.nonce()),
                        ids.subList(0, replicas.size()),
                        Optional.of(authority.id()))
                .withStandbys(ids.subList(replicas.size(), ids.size()))
                .withListedClients(clients != ClientPolicy.OPEN);
        SortedMap<Integer, Address> addresses = new TreeMap<>();
        Stream.concat(replicas.stream(), standbys.stream())
                .forEach(address -> addresses.put(addresses.size(), address));
        GroupConfig config =
                new GroupConfig(genesis, ConfigurationChain.of(genesis), rules, addresses, new TreeMap<>(), folder);

        Path file = folder.resolve(GroupConfig.FILE_NAME);
        if (Files.exists(file)) {
            throw new GroupStartException("the folder already contains a group (" + file + "): choose another folder");
        }
        try {
            Files.createDirectories(folder);
        } catch (IOException e) {
            throw new GroupStartException("cannot create the folder " + folder + ": " + e, e);
        }
        config.saveIdentity(GroupConfig.AUTHORITY, authority);
        config.keys().saveName(GroupConfig.AUTHORITY, authority.id());
        addresses.keySet().forEach(replicaId -> config.saveIdentity("replica-" + replicaId, keys.get(replicaId)));
        save(config, file);
        return config;
    }

    @Override
    public GroupConfig load(Path file) {
        return GroupFile.read(file);
    }

    @Override
    public void save(GroupConfig config, Path file) {
        GroupFile.write(config, file);
    }

    @Override
    public ReplicaServer join(GroupConfig config, int id, ReplicaOptions options, List<Mount> mounts) {
        return join(config, id, options, mounts, UnaryOperator.identity());
    }

    /** Starts a replica whose messages pass through a wrapper of its links. Tests inject faults there. */
    public static ReplicaServer join(
            GroupConfig config, int id, ReplicaOptions options, List<Mount> mounts, UnaryOperator<Links> wrapper) {
        requireNetty();
        MountChecks.checkSettings(mounts, config.services());
        List<Mount> checked = CheckedMounts.beforeStart(mounts, /* isAlone= */ true);
        return NetworkReplica.join(config, id, options, checked, wrapper);
    }

    @Override
    public Client connect(GroupConfig config, Identity identity, ClientOptions options) {
        requireNetty();
        return ClientEndpoint.connect(config, identity, options);
    }

    /** Copies the state of a replica that {@link #join} has started into the heap, between two batches. */
    public static StateImage snapshotOf(ReplicaServer server) {
        return ((NetworkReplica) server).snapshot();
    }

    @Override
    public GroupStatus status(GroupConfig config, Identity identity, Duration timeout) {
        requireNetty();
        return ClientEndpoint.status(config, identity, timeout);
    }

    static void requireNetty() {
        try {
            Class.forName("io.netty.handler.ssl.SslHandler", false, NetworkLauncher.class.getClassLoader());
        } catch (ClassNotFoundException e) {
            throw new GroupStartException(
                    "Netty is missing from the class path: add the dependency io.netty:netty-handler, 4.1" + " or 4.2",
                    e);
        }
    }
}
