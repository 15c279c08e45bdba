package org.kingcobra.bench;

import com.google.common.collect.ImmutableMap;
import java.util.ArrayList;
import java.util.EnumMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.function.BiFunction;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.function.UnaryOperator;
import java.util.stream.Stream;
import org.kingcobra.bench.compare.BenchJvm;
import org.kingcobra.bench.compare.BenchJvmMain;
import org.kingcobra.bench.compare.ClassPaths;
import org.kingcobra.bench.compare.GroupSpec;
import org.kingcobra.bench.compare.GroupSpec.Kind;
import org.kingcobra.bench.compare.Traffic;
import org.kingcobra.bench.measure.BenchRow;
import org.kingcobra.bench.measure.InterleavedRuns;
import org.kingcobra.bench.measure.InterleavedRuns.MeasuredSystem;
import org.kingcobra.bench.measure.Load;
import org.kingcobra.bench.measure.Spread;
import org.kingcobra.bench.measure.WarmUp;
import org.kingcobra.bench.measure.Window;
import org.kingcobra.bench.measure.WindowPlan;
import org.kingcobra.bench.report.Figure;
import org.kingcobra.bench.report.Summary;

/** The parts of the table in which each system has a JVM of its own. The JVMs of KingCobra stay warm between parts. */
public final class Comparison implements AutoCloseable {
    private static final int CLIENTS_MAX = 64;
    private static final int PIPELINED_CLIENTS = 4;

    private static final int PAYMENTS_PER_REQUEST_MAX = 4;
    private static final int TIMES_ACTIVEMQ_MIN = 2;

    /** A whole rotation of the leaders is long, and so is the start of a large group. */
    private static final int LONG_WINDOWS_MAX = 3;

    /**
     * The options from the command line.
     *
     * @param other the class path of another build of KingCobra
     * @param payloadBytes the payload size of the echo service; empty for the table that all systems run
     * @param hasCurves whether to measure enough numbers of clients for a curve
     * @param notices receives notes for the user, even if no progress is shown
     */
    public record Settings(
            Optional<String> other, Optional<Integer> payloadBytes, boolean hasCurves, Consumer<String> notices) {}

    /** A system, in the order of the rows. The last is compared to the others. */
    private enum Rival {
        RATIS,
        JRAFT,
        BFTSMART,
        BFTSMART_SIGNED,
        ACTIVEMQ,
        OTHER,
        KINGCOBRA;

        @Override
        public String toString() {
            return name().toLowerCase(Locale.ROOT).replace('_', '-');
        }
    }

    /** A row that may be measured. */
    private record Candidate(Rival rival, String row, GroupSpec group, Traffic traffic) {
        String name() {
            return rival + "-" + row;
        }
    }

    private final BenchRun benchRun;
    private final Settings settings;
    private final Map<Rival, BenchJvm> jvms = new EnumMap<>(Rival.class);

    Comparison(BenchRun benchRun, Settings settings) {
        this.benchRun = benchRun;
        this.settings = settings;
    }

    /** Rate, latency, and the cost of a dead or a slow leader. */
    List<BenchRow> summary() {
        List<BenchRow> rows = new ArrayList<>();
        GroupSpec group = GroupSpec.of(Kind.TLS, true);
        for (int clients : clientCounts()) {
            rows.addAll(contest(
                    "TLS, with fsync, " + waiting(clients),
                    clients,
                    builds(build -> new Candidate(build, "tls-" + clients, group, Traffic.CLOSED))));
        }
        Optional<Spread> pause =
                benchRun.wants("kingcobra-crash") ? Optional.of(crashLeaders(group)) : Optional.empty();
        stopGroups();
        List<BenchRow> slow = slowLeader(Rival.KINGCOBRA, "rotation", CLIENTS_MAX, 1);
        rows.addAll(slow);
        stopGroups();
        benchRun.conclude(new Summary(
                        find(rows, "kingcobra-tls-" + CLIENTS_MAX),
                        find(rows, "kingcobra-tls-1"),
                        pause,
                        slow.stream()
                                .flatMap(row -> row.ratios().stream())
                                .map(BenchRow.PeerRatio::times)
                                .findFirst())
                .sentences(GroupSpec.PROPOSAL_DELAY_MILLIS));
        return rows;
    }

