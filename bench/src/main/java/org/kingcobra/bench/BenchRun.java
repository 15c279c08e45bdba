package org.kingcobra.bench;

import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.function.Consumer;
import org.kingcobra.bench.measure.BenchRow;
import org.kingcobra.bench.measure.InterleavedRuns;
import org.kingcobra.bench.measure.Pipeline;
import org.kingcobra.bench.measure.WindowPlan;
import org.kingcobra.bench.report.Figure;
import org.kingcobra.bft.ClientOptions;
import org.kingcobra.bft.GroupOptions;
import org.kingcobra.bft.GroupOptions.EngineSettings;

/** One run of the benchmark. It holds the state that the sections share: the options and the figures. */
public final class BenchRun {
    static final int REPLICAS = 4;

    /** The number of clients of a pipelined load. */
    public static final int CLIENTS = 4;

    private static final int IN_FLIGHT = 64;

    public static final Pipeline.Shape PIPELINED = new Pipeline.Shape(CLIENTS, IN_FLIGHT);

    /** Each operation is signed alone. The timeouts are so long that a busy machine causes no retransmission. */
    static final ClientOptions CLIENT = ClientOptions.DEFAULT
            .withEnvelopesInFlight(IN_FLIGHT)
            .withEnvelopeOperations(1)
            .withRetryInterval(Duration.ofSeconds(10))
            .withTimeout(Duration.ofMinutes(1));

    /** This is so long that a busy machine causes no leader change during a measurement. */
    private static final int LEADER_TIMEOUT_MILLIS = 60_000;

    private final WindowPlan pace;
    private final String engine;
    private final List<String> only;
    private final Consumer<List<String>> summary;
    private final List<Figure> figures = new ArrayList<>();
    private final Consumer<String> progress;

    /** The summary receives its three sentences as soon as they are known. */
    public BenchRun(
            WindowPlan pace,
            String engine,
            List<String> only,
            Consumer<String> progress,
            Consumer<List<String>> summary) {
        this.engine = engine;
        this.only = only;
        this.pace = pace;
        this.progress = progress;
        this.summary = summary;
    }

    /** Measures the parts and rows that were asked for. Replica processes run the main class {@code server}. */
    public List<BenchRow> run(Comparison.Settings settings, Class<?> server) {
        List<BenchRow> rows = new ArrayList<>();
        try (Comparison comparison = new Comparison(this, settings)) {
            for (Section section : Section.values()) {
                if (only.stream().map(Section::of).anyMatch(Optional.of(section)::equals)) {
                    rows.addAll(section.run(
                            this, comparison, server, settings.payloadBytes().orElse(0)));
                }
            }
        }
        rows.replaceAll(BrokerBaseline::compared);
        rows.add(BrokerBaseline.row());
        return rows;
    }

    void conclude(List<String> sentences) {
        summary.accept(sentences);
    }

    void note(Figure figure) {
        figures.add(figure);
    }

    public List<Figure> figures() {
        return figures;
    }

    /** Measures the systems in turns. The last one is KingCobra. */
    List<BenchRow> contest(InterleavedRuns.MeasuredSystem... systems) {
        List<InterleavedRuns.MeasuredSystem> all = new ArrayList<>(List.of(systems));
        all.removeIf(system -> !wants(system.name()));
        return InterleavedRuns.run(all, pace, progress);
    }

    boolean wants(String row) {
        return only.contains(row) || only.contains(Section.of(row).orElseThrow().toString());
    }

    void report(String what) {
        progress.accept(what);
    }

    WindowPlan pace() {
        return pace;
    }

    GroupOptions options() {
        return GroupOptions.DEFAULT
                .withEngine(engine)
                .withSettings(EngineSettings.DEFAULT.withLeaderTimeout(Duration.ofMillis(LEADER_TIMEOUT_MILLIS)))
                .withClient(CLIENT);
    }
}
