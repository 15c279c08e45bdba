package org.kingcobra.bench.report;

import java.util.List;
import java.util.Optional;
import org.kingcobra.bench.measure.BenchRow;
import org.kingcobra.bench.measure.Spread;
import org.kingcobra.bench.measure.WindowPlan;

/**
 * The result of one run.
 *
 * @param engine the ordering engine of KingCobra's group
 * @param summary the opening sentences; may be empty
 */
public record Report(
        Machine machine,
        String engine,
        WindowPlan pace,
        List<BenchRow> rows,
        List<Figure> figures,
        List<String> summary) {
    public Report {
        rows = List.copyOf(rows);
        figures = List.copyOf(figures);
        summary = List.copyOf(summary);
    }

    /** A row's latency at a percentile over that of another row; empty where either has no latencies. */
    public Optional<Spread> latencyRatio(BenchRow row, String peer, int percentile) {
        return rows.stream()
                .filter(other -> other.name().equals(peer))
                .findFirst()
                .flatMap(other -> Spread.ofLatencyRatios(row.windows(), other.windows(), percentile));
    }
}
