package org.kingcobra.bench;

import java.io.PrintWriter;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.Callable;
import org.jspecify.annotations.Nullable;
import org.kingcobra.bench.Targets.Floor;
import org.kingcobra.bench.jmh.Microbenchmarks;
import org.kingcobra.bench.kill.Kill;
import org.kingcobra.bench.kill.KillHarness;
import org.kingcobra.bench.measure.BenchRow;
import org.kingcobra.bench.measure.LoadFailedException;
import org.kingcobra.bench.peer.Quietly;
import org.kingcobra.bench.report.Figure;
import org.kingcobra.bench.report.JsonReport;
import org.kingcobra.bench.report.KillLines;
import org.kingcobra.bench.report.Machine;
import org.kingcobra.bench.report.Report;
import org.kingcobra.bench.report.TextTable;
import org.kingcobra.cli.CommandProvider;
import org.kingcobra.cli.ExitCode;
import org.kingcobra.cli.ProgressPrinter;
import picocli.CommandLine.Command;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.ParameterException;
import picocli.CommandLine.Spec;

@Command(
        name = "bench",
        description = "Measures ordered operations, transfers and fusions beside the bare BFT-SMaRt artifact.",
        subcommands = {CostsCommand.class, FaultsCommand.class},
        mixinStandardHelpOptions = true,
        footer = {
            "",
            "Standard output is the table, or one JSON object. docs/bench.md says what each row means.",
            "",
            "Exit status: 0 all was measured, 1 if a kill lost or doubled anything or stopped the group,",
            "2 for wrong usage, 3 if a group fails."
        })
@SuppressWarnings("NullAway.Init") // picocli sets the fields before the call
final class BenchCommand implements Callable<Integer> {
    @Spec
    private CommandSpec spec;

    @Option(names = "--quick", description = "shorter windows: the whole table in less than three minutes")
    private boolean quick;

    @Option(names = "--window-millis", paramLabel = "M", description = "windows and warm-up of M ms each")
    private @Nullable Integer windowMillis;

    @Option(
            names = "--only",
            split = ",",
            paramLabel = "NAME",
            description =
                    "only these rows, or parts: transfers, durable, batch1000, batch100, pipelined, "
                            + "closed, idle, circulation, fuse, capacity, checkpoint, large-state, ledger, endless, tls, async, join, inventory, backup, strangers")
    private List<String> only = List.of();

    @Option(
            names = "--engine",
            paramLabel = "NAME",
            defaultValue = "smart",
            description = "of our group: smart or bftsmart; default ${DEFAULT-VALUE}")
    private String engine;

    @Option(names = "--targets", description = "only the rows that have a target, and their peers")
    private boolean targets;

    @Option(
            names = "--baseline",
            paramLabel = "DIR",
            description = "a built checkout of commit 57f9961 that takes turns with this build")
    private @Nullable Path baseline;

    @Option(names = "--coins", paramLabel = "N", description = "in the large ledgers; default 10,000,000")
    private @Nullable Integer coins;

    @Option(names = "--transfers", paramLabel = "N", description = "of capacity (70,000,000) and endless (300,000,000)")
    private @Nullable Long transfers;

    @Option(names = "--json", description = "one JSON object instead of the table")
    private boolean json;

    @Option(names = "--jmh", description = "the microbenchmarks of fusion and ledger instead")
    private boolean jmh;

    @Option(
            names = "--kills",
            arity = "0..1",
            fallbackValue = "20",
            paramLabel = "K",
            description = "instead, kill a replica of a fresh group under load K times; default ${FALLBACK-VALUE}")
    private @Nullable Integer kills;

    @Option(
            names = "--seed",
            paramLabel = "S",
            defaultValue = "1",
            description = "draws who is killed and when; default ${DEFAULT-VALUE}")
    private long seed;

    @Override
    public Integer call() {
        checkOptions();
        try {
            return Quietly.call(this::run);
        } catch (LoadFailedException e) {
            spec.commandLine().getErr().println("kingcobra: " + e.getMessage());
            return ExitCode.GROUP_FAILED;
        }
    }

    private void checkOptions() {
        for (String name : only) {
            expect(
                    Section.of(name).isPresent(),
                    "--only with rows or some of " + List.of(Section.values()) + ", got " + name);
            expect(baseline != null || !name.startsWith("baseline-"), "--baseline for " + name);
        }
        expect(kills == null || kills >= 1, "--kills of at least 1, got " + kills);
        expect(windowMillis == null || windowMillis >= 1, "--window-millis of at least 1, got " + windowMillis);
        expect(List.of("smart", "bftsmart").contains(engine), "--engine smart or bftsmart, got " + engine);
        expect(
                coins == null || coins >= CapacitySection.COINS_MIN,
                "--coins of at least " + CapacitySection.COINS_MIN + ", got " + coins);
        expect(transfers == null || transfers >= 1, "--transfers of at least 1, got " + transfers);
        checkCombination();
    }

    private void checkCombination() {
        expect(!jmh || kills == null, "either --jmh or --kills");
        expect(!targets || only.isEmpty(), "either --targets or --only");
        boolean isTable = !jmh && kills == null;
        expect(
                isTable || (only.isEmpty() && !targets && baseline == null),
                "--only, --targets and --baseline with the table alone");
    }

    private void expect(boolean condition, String expected) {
        if (!condition) {
            throw new ParameterException(spec.commandLine(), "expected " + expected);
        }
    }

    private int run() {
        if (kills != null) {
            return kill(kills);
        }
        Scale usual = targets ? Scale.TARGETS : Scale.FULL;
        Scale scale = (quick ? Scale.QUICK : usual).with(windowMillis, coins, transfers);
        Machine machine = Machine.here(); // before our own load
        Report report = jmh
                ? new Report(
                        machine, engine, scale.pace(), Microbenchmarks.run("", scale.pace(), scale.coins()), List.of())
                : table(machine, scale);
        print(json ? JsonReport.of(report) + "\n" : TextTable.of(report));
        return ExitCode.OK;
    }

    private Report table(Machine machine, Scale scale) {
        ProgressPrinter progress = new ProgressPrinter(spec.commandLine().getErr());
        try (Stage stage =
                new Stage(scale, engine, targets ? Targets.ROWS : only, Optional.ofNullable(baseline), progress::at)) {
            List<BenchRow> rows = stage.run();
            List<Figure> figures = Targets.of(rows);
            figures.addAll(stage.figures());
            rows.replaceAll(Floor::compared);
            rows.add(Floor.row());
            return new Report(machine, engine, scale.pace(), rows, figures);
        }
    }

    private int kill(int count) {
        List<Kill> killed = new KillHarness(engine).run(count, seed, kill -> {
            if (!json) {
                print(KillLines.of(kill) + "\n");
            }
        });
        print((json ? KillLines.json(killed, seed) : KillLines.summary(killed, seed)) + "\n");
        return killed.stream().allMatch(Kill::isClean) ? ExitCode.OK : ExitCode.FOUND_WRONG;
    }

    private void print(String text) {
        PrintWriter out = spec.commandLine().getOut();
        out.print(text);
        out.flush();
    }

    /** Contributes this command. */
    public static final class Provider implements CommandProvider {
        @Override
        public Object command() {
            return new BenchCommand();
        }
    }
}
