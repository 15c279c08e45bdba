package org.kingcobra.bench;

import com.google.common.util.concurrent.Uninterruptibles;
import com.google.protobuf.ByteString;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.HdrHistogram.Histogram;
import org.kingcobra.bench.measure.BenchRow;
import org.kingcobra.bench.measure.ClosedLoop;
import org.kingcobra.bench.measure.InterleavedRuns.Entrant;
import org.kingcobra.bench.measure.Load;
import org.kingcobra.bench.measure.LoadFailedException;
import org.kingcobra.bench.measure.Pipeline;
import org.kingcobra.bench.measure.Window;
import org.kingcobra.bench.measure.WindowPlan;
import org.kingcobra.bench.report.Figure;
import org.kingcobra.bft.Client;
import org.kingcobra.bft.ClientOptions;
import org.kingcobra.bft.Context;
import org.kingcobra.bft.GroupOptions;
import org.kingcobra.bft.GroupOptions.EngineSettings;
import org.kingcobra.bft.Identities;
import org.kingcobra.bft.Mount;
import org.kingcobra.bft.Ordered;
import org.kingcobra.bft.ReplicaGroup;
import org.kingcobra.bft.Replicas;
import org.kingcobra.bft.Reply;
import org.kingcobra.bft.Service;

/** Measures signed no-op operations through KingCobra's client, beside the bare artifact. */
final class EchoSection {
    private static final List<Integer> PAYLOAD_BYTES = List.of(0, 1_024);
    private static final String UNIT = "operations";

    private final EchoLoad load;

    EchoSection(EchoLoad load) {
        this.load = load;
    }

    List<BenchRow> run(BenchRun benchRun) {
        List<BenchRow> rows = new ArrayList<>();
        int clients = load == EchoLoad.CLOSED ? BenchRun.BUNDLED_CLIENTS : EchoLoad.CLIENTS;
        try (ReplicaGroup group = benchRun.group(load.clientOptions(), EchoService.mount())) {
            List<Client> ours = Stream.generate(() -> group.client(Identities.generate()))
                    .limit(clients)
                    .toList();
            for (int bytes : PAYLOAD_BYTES) {
                rows.addAll(load == EchoLoad.CLOSED ? closed(benchRun, ours, bytes) : pipelined(benchRun, ours, bytes));
            }
        }
        return rows;
    }

    /** Notes the CPU time of a process whose group has the default options, one client and nothing to do. */
    static List<BenchRow> idle(BenchRun benchRun) {
        GroupOptions options = benchRun.options(ClientOptions.DEFAULT).withSettings(EngineSettings.DEFAULT);
        try (ReplicaGroup group = Replicas.embedded(BenchRun.REPLICAS, options, EchoService.mount())) {
            expectEcho(
                    group.client(Identities.generate()).execute(EchoService.TAG, ByteString.EMPTY), ByteString.EMPTY);
            WindowPlan pace = benchRun.scale().pace();
            for (BenchRow row : benchRun.contest(
                    new WindowPlan(3, pace.windowMillis(), pace.warmupMillis() / 2),
                    new Entrant("ours-idle", "idle", "windows", EchoSection::sleep))) {
                Figure used = Figure.of(
                        row.name() + ", CPU time",
                        100 * row.cpuMicros().orElseThrow() / (1e3 * pace.windowMillis()),
                        "% of a core");
                benchRun.note(row.name().equals("ours-idle") ? used.atMost(1) : used);
            }
        }
        return List.of();
    }

    private static Window sleep(long nanos) {
        Uninterruptibles.sleepUninterruptibly(Duration.ofNanos(nanos));
        return new Window(1, nanos, new Histogram(Window.LATENCY_DIGITS), Window.NOT_MEASURED);
    }

    private static List<BenchRow> closed(BenchRun benchRun, List<Client> ours, int bytes) {
        ByteString payload = ByteString.copyFrom(new byte[bytes]);
        ClosedLoop.Call ask = client -> expectEcho(ours.get(client).execute(EchoService.TAG, payload), payload);

        return IntStream.of(1, BenchRun.BUNDLED_CLIENTS)
                .boxed()
                .flatMap(clients -> {
                    String name = "closed-" + clients + "-" + bytes;
                    String title =
                            "closed loop, " + clients + (clients == 1 ? " client, " : " clients, ") + size(bytes);
                    return benchRun
                            .contest(
                                    new Entrant(
                                            "bundled-" + name,
                                            title,
                                            UNIT,
                                            Load.lazy(() -> new ClosedLoop(
                                                    clients, benchRun.bundled().asking(payload.toByteArray())))),
                                    new Entrant("ours-" + name, title, UNIT, new ClosedLoop(clients, ask)))
                            .stream();
                })
                .toList();
    }

    private List<BenchRow> pipelined(BenchRun benchRun, List<Client> ours, int bytes) {
        String name = load.operations + "-" + bytes;
        String title = "pipelined, " + load.operations
                + (load.operations == 1 ? " operation a request, " : " operations a request, ") + size(bytes);
        byte[] body = load.body(bytes);
        Entrant injected = new Entrant(
                "injected-" + name,
                title,
                UNIT,
                Load.lazy(() -> new Pipeline(load.peers(), benchRun.injector().sending(body, EchoLoad.CLIENTS))));
        Entrant own = new Entrant("ours-" + name, title, UNIT, new Pipeline(load.ours(), sending(ours, bytes)));
        if (load.operations > 1) {
            return benchRun.contest(injected, own);
        }
        Entrant bundled = new Entrant(
                "bundled-" + name,
                title,
                UNIT,
                Load.lazy(() -> new Pipeline(load.peers(), benchRun.bundled().sending(body))));
        return benchRun.contest(injected, bundled, own);
    }

    static Pipeline.Target sending(List<Client> ours, int bytes) {
        ByteString payload = ByteString.copyFrom(new byte[bytes]);
        return (client, receipt) -> {
            var unused = ours.get(client).submit(EchoService.TAG, payload).whenComplete((reply, failure) -> {
                if (failure != null) {
                    receipt.failed(failure.toString());
                } else if (!isEcho(reply, payload)) {
                    receipt.failed("the group sent no echo but status " + reply.status());
                } else {
                    receipt.answered();
                }
            });
        };
    }

    private static void expectEcho(Reply reply, ByteString payload) {
        if (!isEcho(reply, payload)) {
            throw new LoadFailedException("the group sent no echo but status " + reply.status());
        }
    }

    private static boolean isEcho(Reply reply, ByteString payload) {
        return reply.isDone() && reply.result().equals(payload);
    }

    private static String size(int bytes) {
        return bytes == 0 ? "0 B" : bytes / 1_024 + " KiB";
    }

    /** Returns each command unchanged, and has no state. */
    static final class EchoService implements Service {
        static final int TAG = 1;

        static Mount mount() {
            return new Mount(TAG, "echo", space -> new EchoService());
        }

        @Override
        public Reply apply(Ordered command, Context context) {
            return Reply.done(command.payload());
        }
    }
}
