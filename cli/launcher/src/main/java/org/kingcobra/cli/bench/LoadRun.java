package org.kingcobra.cli.bench;

import com.google.common.base.Stopwatch;
import com.google.common.util.concurrent.Uninterruptibles;
import com.sun.management.OperatingSystemMXBean;
import java.io.IOException;
import java.io.PrintWriter;
import java.lang.management.ManagementFactory;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.EnumSet;
import java.util.List;
import java.util.Locale;
import java.util.OptionalDouble;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.atomic.AtomicLong;
import org.jspecify.annotations.Nullable;
import org.kingcobra.bench.load.CallProbe;
import org.kingcobra.bench.load.LoadGenerator;
import org.kingcobra.bench.load.LoadMonitor;
import org.kingcobra.bench.load.LoadResult;
import org.kingcobra.bench.load.internal.ExecutionTotals;
import org.kingcobra.bench.load.internal.LoadFailedException;
import org.kingcobra.bench.load.internal.OpenLoop;
import org.kingcobra.bench.load.internal.RateStep;
import org.kingcobra.bench.load.internal.RateSweep;
import org.kingcobra.bench.load.internal.Tally;
import org.kingcobra.bench.load.internal.Tally.Ending;
import org.kingcobra.bench.report.Machine;
import org.kingcobra.bft.GroupConfig;
import org.kingcobra.bft.internal.text.SafeText;
import org.kingcobra.cli.ExitCode;
import org.kingcobra.cli.JsonOutput;
import org.kingcobra.cli.OutputFile;
import org.kingcobra.picture.HtmlReport;

/**
 * One measurement of a user's operation: it connects, warms up, runs one step for each rate, and reports.
 *
 * <p>A {@link LoadGenerator} runs the operations, and the calling thread collects an interval each second. After Ctrl-C, a shutdown
 * hook keeps the JVM alive until the calling thread has reported what was measured.
 */
final class LoadRun {
    private static final Duration EXIT_WAIT_MAX = Duration.ofSeconds(30);

    private final LoadOptions options;
    private final PrintWriter out;
    private final PrintWriter err;
    private final List<RateStep> results = new ArrayList<>();
    private final List<LoadReport.Step> steps = new ArrayList<>();
    private final List<LoadReport.Interval> intervals = new ArrayList<>();
    private final Stopwatch measured = Stopwatch.createUnstarted();
    private final CountDownLatch finished = new CountDownLatch(1);
    private volatile boolean hasBegun;
    private volatile boolean isInterrupted;

    LoadRun(LoadOptions options, PrintWriter out, PrintWriter err) {
        this.options = options;
        this.out = out;
        this.err = err;
    }

    /** Measures, prints the report, and returns the exit status. */
    int run(boolean json, @Nullable Path html) {
        options.check();
        UserOperation operation = UserOperation.load(options.operation, options.services);
        int instances = options.clients(operation);
        Machine machine = Machine.here();
        Thread hook = new Thread(this::interrupt, "load-report");
        Runtime.getRuntime().addShutdownHook(hook);
        try (LoadTarget target = new LoadTarget(options, this::notice)) {
            notice(options.startsGroup() ? "starting a temporary group" : "connecting to the group");
            GroupConfig config = target.open();
            CallProbe calls = new CallProbe();
            List<?> subjects = operation.hasRoles()
                    ? target.roles(instances).stream().map(calls::observe).toList()
                    : target.clients(instances).stream().map(calls::observe).toList();
            List<Runnable> operations =
                    subjects.stream().map(operation::prepare).toList();
            hasBegun = true;
            LoadGenerator generator = generator(operations, calls, target.costs());
            generator.warmUp(options.rates, new StepMonitor(null));
            Instant start = Instant.now();
            boolean isComplete = measure(generator, start);
            if (steps.isEmpty()) {
                throw new LoadFailedException("the run ended before anything was measured");
            }
            LoadReport report = LoadReport.of(
                    LoadReport.Setup.of(options, config, instances, start), machine, isInterrupted, steps, intervals);
            out.append(json ? JsonOutput.of(report) + "\n" : report.text()).flush();
            if (html != null) {
                OutputFile.write(html, LoadPage.of(report));
            }
            int status = steps.stream().anyMatch(LoadReport.Step::hasSuccess) ? ExitCode.OK : ExitCode.FOUND_WRONG;
            return isComplete ? status : ExitCode.GROUP_FAILED;
        } finally {
            finished.countDown();
            if (!isInterrupted) {
                Runtime.getRuntime().removeShutdownHook(hook);
            }
        }
    }

