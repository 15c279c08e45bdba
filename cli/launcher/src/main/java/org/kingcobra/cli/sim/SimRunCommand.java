package org.kingcobra.cli.sim;

import java.io.PrintWriter;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;
import org.kingcobra.bft.model.Digest;
import org.kingcobra.cli.ExitCode;
import org.kingcobra.cli.ProgressPrinter;
import org.kingcobra.cli.Subcommand;
import org.kingcobra.cli.UsageException;
import org.kingcobra.sim.internal.timeline.ReportText;
import org.kingcobra.sim.report.SimReport;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;

@Command(
        name = "run",
        description = "Runs random schedules, and prints a replay string for each one that violates an invariant. The"
                + " last line of output counts those schedules.",
        footer = {
            "",
            "Each schedule depends only on --seed and its own number.%nA run with --schedules is"
                    + " therefore reproducible, with any number of threads.",
            "",
            "Exit status: 0 if all invariants hold, 1 if one is violated, 2 for invalid usage."
        })
final class SimRunCommand extends Subcommand {
    private static final int SECONDS_DEFAULT = 60;

    /** A schedule of a small group takes a few seconds at most. */
    private static final int OVERDUE_SECONDS = 60;

    @Option(
            names = "--seconds",
            paramLabel = "SECONDS",
            description = "stop starting new schedules after this many seconds (default: 60)")
    private @Nullable Integer seconds;

    @Option(
            names = "--schedules",
            paramLabel = "N",
            description = "run this many schedules, with no time limit unless you also pass --seconds")
    private @Nullable Integer schedules;

    @Option(
            names = "--index",
            paramLabel = "I",
            description = "run shard I of a simulation that is split across machines, starting at schedule I * N;"
                    + " requires --schedules N")
    private int index;

    @Option(
            names = "--hashes",
            description = "print the hash of each schedule's trace instead of statistics, to compare two runs")
    private boolean hashes;

    @Mixin
    private ScheduleOptions options;

    @Override
    public Integer call() {
        Schedules generated = options.schedules();
        int threads = options.threads();
        if (hashes && schedules == null) {
            throw new UsageException("--hashes needs a fixed number of schedules: add --schedules");
        }
        long count = schedules == null ? Long.MAX_VALUE : schedules;
        UsageException.checkAtLeast("--schedules", count, 1);
        if (index < 0 || (index > 0 && schedules == null)) {
            throw new UsageException("invalid --index: expected at least 0, together with --schedules");
        }
        long first = index * count;
        ProgressPrinter progress = new ProgressPrinter(err());
        RunStatistics statistics = new RunStatistics();
        TreeMap<Long, Digest> traces = new TreeMap<>();
        long start = System.nanoTime();
        long end = endNanos(start);
        ScheduleWorkers.run(threads, offset -> offset < count && System.nanoTime() - end < 0, offset -> {
            long number = first + offset;
            SimReport report = runWatched(generated, number);
            statistics.add(number, report);
            if (hashes) {
                synchronized (traces) {
                    traces.put(number, report.trace());
                }
            }
            reportProgress(progress, statistics);
        });
        if (hashes) {
            traces.forEach((number, trace) -> out().print("schedule " + number + " " + trace + "\n"));
        } else {
            out().print(statistics.text(System.nanoTime() - start));
        }
        return printViolations(out(), statistics);
    }

    /** A bug may crash the run or loop for ever, and the summary then never comes. So each suspect schedule is named at once. */
    private SimReport runWatched(Schedules generated, long number) {
        CompletableFuture<Boolean> ended = new CompletableFuture<>();
        var _ = ended.completeOnTimeout(false, OVERDUE_SECONDS, TimeUnit.SECONDS)
                .thenAccept(isInTime -> {
                    if (!isInTime) {
                        err().println("kingcobra: schedule " + number + " has run for " + OVERDUE_SECONDS
                                + " s. If it never ends, replay " + generated.scenario(number));
                    }
                });
        try {
            SimReport report = generated.run(number);
            if (!report.isClean()) {
                err().println("kingcobra: schedule " + number + " violates "
                        + report.violations().get(0).invariant() + ": replay " + report.scenario());
            }
            return report;
        } finally {
            ended.complete(true);
        }
    }

    private long endNanos(long startNanos) {
        int limit = seconds != null ? seconds : SECONDS_DEFAULT;
        UsageException.checkAtLeast("--seconds", limit, 1);
        boolean unlimited = seconds == null && schedules != null;
        return unlimited ? startNanos + Long.MAX_VALUE : startNanos + TimeUnit.SECONDS.toNanos(limit);
    }

    private static void reportProgress(ProgressPrinter progress, RunStatistics statistics) {
        synchronized (progress) {
            progress.at("schedules " + statistics.schedules() + ", violating "
                    + statistics.violating().size());
        }
    }

    private static int printViolations(PrintWriter out, RunStatistics statistics) {
        var violating = statistics.violating();
        violating.values().forEach(report -> {
            String first = ReportText.line(
                    report.violations().get(0), report.scenario().replicas());
            int others = report.violations().size() - 1;
            out.print("violation " + first + (others > 0 ? " (and " + others + " more)" : "") + "\n");
            out.print("replay " + report.scenario() + "\n");
        });
        out.print("violations " + violating.size() + "\n");
        return violating.isEmpty() ? ExitCode.OK : ExitCode.FOUND_WRONG;
    }
}
