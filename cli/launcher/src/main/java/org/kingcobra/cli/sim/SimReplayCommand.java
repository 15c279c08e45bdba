package org.kingcobra.cli.sim;

import org.jspecify.annotations.Nullable;
import org.kingcobra.cli.ExitCode;
import org.kingcobra.cli.Subcommand;
import org.kingcobra.cli.UsageException;
import org.kingcobra.planted.PlantedBug;
import org.kingcobra.planted.SimulatorBridge;
import org.kingcobra.sim.Simulation;
import org.kingcobra.sim.internal.timeline.ReportText;
import org.kingcobra.sim.report.SimReport;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

@Command(
        name = "replay",
        description = "Replays one schedule exactly, and reports its result. Use it to reproduce a failure, or to"
                + " confirm a fix.",
        footer = {"", "Exit status: 0 if all invariants hold, 1 if one is violated, 2 for invalid usage."})
final class SimReplayCommand extends Subcommand {
    private static final int SHRINKING_RUNS_MAX = 1_000;

    @Parameters(
            paramLabel = "STRING",
            arity = "0..1",
            description = "the replay string that 'sim run' printed (default with --bug: that bug's stored schedule)")
    private @Nullable String replay;

    @Option(
            names = "--shrink",
            description = "search for fewer faults that violate the same invariant, and report those")
    private boolean shrink;

    @Option(
            names = "--bug",
            paramLabel = "NAME",
            description = "plant this bug first; docs/internals/planted-bugs.md lists them")
    private @Nullable String bug;

    @Override
    public Integer call() {
        if (bug != null) {
            return onPatchedClasses(PatchedClasses.bug(bug));
        }
        if (replay == null) {
            throw new UsageException("nothing to replay: give a replay string, or --bug NAME");
        }
        SimReport report = Simulation.run(ReplayString.parse(replay));
        if (shrink && !report.isClean()) {
            report = Simulation.run(Simulation.shrink(report, SHRINKING_RUNS_MAX));
        }
        ReportText.lines(report).forEach(this::show);
        return report.isClean() ? ExitCode.OK : ExitCode.FOUND_WRONG;
    }

    private Integer onPatchedClasses(PlantedBug planted) {
        UsageException.check(!shrink, "sim planted shrinks the schedules of planted bugs: remove --shrink");
        String schedule = (replay == null
                        ? StoredSchedules.shipped().of(planted).orElseThrow()
                        : ReplayString.parse(replay))
                .toString();
        SimulatorBridge world = PatchedClasses.with(planted);
        world.report(schedule).forEach(this::show);
        return world.violations(schedule).isEmpty() ? ExitCode.OK : ExitCode.FOUND_WRONG;
    }
}
