package org.kingcobra.cli.bench;

import static java.util.Objects.requireNonNull;
import static org.kingcobra.bench.ycsb.YcsbJvmMain.JRAFT;
import static org.kingcobra.bench.ycsb.YcsbJvmMain.KINGCOBRA;
import static org.kingcobra.cli.UsageException.expect;

import com.google.common.base.Ascii;
import com.google.common.primitives.Ints;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Collections;
import java.util.EnumSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;
import org.kingcobra.bench.compare.BenchJvm;
import org.kingcobra.bench.compare.ClassPaths;
import org.kingcobra.bench.load.internal.LoadFailedException;
import org.kingcobra.bench.measure.BenchRow;
import org.kingcobra.bench.measure.InterleavedRuns;
import org.kingcobra.bench.measure.InterleavedRuns.MeasuredSystem;
import org.kingcobra.bench.measure.WarmUp;
import org.kingcobra.bench.measure.WindowPlan;
import org.kingcobra.bench.report.Machine;
import org.kingcobra.bench.report.Report;
import org.kingcobra.bench.report.TextTable;
import org.kingcobra.bench.ycsb.KingCobraBinding;
import org.kingcobra.bench.ycsb.YcsbJvmMain;
import org.kingcobra.bench.ycsb.YcsbWorkload;
import org.kingcobra.bft.GroupConfig;
import org.kingcobra.cli.ExitCode;
import org.kingcobra.cli.ProgressPrinter;
import org.kingcobra.cli.Subcommand;
import org.kingcobra.cli.group.GroupFileOptions;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;

/** The command {@code bench ycsb}. Each system has its own JVM, which stays warm from one workload to the next. */
@Command(
        name = "ycsb",
        description = "Runs the Yahoo! Cloud Serving Benchmark (YCSB), workloads A to F. It uses a temporary group, or"
                + " your running group if you pass --config.",
        footer = {
            "",
            "docs/internals/ycsb.md explains the method, and how to use YCSB's own client.",
            "",
            "Exit status: 0 on success, 2 for invalid usage, 3 if any operation fails."
        })
final class YcsbCommand extends Subcommand {
    /** Options replace these properties, or only YCSB's own client reads them. */
    private static final String UNSUPPORTED =
            "recordcount|threadcount|operationcount|maxexecutiontime|target|insertstart|insertcount"
                    + "|workload|db|export.*|measurement.*|hdrhistogram.*|kingcobra.*";

    private static final long PROGRESS_NANOS = TimeUnit.SECONDS.toNanos(2);

    @Option(
            names = "--workloads",
            split = ",",
            paramLabel = "LETTER",
            description = "run only these workloads, from A to F (default: all)")
    private Set<YcsbWorkload> workloads = Set.of();

    @Option(
            names = "--raft",
            description =
                    "for comparison, also run workloads A and C on the Raft library SOFAJRaft, in alternating measurement"
                            + " windows")
    private boolean raft;

    @Option(
            names = "--config",
            paramLabel = "FILE",
            description = "the group.yaml of a running group (default: start a temporary group)")
    private @Nullable Path config;

    @Option(
            names = "--keys",
            paramLabel = "FOLDER",
            description = "the folder that contains the key files (default: the folder of --config)")
    private @Nullable Path keys;

    @Option(
            names = "--as",
            paramLabel = "NAME",
            description = "sign requests with the key file NAME.p12 (default: a new key)")
    private @Nullable String identity;

    @Option(
            names = "--records",
            paramLabel = "N",
            description = "the number of records to load (default: ${DEFAULT-VALUE})")
    private int records = 10_000;

    @Option(
            names = "--threads",
            paramLabel = "N",
            description = "the number of client threads (default: ${DEFAULT-VALUE})")
    private int threads = 64;

    @Option(
            names = "--windows",
            paramLabel = "N",
            description = "the number of measurement windows for each result (default: ${DEFAULT-VALUE})")
    private int windows = 5;

    @Option(
            names = "--window-millis",
            paramLabel = "M",
            description = "the length of each measurement window, in milliseconds (default: ${DEFAULT-VALUE})")
    private int windowMillis = 2_000;

    @Option(
            names = {"-p", "--property"},
            paramLabel = "NAME=VALUE",
            description = "a property of YCSB's CoreWorkload, such as dataintegrity=true")
    private Map<String, String> properties = new TreeMap<>();

    @Option(names = "--json", description = "print one JSON object instead of the table")
    private boolean json;

