package org.kingcobra.cli.bench;

import com.google.common.collect.Lists;
import com.google.common.collect.Multimaps;
import java.time.temporal.ChronoUnit;
import java.util.ArrayList;
import java.util.Collections;
import java.util.Comparator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.function.ToDoubleFunction;
import org.kingcobra.bench.load.Failures;
import org.kingcobra.bench.load.internal.RateStep.Bottleneck;
import org.kingcobra.bench.load.internal.RequestRow;
import org.kingcobra.cli.bench.LoadReport.Interval;
import org.kingcobra.cli.bench.LoadReport.Percentiles;
import org.kingcobra.cli.bench.LoadReport.Step;
import org.kingcobra.picture.CurveChart;
import org.kingcobra.picture.CurveChart.Curve;
import org.kingcobra.picture.CurveChart.Point;
import org.kingcobra.picture.HtmlReport;

/** A {@link LoadReport} as one page: latency against throughput, latency over time, and the tables. */
final class LoadPage {
    private static final int WIDTH = 1_120;
    private static final int TIME_POINTS_MAX = 240;

    private record Line(String name, int color, ToDoubleFunction<Percentiles> percentile) {
        double millis(Optional<Percentiles> latency) {
            return percentile.applyAsDouble(latency.orElseThrow());
        }
    }

    private static final List<Line> LINES = List.of(
            new Line("p99", 1, Percentiles::p99),
            new Line("p90", 2, Percentiles::p90),
            new Line("p50", 0, Percentiles::p50));

    private LoadPage() {}

    static String of(LoadReport report) {
        List<String> pictures = new ArrayList<>();
        if (report.steps().stream().anyMatch(step -> step.okPerSecond() > 0)) {
            pictures.add(againstThroughput(report.steps()));
        }
        List<Interval> intervals = report.intervals().stream()
                .filter(each -> each.latencyMillis().isPresent())
                .toList();
        if (!intervals.isEmpty()) {
            pictures.add(report.steps().size() == 1 ? 0 : pictures.size(), overTime(intervals, report.steps()));
        }
        List<HtmlReport.Section> sections = new ArrayList<>(List.of(header(report)));
        sections.add(new HtmlReport.Section(
                "Steps",
                "The steps ran in this order. A step has a limit if less than 95 % of its operations completed in time.",
                Map.of(),
                LoadReport.COLUMNS,
                Lists.transform(report.steps(), Step::cells)));
        LoadReport.detailed(report.steps()).stream()
                .filter(step -> !step.requests().isEmpty())
                .forEach(step -> sections.add(requests(step)));
        List<Failures.Cause> causes = LoadReport.causes(report.steps());
        if (!causes.isEmpty()) {
            sections.add(new HtmlReport.Section(
                    "Failures",
                    "The counts cover all steps.",
                    Map.of(),
                    List.of("outcome", "reason", "count", "first message"),
                    Lists.transform(
                            causes,
                            cause ->
                                    List.<Object>of(cause.outcome(), cause.reason(), cause.count(), cause.example()))));
        }
        return HtmlReport.singleColumn(sections, pictures);
    }

    private static HtmlReport.Section requests(Step step) {
        return new HtmlReport.Section(
                LoadReport.requestsTitle(step),
                "Steps, stored bytes and microseconds are the means of one execution. The last column is the share of all execution time. "
                        + String.join(" ", RequestRow.refusalLines(step.requests())),
                Map.of(),
                RequestRow.COLUMNS,
                Lists.transform(step.requests(), RequestRow::cells));
    }

    private static HtmlReport.Section header(LoadReport report) {
        Map<String, Object> figures = new LinkedHashMap<>();
        report.sustainedPerSecond()
                .ifPresent(rate -> figures.put("sustained operations a second", LoadReport.number(rate)));
        figures.put("replicas", report.setup().replicas());
        figures.put("clients", report.setup().clients());
        figures.put("cores of the generator", report.machine().cores());
        figures.put("start", report.setup().start().truncatedTo(ChronoUnit.SECONDS));
        return new HtmlReport.Section(
                "Benchmark of " + report.setup().operation(),
                String.join(" ", report.summary()),
                figures,
                List.of(),
                List.of());
    }

    private static String againstThroughput(List<Step> all) {
        Map<Double, Step> lastByRate = new TreeMap<>();
        all.stream()
                .filter(step -> step.okPerSecond() > 0)
                .forEach(step -> lastByRate.put(step.offeredPerSecond(), step));
        List<Curve> curves = new ArrayList<>();
        for (Line line : LINES) {
            curves.add(new Curve(
                    line.name(),
                    line.color(),
                    false,
                    lastByRate.values().stream()
                            .map(step -> new Point(
                                    step.okPerSecond(),
                                    line.millis(step.latencyMillis()),
                                    "",
                                    step.limit() != Bottleneck.NONE))
                            .toList()));
        }
        return new CurveChart(
                        WIDTH,
                        "Latency against throughput",
                        "Latency counts from the intended start. Hollow points are rates that were not sustained. Both axes are logarithmic.",
                        "successful operations a second",
                        List.of(),
                        "latency in ms",
                        /* isTimeSeries= */ false)
                .draw(curves);
    }

    private static String overTime(List<Interval> intervals, List<Step> steps) {
        int merged = Math.ceilDiv(intervals.size(), TIME_POINTS_MAX);
        List<Curve> curves = new ArrayList<>();
        for (Line line : LINES) {
            Comparator<Interval> byLatency = Comparator.comparingDouble(each -> line.millis(each.latencyMillis()));
            List<Interval> shown = Lists.partition(intervals, merged).stream()
                    .map(part -> Collections.max(part, byLatency))
                    .toList();
            // The peaks of two steps can be neighbors, so each label stands in the middle of its step.
            List<Interval> labeled = new ArrayList<>();
            if (curves.isEmpty() && steps.size() > 1) {
                Multimaps.asMap(Multimaps.index(shown, Interval::step))
                        .values()
                        .forEach(step -> labeled.add(step.get(step.size() / 2)));
            }
            List<Point> points = new ArrayList<>();
            for (Interval each : shown) {
                String rate = LoadReport.number(steps.get(each.step() - 1).offeredPerSecond()) + "/s";
                points.add(new Point(
                        each.endSeconds(), line.millis(each.latencyMillis()), labeled.contains(each) ? rate : ""));
            }
            curves.add(new Curve(line.name(), line.color(), false, points));
        }
        return new CurveChart(
                        WIDTH,
                        "Latency over time",
                        (steps.size() == 1 ? "" : "The labels are the offered rates. ")
                                + "Each point covers the operations that ended in one second"
                                + (merged == 1 ? "." : ", the worst of " + merged + "."),
                        "seconds since the warm-up",
                        List.of(),
                        "latency in ms",
                        /* isTimeSeries= */ true)
                .draw(curves);
    }
}
