package org.kingcobra.cli.bench;

import static java.util.Objects.requireNonNullElse;

import java.math.BigDecimal;
import java.math.MathContext;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.OptionalDouble;
import java.util.function.ToDoubleFunction;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.kingcobra.bench.measure.BenchRow;
import org.kingcobra.bench.report.Machine;
import org.kingcobra.bench.report.Report;
import org.kingcobra.picture.CurveChart;
import org.kingcobra.picture.CurveChart.Curve;
import org.kingcobra.picture.CurveChart.Point;
import org.kingcobra.picture.HtmlReport;

/** The report as one page: throughput against latency, the cost of larger groups, and all rows. */
final class BenchPage {
    private static final Pattern LOAD_ROW = Pattern.compile("([a-z]+)-(tls|fsync|nosync)-\\d+");
    private static final List<String> SYSTEMS = List.of("kingcobra", "ratis", "jraft", "bftsmart", "other");
    private static final List<String> NAMES = List.of("KingCobra", "Ratis", "SOFAJRaft", "BFT-SMaRt", "other build");
    private static final int WIDTH = 560;

    private BenchPage() {}

    static String of(Report report) {
        List<String> pictures = new ArrayList<>();
        List<Curve> loads = loadCurves(report.rows());
        if (!loads.isEmpty()) {
            String subtitle =
                    "Median latency in ms. A number beside a point counts the clients, which wait for each answer.";
            pictures.add(
                    new CurveChart(2 * WIDTH, "Throughput against latency", subtitle, "operations a second", List.of())
                            .draw(loads));
        }
        List<BenchRow> many = sizeRows(report, 64);
        addSizes(
                pictures,
                "Rate",
                "Operations a second, 64 clients",
                many,
                row -> row.perSecond().median());
        addSizes(pictures, "Latency", "Median in ms, one client", sizeRows(report, 1), BenchPage::medianMillis);
        addSizes(
                pictures,
                "CPU time",
                "Microseconds an operation, of all replicas and 64 clients",
                many.stream()
                        .filter(row -> parameter(row, "linkMillis") == 0
                                && cpuMicros(row).orElse(0) > 0)
                        .toList(),
                row -> cpuMicros(row).orElseThrow());
        return HtmlReport.html(List.of(header(report), table(report)), pictures);
    }

    /** The peers' rows repeat the load of the summary, so they replace it. */
    private static List<Curve> loadCurves(List<BenchRow> rows) {
        boolean hasPeers = rows.stream().anyMatch(row -> row.name().startsWith("kingcobra-fsync-"));
        Map<String, Curve> curves = new LinkedHashMap<>();
        for (BenchRow row : rows.stream()
                .sorted(Comparator.comparingInt(row -> parameter(row, "clients")))
                .toList()) {
            Matcher name = LOAD_ROW.matcher(row.name());
            if (name.matches()
                    && SYSTEMS.contains(name.group(1))
                    && !(hasPeers && name.group(2).equals("tls"))) {
                int system = SYSTEMS.indexOf(name.group(1));
                boolean isSynced = !name.group(2).equals("nosync");
                curves.computeIfAbsent(
                                NAMES.get(system) + (isSynced ? ", fsync" : ", no fsync"),
                                key -> new Curve(key, system, !isSynced, new ArrayList<>()))
                        .points()
                        .add(new Point(
                                row.perSecond().median(),
                                medianMillis(row),
                                String.valueOf(parameter(row, "clients"))));
            }
        }
        return curves.values().stream()
                .sorted(Comparator.comparingInt(Curve::color))
                .toList();
    }

    private static List<BenchRow> sizeRows(Report report, int clients) {
        return report.rows().stream()
                .filter(row -> row.name().matches("kingcobra-n\\d+-\\d+ms-" + clients))
                .toList();
    }

    private static void addSizes(
            List<String> pictures,
            String title,
            String subtitle,
            List<BenchRow> rows,
            ToDoubleFunction<BenchRow> value) {
        Map<Integer, Curve> curves = new LinkedHashMap<>();
        for (BenchRow row : rows) {
            double y = value.applyAsDouble(row);
            curves.computeIfAbsent(
                            parameter(row, "linkMillis"),
                            millis ->
                                    new Curve("links " + millis + " ms", millis == 0 ? 0 : 7, false, new ArrayList<>()))
                    .points()
                    .add(new Point(parameter(row, "replicas"), y, HtmlReport.cell(rounded(y))));
        }
        if (!curves.isEmpty()) {
            List<Double> ticks = rows.stream()
                    .map(row -> (double) parameter(row, "replicas"))
                    .distinct()
                    .toList();
            pictures.add(
                    new CurveChart(WIDTH, title + " by group size", subtitle, "replicas, all on this machine", ticks)
                            .draw(List.copyOf(curves.values())));
        }
    }

    private static HtmlReport.Section header(Report report) {
        Machine machine = report.machine();
        Map<String, Object> figures = new LinkedHashMap<>();
        figures.put("cores of " + machine.processor(), machine.cores());
        figures.put("load before the run", rounded(machine.load()));
        figures.put("windows", report.pace().windows() + " of " + report.pace().windowMillis() + " ms");
        String note = report.summary().isEmpty() ? machine.java() : String.join(" ", report.summary());
        return new HtmlReport.Section("KingCobra benchmark", note, figures, List.of(), List.of());
    }

    private static HtmlReport.Section table(Report report) {
        return new HtmlReport.Section(
                "All rows",
                "The median, the least and the greatest rate of the windows. docs/internals/benchmarks.md explains each row.",
                Map.of(),
                List.of("row", "a second", "least", "greatest", "p50 ms", "p99 ms"),
                report.rows().stream().map(BenchPage::cells).toList());
    }

    private static List<Object> cells(BenchRow row) {
        return List.of(
                row.name(),
                rounded(row.perSecond().median()),
                rounded(row.perSecond().min()),
                rounded(row.perSecond().max()),
                cell(row.latencyMillis(50)),
                cell(row.latencyMillis(99)));
    }

    private static Object cell(OptionalDouble value) {
        return value.isPresent() ? rounded(value.getAsDouble()) : "-";
    }

    private static BigDecimal rounded(double value) {
        return BigDecimal.valueOf(value).round(new MathContext(3));
    }

    private static double medianMillis(BenchRow row) {
        return row.latencyMillis(50).orElseThrow();
    }

    private static OptionalDouble cpuMicros(BenchRow row) {
        return row.cpuMicrosWithoutCompiler().isPresent() ? row.cpuMicrosWithoutCompiler() : row.cpuMicros();
    }

    private static int parameter(BenchRow row, String name) {
        return requireNonNullElse(row.parameters().get(name), 0);
    }
}
