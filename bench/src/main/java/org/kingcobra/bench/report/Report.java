package org.kingcobra.bench.report;

import java.util.List;
import org.kingcobra.bench.measure.BenchRow;
import org.kingcobra.bench.measure.Pace;

/**
 * One run of the bench.
 *
 * @param engine that our group ran on
 */
public record Report(Machine machine, String engine, Pace pace, List<BenchRow> rows, List<Figure> figures) {
    public Report {
        rows = List.copyOf(rows);
        figures = List.copyOf(figures);
    }
}
