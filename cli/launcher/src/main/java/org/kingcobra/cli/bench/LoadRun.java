package org.kingcobra.cli.bench;

import com.google.common.base.Stopwatch;
import com.google.common.util.concurrent.ThreadFactoryBuilder;
import com.google.common.util.concurrent.Uninterruptibles;
import com.sun.management.OperatingSystemMXBean;
import java.io.IOException;
import java.io.PrintWriter;
import java.lang.management.ManagementFactory;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Collections;
import java.util.EnumSet;
import java.util.List;
import java.util.Locale;
import java.util.OptionalDouble;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;
import org.kingcobra.bench.load.Failures;
import org.kingcobra.bench.measure.LoadFailedException;
import org.kingcobra.bench.measure.OpenLoop;
import org.kingcobra.bench.measure.Pacer;
import org.kingcobra.bench.measure.RateStep;
import org.kingcobra.bench.measure.RateSweep;
import org.kingcobra.bench.measure.Tally;
import org.kingcobra.bench.measure.Tally.Ending;
import org.kingcobra.bench.report.Machine;
import org.kingcobra.bft.Client;
import org.kingcobra.bft.GroupConfig;
import org.kingcobra.bft.internal.text.SafeText;
import org.kingcobra.cli.ExitCode;
import org.kingcobra.cli.JsonOutput;
import org.kingcobra.cli.OutputFile;
import org.kingcobra.cli.UsageException;
import org.kingcobra.picture.HtmlReport;

/**
 * One measurement of a user's operation: it connects, warms up, runs one step for each rate, and reports.
 *
 * <p>The calling thread collects an interval each second. A {@link Pacer} starts the operations on a thread pool. After Ctrl-C, a shutdown
 * hook keeps the JVM alive until the calling thread has reported what was measured.
 */
final class LoadRun {
    private static final long INTERVAL_NANOS = TimeUnit.SECONDS.toNanos(1);
    private static final Duration EXIT_WAIT_MAX = Duration.ofSeconds(30);

    /** A cold JVM falls behind. The warm-up drops that backlog, so that it ends on time. */
    private static final Duration WARMUP_BACKLOG_MAX = Duration.ofMillis(250);

    /** A sweep warms up as fast as this many waiting callers can go, because a low rate leaves most code uncompiled. */
    private static final int SWEEP_WARMUP_CONCURRENCY = 64;

    private static final int SWEEP_WARMUP_PER_SECOND = 50_000;

    private final LoadOptions options;
    private final PrintWriter out;
    private final PrintWriter err;
    private final List<Runnable> operations = new ArrayList<>();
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
    int run(boolean json, @Nullable Path html) throws UsageException {
        options.check();
        UserOperation operation = UserOperation.load(options.operation, options.services);
        Machine machine = Machine.here();
        Thread hook = new Thread(this::interrupt, "load-report");
        Runtime.getRuntime().addShutdownHook(hook);
        try (LoadTarget target = new LoadTarget(options, this::notice)) {
            notice(options.startsGroup() ? "starting a temporary group" : "connecting to the group");
            GroupConfig config = target.open();
            for (Client client : target.clients()) {
                operations.add(operation.prepare(client));
            }
            hasBegun = true;
            warmUp();
            Instant start = Instant.now();
            boolean isComplete = measure(start);
            if (steps.isEmpty()) {
                throw new LoadFailedException("the run ended before anything was measured");
            }
            LoadReport report = LoadReport.of(
                    LoadReport.Setup.of(options, config, start), machine, isInterrupted, steps, intervals);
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
            var unused = Uninterruptibles.awaitUninterruptibly(finished, EXIT_WAIT_MAX);
        }
    }