    private void interrupt() {
        isInterrupted = true;
        if (hasBegun || options.startsGroup()) {
            var _ = Uninterruptibles.awaitUninterruptibly(finished, EXIT_WAIT_MAX);
        }
    }

    /** The clients take turns. */
    private LoadGenerator generator(List<Runnable> operations, CallProbe calls, ExecutionTotals.Source costs) {
        AtomicLong turns = new AtomicLong();
        Runnable inTurn = () -> operations
                .get(Math.floorMod(turns.getAndIncrement(), operations.size()))
                .run();
        return LoadGenerator.probing(inTurn, calls, costs)
                .withWarmup(options.warmup())
                .withDuration(options.duration())
                .withTimeout(options.timeout)
                .withConcurrency(options.concurrency);
    }

    /** Returns false if the generator or its log failed. The finished steps are still worth a report. */
    private boolean measure(LoadGenerator generator, Instant start) {
        measured.start();
        try (IntervalLog log = new IntervalLog(options.hdrLog, start, options.rates.size() != 1)) {
            for (OptionalDouble rate = nextRate(); rate.isPresent() && !isInterrupted; rate = nextRate()) {
                LoadResult result = generator.measure(rate.getAsDouble(), new StepMonitor(log));
                results.add(result.step());
                steps.add(LoadReport.Step.of(result.diagnosis(), result.causes()));
            }
            return true;
        } catch (IOException e) {
            notice("cannot write " + options.hdrLog + ": " + e.getMessage());
        } catch (LoadFailedException e) {
            notice(e.getMessage() + ". Try a lower --concurrency");
        }
        return false;
    }

    private OptionalDouble nextRate() {
        return options.rates.isEmpty()
                ? RateSweep.next(results)
                : options.rates.stream()
                        .skip(results.size())
                        .mapToDouble(rate -> rate)
                        .findFirst();
    }

    private void notice(String text) {
        err.println("kingcobra: " + SafeText.line(text));
    }

    private static long cpuNanos() {
        return ManagementFactory.getPlatformMXBean(OperatingSystemMXBean.class).getProcessCpuTime();
    }

    /** Prints and records the intervals of one rate. The warm-up has no log, and records nothing. */
    private final class StepMonitor implements LoadMonitor {
        private final @Nullable IntervalLog log;
        private final int number = steps.size() + 1;
        private final long cpuNanosBefore = cpuNanos();
        private final double startSeconds = measured.elapsed().toNanos() / 1e9;
        private double lapSeconds;

        StepMonitor(@Nullable IntervalLog log) {
            this.log = log;
        }

        @Override
        public boolean isCancelled() {
            return isInterrupted;
        }

        @Override
        public double cpuShare(long elapsedNanos) {
            double cores = (double) (cpuNanos() - cpuNanosBefore) / elapsedNanos;
            return options.startsGroup()
                    ? Double.NaN
                    : cores / Runtime.getRuntime().availableProcessors();
        }

        @Override
        public void onInterval(OpenLoop.Plan plan, Tally lap, double seconds, int inFlight) {
            LoadReport.Interval interval = LoadReport.Interval.of(number, startSeconds + seconds, lap);
            StringBuilder line = new StringBuilder(String.format(
                    Locale.ROOT,
                    "%-9s %3.0f of %s s: %,6d ok, %,4d in flight",
                    log == null ? "warm-up" : LoadReport.number(plan.perSecond()) + "/s",
                    seconds,
                    LoadReport.number(plan.duration().toMillis() / 1e3),
                    lap.count(Ending.OK),
                    inFlight));
            if (log != null) {
                log.add(number, startSeconds + lapSeconds, startSeconds + seconds, lap);
                intervals.add(interval);
                interval.latencyMillis()
                        .ifPresent(latency -> line.append(", p50 " + LoadReport.number(latency.p50()) + " ms, p99 "
                                + LoadReport.number(latency.p99()) + " ms"));
            }
            for (Ending ending : EnumSet.range(Ending.REFUSED, log == null ? Ending.ERROR : Ending.UNFINISHED)) {
                if (lap.count(ending) > 0) {
                    line.append(", " + HtmlReport.cell(lap.count(ending)) + " " + ending);
                }
            }
            if (Math.round(seconds) > Math.ceil(plan.duration().toMillis() / 1e3)) {
                line.append(" (waiting for the last operations)");
            }
            err.println(line);
            lapSeconds = seconds;
        }
    }
}
