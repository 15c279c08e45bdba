package org.kingcobra.bench;

import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Function;
import java.util.function.Supplier;
import java.util.stream.Stream;
import org.kingcobra.bench.compare.EchoService;
import org.kingcobra.bench.kill.NumberedLoad;
import org.kingcobra.bench.kill.ProcessGroup;
import org.kingcobra.bench.measure.BenchRow;
import org.kingcobra.bench.measure.ClosedLoop;
import org.kingcobra.bench.measure.CpuTime;
import org.kingcobra.bench.measure.InterleavedRuns.MeasuredSystem;
import org.kingcobra.bench.measure.Load;
import org.kingcobra.bench.measure.Pipeline;
import org.kingcobra.bench.measure.Window;
import org.kingcobra.bench.peer.TemporaryFolder;
import org.kingcobra.bench.report.Figure;
import org.kingcobra.bft.Client;
import org.kingcobra.bft.ClientOptions;
import org.kingcobra.bft.Durability;
import org.kingcobra.bft.Identities;
import org.kingcobra.bft.Mount;
import org.kingcobra.bft.ReplicaGroup;
import org.kingcobra.bft.Replicas;
import org.kingcobra.bft.model.Identity;

/** The parts of the table that run four replica processes. Each process gets its services from this class. */
public final class ProcessSection implements Supplier<List<Mount>> {
    /** The default retries, with enough time for all replicas to restart. */
    public static final ClientOptions UNDER_FAULTS = BenchRun.CLIENT
            .withRetryInterval(ClientOptions.DEFAULT.retryInterval())
            .withTimeout(Duration.ofMinutes(3));

    /**
     * The warm-up for all rows together. Each process compiles its own code, so they need longer than an embedded
     * group.
     */
    private static final int WARMUP_WINDOWS = 45;

    @Override
    public List<Mount> get() {
        return List.of(EchoService.mount(), NumberedLoad.mount());
    }

    /** Warms up, then measures operations a second for a third of the warm-up's time. */
    public static double peak(Load load, Duration warmup) {
        var _ = load.run(warmup.toNanos());
        return load.run(warmup.toNanos() / 3).perSecond();
    }

    /** Loopback TLS beside an embedded group. Without fsync, only the latency is measured. */
    static List<BenchRow> tls(BenchRun benchRun, Class<?> server, Durability durability, int payloadBytes) {
        try (TemporaryFolder folder = TemporaryFolder.create();
                ReplicaGroup embedded = Replicas.embedded(
                        BenchRun.REPLICAS,
                        benchRun.options().withFolder(folder.path(), durability),
                        EchoService.mount());
                ProcessGroup processes = new ProcessGroup(server, ProcessSection.class, durability)) {
            benchRun.report("starting four processes");
            var _ = processes.startAll();
            List<BenchRow> rows = new ArrayList<>();
            List<MeasuredSystem> near = systems("embedded-", durability, payloadBytes, embedded::client);
            List<MeasuredSystem> far =
                    systems("tls-", durability, payloadBytes, identity -> processes.client(identity, BenchRun.CLIENT));
            for (int i = 0; i < near.size(); i++) {
                benchRun.report("warming up the four processes");
                var unusedWindow = far.get(i)
                        .load()
                        .run(WARMUP_WINDOWS / near.size() * benchRun.pace().windowNanos());
                rows.addAll(benchRun.contest(near.get(i), far.get(i)));
            }
            rows.forEach(row -> noteTargets(benchRun, row));
            return rows;
        }
    }

    private static List<MeasuredSystem> systems(
            String deployment, Durability durability, int payloadBytes, Function<Identity, Client> connect) {
        String prefix = durability == Durability.ASYNC ? deployment + "async-" : deployment;
        List<Client> clients = Stream.generate(Identities::generate)
                .limit(BenchRun.CLIENTS)
                .map(connect)
                .toList();
        Runnable call = EchoService.calling(clients.getFirst(), payloadBytes);
        MeasuredSystem latency = new MeasuredSystem(
                prefix + "closed",
                "closed loop, 1 client, " + payloadBytes + " B, " + durability,
                "operations",
                withoutCpu(new ClosedLoop(1, client -> call.run())));
        if (durability == Durability.ASYNC) {
            return List.of(latency);
        }
        return List.of(
                new MeasuredSystem(
                        prefix + "pipelined",
                        "pipelined, 1 operation a request, " + payloadBytes + " B, DURABLE",
                        "operations",
                        withoutCpu(new Pipeline(BenchRun.PIPELINED, EchoService.sending(clients, payloadBytes)))),
                latency);
    }

    /** The CPU time of this process would leave out the replicas. */
    private static Load withoutCpu(Load load) {
        return new Load() {
            @Override
            public Window run(long nanos) {
                return load.run(nanos).withCpu(CpuTime.NONE);
            }

            @Override
            public Window measure(long nanos) {
                return run(nanos);
            }
        };
    }

    private static void noteTargets(BenchRun benchRun, BenchRow row) {
        if (row.name().matches("tls-.*closed")) {
            benchRun.note(Figure.of(
                            row.name() + ", median latency",
                            1e3 * row.latencyMillis(50).orElseThrow(),
                            "us")
                    .atMost(800));
        } else {
            row.ratios()
                    .forEach(ratio -> benchRun.note(Figure.of(
                                    row.name() + " against embedded",
                                    100 * ratio.times().median(),
                                    "%")
                            .atLeast(60)));
        }
    }
}
