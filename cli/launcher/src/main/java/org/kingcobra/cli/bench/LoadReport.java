package org.kingcobra.cli.bench;

import com.google.common.collect.Lists;
import java.math.BigDecimal;
import java.math.MathContext;
import java.math.RoundingMode;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Collections;
import java.util.Comparator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalDouble;
import java.util.OptionalInt;
import java.util.stream.DoubleStream;
import java.util.stream.Stream;
import org.HdrHistogram.Histogram;
import org.kingcobra.bench.load.Failures;
import org.kingcobra.bench.load.internal.HostLoad;
import org.kingcobra.bench.load.internal.RateStep;
import org.kingcobra.bench.load.internal.RateStep.Bottleneck;
import org.kingcobra.bench.load.internal.RequestRow;
import org.kingcobra.bench.load.internal.StepDiagnosis;
import org.kingcobra.bench.load.internal.Tally;
import org.kingcobra.bench.load.internal.Tally.Ending;
import org.kingcobra.bench.report.Machine;
import org.kingcobra.bft.GroupConfig;
import org.kingcobra.bft.internal.text.SafeText;
import org.kingcobra.bft.model.Digest;
import org.kingcobra.cli.TextColumns;
import org.kingcobra.mac.LedgerStatus;
import org.kingcobra.picture.HtmlReport;

