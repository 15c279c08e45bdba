package org.kingcobra.cli.demo;

import static org.kingcobra.cli.UsageException.check;

import java.nio.file.Path;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;
import org.kingcobra.cli.ExitCode;
import org.kingcobra.cli.JsonOutput;
import org.kingcobra.cli.OutputFile;
import org.kingcobra.cli.ProgressPrinter;
import org.kingcobra.cli.Subcommand;
import org.kingcobra.cli.UsageException;
import org.kingcobra.cli.fuse.Engines;
import org.kingcobra.cli.fuse.MeasuredField;
import org.kingcobra.cli.fuse.ReadingOptions;
import org.kingcobra.demo.Cloud;
import org.kingcobra.demo.CloudReport;
import org.kingcobra.demo.Population;
import org.kingcobra.demo.StrategyResult;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;

@Command(
        name = "demo",
        description = "Runs a demonstration in which a group detects corrupt participants. It simulates a market with"
                + " cheating traders, faulty sensors and a tampered replica, and requires no setup.",
        footer = {
            "",
            "By default it narrates a short scenario.%nWith --members, --corrupt or --rounds it runs a"
                    + " larger simulation (\"at scale\").",
            "The same seed produces the same output. Timings are written to standard error.",
            "Exit status: 0 if every invariant holds, 1 if one is violated or an input line is malformed,"
                    + " 2 for invalid usage, 3 if the group fails."
        })
public final class DemoCommand extends Subcommand {
    private static final int DEFAULT_MEMBERS = 257;
    private static final double DEFAULT_CORRUPT = 0.25;
    private static final int DEFAULT_ROUNDS = 75;
    private static final double DEFAULT_DISPUTED = 0.5;

    /** A round is an hour, and a sentence ends after 30 days. */
    private static final int ROUNDS_MAX = 700;

    @Option(
            names = "--seed",
            paramLabel = "S",
            defaultValue = "1",
            description = "the random seed that picks the corrupt members (default: ${DEFAULT-VALUE})")
    private long seed;

    @Option(
            names = "--members",
            paramLabel = "N",
            description = "the number of members, 16 to 2048 (default at scale: " + DEFAULT_MEMBERS + ")")
    private @Nullable Integer members;

    @Option(
            names = "--corrupt",
            paramLabel = "SHARE",
            description = "the fraction of corrupt members in each role, 0 to 0.333 (default at scale: "
                    + DEFAULT_CORRUPT + ")")
    private @Nullable Double corrupt;

    @Option(
            names = "--rounds",
            paramLabel = "N",
            description = "the number of rounds; each seller gets one order per round (default at scale: "
                    + DEFAULT_ROUNDS + ")")
    private @Nullable Integer rounds;

    @Option(
            names = "--disputed",
            paramLabel = "SHARE",
            description = "the fraction of defective deliveries that buyers dispute when attack strategies are"
                    + " evaluated, 0 to 1 (default at scale: " + DEFAULT_DISPUTED + ")")
    private @Nullable Double disputed;

    @Option(names = "--no-strategies", description = "at scale, skip the evaluation of attack strategies")
    private boolean skipsStrategies;

    @Option(names = "--engine", paramLabel = "NAME", description = "the consensus engine (default: smart)")
    private @Nullable String engine;

    @Option(names = "--local", description = "run the services in one thread, without replicas")
    private boolean local;

    @Option(
            names = "--readings",
            paramLabel = "FILE",
            description = "read the sensors' true values from this file, in the format of 'analyse fuse'; only its"
                    + " first rounds are used")
    private @Nullable Path readings;

    @Mixin
    private ReadingOptions columns;

    @Option(
            names = "--html",
            paramLabel = "FILE",
            description = "save the web console's view of the simulated group as an HTML page")
    private @Nullable Path html;

    @Option(names = "--json", description = "print one JSON object instead of text")
    private boolean json;

    @Override
    public Integer call() {
        Optional<String> wantedEngine = Engines.wanted(engine);
        check(!local || engine == null, "--local runs no engine: give --local or --engine, not both");
        boolean isAtScale = members != null || corrupt != null || rounds != null;
        check(
                !isAtScale || readings == null,
                "--readings works only in the short story: remove --members, --corrupt and --rounds");
        double share = Objects.requireNonNullElse(disputed, DEFAULT_DISPUTED);
        check(share >= 0 && share <= 1, "invalid --disputed: expected 0 to 1, got " + share);
        check(disputed == null || !skipsStrategies, "--disputed plays the strategies: remove it or --no-strategies");
        if (html != null) {
            OutputFile.check(html);
            check(
                    readings == null || !OutputFile.isSame(html, readings),
                    "--html would overwrite --readings: choose another file");
        }
        long startNanos = System.nanoTime();
        ProgressPrinter progress = new ProgressPrinter(err());
        MeasuredField measured = measured(progress);
        Population population = isAtScale ? castAtScale() : Population.story(seed, measured.field());
        try (Cloud cloud = local ? Cloud.inThisThread(population) : Cloud.onGroup(population, wantedEngine)) {
            CloudReport report = cloud.play(round -> progress.bar("round", round, population.rounds()));
            if (html != null) {
                OutputFile.write(html, DemoPage.of(population, cloud, report));
            }
            List<StrategyResult> strategies = disputed != null || (isAtScale && !skipsStrategies)
                    ? StrategyResult.ofAll(seed, (int) Math.round(1_000 * share))
                    : List.of();
            out().print(
                            json
                                    ? JsonOutput.of(DemoJson.of(population, report, strategies)) + "\n"
                                    : DemoText.of(population, report, strategies));
            out().flush();
            long millis = TimeUnit.NANOSECONDS.toMillis(System.nanoTime() - startNanos);
            warn("played in " + millis + " ms");
            return report.allHold() && !measured.malformed() ? ExitCode.OK : ExitCode.FOUND_WRONG;
        }
    }

    private Population castAtScale() {
        int size = Objects.requireNonNullElse(members, DEFAULT_MEMBERS);
        double share = Objects.requireNonNullElse(corrupt, DEFAULT_CORRUPT);
        int length = Objects.requireNonNullElse(rounds, DEFAULT_ROUNDS);
        UsageException.checkRange("--members", size, Population.MEMBERS_MIN, Population.MEMBERS_MAX, "");
        long permille = Math.round(1_000 * share);
        check(
                share >= 0 && permille <= Population.CORRUPT_PERMILLE_MAX,
                "invalid --corrupt: expected 0 to 0.333, because fusion tolerates less than a third; got " + share);
        UsageException.checkRange("--rounds", length, 1, ROUNDS_MAX, "");
        return Population.atScale(seed, size, (int) permille, length);
    }

    private MeasuredField measured(ProgressPrinter progress) {
        if (readings != null) {
            return MeasuredField.read(readings, columns, err()::println, progress);
        }
        check(columns.areDefault(), "the options for columns and rows need a file: add --readings FILE");
        return MeasuredField.NONE;
    }
}
