package org.kingcobra.cli.fuse;

import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;
import org.kingcobra.cli.ExitCode;
import org.kingcobra.cli.ProgressPrinter;
import org.kingcobra.cli.Subcommand;
import org.kingcobra.cli.UsageException;
import org.kingcobra.cli.table.Table;
import org.kingcobra.fusion.BrooksIyengar;
import org.kingcobra.fusion.Estimator;
import org.kingcobra.fusion.FusionParameters;
import org.kingcobra.fusion.FusionResult;
import org.kingcobra.fusion.FusionWorkspace;
import org.kingcobra.fusion.HalfWidth;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;

@Command(
        name = "fuse",
        description = "Combines the readings of redundant sensors, and identifies faulty sensors. It applies"
                + " Brooks-Iyengar sensor fusion to each round of readings in a file.",
        footer = {
            "",
            "The input table has either one row per reading, or one row per round with a column per"
                    + " sensor.%nA reading has a round or time, a sensor, and a value or the bounds lo and hi of an"
                    + " interval.%nThe columns in use are reported on standard error.%nIf --half-width or --tau is"
                    + " missing, the command suggests values that fit the file.%nAfter the rounds, standard error has"
                    + " a summary line for each suspect sensor, and one with the largest typical offsets.",
            "",
            "Maximum error of each estimator, in half-widths of the widest honest reading:",
            "  BI_MIDPOINT      less than 2, and 1.7 with one faulty sensor of four; the published estimator",
            "  LENGTH_WEIGHTED  2",
            "  BOUNDS_MIDPOINT  1; use it if a machine acts on the value",
            "  FTI_MIDPOINT     1",
            "  MEDIAN           1; it lies between the honest readings, and between lo and hi",
            "The true value is always between lo and hi.%nThese guarantees hold while at most --tau"
                    + " sensors are faulty or silent.",
            "",
            "Without --local every sensor signs its own readings, which a group of four replicas orders and fuses.",
            "",
            "Exit status: 0 whatever the fusion results, 1 for a malformed line or a round label%nthat"
                    + " stands for several rounds, 2 for invalid usage, 3 if the group fails."
        })
public final class FuseCommand extends Subcommand {
    @Option(
            names = "--input",
            required = true,
            paramLabel = "FILE",
            description = "the table of readings, or - for standard input")
    private Path input;

    @Option(
            names = "--tau",
            paramLabel = "T",
            description = "the number of faulty sensors to tolerate; must be less than half of all sensors")
    private @Nullable Integer tau;

    @Option(
            names = "--estimator",
            paramLabel = "NAME",
            defaultValue = "MEDIAN",
            description = "how to compute the fused value: ${COMPLETION-CANDIDATES} (default: ${DEFAULT-VALUE})")
    private Estimator estimator;

    @Option(
            names = "--roster",
            paramLabel = "KIND",
            description = "which sensors count in a round. With fixed, all do; with changing, each counts only from its"
                    + " first reading to its last (default: fixed, unless most rounds would have no result)")
    private Optional<SensorRoster.Kind> roster = Optional.empty();

    @Option(names = "--local", description = "fuse in this process, without a group")
    private boolean local;

    @Option(names = "--engine", paramLabel = "NAME", description = "the consensus engine (default: smart)")
    private @Nullable String engine;

    @Option(names = "--json", description = "print one JSON object for each round")
    private boolean json;

    @Mixin
    private ReadingOptions options;

    @Override
    public Integer call() {
        UsageException.checkAtLeast("--tau", tau == null ? 0 : tau, 0);
        if (local && engine != null) {
            throw new UsageException("--local starts no group: remove --engine");
        }
        Optional<String> wantedEngine = Engines.wanted(engine);
        try (Table table = options.open(input, new ProgressPrinter(err()))) {
            ReadingsFile file = new ReadingsFile(table, options.wanted());
            warn("read as: " + file.description());
            FileProfile profile = FileProfile.of(file, err()::println);
            if (!profile.silent().isEmpty()) {
                warn("no readings of " + Table.quoted(profile.silent())
                        + ", which counts as silent in every round; --where leaves it out");
            }
            if (tau == null || file.lacksHalfWidth()) {
                throw new UsageException(missingOptions(file, profile));
            }
            return fuse(file, profile, parameters(profile, tau), wantedEngine);
        }
    }

    private FusionParameters parameters(FileProfile profile, int faulty) {
        int sensors = profile.sensors().size();
        if (FusionParameters.check(sensors, faulty) != FusionParameters.Status.LEGAL) {
            throw new UsageException("--tau is too large: expected 2*tau < N, got tau " + faulty + " and N " + sensors
                    + " sensors in " + input);
        }
        return new FusionParameters(sensors, faulty);
    }

