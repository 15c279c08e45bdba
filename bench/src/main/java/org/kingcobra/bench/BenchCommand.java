package org.kingcobra.bench;

import java.io.PrintWriter;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.Callable;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.kingcobra.bench.compare.ClassPaths;
import org.kingcobra.bench.compare.MeasuredService;
import org.kingcobra.bench.hosts.CheckCallsCommand;
import org.kingcobra.bench.hosts.RecordCallsCommand;
import org.kingcobra.bench.jmh.Microbenchmarks;
import org.kingcobra.bench.measure.BenchRow;
import org.kingcobra.bench.measure.LoadFailedException;
import org.kingcobra.bench.peer.SilentRunner;
import org.kingcobra.bench.report.BenchPage;
import org.kingcobra.bench.report.JsonReport;
import org.kingcobra.bench.report.Machine;
import org.kingcobra.bench.report.Report;
import org.kingcobra.bench.report.TextTable;
import org.kingcobra.bench.ycsb.YcsbCommand;
import org.kingcobra.cli.ExitCode;
import org.kingcobra.cli.OutputFile;
import org.kingcobra.cli.ProgressPrinter;
import org.kingcobra.cli.UsageException;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.ParameterException;
import picocli.CommandLine.Spec;

@Command(
        name = "bench",
        description = "Measures rate, latency and the cost of a faulty leader. It also measures Raft or "
                + "your own service.",
        subcommands = {FaultsCommand.class, YcsbCommand.class, RecordCallsCommand.class, CheckCallsCommand.class},
        mixinStandardHelpOptions = true,
        footer = {
            "",
            "Standard output is three sentences and the table, or one JSON object. docs/reference/benchmarks.md "
                    + "explains each row.",
            "",
            "Exit status: 0 if all was measured, 2 for wrong usage, 3 if a group fails."
        })
@SuppressWarnings("NullAway.Init") // picocli sets the fields before the call
public final class BenchCommand implements Callable<Integer> {
    private static final int COINS_MIN = 100_000;

    @Spec
    private CommandSpec spec;

    @Option(names = "--quick", description = "use shorter windows")
    private boolean quick;

    @Option(
            names = "--window-millis",
            paramLabel = "M",
            description = "the length of each window and of the warm-up, in ms")
    private @Nullable Integer windowMillis;

    @Option(names = "--windows", paramLabel = "N", description = "the number of measured windows for each row")
    private @Nullable Integer windows;

    @Option(
            names = "--only",
            split = ",",
            paramLabel = "NAME",
            description =
                    "measure only these rows or parts: summary, application, peers, sizes, embedded, slow-leader, terms, "
                            + "transfers, durable, fuse, tls, async, join (default: summary)")
    private List<String> only = List.of();

    @Option(
            names = "--engine",
            paramLabel = "NAME",
            defaultValue = "smart",
            description = "the ordering engine: smart or bftsmart (default: ${DEFAULT-VALUE})")
    private String engine;

    @Option(
            names = "--against",
            paramLabel = "BUILD",
            description = "compare with another build of KingCobra: a built checkout, or its class path")
    private @Nullable String against;

    @Mixin
    private MeasuredService.Options service;

    @Option(
            names = "--html",
            paramLabel = "FILE",
            description = "also draw throughput, latency and group sizes as one page")
    private @Nullable Path html;

    @Option(
            names = "--coins",
            paramLabel = "N",
            description = "the number of coins in the large ledgers (default: 10,000,000)")
    private @Nullable Integer coins;

    @Option(names = "--json", description = "print one JSON object instead of the table")
    private boolean json;

    @Option(names = "--jmh", description = "run the microbenchmarks of fusion and ledger instead")
    private boolean jmh;

    @Override
    public Integer call() throws UsageException {
        checkOptions();
        if (html != null) {
            OutputFile.check(html);
        }
        var unusedService = service.load(); // A mistake is reported before anything runs.
        Comparison.Settings settings = new Comparison.Settings(
                against == null ? Optional.empty() : Optional.of(ClassPaths.other(against)),
                serviceOptions(),
                html != null,
                notice -> spec.commandLine().getErr().println("kingcobra: " + notice));
        try {
            Report report = SilentRunner.call(() -> measure(settings));
            print(json ? JsonReport.of(report) + "\n" : TextTable.of(report));
            if (html != null) {
                OutputFile.write(html, BenchPage.of(report));
            }
            return ExitCode.OK;
        } catch (LoadFailedException e) {
            spec.commandLine().getErr().println("kingcobra: " + e.getMessage());
            return ExitCode.GROUP_FAILED;
        }
    }