    @Override
    public Integer call() {
        checkOptions();
        ProgressPrinter progress = new ProgressPrinter(err());
        Machine machine = Machine.here(); // before our own load
        WindowPlan plan = new WindowPlan(windows, windowMillis, 0);
        try (BenchJvm peer = raft ? start(JRAFT, ClassPaths.peers(this::warn)) : null;
                BenchJvm ours = start(KINGCOBRA, ClassPaths.own())) {
            List<BenchRow> rows = new ArrayList<>();
            for (YcsbWorkload workload : selection()) {
                List<MeasuredSystem> systems = new ArrayList<>();
                if (peer != null && isCompared(workload)) {
                    tryPrepare(JRAFT, peer, workload, progress).ifPresent(systems::add);
                }
                tryPrepare(KINGCOBRA, ours, workload, progress).ifPresent(systems::add);
                rows.addAll(InterleavedRuns.run(systems, plan, progress::at, this::printFailure));
            }
            if (!rows.isEmpty()) {
                out().append(render(new Report(machine, "smart", plan, rows, List.of(), List.of())))
                        .flush();
            }
            return ours.hasFailed() || (peer != null && peer.hasFailed()) ? ExitCode.GROUP_FAILED : ExitCode.OK;
        } catch (LoadFailedException e) {
            printFailure(e);
            return ExitCode.GROUP_FAILED;
        }
    }

    private void printFailure(LoadFailedException failure) {
        err().println("kingcobra: " + failure.getMessage());
    }

    /** Empty if the system fails now, or has failed in an earlier workload. */
    private Optional<MeasuredSystem> tryPrepare(
            String system, BenchJvm jvm, YcsbWorkload workload, ProgressPrinter progress) {
        try {
            return jvm.hasFailed() ? Optional.empty() : Optional.of(prepare(system, jvm, workload, progress));
        } catch (LoadFailedException e) {
            printFailure(e);
            return Optional.empty();
        }
    }

    private Set<YcsbWorkload> selection() {
        return workloads.isEmpty() ? EnumSet.allOf(YcsbWorkload.class) : EnumSet.copyOf(workloads);
    }

    private static boolean isCompared(YcsbWorkload workload) {
        return workload == YcsbWorkload.A || workload == YcsbWorkload.C;
    }

    private void checkOptions() {
        expect(Ints.min(threads, windows, windowMillis) >= 1, "--threads, --windows and --window-millis of at least 1");
        expect(records >= 2, "--records of at least 2");
        expect(!raft || config == null, "--raft without --config, because both groups must run on this machine");
        expect(!raft || selection().stream().anyMatch(YcsbCommand::isCompared), "--raft with workload A or C");
        expect(config != null || (keys == null && identity == null), "--config for --keys and --as");
        for (String name : properties.keySet()) {
            expect(
                    !name.matches(UNSUPPORTED),
                    "no -p " + name + "; use an option of this command, or YCSB's own client");
        }
        if (config != null) {
            GroupConfig loaded = GroupFileOptions.checked(() -> GroupConfig.load(requireNonNull(config)));
            GroupConfig group = keys == null ? loaded : loaded.withKeyFolder(keys);
            var _ = GroupFileOptions.checked(() -> Optional.ofNullable(identity).map(group::identity));
        }
    }

    private BenchJvm start(String system, String classPath) {
        List<String> arguments = new ArrayList<>(List.of(system));
        properties.forEach((name, value) -> add(arguments, name, value));
        add(arguments, "threadcount", threads);
        add(arguments, "recordcount", records);
        add(arguments, "operationcount", records); // From it, CoreWorkload estimates how many keys E will add.
        add(arguments, KingCobraBinding.CONFIG, config);
        add(arguments, KingCobraBinding.KEYS, keys);
        add(arguments, KingCobraBinding.IDENTITY, identity);
        return new BenchJvm(classPath, YcsbJvmMain.class, arguments);
    }

    private static void add(List<String> arguments, String name, @Nullable Object value) {
        if (value != null) {
            Collections.addAll(arguments, name, value.toString());
        }
    }

    /** Loads the workload's table if necessary, and warms up. */
    private MeasuredSystem prepare(String system, BenchJvm jvm, YcsbWorkload workload, ProgressPrinter progress) {
        String name = system + "-ycsb-" + Ascii.toLowerCase(workload.name());
        MeasuredSystem loading =
                new MeasuredSystem(name, "load phase", "inserts", jvm.load(YcsbJvmMain.INSERT + " " + workload));
        long loaded = 0;
        long inserted;
        do {
            inserted = loading.measure(PROGRESS_NANOS).operations();
            loaded += inserted;
            progress.at(
                    inserted == 0 || loaded == records
                            ? "warming up " + name
                            : "loading " + name + ": " + loaded + " of " + records + " records");
        } while (inserted > 0);
        String title = "YCSB " + workload + ": " + workload.title + "; " + records + " records, " + threads + " threads"
                + (properties.isEmpty() ? "" : ", changed by " + properties);
        MeasuredSystem measuredSystem =
                new MeasuredSystem(name, title, "operations", jvm.load(YcsbJvmMain.RUN + " " + workload));
        WarmUp.run(measuredSystem, TimeUnit.MILLISECONDS.toNanos(windowMillis));
        return measuredSystem;
    }

    private String render(Report report) {
        if (json) {
            return JsonReport.of(report) + "\n";
        }
        return config == null
                ? TextTable.of(report)
                : TextTable.of(report, "the group of " + config + "; machine and CPU time are those of the client");
    }
}
