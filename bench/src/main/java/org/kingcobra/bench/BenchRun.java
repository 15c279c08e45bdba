package org.kingcobra.bench;

import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.function.Consumer;
import java.util.function.UnaryOperator;
import org.kingcobra.bench.measure.BenchRow;
import org.kingcobra.bench.measure.InterleavedRuns;
import org.kingcobra.bench.measure.WindowPlan;
import org.kingcobra.bench.peer.BareGroup;
import org.kingcobra.bench.peer.BundledClients;
import org.kingcobra.bench.peer.Injector;
import org.kingcobra.bench.report.Figure;
import org.kingcobra.bft.ClientOptions;
import org.kingcobra.bft.GroupOptions;
import org.kingcobra.bft.GroupOptions.EngineSettings;
import org.kingcobra.bft.Mount;
import org.kingcobra.bft.ReplicaGroup;
import org.kingcobra.bft.Replicas;

/**
 * One run of the benchmark. It holds the state that the sections share: the options, the figures, and a bare BFT-SMaRt
 * group that starts on first use.
 */
final class BenchRun implements AutoCloseable {
    static final int REPLICAS = 4;

    /** The largest number of BFT-SMaRt clients that any section uses. */
    static final int BUNDLED_CLIENTS = 8;

    /** The same as the peer's, so that a busy machine causes no leader change during a measurement. */
    private static final int LEADER_TIMEOUT_MILLIS = 60_000;

    private final Scale scale;
    private final String engine;
    private final List<String> only;
    private final Consumer<List<String>> summary;
    private final List<Figure> figures = new ArrayList<>();
    private final Consumer<String> progress;
    private Optional<Peer> peer = Optional.empty();

    private record Peer(BareGroup group, Injector injector, BundledClients clients) {
        static Peer start() {
            BareGroup group = BareGroup.start(UnaryOperator::identity);
            return new Peer(group, new Injector(group), new BundledClients(group, BUNDLED_CLIENTS));
        }
    }

    /** The summary receives its three sentences as soon as they are known. */
    BenchRun(Scale scale, String engine, List<String> only, Consumer<String> progress, Consumer<List<String>> summary) {
        this.engine = engine;
        this.only = only;
        this.scale = scale;
        this.progress = progress;
        this.summary = summary;
    }

    /** Measures the parts and rows that were asked for. */
    List<BenchRow> run(Comparison.Settings settings) {
        List<BenchRow> rows = new ArrayList<>();
        try (Comparison comparison = new Comparison(this, settings)) {
            for (Section section : Section.values()) {
                if (only.stream().map(Section::of).anyMatch(Optional.of(section)::equals)) {
                    rows.addAll(section.run(this, comparison));
                    stopPeer(); // An idle peer uses the processor too.
                }
            }
        }
        return rows;
    }

    void conclude(List<String> sentences) {
        summary.accept(sentences);
    }

    void note(Figure figure) {
        figures.add(figure);
    }

    List<Figure> figures() {
        return figures;
    }

    /** Measures the entrants in turns. The last one is KingCobra. */
    List<BenchRow> contest(InterleavedRuns.Entrant... entrants) {
        return contest(scale.pace(), entrants);
    }

    List<BenchRow> contest(WindowPlan pace, InterleavedRuns.Entrant... entrants) {
        List<InterleavedRuns.Entrant> all = new ArrayList<>(List.of(entrants));
        all.removeIf(entrant -> !wants(entrant.name()));
        return new InterleavedRuns(all).run(pace, progress);
    }

    boolean wants(String row) {
        return only.contains(row) || only.contains(Section.of(row).orElseThrow().toString());
    }

    void report(String what) {
        progress.accept(what);
    }

    Scale scale() {
        return scale;
    }

    Injector injector() {
        return peer().injector();
    }

    BundledClients bundled() {
        return peer().clients();
    }

    private Peer peer() {
        if (peer.isEmpty()) {
            progress.accept("starting the bare artifact");
            peer = Optional.of(Peer.start());
        }
        return peer.get();
    }

    ReplicaGroup group(ClientOptions client, Mount... mounts) {
        progress.accept("starting a group");
        return Replicas.embedded(REPLICAS, options(client), mounts);
    }

    GroupOptions options(ClientOptions client) {
        return GroupOptions.DEFAULT
                .withEngine(engine)
                .withSettings(EngineSettings.DEFAULT.withLeaderTimeoutMillis(LEADER_TIMEOUT_MILLIS))
                .withClient(client);
    }

    @Override
    public void close() {
        stopPeer();
    }

    private void stopPeer() {
        peer.ifPresent(started -> started.group().close());
        peer = Optional.empty();
    }
}
