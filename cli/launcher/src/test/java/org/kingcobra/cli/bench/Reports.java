package org.kingcobra.cli.bench;

import com.google.common.collect.ImmutableMap;
import java.util.List;
import org.HdrHistogram.Histogram;
import org.kingcobra.bench.measure.BenchRow;
import org.kingcobra.bench.measure.BenchRow.PeerRatio;
import org.kingcobra.bench.measure.CpuTime;
import org.kingcobra.bench.measure.Spread;
import org.kingcobra.bench.measure.Window;
import org.kingcobra.bench.measure.WindowPlan;
import org.kingcobra.bench.report.Figure;
import org.kingcobra.bench.report.Machine;
import org.kingcobra.bench.report.Report;

/** One report with a row of every kind. */
final class Reports {
    private static final String TITLE = "closed loop, 1 client, 0 B";
    private static final long SECOND_NANOS = 1_000_000_000;

    private Reports() {}

    static Window window(long perSecond, long latencyMillis) {
        Histogram nanos = new Histogram(Window.LATENCY_DIGITS);
        nanos.recordValueWithCount(latencyMillis * 1_000_000, perSecond);
        return new Window(perSecond, SECOND_NANOS, nanos, Window.NOT_MEASURED);
    }

    static Report sample() {
        Machine machine =
                new Machine("Abacus", 2, 24_000, 6_000, "Linux 6.1 amd64", "Some VM 17.0.1+1", "Some Provider", 0.25);
        BenchRow peer = new BenchRow(
                "bundled-closed-1-0", TITLE, "operations", List.of(window(1_000, 1), window(3_000, 1)), List.of());
        BenchRow ours = new BenchRow(
                        "ours-closed-1-0",
                        TITLE,
                        "operations",
                        List.of(window(4_000, 2).withCpu(new CpuTime(6_000_000, 2_000_000)), window(6_000, 2)),
                        List.of(new PeerRatio("bundled-closed-1-0", new Spread(3, 2, 4))))
                .with(ImmutableMap.of("clients", 1));
        Histogram noLatencies = new Histogram(Window.LATENCY_DIGITS);
        BenchRow fuse = new BenchRow(
                "fuse-10",
                "fusions, N 10 tau 2",
                "fusions",
                List.of(
                        new Window(20_000_000, SECOND_NANOS, noLatencies, 0),
                        new Window(20_000_000, SECOND_NANOS, noLatencies, 20_000_000)),
                List.of(new PeerRatio("gate", new Spread(2, 2, 2))));
        return new Report(
                machine,
                "bftsmart",
                new WindowPlan(2, 1_000, 500),
                List.of(peer, ours, fuse),
                List.of(
                        Figure.of("rate", 5, "times").atLeast(5),
                        Figure.of("time", 2, "us").atMost(1)),
                List.of("It is fast."));
    }
}