    private static Optional<BenchRow> find(List<BenchRow> rows, String name) {
        return rows.stream().filter(row -> row.name().equals(name)).findFirst();
    }

    /** The longest wait of one client across each crash, in milliseconds. */
    private Spread crashLeaders(GroupSpec group) {
        benchRun.report("crashing leaders");
        Load crash = jvm(Rival.KINGCOBRA).load(group, Traffic.LEADER_CRASH, 1);
        Spread pause = Spread.of(Stream.generate(() -> crash.run(1))
                .limit(longWindows())
                .mapToDouble(window -> window.latencyNanos().getMaxValue() / 1e6)
                .toArray());
        benchRun.note(Figure.of("pause when the leader crashes, median", pause.median(), "ms"));
        benchRun.note(Figure.of("pause when the leader crashes, longest", pause.max(), "ms"));
        return pause;
    }

    /** All systems under one load, with and without fsync. */
    List<BenchRow> peers() {
        List<BenchRow> rows = new ArrayList<>();
        for (boolean isSynced : List.of(true, false)) {
            for (int clients : clientCounts()) {
                rows.addAll(peers(isSynced, Traffic.CLOSED, clients));
            }
            rows.addAll(peers(isSynced, Traffic.SHARED, CLIENTS_MAX));
            stopGroups();
        }
        Stream.of(Rival.RATIS, Rival.JRAFT, Rival.BFTSMART, Rival.BFTSMART_SIGNED)
                .filter(jvms::containsKey)
                .map(jvms::remove)
                .forEach(BenchJvm::close);
        return rows;
    }

    private List<BenchRow> peers(boolean isSynced, Traffic traffic, int clients) {
        boolean isShared = traffic == Traffic.SHARED;
        String row = (isSynced ? "fsync-" : "nosync-") + (isShared ? "shared" : String.valueOf(clients));
        BiFunction<Rival, Kind, Candidate> of =
                (rival, kind) -> new Candidate(rival, row, GroupSpec.of(kind, isSynced), traffic);
        List<Candidate> all =
                new ArrayList<>(List.of(of.apply(Rival.RATIS, Kind.RATIS), of.apply(Rival.JRAFT, Kind.JRAFT)));
        if (!isSynced) { // The artifact cannot restart from its log, so it runs without one.
            all.add(of.apply(Rival.BFTSMART, Kind.BFTSMART));
            all.add(of.apply(Rival.BFTSMART_SIGNED, Kind.BFTSMART_SIGNED));
        }
        all.addAll(builds(build -> of.apply(build, Kind.TLS)));
        String load = isShared ? clients + " threads on one client" : waiting(clients);
        return contest("sockets, " + (isSynced ? "with" : "without") + " fsync, " + load, clients, all);
    }

    /** Typed calls and payments of many threads through one client. */
    List<BenchRow> application() {
        GroupSpec near = GroupSpec.of(Kind.APPLICATION, true);
        List<BenchRow> rows =
                new ArrayList<>(application("transfer", "typed transfers", near, Traffic.TYPED_TRANSFERS));
        rows.addAll(application("query", "typed queries", near, Traffic.TYPED_QUERIES));
        rows.addAll(application("pay", "payments", near, Traffic.PAYMENTS));
        stopGroups();
        rows.addAll(application(
                "distant",
                "typed transfers over links of 40 ms",
                new GroupSpec(Kind.APPLICATION, 4, true, 40),
                Traffic.TYPED_TRANSFERS));
        stopGroups();
        return rows;
    }

    private List<BenchRow> application(String row, String calls, GroupSpec group, Traffic traffic) {
        return contest(
                "TLS, with fsync, " + CLIENTS_MAX + " threads on one client, " + calls,
                CLIENTS_MAX,
                builds(build -> new Candidate(build, "app-" + row, group, traffic)));
    }