    private void warmUp() {
        if (!options.warmup().isZero()) {
            OpenLoop.Plan plan = options.rates.isEmpty()
                    ? new OpenLoop.Plan(
                            SWEEP_WARMUP_PER_SECOND,
                            options.warmup(),
                            Math.min(options.concurrency, SWEEP_WARMUP_CONCURRENCY),
                            WARMUP_BACKLOG_MAX)
                    : new OpenLoop.Plan(
                            Collections.max(options.rates), options.warmup(), options.concurrency, WARMUP_BACKLOG_MAX);
            new Stage(plan, null).run();
        }
    }

    /** Returns false if the generator or its log failed. The finished steps are still worth a report. */
    private boolean measure(Instant start) {
        measured.start();
        try (IntervalLog log = new IntervalLog(options.hdrLog, start, options.rates.size() != 1)) {
            for (OptionalDouble rate = nextRate(); rate.isPresent() && !isInterrupted; rate = nextRate()) {
                new Stage(
                                new OpenLoop.Plan(
                                        rate.getAsDouble(), options.duration(), options.concurrency, options.timeout),
                                log)
                        .run();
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

    /** The load at one rate. The warm-up has no log, and records nothing. */
    private final class Stage {
        private final OpenLoop.Plan plan;
        private final @Nullable IntervalLog log;
        private final int number = steps.size() + 1;
        private final Failures failures = new Failures();
        private final double startSeconds = measured.elapsed().toNanos() / 1e9;
        private double lapSeconds;

        Stage(OpenLoop.Plan plan, @Nullable IntervalLog log) {
            this.plan = plan;
            this.log = log;
        }

        void run() {
            ExecutorService threads = Executors.newCachedThreadPool(new ThreadFactoryBuilder()
                    .setDaemon(true)
                    .setNameFormat("load-%d")
                    .build());
            long cpuBefore = cpuNanos();
            Pacer pacer = Pacer.start(
                    plan,
                    threads,
                    (request, onEnd) -> failures.run(operations.get((int) (request % operations.size())), onEnd));
            try {
                watch(pacer);
                double cores = (double) (cpuNanos() - cpuBefore) / pacer.elapsedNanos();
                synchronized (failures) {
                    // A temporary group shares this process, so the generator's part is unknown.
                    RateStep result = pacer.end(
                            options.startsGroup()
                                    ? Double.NaN
                                    : cores / Runtime.getRuntime().availableProcessors());
                    if (log != null) {
                        results.add(result);
                        steps.add(LoadReport.Step.of(result, failures.causes()));
                    }
                }
                endInterval(pacer);
            } finally {
                pacer.stopArrivals();
                threads.shutdownNow(); // The interrupt withdraws unfinished calls.
            }
        }

        private void watch(Pacer pacer) {
            long endNanos = plan.duration().toNanos();
            long deadlineNanos = endNanos + options.timeout.toNanos();
            while (true) {
                long tickNanos = (pacer.elapsedNanos() / INTERVAL_NANOS + 1) * INTERVAL_NANOS;
                if (tickNanos == endNanos) {
                    tickNanos += INTERVAL_NANOS / 2; // The last few answers need no interval of their own.
                }
                if (pacer.awaitDrained(Math.min(tickNanos, deadlineNanos)) || tickNanos >= deadlineNanos) {
                    return;
                } else if (isInterrupted) {
                    pacer.stopArrivals();
                    var unused = pacer.awaitDrained(pacer.elapsedNanos() + INTERVAL_NANOS);
                    return;
                }
                endInterval(pacer);
            }
        }

        private void endInterval(Pacer pacer) {
            Tally lap = pacer.lap();
            double seconds = pacer.elapsedNanos() / 1e9;
            LoadReport.Interval interval = LoadReport.Interval.of(number, startSeconds + seconds, lap);
            StringBuilder line = new StringBuilder(String.format(
                    Locale.ROOT,
                    "%-9s %3.0f of %s s: %,6d ok, %,4d in flight",
                    log == null ? "warm-up" : LoadReport.number(plan.perSecond()) + "/s",
                    seconds,
                    LoadReport.number(plan.duration().toMillis() / 1e3),
                    lap.count(Ending.OK),
                    pacer.inFlight()));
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
