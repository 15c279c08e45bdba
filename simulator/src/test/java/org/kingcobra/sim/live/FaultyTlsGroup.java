package org.kingcobra.sim.live;

import static java.util.Objects.requireNonNull;

import com.google.common.base.Suppliers;
import com.google.protobuf.ByteString;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.SortedMap;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Consumer;
import java.util.stream.IntStream;
import org.kingcobra.bft.Clients;
import org.kingcobra.bft.GroupOptions.EngineSettings;
import org.kingcobra.bft.Mount;
import org.kingcobra.bft.ReplicaOptions;
import org.kingcobra.bft.internal.runtime.Links;
import org.kingcobra.bft.internal.runtime.remote.NetworkLauncher;
import org.kingcobra.bft.internal.util.wire.SignedReply;
import org.kingcobra.bft.membership.Configuration.Member;
import org.kingcobra.bft.membership.ConfigurationChain;
import org.kingcobra.bft.model.Identity;
import org.kingcobra.testing.FreeAddresses;
import org.kingcobra.testing.LoopbackGroup;

/** Four replicas in this JVM, with TLS over loopback and a folder each. A faulty replica uses its own links. */
final class FaultyTlsGroup extends LoopbackGroup {
    final FaultyLinks faults;
    private final Mount mount;
    private final List<Identity> keys;
    private final Links tapped;
    private final Map<Integer, Links> links = new ConcurrentHashMap<>();

    FaultyTlsGroup(Path folder, Mount mount) {
        super(LoopbackGroup.createOpen(folder, FreeAddresses.of(4)));
        this.mount = mount;
        keys = IntStream.range(0, 4)
                .mapToObj(replicaId -> config.identity("replica-" + replicaId))
                .toList();
        faults = new FaultyLinks(
                keys,
                EngineSettings.DEFAULT,
                config::genesis,
                Suppliers.memoize(() -> Clients.status(config, Duration.ofMinutes(1))
                        .historyId()
                        .orElseThrow()),
                replicaId -> NetworkLauncher.snapshotOf(server(replicaId)));
        tapped = faults.around(new BySender());
    }

    void startAll() throws InterruptedException {
        IntStream.range(0, 4).forEach(this::start);
        awaitReady();
    }

    void start(int replicaId) {
        adopt(NetworkLauncher.join(
                config, replicaId, ReplicaOptions.DEFAULT.withIdentity(keys.get(replicaId)), List.of(mount), own -> {
                    links.put(replicaId, own);
                    return tapped;
                }));
    }

    @Override
    public void close() {
        try {
            faults.close();
        } finally {
            super.close();
        }
    }

    private final class BySender implements Links {
        private Links of(int replicaId) {
            return requireNonNull(links.get(replicaId));
        }

        @Override
        public void send(int from, int to, Topic topic, ByteString message) {
            of(from).send(from, to, topic, message);
        }

        /** An envelope is signed, so any link will do. */
        @Override
        public void request(int to, ByteString envelope) {
            of(to == 0 ? 1 : 0).request(to, envelope);
        }

        @Override
        public void answer(int from, SignedReply reply, Consumer<SignedReply> client) {
            of(from).answer(from, reply, client);
        }

        @Override
        public void configured(int replicaId, ConfigurationChain chain, SortedMap<Integer, Member> peers) {
            of(replicaId).configured(replicaId, chain, peers);
        }
    }
}