    /** The JVM of each build loads the user's classes again. */
    private List<String> serviceOptions() {
        return Stream.of("--service", "--class-path", "--operation", "--payload")
                .flatMap(name ->
                        spec.findOption(name).originalStringValues().stream().map(value -> name + "=" + value))
                .toList();
    }

    /** The parts and rows to measure. */
    private List<String> selection() {
        if (!only.isEmpty()) {
            return only;
        }
        Stream<Section> parts;
        if (html != null) {
            parts = Stream.of(Section.SUMMARY, Section.SIZES);
        } else if (!service.isEmpty() || service.payloadBytes().isPresent()) {
            parts = Stream.of(Section.SUMMARY);
        } else if (against != null) {
            parts = Stream.of(Section.SUMMARY, Section.EMBEDDED);
        } else {
            parts = Stream.of(engine.equals("smart") ? Section.SUMMARY : Section.TRANSFERS);
        }
        return parts.map(Section::toString).toList();
    }

    private void checkOptions() {
        for (String name : only) {
            expect(
                    Section.of(name).isPresent(),
                    "--only with rows or some of " + List.of(Section.values()) + ", got " + name);
            expect(against != null || !name.startsWith("other-"), "--against for " + name);
            expect(html != null || !name.matches(".*-(tls|fsync|nosync)-(4|16)"), "--html for " + name);
        }
        expect(windows == null || windows >= 1, "--windows of at least 1, got " + windows);
        expect(windowMillis == null || windowMillis >= 1, "--window-millis of at least 1, got " + windowMillis);
        expect(List.of("smart", "bftsmart").contains(engine), "--engine smart or bftsmart, got " + engine);
        expect(coins == null || coins >= COINS_MIN, "--coins of at least " + COINS_MIN + ", got " + coins);

        checkCombination();
    }

    private void checkCombination() {
        expect(
                !jmh
                        || (only.isEmpty()
                                && against == null
                                && html == null
                                && serviceOptions().isEmpty()),
                "--jmh without --only, --against, --html, --payload and --service");
        List<Section> parts =
                selection().stream().flatMap(name -> Section.of(name).stream()).toList();
        expect(
                service.isEmpty() || parts.stream().allMatch(Section::acceptsService),
                "--service with the parts summary, sizes, slow-leader and terms only");
        expect(
                service.payloadBytes().isEmpty() || parts.stream().allMatch(Section::acceptsPayload),
                "--payload with the parts summary, sizes, slow-leader, terms, tls and async only");
        expect(
                against == null || parts.stream().anyMatch(part -> part.isComparison() && part != Section.TERMS),
                "--against with one of the parts summary, application, peers, embedded, slow-leader and sizes");
        expect(
                engine.equals("smart") || parts.stream().noneMatch(Section::isComparison),
                "--engine smart for the parts that run in JVMs of their own");
    }

    private void expect(boolean condition, String expected) {
        if (!condition) {
            throw new ParameterException(spec.commandLine(), "invalid options: expected " + expected);
        }
    }

    private Report measure(Comparison.Settings settings) {
        Scale usual = (quick ? Scale.QUICK : Scale.FULL)
                .with(windowMillis, coins)
                .withPayloadBytes(service.payloadBytes().orElse(0));
        Scale scale = windows == null ? usual : usual.withWindowCount(windows);
        Machine machine = Machine.here(); // before our own load
        List<String> summary = new ArrayList<>();
        if (jmh) {
            return new Report(
                    machine,
                    engine,
                    scale.pace(),
                    Microbenchmarks.run("", scale.pace(), scale.coins()),
                    List.of(),
                    summary);
        }
        ProgressPrinter progress = new ProgressPrinter(spec.commandLine().getErr());
        BenchRun benchRun = new BenchRun(scale, engine, selection(), progress::at, sentences -> {
            summary.addAll(sentences);
            if (!json && !sentences.isEmpty()) {
                print(String.join("\n", sentences) + "\n\n");
            }
        });
        List<BenchRow> rows = benchRun.run(settings);
        rows.replaceAll(BrokerBaseline::compared);
        rows.add(BrokerBaseline.row());
        return new Report(machine, engine, scale.pace(), rows, benchRun.figures(), summary);
    }

    private void print(String text) {
        PrintWriter out = spec.commandLine().getOut();
        out.print(text);
        out.flush();
    }
}
