package org.kingcobra.bench.report;

import java.util.List;
import java.util.Locale;
import java.util.OptionalDouble;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.kingcobra.bench.measure.BenchRow;
import org.kingcobra.bench.measure.BenchRow.PeerRatio;
import org.kingcobra.bench.measure.Spread;

/** The report as text: a heading for each kind of load, and a line for each system. */
public final class TextTable {
    private static final String LINE = "  %-26s %12s  %-26s %10s %10s %10s %10s %8s  %s";
    private static final double THREE_DIGITS = 100;
    private static final String NONE = "-";

    private TextTable() {}

    public static String of(Report report) {
        return of(report, "the replicas and clients of a group share one process");
    }

    /** As {@link #of(Report)}, with another description of where the replicas run. */
    public static String of(Report report, String placement) {
        StringBuilder text = new StringBuilder();
        header(report, placement).forEach(line -> text.append(line).append('\n'));
        line(
                text,
                LINE,
                "",
                "a second",
                "[min .. max]",
                "CPU us",
                "less JIT",
                "p50 ms",
                "p99 ms",
                "B each",
                "times its peer [min .. max]");
        String title = "";
        for (BenchRow row : report.rows()) {
            if (!row.title().equals(title)) {
                title = row.title();
                text.append(title).append('\n');
            }
            row(text, report, row);
        }
        return text + of(report.figures());
    }

    /** One line for each figure, with its target. */
    public static String of(List<Figure> figures) {
        StringBuilder text = new StringBuilder(figures.isEmpty() ? "" : "\nfigures; targets are for two quiet cores\n");
        figures.forEach(figure -> line(
                text, "  %-46s %12s %-12s %s", figure.name(), times(figure.value()), figure.unit(), verdict(figure)));
        return text.toString();
    }

    private static String verdict(Figure figure) {
        if (figure.target().isEmpty()) {
            return "";
        }
        return (figure.isMet() ? "met     " : "MISSED  ")
                + (figure.isUpperBound() ? "<= " : ">= ")
                + number(figure.target().getAsDouble());
    }

    private static List<String> header(Report report, String placement) {
        Machine machine = report.machine();
        return List.of(
                "machine     " + machine.cores() + " cores of " + machine.processor() + ", "
                        + machine.memoryMebibytes() + " MiB, heap " + machine.heapMebibytes() + " MiB, load "
                        + format("%.1f", machine.load()),
                "system      " + machine.system() + ", " + machine.java(),
                "signatures  Ed25519 by " + machine.signatures(),
                "engine      " + report.engine() + "; " + placement,
                "method      " + report.pace().windows() + " windows of "
                        + report.pace().windowMillis()
                        + " ms after a warm-up; peers take turns window by window; ratios are of neighboring windows",
                "");
    }

    private static void row(StringBuilder text, Report report, BenchRow row) {
        Spread rate = row.perSecond();
        line(
                text,
                LINE,
                row.name(),
                number(rate.median()),
                "[" + number(rate.min()) + " .. " + number(rate.max()) + "]",
                decimal(row.cpuMicros()),
                decimal(row.cpuMicrosWithoutCompiler()),
                decimal(row.latencyMillis(50)),
                decimal(row.latencyMillis(99)),
                bytes(row),
                Stream.concat(
                                row.ratios().stream()
                                        .filter(ratio -> report.latencyRatio(row, ratio.peer(), 50)
                                                .isEmpty())
                                        .map(TextTable::ratio),
                                row.cpuRatios().stream().map(ratio -> "CPU " + ratio(ratio)))
                        .collect(Collectors.joining(", ")));
        for (PeerRatio ratio : row.ratios()) {
            report.latencyRatio(row, ratio.peer(), 50)
                    .ifPresent(median -> line(
                            text,
                            "    against %-24s rate %-26s p50 %-26s p99 %s",
                            ratio.peer(),
                            spread(ratio.times()),
                            spread(median),
                            spread(report.latencyRatio(row, ratio.peer(), 99).orElseThrow())));
        }
    }

    private static String spread(Spread times) {
        return times(times.median()) + " [" + times(times.min()) + " .. " + times(times.max()) + "]";
    }

    private static String ratio(PeerRatio ratio) {
        Spread times = ratio.times();
        return times(times.median()) + " " + ratio.peer() + " [" + times(times.min()) + " .. " + times(times.max())
                + "]";
    }

    public static String times(double value) {
        return format(value > 0 && value < 0.01 ? "%.4f" : value < THREE_DIGITS ? "%.2f" : "%,.0f", value);
    }

    public static String number(double value) {
        return format(value < THREE_DIGITS ? "%.1f" : "%,.0f", value);
    }

    private static String decimal(OptionalDouble value) {
        return value.isPresent() ? format("%.3f", value.getAsDouble()) : NONE;
    }

    private static String bytes(BenchRow row) {
        return row.isAllocationMeasured() ? format("%.1f", row.bytesPerOperation()) : NONE;
    }

    private static void line(StringBuilder text, String format, Object... columns) {
        text.append(format(format, columns).stripTrailing()).append('\n');
    }

    @SuppressWarnings("AnnotateFormatMethod") // That annotation is not a dependency.
    private static String format(String format, Object... values) {
        return String.format(Locale.ROOT, format, values);
    }
}
