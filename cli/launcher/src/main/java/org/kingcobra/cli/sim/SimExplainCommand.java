package org.kingcobra.cli.sim;

import java.nio.file.Path;
import org.kingcobra.cli.ExitCode;
import org.kingcobra.cli.OutputFile;
import org.kingcobra.cli.Subcommand;
import org.kingcobra.sim.Simulation;
import org.kingcobra.sim.internal.timeline.HtmlTimeline;
import org.kingcobra.sim.internal.timeline.ReportText;
import org.kingcobra.sim.internal.timeline.Timeline;
import org.kingcobra.sim.report.SimReport;
import org.kingcobra.sim.scenario.Scenario;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

@Command(
        name = "explain",
        description = "Replays one schedule and writes each node's timeline as an HTML page. Use it to understand why"
                + " an invariant was violated.",
        footer = {"", "Exit status: 0 if all invariants hold, 1 if one is violated, 2 for invalid usage."})
final class SimExplainCommand extends Subcommand {
    @Parameters(paramLabel = "STRING", description = "the replay string that 'sim run' printed for the schedule")
    private String replay;

    @Option(names = "--html", required = true, paramLabel = "FILE", description = "the HTML file to write")
    private Path html;

    @Override
    public Integer call() {
        Scenario scenario = ReplayString.parse(replay);
        OutputFile.check(html);
        Timeline timeline = new Timeline(scenario.replicas());
        SimReport report = Simulation.run(scenario, timeline);
        OutputFile.write(html, HtmlTimeline.of(report, timeline));
        ReportText.lines(report).forEach(line -> out().print(line + "\n"));
        return report.isClean() ? ExitCode.OK : ExitCode.FOUND_WRONG;
    }
}
