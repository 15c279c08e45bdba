package org.kingcobra.cli.bench;

import com.google.common.collect.Lists;
import java.util.List;
import java.util.Map;
import java.util.OptionalDouble;
import org.jspecify.annotations.Nullable;
import org.kingcobra.bench.measure.BenchRow;
import org.kingcobra.bench.measure.Spread;
import org.kingcobra.bench.measure.Window;
import org.kingcobra.bench.measure.WindowPlan;
import org.kingcobra.bench.report.Figure;
import org.kingcobra.bench.report.Machine;
import org.kingcobra.bench.report.Report;
import org.kingcobra.cli.JsonOutput;

/** The report as one JSON object. docs/internals/benchmarks.md lists its fields. */
final class JsonReport {
    static final String SCHEMA = "kingcobra.bench";
    static final int VERSION = 1;

    private record Json(
            String schema,
            int version,
            List<String> summary,
            Machine machine,
            String engine,
            WindowPlan pace,
            List<RowJson> rows,
            List<FigureJson> figures) {}

    private record RowJson(
            String name,
            String title,
            String unit,
            @Nullable Map<String, Integer> parameters,
            Spread perSecond,
            List<Double> windowsPerSecond,
            @Nullable Double cpuMicros,
            @Nullable Double cpuMicrosWithoutCompiler,
            @Nullable Double p50Millis,
            @Nullable Double p99Millis,
            @Nullable Double bytesPerOperation,
            List<RatioJson> ratios,
            @Nullable List<BenchRow.PeerRatio> cpuRatios) {}

    private record RatioJson(
            String peer,
            Spread times,
            @Nullable Spread p50Times,
            @Nullable Spread p99Times) {}

    private record FigureJson(
            String name,
            double value,
            String unit,
            @Nullable Double atMost,
            @Nullable Double atLeast,
            @Nullable Boolean met) {}

    private JsonReport() {}

    static String of(Report report) {
        return JsonOutput.of(new Json(
                SCHEMA,
                VERSION,
                report.summary(),
                report.machine(),
                report.engine(),
                report.pace(),
                Lists.transform(report.rows(), row -> row(report, row)),
                Lists.transform(report.figures(), JsonReport::figure)));
    }

    private static FigureJson figure(Figure figure) {
        Double target = orNull(figure.target());
        return new FigureJson(
                figure.name(),
                figure.value(),
                figure.unit(),
                figure.isUpperBound() ? target : null,
                figure.isUpperBound() ? null : target,
                target == null ? null : figure.isMet());
    }

    private static RowJson row(Report report, BenchRow row) {
        return new RowJson(
                row.name(),
                row.title(),
                row.unit(),
                row.parameters().isEmpty() ? null : row.parameters(),
                row.perSecond(),
                Lists.transform(row.windows(), Window::perSecond),
                orNull(row.cpuMicros()),
                orNull(row.cpuMicrosWithoutCompiler()),
                orNull(row.latencyMillis(50)),
                orNull(row.latencyMillis(99)),
                row.isAllocationMeasured() ? row.bytesPerOperation() : null,
                Lists.transform(
                        row.ratios(),
                        ratio -> new RatioJson(
                                ratio.peer(),
                                ratio.times(),
                                report.latencyRatio(row, ratio.peer(), 50).orElse(null),
                                report.latencyRatio(row, ratio.peer(), 99).orElse(null))),
                row.cpuRatios().isEmpty() ? null : row.cpuRatios());
    }

    private static @Nullable Double orNull(OptionalDouble value) {
        return value.isPresent() ? value.getAsDouble() : null;
    }
}
