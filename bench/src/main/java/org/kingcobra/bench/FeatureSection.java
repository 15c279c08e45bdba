package org.kingcobra.bench;

import com.google.common.collect.ImmutableMap;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.function.UnaryOperator;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;
import org.kingcobra.bench.compare.BenchJvm;
import org.kingcobra.bench.compare.ClassPaths;
import org.kingcobra.bench.features.DoorKind;
import org.kingcobra.bench.features.FeatureJvmMain;
import org.kingcobra.bench.features.FeatureRow;
import org.kingcobra.bench.features.Site;
import org.kingcobra.bench.measure.BenchRow;
import org.kingcobra.bench.measure.InterleavedRuns;
import org.kingcobra.bench.measure.InterleavedRuns.MeasuredSystem;
import org.kingcobra.bench.measure.Spread;
import org.kingcobra.bench.measure.WarmUp;
import org.kingcobra.bench.measure.Window;
import org.kingcobra.bench.measure.WindowPlan;

/** Measures each selected job at its base size and at ten times that, in turns with plain payments. */
final class FeatureSection {
    private static final String PLAIN = "plain-payment";
    private static final String OTHER = "other-";
    private static final int LARGE = 10;

    /** The rows share most of their code with the plain payment, which warms up in full. */
    private static final int WARM_UPS_MAX = 5;

    private final BenchRun benchRun;
    private final Comparison.Settings settings;
    private final List<Window> plainWindows = new ArrayList<>();

    FeatureSection(BenchRun benchRun, Comparison.Settings settings) {
        this.benchRun = benchRun;
        this.settings = settings;
    }

    List<BenchRow> run() {
        List<FeatureRow> chosen = FeatureRow.all()
                .filter(row -> row.selectors().stream().anyMatch(benchRun::wants))
                .toList();
        UnaryOperator<String> withLibraries =
                chosen.stream().anyMatch(row -> row.door().needsLibraries())
                        ? build -> ClassPaths.withDoors(build, settings.notices())
                        : UnaryOperator.identity();
        List<BenchRow> rows = new ArrayList<>();
        try (BenchJvm own = start(withLibraries.apply(ClassPaths.own()));
                BenchJvm other = settings.other()
                        .map(withLibraries)
                        .map(FeatureSection::start)
                        .orElse(null)) {
            List<BenchJvm> jvms = other == null ? List.of(own) : List.of(own, other);
            for (DoorKind door :
                    chosen.stream().map(FeatureRow::door).distinct().toList()) {
                List<FeatureRow> ofDoor =
                        chosen.stream().filter(row -> row.door() == door).toList();
                benchRun.report("warming up " + door);
                jvms.forEach(jvm -> warmUp(jvm, ofDoor.getFirst()));
                ofDoor.forEach(row -> rows.addAll(measure(row, own, other)));
                jvms.forEach(BenchJvm::stopGroups);
            }
        }
        rows.addFirst(new BenchRow(
                PLAIN,
                "TLS, with fsync, " + Site.THREADS + " threads on one client",
                "payments",
                plainWindows,
                List.of()));
        return rows;
    }

    private static BenchJvm start(String classPath) {
        return new BenchJvm(classPath, FeatureJvmMain.class, List.of());
    }

    /** Warms up the group in the first door, and then the door's own code. */
    private void warmUp(BenchJvm jvm, FeatureRow first) {
        long nanos = benchRun.pace().warmupNanos();
        if (plainWindows.isEmpty()) {
            WarmUp.run(plain(jvm), nanos);
        } else {
            var _ = plain(jvm).measure(benchRun.pace().windowNanos());
        }
        WarmUp.run(job(first, first.name(), first.size(), jvm), nanos, WARM_UPS_MAX);
    }

    private static MeasuredSystem job(FeatureRow row, String name, int size, BenchJvm jvm) {
        String unit = row.job().unit();
        String title = String.format(
                Locale.ROOT,
                "%s through %s: %,d and %,d %s",
                row.job(),
                row.door(),
                row.size(),
                LARGE * row.size(),
                unit);
        return new MeasuredSystem(name, title, unit, jvm.load(FeatureJvmMain.request(row, size)));
    }

    private static MeasuredSystem plain(BenchJvm jvm) {
        return new MeasuredSystem(PLAIN, "", "payments", jvm.load(FeatureJvmMain.PLAIN));
    }

    private List<BenchRow> measure(FeatureRow row, BenchJvm own, @Nullable BenchJvm other) {
        List<MeasuredSystem> systems = new ArrayList<>(List.of(plain(own)));
        systems.addAll(warmed(row, row.name(), own));
        if (other != null) {
            systems.addAll(warmed(row, OTHER + row.name(), other));
        }
        WindowPlan pace =
                new WindowPlan(benchRun.pace().windows(), benchRun.pace().windowMillis(), 0);
        List<BenchRow> all = InterleavedRuns.run(systems, pace, benchRun::report);
        BenchRow plain = all.getFirst();
        plainWindows.addAll(plain.windows());
        List<BenchRow> rows = new ArrayList<>();
        for (int index = 1; index < all.size(); index++) {
            boolean isLarge = index % 2 == 0;
            List<BenchRow> peers = new ArrayList<>(List.of(plain));
            if (isLarge) {
                peers.add(all.get(index - 1));
            }
            if (index + 2 < all.size()) {
                peers.add(all.get(index + 2)); // the same size in the other build
            }
            rows.add(all.get(index)
                    .with(ImmutableMap.of("size", row.size() * (isLarge ? LARGE : 1)))
                    .withCpuRatiosTo(peers));
        }
        settings.notices().accept(rows.stream().map(FeatureSection::cost).collect(Collectors.joining(", ")));
        return rows;
    }

    /** The first result of a row, because the whole table takes minutes. */
    private static String cost(BenchRow row) {
        Spread times = row.cpuRatios().getFirst().times();
        return String.format(
                Locale.ROOT,
                "%s costs %.3g [%.3g .. %.3g] plain payments",
                row.name(),
                times.median(),
                times.min(),
                times.max());
    }

    /** The job at its base size, and at the large one. */
    private List<MeasuredSystem> warmed(FeatureRow row, String name, BenchJvm jvm) {
        MeasuredSystem usual = job(row, name, row.size(), jvm);
        MeasuredSystem large = job(row, name + "-x" + LARGE, LARGE * row.size(), jvm);
        benchRun.report("warming up " + name);
        if (row.door() != DoorKind.SHELL) { // There each command has a new JVM.
            var _ = large.measure(1);
            WarmUp.run(usual, benchRun.pace().windowNanos(), WARM_UPS_MAX);
        }
        return List.of(usual, large);
    }
}
