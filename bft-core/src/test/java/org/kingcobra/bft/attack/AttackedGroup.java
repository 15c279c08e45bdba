package org.kingcobra.bft.attack;

import static java.util.Objects.requireNonNull;
import static org.awaitility.Awaitility.await;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;
import static org.kingcobra.bft.internal.request.UntypedClient.untyped;

import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.time.LocalDate;
import java.time.ZoneOffset;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.stream.IntStream;
import org.kingcobra.bft.Client;
import org.kingcobra.bft.ClientOptions;
import org.kingcobra.bft.Clients;
import org.kingcobra.bft.GroupConfig;
import org.kingcobra.bft.Identities;
import org.kingcobra.bft.ReplicaOptions;
import org.kingcobra.bft.ReplicaServer;
import org.kingcobra.bft.Replicas;
import org.kingcobra.bft.Reply;
import org.kingcobra.bft.internal.contract.Chronicle;
import org.kingcobra.bft.model.Address;
import org.kingcobra.bft.model.Digest;
import org.kingcobra.bft.model.Identity;
import org.kingcobra.testing.FreeAddresses;
import org.kingcobra.testing.LoopbackGroup;

/** Four replicas over TLS and real files, and one honest client. All their connections pass a {@link LinkProxy}. */
final class AttackedGroup extends LoopbackGroup {
    static final int REPLICAS = 4;
    /** The honest client's number at the proxy. */
    static final int CLIENT = REPLICAS;
    /** Only a failing test waits this long. */
    static final Duration TIMEOUT = Duration.ofMinutes(2);

    static final ReplicaOptions.ConnectionLimits LIMITS = ReplicaOptions.ConnectionLimits.DEFAULT
            .withDeadline(Duration.ofSeconds(4))
            .withHandshakesPerAddress(16)
            .withClientsPerAddress(16)
            .withClients(64);

    final LinkProxy proxy = new LinkProxy();
    final Client client;
    private final List<Identity> keys = new ArrayList<>();
    private final List<GroupConfig> views = new ArrayList<>();
    private final Map<Integer, ReplicaServer> running = new TreeMap<>();
    private final List<String> acknowledged = new ArrayList<>();

    /** Three replicas start and order before the fourth exists. */
    AttackedGroup(Path folder) throws IOException {
        super(LoopbackGroup.createOpen(folder, FreeAddresses.of(REPLICAS), GroupConfig.Rules.forHeap(512 << 20)));
        for (int node = 0; node <= CLIENT; node++) {
            Map<Integer, Address> routes = new TreeMap<>();
            for (int replicaId = 0; replicaId < REPLICAS; replicaId++) {
                routes.put(
                        replicaId,
                        replicaId == node ? address(replicaId) : proxy.route(node, replicaId, address(replicaId)));
            }
            views.add(config.withAddresses(routes));
        }
        IntStream.range(0, REPLICAS).forEach(replicaId -> keys.add(config.identity("replica-" + replicaId)));
        IntStream.of(2, 1, 0).forEach(this::start);
        client = Clients.connect(
                views.get(CLIENT),
                Identities.generate(),
                ClientOptions.DEFAULT.withRetryInterval(Duration.ofMillis(500)).withTimeout(TIMEOUT));
        work();
        start(3);
        assertIntact();
    }

    Address address(int replicaId) {
        return requireNonNull(config.addresses().get(replicaId));
    }

    Identity key(int replicaId) {
        return keys.get(replicaId);
    }

    Digest id() {
        return config.genesis().groupId();
    }

    ReplicaServer replica(int replicaId) {
        return requireNonNull(running.get(replicaId));
    }

    Path data(int replicaId) {
        return config.keyFolder().resolve("data-" + replicaId);
    }

    void start(int replicaId) {
        ReplicaOptions options = ReplicaOptions.DEFAULT
                .withData(data(replicaId))
                .withIdentity(key(replicaId))
                .withLimits(LIMITS)
                .withLostVoters(Map.of(3, LocalDate.now(ZoneOffset.UTC)));
        running.computeIfAbsent(
                replicaId, down -> adopt(Replicas.join(views.get(replicaId), replicaId, options, Chronicle.MOUNT)));
    }

    void crash(int replicaId) {
        replica(replicaId).crash();
        replica(replicaId).close();
        running.remove(replicaId);
    }

    /**
     * The honest client appends a line. It must get the next position, so nothing else was executed and nothing twice.
     */
    void work() {
        work("line " + acknowledged.size());
    }

    void work(String line) {
        assertEquals(
                Reply.done("" + acknowledged.size()), untyped(client).execute(Chronicle.TAG, Chronicle.line(line)));
        acknowledged.add(line);
    }

    /** Waits for a line that another client has sent. */
    void expect(String line) {
        acknowledged.add(line);
        assertIntact();
    }

    /** Every running replica becomes ready, and holds exactly the acknowledged lines. */
    void assertIntact() {
        await().atMost(TIMEOUT)
                .pollDelay(Duration.ZERO)
                .untilAsserted(() -> running.forEach((replicaId, replica) -> {
                    assertTrue(replica.status().ready(), "replica " + replicaId + " is not ready");
                    assertEquals(
                            acknowledged, replica.inspect(Chronicle.class, Chronicle::lines), "replica " + replicaId);
                }));
    }

    @Override
    public void close() {
        client.close();
        super.close();
        proxy.close();
    }
}