/** The result of a {@link LoadRun}. Its components are the fields of the JSON (docs/how-to/measure.md). */
record LoadReport(
        String schema,
        int version,
        List<String> summary,
        Setup setup,
        Machine machine,
        boolean interrupted,
        OptionalDouble sustainedPerSecond,
        List<Step> steps,
        List<Interval> intervals) {
    static final List<String> COLUMNS = List.of(
            "offered/s",
            "ok/s",
            "p50 ms",
            "p90 ms",
            "p99 ms",
            "p99.9 ms",
            "max ms",
            "refused",
            "timeout",
            "error",
            "unstarted",
            "unfinished",
            "limit");

    /** @param loopback whether the group file places a replica on the generator's machine */
    record Setup(
            String operation,
            Digest group,
            int replicas,
            boolean loopback,
            int clients,
            int concurrency,
            long warmupMillis,
            long timeoutMillis,
            Instant start) {
        static Setup of(LoadOptions options, GroupConfig config, int clients, Instant start) {
            return new Setup(
                    options.operation,
                    config.genesis().groupId(),
                    config.chain().newest().size().n(),
                    config.addresses().values().stream()
                            .anyMatch(address -> address.host().matches("localhost|127\\..*|\\[?::1]?")),
                    clients,
                    options.concurrency,
                    options.warmup().toMillis(),
                    options.timeout.toMillis(),
                    start);
        }
    }

    /** In milliseconds. */
    record Percentiles(
            double mean, double p50, double p75, double p90, double p95, double p99, double p999, double max) {
        static Optional<Percentiles> of(Histogram nanos) {
            double[] at = DoubleStream.of(50, 75, 90, 95, 99, 99.9, 100)
                    .map(percent -> millis((double) nanos.getValueAtPercentile(percent)))
                    .toArray();
            return nanos.getTotalCount() == 0
                    ? Optional.empty()
                    : Optional.of(
                            new Percentiles(millis(nanos.getMean()), at[0], at[1], at[2], at[3], at[4], at[5], at[6]));
        }

        private static double millis(double nanos) {
            return Math.ceil(nanos / 1e3) / 1e3;
        }
    }

    record Counts(long ok, long refused, long timeout, long error, long unstarted, long unfinished) {
        static Counts of(Tally tally) {
            return new Counts(
                    tally.count(Ending.OK),
                    tally.count(Ending.REFUSED),
                    tally.count(Ending.TIMEOUT),
                    tally.count(Ending.ERROR),
                    tally.count(Ending.UNSTARTED),
                    tally.count(Ending.UNFINISHED));
        }
    }

    record Interval(int step, double endSeconds, Counts counts, Optional<Percentiles> latencyMillis) {
        static Interval of(int step, double endSeconds, Tally tally) {
            return new Interval(step, endSeconds, Counts.of(tally), Percentiles.of(tally.latency()));
        }
    }

    record Generator(double lagP99Millis, boolean late, OptionalInt cpuPercent) {}

    record Step(
            double offeredPerSecond,
            double okPerSecond,
            double seconds,
            Counts counts,
            Optional<Percentiles> latencyMillis,
            Bottleneck limit,
            Generator generator,
            List<Failures.Cause> failures,
            Optional<String> cause,
            List<String> findings,
            OptionalDouble executingShare,
            Optional<HostLoad> host,
            List<RequestRow> requests) {
        static Step of(StepDiagnosis diagnosis, List<Failures.Cause> failures) {
            RateStep step = diagnosis.step();
            double cpuShare = step.generator().cpuShare();
            Generator generator = new Generator(
                    step.generator().lag().getValueAtPercentile(99) / 1e6,
                    step.isGeneratorLate(),
                    Double.isNaN(cpuShare) ? OptionalInt.empty() : OptionalInt.of((int) (100 * cpuShare)));
            return new Step(
                    step.offeredPerSecond(),
                    step.okPerSecond(),
                    step.seconds(),
                    Counts.of(step.tally()),
                    Percentiles.of(step.tally().latency()),
                    diagnosis.limit(),
                    generator,
                    failures,
                    diagnosis.cause(),
                    diagnosis.findings(),
                    diagnosis.profile().busyShare(),
                    diagnosis.host(),
                    diagnosis.profile().rows());
        }

        boolean hasSuccess() {
            return counts.ok() > 0;
        }

        /** Whether the median exceeds a twentieth of the step, so that mere jitter can fail it. */
        boolean isShort() {
            return latencyMillis
                    .filter(latency -> 20 * latency.p50() > 1e3 * seconds)
                    .isPresent();
        }

        List<Object> cells() {
            List<Object> cells = new ArrayList<>(List.of(rounded(offeredPerSecond), rounded(okPerSecond)));
            latencyMillis.ifPresentOrElse(
                    at -> DoubleStream.of(at.p50(), at.p90(), at.p99(), at.p999(), at.max())
                            .forEach(millis ->
                                    cells.add(BigDecimal.valueOf(millis).setScale(1, RoundingMode.HALF_UP))),
                    () -> cells.addAll(Collections.nCopies(5, "-")));
            cells.addAll(List.of(
                    counts.refused(), counts.timeout(), counts.error(), counts.unstarted(), counts.unfinished()));
            cells.add(limit == Bottleneck.NONE ? "-" : limit.toString());
            return cells;
        }
    }

    static LoadReport of(
            Setup setup, Machine machine, boolean interrupted, List<Step> steps, List<Interval> intervals) {
        Optional<Step> best = best(steps);
        List<String> summary = new ArrayList<>();
        if (interrupted) {
            summary.add("The run was interrupted, so its last step is incomplete.");
        }
        if (steps.stream().noneMatch(Step::hasSuccess)) {
            summary.add("No operation succeeded.");
        }
        best.ifPresent(step -> summary.add(
                "The group sustained %s operations a second, with a median latency of %s ms and a 99th percentile of %s ms."
                        .formatted(
                                number(step.okPerSecond()),
                                number(step.latencyMillis().orElseThrow().p50()),
                                number(step.latencyMillis().orElseThrow().p99()))));
        firstTooHigh(steps).ifPresent(step -> summary.add(explainLimit(step, setup)));
        summary.addAll(detailed(steps).getLast().findings());
        summary.addAll(caveats(setup, steps));
        return new LoadReport(
                "kingcobra.load",
                1,
                summary,
                setup,
                machine,
                interrupted,
                best.stream().mapToDouble(Step::okPerSecond).max(),
                steps,
                intervals);
    }

    private static Optional<Step> best(List<Step> steps) {
        return steps.stream()
                .filter(step -> step.limit() == Bottleneck.NONE && step.hasSuccess())
                .max(Comparator.comparingDouble(Step::okPerSecond));
    }

    /**
     * The lowest rate above the best one that was not sustained. A rate near the limit can fail by mere jitter, so a step that shows a
     * request as the cause comes first. Of two attempts the later counts, because its code was warmer.
     */
    private static Optional<Step> firstTooHigh(List<Step> steps) {
        double sustained = best(steps).map(Step::offeredPerSecond).orElse(0.0);
        return steps.reversed().stream()
                .filter(step -> step.limit() != Bottleneck.NONE && step.offeredPerSecond() > sustained)
                .filter(step -> step.latencyMillis().isPresent())
                .min(Comparator.comparing((Step step) -> step.cause().isEmpty())
                        .thenComparingDouble(Step::offeredPerSecond));
    }

    /** The one or two steps whose requests the text and the page show. The summary explains the last of them. */
    static List<Step> detailed(List<Step> steps) {
        List<Step> telling = Stream.concat(best(steps).stream(), firstTooHigh(steps).stream())
                .toList();
        return telling.isEmpty() ? List.of(steps.getLast()) : telling;
    }

    static String requestsTitle(Step step) {
        return "Requests at " + number(step.offeredPerSecond()) + " operations a second"
                + (step.limit() == Bottleneck.NONE ? "" : " (not sustained)");
    }

    private static String explainLimit(Step step, Setup setup) {
        String reason = switch (step.limit()) {
            case GENERATOR ->
                "the load generator was the limit, not the group. Give it more cores, or run several generators.";
            case CONCURRENCY -> "--concurrency " + setup.concurrency() + " was the limit, not the group. Raise it.";
            case GROUP, SERVICE, HOST, NONE ->
                "the group fell behind, and completed " + number(step.okPerSecond()) + " a second.";
        };
        return "At " + number(step.offeredPerSecond()) + " a second " + reason;
    }

    private static List<String> caveats(Setup setup, List<Step> steps) {
        List<String> caveats = new ArrayList<>();
        steps.stream()
                .filter(step -> step.generator().late())
                .max(Comparator.comparingDouble(step -> step.generator().lagP99Millis()))
                .ifPresent(step -> caveats.add(
                        "At %s a second the generator started 1 %% of the operations at least %s ms late, which inflates the latency."
                                .formatted(
                                        number(step.offeredPerSecond()),
                                        number(step.generator().lagP99Millis()))));
        long unanswered = steps.stream()
                .map(Step::counts)
                .mapToLong(counts -> counts.timeout() + counts.unstarted() + counts.unfinished())
                .sum();
        if (unanswered > 0) {
            caveats.add(
                    HtmlReport.cell(unanswered)
                            + " of the operations got no answer. Their waiting time counts as latency, which is a lower bound.");
        }
        if (causes(steps).stream().anyMatch(cause -> cause.reason().equals(LedgerStatus.INSUFFICIENT_FUNDS.name()))) {
            caveats.add("A client lacked coins. Mint or pay coins to a key, and name that key with --as.");
        }
        if (steps.size() > 1 && steps.stream().allMatch(Step::isShort)) {
            caveats.add(
                    "Every step was short compared with its latency, so the limit is uncertain. Raise --duration, or try lower rates.");
        }
        if (steps.stream().allMatch(step -> step.executingShare().isEmpty())) {
            caveats.add(
                    "A client cannot see the cost of requests. To see their execution time, pass --metrics for a replica that you run.");
        }
        if (setup.loopback()) {
            caveats.add("The generator shared its machine with replicas, so they competed for its cores.");
        }
        return caveats;
    }

    /** The failures of all steps, with the most frequent first. */
    static List<Failures.Cause> causes(List<Step> steps) {
        Map<String, Failures.Cause> sums = new LinkedHashMap<>();
        steps.forEach(step ->
                step.failures().forEach(cause -> sums.merge(cause.outcome() + cause.reason(), cause, Failures::sum)));
        return sums.values().stream()
                .sorted(Comparator.comparingLong(Failures.Cause::count).reversed())
                .toList();
    }

    String text() {
        List<List<String>> rows = new ArrayList<>(List.of(COLUMNS));
        steps.forEach(step -> rows.add(Lists.transform(step.cells(), HtmlReport::cell)));
        List<String> lines = new ArrayList<>(summary);
        lines.add("");
        lines.addAll(TextColumns.align(rows, column -> true));
        lines.add("");
        for (Step step : detailed(steps)) {
            if (!step.requests().isEmpty()) {
                lines.add(requestsTitle(step) + ":");
                RequestRow.table(step.requests()).forEach(line -> lines.add(SafeText.line(line)));
                lines.add("");
            }
        }
        for (Failures.Cause cause : causes(steps)) {
            lines.add(SafeText.line(HtmlReport.cell(cause.count()) + " " + cause.outcome() + ": " + cause.reason()
                    + (cause.example().isEmpty() ? "" : " (" + cause.example() + ")")));
        }
        return String.join("\n", lines).stripTrailing() + "\n";
    }

    static String number(double value) {
        return HtmlReport.cell(rounded(value));
    }

    private static BigDecimal rounded(double value) {
        return value >= 100
                ? BigDecimal.valueOf(Math.round(value))
                : BigDecimal.valueOf(value).round(new MathContext(3)).stripTrailingZeros();
    }
}
