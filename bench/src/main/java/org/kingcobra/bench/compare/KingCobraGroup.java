package org.kingcobra.bench.compare;

import com.google.common.util.concurrent.Uninterruptibles;
import com.google.protobuf.ByteString;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.stream.Stream;
import org.kingcobra.bench.compare.GroupSpec.Kind;
import org.kingcobra.bench.measure.ClosedLoop;
import org.kingcobra.bench.measure.Load;
import org.kingcobra.bench.measure.Pipeline;
import org.kingcobra.bench.measure.Window;
import org.kingcobra.bft.Client;
import org.kingcobra.bft.ClientOptions;
import org.kingcobra.bft.Clients;
import org.kingcobra.bft.GroupOptions;
import org.kingcobra.bft.GroupOptions.EngineSettings;
import org.kingcobra.bft.Identities;
import org.kingcobra.bft.Mount;
import org.kingcobra.bft.ReplicaGroup;
import org.kingcobra.bft.Replicas;
import org.kingcobra.bft.Reply;
import org.kingcobra.bft.internal.runtime.embedded.GroupLauncher;
import org.kingcobra.bft.model.Identity;
import org.kingcobra.bft.status.ReplicaMetrics;
import org.kingcobra.bft.status.ReplicaMetrics.Count;

/** A group of this or another build of the library, with the options that a user gets by default. */
final class KingCobraGroup implements MeasuredGroup {
    private static final int IN_FLIGHT = 64;
    private static final Duration TIME_BEFORE_CRASH = Duration.ofMillis(300);

    /** Each operation is signed alone. The long timeout is for large groups on few cores. */
    static final ClientOptions CLIENT = ClientOptions.DEFAULT
            .withEnvelopesInFlight(IN_FLIGHT)
            .withEnvelopeOperations(1)
            .withTimeout(Duration.ofMinutes(1));

    /** The deployment of the replicas. */
    interface Hosting {
        Client connect(Identity identity);

        ReplicaMetrics metrics(int replica);

        void close();
    }

    private final GroupSpec spec;
    private final MeasuredService service;
    private final Hosting hosting;
    private final List<Client> connected = new ArrayList<>();
    private final List<Runnable> operations = new ArrayList<>();

    KingCobraGroup(GroupSpec spec, MeasuredService service, Path folder) {
        this.spec = spec;
        this.service = service;
        Mount[] mounts = service.mounts().toArray(Mount[]::new);
        this.hosting = spec.kind() == Kind.TLS ? new TlsGroup(spec, folder, mounts) : new Embedded(spec, mounts);
    }

    @Override
    public Load load(Traffic traffic, int clients) {
        return switch (traffic) {
            case CLOSED -> closedLoop(clients);
            case SHARED -> shared(clients);
            case ROTATION -> rotation(clients);
            case LEADER_CRASH -> {
                TlsGroup group = tlsGroup(traffic);
                ClosedLoop loop = closedLoop(clients);
                yield nanos -> crashLeader(group, loop);
            }
            case TYPED_TRANSFERS, TYPED_QUERIES, PAYMENTS, PAID_REQUESTS, ITEMS ->
                throw new IllegalArgumentException("expected the group of an application for " + traffic);
            case PIPELINED -> pipelined(clients);
        };
    }

    private Client connect(Identity identity) {
        Client client = hosting.connect(identity);
        connected.add(client);
        return client;
    }

    private ClosedLoop closedLoop(int clients) {
        while (operations.size() < clients) {
            Runnable operation = service.operation().apply(connect(Identities.generate()));
            operation.run();
            operations.add(operation);
        }
        return new ClosedLoop(clients, client -> operations.get(client).run());
    }

    /** The client has its default options, so it signs the operations that wait together. */
    private Load shared(int threads) {
        Client client = Clients.connect(tlsGroup(Traffic.SHARED).config(), Identities.generate());
        connected.add(client);
        return ClosedLoop.of(threads, () -> service.operation().apply(client));
    }

    private TlsGroup tlsGroup(Traffic traffic) {
        if (hosting instanceof TlsGroup group) {
            return group;
        }
        throw new IllegalArgumentException("expected a group with TLS for " + traffic);
    }

    private Load rotation(int clients) {
        ReplicaMetrics observer = hosting.metrics(1);
        return new LeaderTermLoad(
                closedLoop(clients),
                () -> observer.count(Count.COMPLETED_TERMS) + observer.count(Count.LEADER_CHANGES),
                spec.replicas(),
                EngineSettings.DEFAULT.leaderTerm());
    }

    private static Window crashLeader(TlsGroup group, ClosedLoop loop) {
        CompletableFuture<Integer> crashed = CompletableFuture.supplyAsync(() -> {
            Uninterruptibles.sleepUninterruptibly(TIME_BEFORE_CRASH);
            int leader = (int) group.metrics(1).level(ReplicaMetrics.Level.LEADER);
            group.crash(leader);
            Uninterruptibles.sleepUninterruptibly(TIME_BEFORE_CRASH);
            return leader;
        });
        Window window = loop.runUntil(crashed::isDone);
        group.restart(crashed.join());
        return window;
    }

    private Pipeline pipelined(int count) {
        List<Client> clients = Stream.generate(() -> connect(Identities.generate()))
                .limit(count)
                .toList();
        return new Pipeline(
                new Pipeline.Shape(count, IN_FLIGHT),
                client -> clients.get(client)
                        .submit(ByteString.copyFrom(ValueTable.randomValue()))
                        .thenAccept(Reply::orThrow));
    }

    @Override
    public void close() {
        connected.forEach(Client::close);
        hosting.close();
    }

    private static final class Embedded implements Hosting {
        private final ProposalDelayer late = new ProposalDelayer();
        private final ReplicaGroup group;

        Embedded(GroupSpec spec, Mount... mounts) {
            GroupOptions options = GroupOptions.DEFAULT.withClient(CLIENT);
            group = spec.kind() == Kind.SLOW_LEADER
                    ? GroupLauncher.embedded(spec.replicas(), options, late::wrap, mounts)
                    : Replicas.embedded(spec.replicas(), options, mounts);
        }

        @Override
        public Client connect(Identity identity) {
            return group.client(identity);
        }

        @Override
        public ReplicaMetrics metrics(int replica) {
            return group.metrics(replica);
        }

        @Override
        public void close() {
            group.close();
            late.close();
        }
    }
}
