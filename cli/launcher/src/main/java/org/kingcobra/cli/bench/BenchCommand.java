package org.kingcobra.cli.bench;

import static java.util.Objects.requireNonNull;
import static java.util.Objects.requireNonNullElse;

import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.kingcobra.bench.BenchRun;
import org.kingcobra.bench.Comparison;
import org.kingcobra.bench.Section;
import org.kingcobra.bench.compare.ClassPaths;
import org.kingcobra.bench.compare.MeasuredService;
import org.kingcobra.bench.load.internal.LoadFailedException;
import org.kingcobra.bench.measure.BenchRow;
import org.kingcobra.bench.measure.WindowPlan;
import org.kingcobra.bench.report.Machine;
import org.kingcobra.bench.report.Report;
import org.kingcobra.bench.report.TextTable;
import org.kingcobra.cli.ExitCode;
import org.kingcobra.cli.OutputFile;
import org.kingcobra.cli.ProgressPrinter;
import org.kingcobra.cli.Subcommand;
import org.kingcobra.cli.UsageException;
import org.kingcobra.server.KingCobra;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Model.OptionSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.ParameterException;

@Command(
        name = "bench",
        description = "Measures the throughput and latency of your own group, or of the library. Use --operation for"
                + " load testing and capacity planning: it calls your service at a fixed rate, or at rising rates"
                + " until the group is saturated, and reports the cost of each request. Without --operation, it runs the built-in benchmarks, which"
                + " include a comparison with Raft libraries.",
        subcommands = {FaultsCommand.class, YcsbCommand.class, RecordCallsCommand.class, CheckCallsCommand.class},
        footer = {
            "",
            "Examples:",
            "  kingcobra bench --operation shop.Restocking --as alice --rate 500",
            "  kingcobra bench --operation shop.Restocking --service shop.Inventory",
            "  kingcobra bench --only application",
            "",
            "Standard output is a summary and tables, or one JSON object. docs/how-to/measure.md explains the"
                    + " report of an operation, and docs/internals/benchmarks.md the built-in benchmarks.",
            "",
            "Exit status: 0 on success, 1 if no operation succeeded, 2 for invalid usage, 3 if a group" + " fails."
        })
public final class BenchCommand extends Subcommand {
    @Mixin
    private LoadOptions load;

    @Option(names = "--quick", description = "run shorter measurements, which give less precise results")
    private boolean quick;

    @Option(
            names = "--window-millis",
            paramLabel = "M",
            description =
                    "the length of each measurement window and of the warm-up, in milliseconds"
                            + " (default: 4000 after a warm-up of 5000; with --quick, 800 after 1000; for features alone, 200 after 1500)")
    private @Nullable Integer windowMillis;

    @Option(
            names = "--windows",
            paramLabel = "N",
            description =
                    "the number of measurement windows for each benchmark (default: 7, or 3 with --quick or for features alone)")
    private @Nullable Integer windows;

    @Option(
            names = "--only",
            split = ",",
            paramLabel = "NAME",
            description = "run only these benchmarks or suites: summary, application, requests, features, peers, sizes,"
                    + " embedded, slow-leader, payments, fuse, tls, async (default: summary). Select a part of features"
                    + " as in features-http, features-pay or http-pay")
    private List<String> only = List.of();

    @Option(
            names = "--engine",
            paramLabel = "NAME",
            defaultValue = "smart",
            description = "the consensus engine: smart or bftsmart (default: ${DEFAULT-VALUE})")
    private String engine;

    @Option(
            names = "--against",
            paramLabel = "BUILD",
            description = "compare with another build of KingCobra, to detect a regression: the path of a built"
                    + " checkout, or its class path")
    private @Nullable String against;

    @Option(
            names = "--payload",
            paramLabel = "BYTES",
            description = "measure an echo service whose requests and replies have this size in bytes, such as 0 or"
                    + " 1024")
    private @Nullable Integer payloadBytes;

    @Option(
            names = "--html",
            paramLabel = "FILE",
            description = "also write an HTML page that plots latency against throughput")
    private @Nullable Path html;

    @Option(names = "--json", description = "print one JSON object instead of the table")
    private boolean json;

    @Override
    public Integer call() {
        if (html != null) {
            OutputFile.check(html);
        }
        List<String> given = spec().commandLine().getParseResult().matchedOptions().stream()
                .map(OptionSpec::longestName)
                .toList();
        try {
            return given.stream().anyMatch(this::isLoadOption) ? measureOperation(given) : measureLibrary();
        } catch (LoadFailedException e) {
            err().println("kingcobra: " + e.getMessage());
            return ExitCode.GROUP_FAILED;
        }
    }