    /** A paid request beside a payment, and a work queue beside a message broker. */
    List<BenchRow> requests() {
        GroupSpec market = GroupSpec.of(Kind.MARKET, true);
        String title = "TLS, with fsync, " + CLIENTS_MAX + " threads on one client, ";
        List<Candidate> paid = new ArrayList<>();
        paid.add(new Candidate(Rival.KINGCOBRA, "market-pay", market, Traffic.PAYMENTS));
        paid.addAll(builds(build -> new Candidate(build, "market-request", market, Traffic.PAID_REQUESTS)));
        List<BenchRow> rows =
                new ArrayList<>(contest(title + "a payment, or a paid request and its reply", CLIENTS_MAX, paid));
        compare(rows, "kingcobra-market-request", "kingcobra-market-pay", Spread::ofCpuRatios)
                .ifPresent(cost -> note(
                        "CPU time of a paid request",
                        cost,
                        "payments",
                        median -> median.atMost(PAYMENTS_PER_REQUEST_MAX)));
        rows.addAll(contest(
                title + "items through a queue; the broker has no TLS",
                CLIENTS_MAX,
                List.of(
                        new Candidate(Rival.ACTIVEMQ, "items", GroupSpec.of(Kind.ACTIVEMQ, true), Traffic.ITEMS),
                        new Candidate(Rival.KINGCOBRA, "items", market, Traffic.ITEMS))));
        compare(rows, "kingcobra-items", "activemq-items", Spread::ofRatios)
                .ifPresent(rate -> note(
                        "queue items over ActiveMQ's", rate, "times", median -> median.atLeast(TIMES_ACTIVEMQ_MIN)));
        stopGroups();
        return rows;
    }

    /** It is empty unless both rows were measured. */
    private static Optional<Spread> compare(
            List<BenchRow> rows, String name, String peer, BiFunction<List<Window>, List<Window>, Spread> ratios) {
        return find(rows, name)
                .flatMap(ours -> find(rows, peer).map(theirs -> ratios.apply(ours.windows(), theirs.windows())));
    }

    private void note(String name, Spread ratio, String unit, UnaryOperator<Figure> withTarget) {
        benchRun.note(withTarget.apply(Figure.of(name + ", median", ratio.median(), unit)));
        benchRun.note(Figure.of(name + ", lowest", ratio.min(), unit));
        benchRun.note(Figure.of(name + ", highest", ratio.max(), unit));
    }

    /** Whole jobs through each door. */
    List<BenchRow> features() {
        return new FeatureSection(benchRun, settings).run();
    }

    /** Many operations in flight, without sockets or files. */
    List<BenchRow> embedded() {
        List<BenchRow> rows = contest(
                "embedded, 256 operations in flight, each signed alone; the replicas share their checks",
                PIPELINED_CLIENTS,
                builds(build -> new Candidate(build, "single", GroupSpec.of(Kind.EMBEDDED, false), Traffic.PIPELINED)));
        stopGroups();
        return rows;
    }

    /** For each build, a group with a slow replica beside one without. */
    List<BenchRow> slowLeaders() {
        List<BenchRow> rows = new ArrayList<>();
        for (Rival build : builds(Function.identity())) {
            for (int clients : List.of(CLIENTS_MAX, 1)) {
                rows.addAll(slowLeader(build, String.valueOf(clients), clients, longWindows()));
            }
            stopGroups();
        }
        return rows;
    }

    private List<BenchRow> slowLeader(Rival build, String suffix, int clients, int windows) {
        return contest(
                "embedded, " + waiting(clients) + "; in 'slow', one replica proposes " + GroupSpec.PROPOSAL_DELAY_MILLIS
                        + " ms late",
                clients,
                windows,
                List.of(
                        new Candidate(build, "timely-" + suffix, GroupSpec.of(Kind.EMBEDDED, false), Traffic.CLOSED),
                        new Candidate(
                                build, "slow-" + suffix, GroupSpec.of(Kind.SLOW_LEADER, false), Traffic.ROTATION)));
    }

