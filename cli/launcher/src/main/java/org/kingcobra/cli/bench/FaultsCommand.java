package org.kingcobra.cli.bench;

import com.google.common.primitives.Ints;
import com.google.common.util.concurrent.Uninterruptibles;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.stream.Stream;
import org.kingcobra.bench.BenchRun;
import org.kingcobra.bench.ProcessSection;
import org.kingcobra.bench.kill.NumberedLoad;
import org.kingcobra.bench.kill.ProcessFault;
import org.kingcobra.bench.kill.ProcessFault.Cost;
import org.kingcobra.bench.kill.ProcessFault.Kind;
import org.kingcobra.bench.kill.ProcessGroup;
import org.kingcobra.bench.load.internal.LoadFailedException;
import org.kingcobra.bench.measure.PacedLoad;
import org.kingcobra.bench.measure.Pipeline;
import org.kingcobra.bench.report.Figure;
import org.kingcobra.bench.report.TextTable;
import org.kingcobra.bft.Durability;
import org.kingcobra.bft.Identities;
import org.kingcobra.cli.ExitCode;
import org.kingcobra.cli.Subcommand;
import org.kingcobra.server.KingCobra;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;
import picocli.CommandLine.ParameterException;

@Command(
        name = "faults",
        description = "Measures how replica failures affect clients. It starts four replica processes under load, and"
                + " then kills them, freezes them or deletes their data at random.",
        footer = {
            "",
            "docs/internals/benchmarks.md explains each figure.",
            "",
            "Exit status: 0 on success, 1 if an operation was lost or executed twice,",
            "2 for invalid usage, 3 if an operation fails or a replica does not recover."
        })
final class FaultsCommand extends Subcommand {
    @Option(
            names = "--count",
            paramLabel = "N",
            defaultValue = "20",
            description = "the number of faults to inject (default: ${DEFAULT-VALUE})")
    private int count;

    @Option(
            names = "--seed",
            paramLabel = "S",
            defaultValue = "1",
            description = "the random seed of the faults (default: ${DEFAULT-VALUE})")
    private long seed;

    @Option(
            names = "--kinds",
            split = ",",
            paramLabel = "KIND",
            defaultValue = "KILL,SIGSTOP,WIPE",
            description = "the kinds of faults to inject, from ${COMPLETION-CANDIDATES} (default: ${DEFAULT-VALUE})")
    private List<Kind> kinds;

    @Option(
            names = "--sigstop-seconds",
            paramLabel = "S",
            defaultValue = "60",
            description = "the longest time for which a replica is frozen with SIGSTOP, in seconds (default:"
                    + " ${DEFAULT-VALUE})")
    private int sigstopSeconds;

    @Option(
            names = "--load-percent",
            paramLabel = "P",
            defaultValue = "60",
            description = "the load, in percent of the measured peak throughput (default: ${DEFAULT-VALUE})")
    private int loadPercent;

    @Option(
            names = "--warmup-seconds",
            paramLabel = "S",
            defaultValue = "60",
            description = "the warm-up before the peak is measured, in seconds (default: ${DEFAULT-VALUE})")
    private int warmupSeconds;

    @Override
    public Integer call() {
        if (Ints.min(count, sigstopSeconds, loadPercent, warmupSeconds) < 1) {
            throw new ParameterException(
                    spec().commandLine(), "invalid options: expected a count, seconds and percent of at least 1");
        }
        try (ProcessGroup group = new ProcessGroup(KingCobra.class, ProcessSection.class, Durability.DURABLE)) {
            var _ = group.startAll();
            NumberedLoad numbers = new NumberedLoad(
                    Stream.generate(() -> group.client(Identities.generate(), ProcessSection.UNDER_FAULTS))
                            .limit(BenchRun.CLIENTS)
                            .toList());
            show(TextTable.of(figures(run(group, numbers))));
            NumberedLoad.Total executed = numbers.executed();
            group.awaitEqual();
            boolean isExact = executed.equals(numbers.acknowledged());
            show(String.format(
                    Locale.ROOT,
                    "acknowledged %,d, executed %,d: %s",
                    numbers.acknowledged().count(),
                    executed.count(),
                    isExact
                            ? "nothing lost, nothing done twice, equal histories"
                            : "OPERATIONS WERE LOST OR DONE TWICE"));
            return isExact ? ExitCode.OK : ExitCode.FOUND_WRONG;
        } catch (LoadFailedException e) {
            err().println("kingcobra: " + e.getMessage());
            return ExitCode.GROUP_FAILED;
        }
    }

    private List<Cost> run(ProcessGroup group, NumberedLoad numbers) {
        Pipeline.Shape shape = BenchRun.PIPELINED;
        Duration warmup = Duration.ofSeconds(warmupSeconds);
        double peak = ProcessSection.peak(new Pipeline(shape, numbers), warmup);
        show(String.format(
                Locale.ROOT,
                "four processes, TLS, fsync on %s; peak %,.0f signed operations a second, load %d %%, seed %d",
                group.fileSystem(),
                peak,
                loadPercent,
                seed));
        List<Cost> costs = new ArrayList<>();
        try (PacedLoad load = new PacedLoad(shape, numbers, peak * loadPercent / 100)) {
            Uninterruptibles.sleepUninterruptibly(warmup.dividedBy(3));
            show(String.format(Locale.ROOT, "without a fault: longest pause %.0f ms", load.lapPauseMillis()));
            for (ProcessFault fault : ProcessFault.draw(seed, count, kinds, sigstopSeconds)) {
                Cost cost = fault.inflict(group, load);
                costs.add(cost);
                show(String.format(Locale.ROOT, "%4d %s", costs.size(), cost));
            }
        }
        return costs;
    }

    /** The pause after all four were killed has no target. */
    static List<Figure> figures(List<Cost> costs) {
        List<Figure> figures = new ArrayList<>();
        double[] pauses = costs.stream()
                .filter(cost ->
                        cost.fault().kind() != Kind.PLANNED_STOP && cost.fault().kind() != Kind.KILL_ALL)
                .mapToDouble(Cost::pauseMillis)
                .sorted()
                .toArray();
        if (pauses.length > 0) {
            figures.add(Figure.of("pause, median", percentile(pauses, 50), "ms"));
            figures.add(Figure.of("pause, 99th percentile", percentile(pauses, 99), "ms")
                    .atMost(250));
            figures.add(
                    Figure.of("pause, longest", percentile(pauses, 100), "ms").atMost(1_000));
        }
        costs.stream()
                .filter(cost -> cost.fault().kind() == Kind.PLANNED_STOP)
                .mapToDouble(Cost::awayPauseMillis)
                .max()
                .ifPresent(most -> figures.add(Figure.of("pause at a planned stop, longest", most, "ms")
                        .atMost(10)));
        figures.add(Figure.of(
                        "time to catch up, longest",
                        costs.stream().mapToDouble(Cost::levelSeconds).max().orElseThrow(),
                        "s")
                .atMost(10));
        return figures;
    }

    /** By the nearest rank. */
    private static double percentile(double[] sorted, int percent) {
        return sorted[Math.ceilDiv(sorted.length * percent, 100) - 1];
    }
}