    private boolean isLoadOption(String name) {
        return requireNonNull(spec().mixins().get("load")).optionsMap().containsKey(name);
    }

    private int measureOperation(List<String> given) {
        String first = given.stream().filter(this::isLoadOption).findFirst().orElseThrow();
        for (String name : given) {
            expect(
                    isLoadOption(name) || List.of("--quick", "--json", "--html").contains(name),
                    "either " + first + " for your own operation, or " + name + " for the built-in workloads");
        }
        expect(
                !load.startsGroup() || !(given.contains("--config") || given.contains("--keys")),
                "either " + (given.contains("--consortium") ? "--consortium" : "--service")
                        + " for a temporary group, or --config and --keys for a running one");
        if (quick) {
            load.shorten();
        }
        return new LoadRun(load, out(), err()).run(json, html);
    }

    private int measureLibrary() {
        checkOptions();
        Optional<String> otherBuild = UsageException.checked(
                "invalid --against: ", () -> Optional.ofNullable(against).map(ClassPaths::other));
        Comparison.Settings settings =
                new Comparison.Settings(otherBuild, Optional.ofNullable(payloadBytes), html != null, this::warn);
        Report report = measure(settings);
        out().append(json ? JsonReport.of(report) + "\n" : TextTable.of(report)).flush();
        if (html != null) {
            OutputFile.write(html, BenchPage.of(report));
        }
        return ExitCode.OK;
    }

    /** The parts and rows to measure. */
    private List<String> selection() {
        if (!only.isEmpty()) {
            return only;
        }
        Stream<Section> parts;
        if (html != null) {
            parts = Stream.of(Section.SUMMARY, Section.SIZES);
        } else if (payloadBytes != null) {
            parts = Stream.of(Section.SUMMARY);
        } else if (against != null) {
            parts = Stream.of(Section.SUMMARY, Section.EMBEDDED);
        } else {
            parts = Stream.of(engine.equals("smart") ? Section.SUMMARY : Section.PAYMENTS);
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
        expect(
                payloadBytes == null || (payloadBytes >= 0 && payloadBytes <= MeasuredService.PAYLOAD_BYTES_MAX),
                "--payload of 0 to " + MeasuredService.PAYLOAD_BYTES_MAX + " bytes, got " + payloadBytes);
        checkCombination();
    }

    private void checkCombination() {

        List<Section> parts =
                selection().stream().flatMap(name -> Section.of(name).stream()).toList();
        expect(
                payloadBytes == null || parts.stream().allMatch(Section::acceptsPayload),
                "--payload with the parts summary, sizes, slow-leader, tls and async only");
        expect(
                against == null || parts.stream().anyMatch(Section::isComparison),
                "--against with one of the parts summary, application, requests, features, peers, embedded,"
                        + " slow-leader and sizes");
        expect(
                engine.equals("smart") || parts.stream().noneMatch(Section::isComparison),
                "--engine smart for the parts that run in JVMs of their own");
    }

    private void expect(boolean condition, String expected) {
        if (!condition) {
            throw new ParameterException(spec().commandLine(), "invalid options: expected " + expected);
        }
    }

    private Report measure(Comparison.Settings settings) {
        WindowPlan defaults = quick ? WindowPlan.QUICK : WindowPlan.LONG;
        if (selection().stream().map(Section::of).allMatch(Optional.of(Section.FEATURES)::equals)) {
            defaults = WindowPlan.JOBS;
        }
        WindowPlan pace = new WindowPlan(
                requireNonNullElse(windows, defaults.windows()),
                requireNonNullElse(windowMillis, defaults.windowMillis()),
                requireNonNullElse(windowMillis, defaults.warmupMillis()));
        Machine machine = Machine.here(); // before our own load
        List<String> summary = new ArrayList<>();

        ProgressPrinter progress = new ProgressPrinter(err());
        BenchRun benchRun = new BenchRun(pace, engine, selection(), progress::at, sentences -> {
            summary.addAll(sentences);
            if (!json && !sentences.isEmpty()) {
                show(String.join("\n", sentences) + "\n");
            }
        });
        List<BenchRow> rows = benchRun.run(settings, KingCobra.class);
        return new Report(machine, engine, pace, rows, benchRun.figures(), summary);
    }
}
