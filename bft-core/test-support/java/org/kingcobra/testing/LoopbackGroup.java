package org.kingcobra.testing;

import static java.util.Objects.requireNonNull;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ConcurrentSkipListMap;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.function.IntFunction;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.kingcobra.bft.Client;
import org.kingcobra.bft.ClientOptions;
import org.kingcobra.bft.Clients;
import org.kingcobra.bft.GroupConfig;
import org.kingcobra.bft.Mount;
import org.kingcobra.bft.membership.ClientPolicy;
import org.kingcobra.bft.model.Address;
import org.kingcobra.bft.status.ReplicaMetrics.Level;
import org.kingcobra.bft.ReplicaOptions;
import org.kingcobra.bft.ReplicaServer;
import org.kingcobra.bft.Replicas;
import org.kingcobra.bft.model.Identity;

/** Replicas in this JVM, with TLS over loopback and a folder each. A test that fails gets their {@link GroupReport}. */
public class LoopbackGroup implements AutoCloseable {
    /** Only a failing test waits this long. */
    public static final Duration WAIT = Duration.ofMinutes(2);

    public static final ClientOptions PATIENT = ClientOptions.DEFAULT.withTimeout(WAIT);

    public final GroupConfig config;
    private final Map<Integer, ReplicaServer> servers = new ConcurrentSkipListMap<>();
    private final List<Runnable> opened = new CopyOnWriteArrayList<>();

    /** Starts no replica yet. */
    public LoopbackGroup(GroupConfig config) {
        this.config = config;
    }

    /** Bootstraps an open group of four, and writes its file and keys. */
    public static LoopbackGroup in(Path folder) {
        return new LoopbackGroup(createOpen(folder, FreeAddresses.of(4)));
    }

    /** Like {@link GroupConfig#create}, but the group serves every key. */
    public static GroupConfig createOpen(Path folder, List<Address> replicas) {
        return createOpen(folder, replicas, GroupConfig.Rules.defaults());
    }

    public static GroupConfig createOpen(Path folder, List<Address> replicas, GroupConfig.Rules rules) {
        return GroupConfig.create(folder, replicas, List.of(), rules, ClientPolicy.OPEN);
    }

    public LoopbackGroup start(Mount... mounts) {
        return start(id -> ReplicaOptions.DEFAULT, mounts);
    }

    /** Starts all replicas, each with the options for its id. */
    public LoopbackGroup start(IntFunction<ReplicaOptions> options, Mount... mounts) {
        config.addresses().keySet().forEach(id -> join(id, options.apply(id), mounts));
        return this;
    }

    public ReplicaServer join(int id, ReplicaOptions options, Mount... mounts) {
        GroupReport.watch(this, this::status);
        return adopt(Replicas.join(config, id, options, mounts));
    }

    /** Takes over a replica that the test has started, for example with other links. */
    public ReplicaServer adopt(ReplicaServer server) {
        GroupReport.watch(this, this::status);
        servers.put(server.id(), server);
        opened.add(server::crash);
        return server;
    }

    /** Waits until each replica that was started votes and has caught up. */
    public LoopbackGroup awaitReady() throws InterruptedException {
        for (ReplicaServer server : servers.values()) {
            assertTrue(server.awaitReady(WAIT), "replica " + server.id() + " is not ready");
        }
        return this;
    }

    public ReplicaServer server(int id) {
        return requireNonNull(servers.get(id));
    }

    public void crash(int... ids) {
        IntStream.of(ids).forEach(id -> server(id).crash());
    }

    /** A connected client, which is closed with the group. */
    public Client client(Identity identity) {
        return client(config, identity);
    }

    public Client client(GroupConfig known, Identity identity) {
        Client client = Clients.connect(known, identity, PATIENT);
        opened.add(client::close);
        client.awaitConnected();
        return client;
    }

    /** It reads only metrics, because they do not wait for a replica that is stuck. */
    String status() {
        return servers.values().stream()
                .map(ReplicaServer::metrics)
                .map(each -> "replica " + each.replica() + " is " + each.health() + " at batch "
                        + each.level(Level.SEQUENCE) + " under leader " + each.level(Level.LEADER) + "\n")
                .collect(Collectors.joining());
    }

    /** Crashes the replicas, because a clean stop would wait for a hand-over. */
    @Override
    public void close() {
        GroupReport.closing(this);
        opened.forEach(Runnable::run);
    }
}