    private int fuse(
            ReadingsFile file, FileProfile profile, FusionParameters parameters, Optional<String> wantedEngine) {
        FuseAdvice advice = new FuseAdvice(parameters);
        RoundSample sample = new RoundSample(parameters, profile.resolution());
        FaultSummary faults = new FaultSummary(parameters.tau(), profile.sensors());
        FusedRowPrinter printer = new FusedRowPrinter(out(), json);
        Consumer<FusedRow> rows = row -> {
            printer.row(row);
            advice.row(row);
            faults.row(row);
        };
        RoundReader.Rounds reader =
                new RoundReader(file, profile, options.rules(), parameters.tau()).rounds(roster, this::warn);
        RoundReader.Rounds rounds = fusion -> reader.forEach(round -> {
            advice.round(round);
            sample.round(round);
            faults.round(round);
            fusion.accept(round);
        });
        GroupFusion.Task task = new GroupFusion.Task(parameters, estimator, profile.sensors(), rows);
        if (local) {
            fuseLocally(task, rounds);
        } else {
            GroupFusion.fuse(task, wantedEngine, rounds);
        }
        String together = options.rules().isByInterval()
                ? ": use longer rounds, or add --hold 1h if the file holds only changes"
                : new DryRun(file, profile, parameters, options.rules(), roster)
                        .interval(advice)
                        .map(length -> "; they report at different times: add --every " + length)
                        .orElse("");
        faults.lines(sample.typicalOffsets()).forEach(this::warn);
        advice.lines(together).forEach(this::warn);
        adviseWidth(file, new HalfWidthAdvice(sample), advice.lacksQuorum() || faults.hasAlarm());
        return profile.isMalformed() || advice.isLabelAtFault() ? ExitCode.FOUND_WRONG : ExitCode.OK;
    }

    /** Advises a half-width if the present one may be the cause of trouble, or lacks a percentage that the file needs. */
    private void adviseWidth(ReadingsFile file, HalfWidthAdvice widths, boolean hasTrouble) {
        Optional<HalfWidth> relative = file.halfWidth()
                .filter(given -> given.percent().signum() == 0)
                .flatMap(given -> widths.halfWidth())
                .filter(advised -> advised.percent().signum() > 0);
        String reason = relative.isPresent()
                ? "the differences between the sensors grow with the readings, so an absolute half-width hides faults"
                        + " in small readings or accuses large ones"
                : "the intervals may be too narrow for healthy sensors";
        relative.or(() -> hasTrouble ? widths.widerHalfWidth() : Optional.empty())
                .ifPresent(advised -> {
                    warn(widths.sensitivity(advised));
                    warn(reason + ": try "
                            + (file.areEnds()
                                    ? "a half-width of " + advised + " around their middles"
                                    : "--half-width " + advised));
                });
    }

    /** The error for missing options, with values that fit the file. */
    private String missingOptions(ReadingsFile file, FileProfile profile) {
        int sensors = profile.sensors().size();
        int defaultTau = sensors > 3 ? (sensors - 1) / 3 : (sensors - 1) / 2;
        FusionParameters parameters = parameters(profile, tau == null ? defaultTau : tau);
        DryRun trial = new DryRun(file, profile, parameters, options.rules(), roster);
        List<String> missing = new ArrayList<>();
        List<String> fitting = new ArrayList<>();
        if (tau == null) {
            missing.add("--tau, how many sensors may be faulty");
            fitting.add("--tau " + parameters.tau());
        }
        Optional<String> interval = trial.interval(trial.advice());
        interval.ifPresent(length -> fitting.add("--every " + length));
        if (file.lacksHalfWidth()) {
            missing.add("--half-width, how far an honest sensor may be from the truth");
            HalfWidthAdvice widths = trial.widths(interval);
            Optional<HalfWidth> advised = widths.halfWidth();
            advised.map(widths::sensitivity).or(widths::obstacle).ifPresent(this::warn);
            fitting.add("--half-width " + advised.map(HalfWidth::toString).orElse("W"));
        }
        return "an option is missing: expected " + String.join(", and ", missing) + "; to begin with, try "
                + String.join(" ", fitting);
    }

    /** Fuses a file's rounds in this process, without a group. */
    private static void fuseLocally(GroupFusion.Task task, RoundReader.Rounds rounds) {
        FusionWorkspace scratch = new FusionWorkspace(task.parameters().sensors());
        rounds.forEach(round -> {
            if (round.isLabelUnique()) {
                FusionParameters present = round.parameters(task.parameters().tau());
                FusionResult result = BrooksIyengar.fuse(present, round.reports(), task.estimator(), scratch);
                task.rows().accept(FusedRow.of(round, task.sensors(), result));
            } else {
                task.rows().accept(FusedRow.notUnique(round));
            }
        });
    }
}
