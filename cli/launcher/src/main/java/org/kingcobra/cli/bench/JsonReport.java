package org.kingcobra.cli.bench;

import java.util.Optional;
import java.util.OptionalDouble;
import org.kingcobra.bench.measure.BenchRow;
import org.kingcobra.bench.measure.Window;
import org.kingcobra.bench.report.Figure;
import org.kingcobra.bench.report.Report;
import org.kingcobra.cli.JsonObject;
import org.kingcobra.cli.JsonOutput;

/** The report as one JSON object. docs/internals/benchmarks.md lists its fields. */
final class JsonReport {
    static final String SCHEMA = "kingcobra.bench";
    static final int VERSION = 1;

    private JsonReport() {}

    static String of(Report report) {
        return JsonOutput.of(JsonObject.document(SCHEMA, VERSION)
                .with("summary", report.summary())
                .with("machine", report.machine())
                .with("engine", report.engine())
                .with("pace", report.pace())
                .withEach("rows", report.rows(), row -> row(report, row))
                .withEach("figures", report.figures(), JsonReport::figure));
    }

    private static JsonObject figure(Figure figure) {
        return new JsonObject()
                .with("name", figure.name())
                .with("value", figure.value())
                .with("unit", figure.unit())
                .withPresent(figure.isUpperBound() ? "atMost" : "atLeast", boxed(figure.target()))
                .withPresent("met", boxed(figure.target()).map(_ -> figure.isMet()));
    }

    private static JsonObject row(Report report, BenchRow row) {
        return new JsonObject()
                .with("name", row.name())
                .with("title", row.title())
                .with("unit", row.unit())
                .withPresent("parameters", Optional.of(row.parameters()).filter(all -> !all.isEmpty()))
                .with("perSecond", row.perSecond())
                .withEach("windowsPerSecond", row.windows(), Window::perSecond)
                .withPresent("cpuMicros", boxed(row.cpuMicros()))
                .withPresent("cpuMicrosWithoutCompiler", boxed(row.cpuMicrosWithoutCompiler()))
                .withPresent("p50Millis", boxed(row.latencyMillis(50)))
                .withPresent("p99Millis", boxed(row.latencyMillis(99)))
                .withPresent(
                        "bytesPerOperation",
                        Optional.of(row).filter(BenchRow::isAllocationMeasured).map(BenchRow::bytesPerOperation))
                .withEach("ratios", row.ratios(), ratio -> ratio(report, row, ratio))
                .withPresent("cpuRatios", Optional.of(row.cpuRatios()).filter(all -> !all.isEmpty()));
    }

    private static JsonObject ratio(Report report, BenchRow row, BenchRow.PeerRatio ratio) {
        return new JsonObject()
                .with("peer", ratio.peer())
                .with("times", ratio.times())
                .withPresent("p50Times", report.latencyRatio(row, ratio.peer(), 50))
                .withPresent("p99Times", report.latencyRatio(row, ratio.peer(), 99));
    }

    private static Optional<Double> boxed(OptionalDouble value) {
        return value.stream().boxed().findFirst();
    }
}