    /** The cost of more replicas and of longer links. */
    List<BenchRow> sizes() {
        List<BenchRow> rows = new ArrayList<>();
        for (int linkMillis : List.of(0, 20)) {
            for (int n : List.of(4, 7, 10, 16)) {
                GroupSpec group = new GroupSpec(Kind.TLS, n, true, linkMillis);
                for (int clients : List.of(CLIENTS_MAX, 1)) {
                    String row = "n" + n + "-" + linkMillis + "ms-" + clients;
                    String title =
                            "TLS, with fsync, " + n + " replicas, links of " + linkMillis + " ms, " + waiting(clients);
                    rows.addAll(contest(
                            title,
                            clients,
                            longWindows(),
                            builds(build -> new Candidate(build, row, group, Traffic.CLOSED))));
                }
                stopGroups();
            }
        }
        return rows;
    }

    /** The largest comes first, because it gets the code compiled soonest. */
    private List<Integer> clientCounts() {
        return settings.hasCurves() ? List.of(CLIENTS_MAX, 16, 4, 1) : List.of(CLIENTS_MAX, 1);
    }

    private static String waiting(int clients) {
        return clients == 1 ? "1 waiting client" : clients + " waiting clients";
    }

    private int longWindows() {
        return Math.min(LONG_WINDOWS_MAX, benchRun.pace().windows());
    }

    private <T> List<T> builds(Function<Rival, T> each) {
        return Stream.concat(settings.other().map(path -> Rival.OTHER).stream(), Stream.of(Rival.KINGCOBRA))
                .map(each)
                .toList();
    }

    private List<BenchRow> contest(String title, int clients, List<Candidate> candidates) {
        return contest(title, clients, benchRun.pace().windows(), candidates);
    }

    private List<BenchRow> contest(String title, int clients, int windows, List<Candidate> candidates) {
        List<Candidate> chosen =
                candidates.stream().filter(each -> benchRun.wants(each.name())).toList();
        WindowPlan pace = new WindowPlan(windows, benchRun.pace().windowMillis(), 0);
        List<MeasuredSystem> systems = new ArrayList<>();
        for (Candidate each : chosen) {
            BenchJvm jvm = jvm(each.rival());
            boolean spansTerms = each.traffic() == Traffic.ROTATION;
            benchRun.report("warming up " + each.name());
            WarmUp.run(
                    new MeasuredSystem(
                            each.name(),
                            title,
                            "operations",
                            jvm.load(each.group(), spansTerms ? Traffic.CLOSED : each.traffic(), clients)),
                    pace.windowNanos());
            systems.add(new MeasuredSystem(
                    each.name(), title, "operations", jvm.load(each.group(), each.traffic(), clients)));
        }
        List<BenchRow> rows = new ArrayList<>();
        for (BenchRow row : InterleavedRuns.run(systems, pace, benchRun::report)) {
            GroupSpec group = chosen.get(rows.size()).group();
            rows.add(row.with(ImmutableMap.of(
                    "clients", clients, "replicas", group.replicas(), "linkMillis", group.linkMillis())));
        }
        return rows;
    }

    private BenchJvm jvm(Rival rival) {
        List<String> arguments =
                settings.payloadBytes().map(String::valueOf).stream().toList();
        return jvms.computeIfAbsent(rival, key -> new BenchJvm(classPath(rival), BenchJvmMain.class, arguments));
    }

    private String classPath(Rival rival) {
        return switch (rival) {
            case RATIS, JRAFT, ACTIVEMQ -> ClassPaths.peers(settings.notices());
            case OTHER -> settings.other().orElseThrow();
            case BFTSMART, BFTSMART_SIGNED, KINGCOBRA -> ClassPaths.own();
        };
    }

    private void stopGroups() {
        jvms.values().forEach(BenchJvm::stopGroups);
    }

    @Override
    public void close() {
        jvms.values().forEach(BenchJvm::close);
    }
}
