package org.kingcobra.bench.compare;

import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.function.Function;
import org.kingcobra.bench.load.internal.LoadFailedException;
import org.kingcobra.bench.peer.LoopbackPorts;
import org.kingcobra.bft.Client;
import org.kingcobra.bft.Clients;
import org.kingcobra.bft.Durability;
import org.kingcobra.bft.GroupConfig;
import org.kingcobra.bft.Mount;
import org.kingcobra.bft.ReplicaOptions;
import org.kingcobra.bft.ReplicaServer;
import org.kingcobra.bft.Replicas;
import org.kingcobra.bft.membership.ClientPolicy;
import org.kingcobra.bft.model.Address;
import org.kingcobra.bft.model.Identity;
import org.kingcobra.bft.status.ReplicaMetrics;

/** Replicas in this JVM that reach each other and their clients only over loopback TLS. */
public final class TlsGroup implements KingCobraGroup.Hosting {
    private static final Duration READY_TIME_MAX = Duration.ofMinutes(2);

    private final GroupConfig config;
    private final Durability durability;
    private final ReplicaOptions ofFirstReplica;
    private final Mount[] mounts;
    private final List<Integer> listening;
    private final Optional<DelayRelay> relay;
    private final List<ReplicaServer> servers = new ArrayList<>();

    public TlsGroup(GroupSpec spec, Path folder, Mount... mounts) {
        this(spec, folder, ReplicaOptions.DEFAULT, mounts);
    }

    /** The first replica has options of its own, such as a history folder. */
    public TlsGroup(GroupSpec spec, Path folder, ReplicaOptions ofFirstReplica, Mount... mounts) {
        this(spec, addresses -> openGroup(folder, addresses), ofFirstReplica, mounts);
    }

    /** @param founder creates the group with the given addresses, and saves the keys of its replicas */
    public TlsGroup(
            GroupSpec spec,
            Function<List<Address>, GroupConfig> founder,
            ReplicaOptions ofFirstReplica,
            Mount... mounts) {
        this.ofFirstReplica = ofFirstReplica;
        int n = spec.replicas();
        List<Integer> ports = LoopbackPorts.free(2 * n);
        this.mounts = mounts;
        this.config = founder.apply(
                ports.subList(0, n).stream().map(TlsGroup::address).toList());
        this.durability = spec.isSynced() ? Durability.DURABLE : Durability.ASYNC;
        this.relay = spec.linkMillis() == 0 ? Optional.empty() : Optional.of(new DelayRelay(spec.linkMillis()));
        this.listening = relay.isPresent() ? ports.subList(n, 2 * n) : ports.subList(0, n);
        for (int id = 0; id < n; id++) {
            if (relay.isPresent()) {
                relay.get().forward(ports.get(id), listening.get(id));
            }
            servers.add(join(id));
        }
        servers.forEach(TlsGroup::awaitReady);
    }

    public GroupConfig config() {
        return config;
    }

    /** It listens on loopback, and the load comes from new keys. */
    private static GroupConfig openGroup(Path folder, List<Address> replicas) {
        try {
            return GroupConfig.create(folder, replicas, List.of(), GroupConfig.Rules.defaults(), ClientPolicy.OPEN);
        } catch (NoSuchMethodError
                | NoClassDefFoundError olderBuild) { // Under --against, a build may have only open groups.
            return GroupConfig.create(folder, replicas);
        }
    }

    private static Address address(int port) {
        return new Address(LoopbackPorts.HOST, port);
    }

    private ReplicaServer join(int id) {
        ReplicaOptions options = (id == 0 ? ofFirstReplica : ReplicaOptions.DEFAULT).withDurability(durability);
        return Replicas.join(config, id, options.withListen(address(listening.get(id))), mounts);
    }

    private static void awaitReady(ReplicaServer server) {
        try {
            if (!server.awaitReady(READY_TIME_MAX)) {
                throw new LoadFailedException("expected replica " + server.id() + " to become ready, but it is "
                        + server.metrics().health());
            }
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            throw new LoadFailedException("interrupted while a replica starts", e);
        }
    }

    @Override
    public Client connect(Identity identity) {
        return Clients.connect(config, identity, KingCobraGroup.CLIENT);
    }

    @Override
    public ReplicaMetrics metrics(int replica) {
        return servers.get(replica).metrics();
    }

    void crash(int replica) {
        servers.get(replica).crash();
    }

    void restart(int replica) {
        servers.set(replica, join(replica));
        awaitReady(servers.get(replica));
    }

    @Override
    public void close() {
        servers.forEach(ReplicaServer::crash);
        relay.ifPresent(DelayRelay::close);
    }
}
