package org.kingcobra.bench;

import com.google.common.util.concurrent.Uninterruptibles;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.function.Function;
import java.util.function.Supplier;
import java.util.stream.Stream;
import org.kingcobra.bench.compare.EchoService;
import org.kingcobra.bench.kill.NumberedLoad;
import org.kingcobra.bench.kill.ProcessGroup;
import org.kingcobra.bench.ledger.CoinHolders;
import org.kingcobra.bench.ledger.Wallets;
import org.kingcobra.bench.measure.BenchRow;
import org.kingcobra.bench.measure.ClosedLoop;
import org.kingcobra.bench.measure.CpuTime;
import org.kingcobra.bench.measure.InterleavedRuns.MeasuredSystem;
import org.kingcobra.bench.measure.Load;
import org.kingcobra.bench.measure.PacedLoad;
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

    private static final double SHARE_OF_PEAK = 0.6;

    @Override
    public List<Mount> get() {
        return List.of(EchoService.mount(), CoinHolders.ledger(), NumberedLoad.mount());
    }

    /** Warms up, then measures operations a second for a third of the warm-up's time. */
    public static double peak(Load load, Duration warmup) {
        var unused = load.run(warmup.toNanos());
        return load.run(warmup.toNanos() / 3).perSecond();
    }

    /** Loopback TLS beside an embedded group. Without fsync, only the latency is measured. */
    static List<BenchRow> tls(BenchRun benchRun, Class<?> server, Durability durability) {
        ClientOptions options = BenchRun.CLIENT;
        try (TemporaryFolder folder = TemporaryFolder.create();
                ReplicaGroup embedded = Replicas.embedded(
                        BenchRun.REPLICAS,
                        benchRun.options(options).withFolder(folder.path(), durability),
                        EchoService.mount(),
                        CoinHolders.ledger());
                ProcessGroup processes = new ProcessGroup(server, ProcessSection.class, durability)) {
            benchRun.report("starting four processes");
            var unused = processes.startAll();
            List<BenchRow> rows = new ArrayList<>();
            int payloadBytes = benchRun.scale().payloadBytes();
            List<MeasuredSystem> near = systems("embedded-", durability, payloadBytes, embedded::client);
            List<MeasuredSystem> far =
                    systems("tls-", durability, payloadBytes, identity -> processes.client(identity, options));
            for (int i = 0; i < near.size(); i++) {
                benchRun.report("warming up the four processes");
                var unusedWindow = far.get(i)
                        .load()
                        .run(WARMUP_WINDOWS
                                / near.size()
                                * benchRun.scale().pace().windowNanos());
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
        Runnable call = EchoService.calling(clients.get(0), payloadBytes);
        MeasuredSystem latency = new MeasuredSystem(
                prefix + "closed",
                "closed loop, 1 client, " + payloadBytes + " B, " + durability,
                "operations",
                withoutCpu(new ClosedLoop(1, client -> call.run())));
        if (durability == Durability.ASYNC) {
            return List.of(latency);
        }
        Pipeline.Shape coalesced = TransferSection.COALESCED;
        return List.of(
                new MeasuredSystem(
                        prefix + "pipelined",
                        "pipelined, 1 operation a request, " + payloadBytes + " B, DURABLE",
                        "operations",
                        withoutCpu(new Pipeline(BenchRun.PIPELINED, EchoService.sending(clients, payloadBytes)))),
                latency,
                new MeasuredSystem(
                        prefix + "transfers-4000",
                        "transfers, 4000 in a signed envelope, DURABLE",
                        TransferSection.UNIT,
                        withoutCpu(Load.lazy(() -> new Pipeline(
                                coalesced,
                                new Wallets(connect, TransferSection.COINS).moving(coalesced.operations()))))));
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

    /** A follower loses its folder and joins again, while random coins move at 60 % of the peak. */
    static List<BenchRow> join(BenchRun benchRun, Class<?> server) {
        try (ProcessGroup group = new ProcessGroup(server, ProcessSection.class, Durability.DURABLE)) {
            benchRun.report("starting four processes, and minting");
            var unused = group.startAll();
            Pipeline.Shape shape = TransferSection.COALESCED;
            Pipeline.Target transfers = new Wallets(
                            identity -> group.client(identity, UNDER_FAULTS),
                            benchRun.scale().coins())
                    .moving(shape.operations());
            Duration window = Duration.ofMillis(benchRun.scale().pace().windowMillis());
            try (PacedLoad load = PacedLoad.start(
                    shape, transfers, SHARE_OF_PEAK * peak(new Pipeline(shape, transfers), window.multipliedBy(3)))) {
                Uninterruptibles.sleepUninterruptibly(window);
                measureJoin(benchRun, group, load);
            }
            group.awaitEqual();
        }
        return List.of();
    }

    private static void measureJoin(BenchRun benchRun, ProcessGroup group, PacedLoad load) {
        benchRun.report("an empty replica joins");
        int joiner = (group.leader() + 1) % ProcessGroup.REPLICAS;
        double before = load.lap().perSecond();
        group.kill(joiner);
        group.wipe(joiner);
        group.start(joiner);
        double seconds = group.awaitLevel();
        PacedLoad.Lap during = load.lap();
        benchRun.note(Figure.of(
                        String.format(
                                Locale.ROOT,
                                "join with %,d coins",
                                benchRun.scale().coins()),
                        seconds,
                        "s")
                .atMost(60));
        benchRun.note(Figure.of("transfers before the join", before, "a second"));
        benchRun.note(Figure.of("transfers during the join", 100 * during.perSecond() / before, "%")
                .atLeast(80));
        benchRun.note(Figure.of("longest pause during the join", during.pauseMillis(), "ms"));
    }
}
