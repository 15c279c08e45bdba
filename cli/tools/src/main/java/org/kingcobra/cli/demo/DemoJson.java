package org.kingcobra.cli.demo;

import com.google.common.collect.Lists;
import java.util.List;
import java.util.OptionalDouble;
import java.util.OptionalInt;
import org.jspecify.annotations.Nullable;
import org.kingcobra.cli.JsonOutput;
import org.kingcobra.demo.CloudReport;
import org.kingcobra.demo.InvariantCheck;
import org.kingcobra.demo.Population;
import org.kingcobra.demo.Scorecard;
import org.kingcobra.demo.StrategyResult;

/** The demo's report for programs (docs/reference/cli.md). */
final class DemoJson {
    private static final String SCHEMA = "kingcobra.demo";
    private static final int SCHEMA_VERSION = 2;

    private record Json(
            String schema,
            int version,
            long seed,
            String engine,
            int members,
            int corrupt,
            int rounds,
            long falseProofs,
            long falseAlarms,
            double falseAlarmBound,
            long honestObservations,
            long named,
            List<StrategyResult> strategies,
            List<OffenseJson> offenses,
            CloudReport.Cases cases,
            List<RivalJson> rivals,
            List<String> story,
            List<InvariantJson> invariants) {}

    private record OffenseJson(
            String name,
            String ground,
            long offenders,
            long caught,
            OptionalDouble precision,
            OptionalDouble recall,
            OptionalInt medianDelayRounds,
            OptionalInt longestDelayRounds) {}

    private record RivalJson(String name, long loss) {}

    private record InvariantJson(
            String name, boolean holds, @Nullable String failure) {}

    private DemoJson() {}

    static String of(Population population, CloudReport report, List<StrategyResult> strategies) {
        Scorecard score = report.score();
        Json json = new Json(
                SCHEMA,
                SCHEMA_VERSION,
                population.seed(),
                report.engine(),
                population.members().size(),
                population.corrupt(),
                population.rounds(),
                score.falseProofs(),
                score.falseAlarms(),
                score.falseAlarmBound(),
                score.honestObservations(),
                score.named(),
                strategies,
                Lists.transform(score.offenses(), DemoJson::offense),
                report.cases(),
                report.rivalLosses().entrySet().stream()
                        .map(rival -> new RivalJson(rival.getKey(), rival.getValue()))
                        .toList(),
                Lists.transform(report.story(), chapter -> chapter.title() + ": " + String.join(" ", chapter.lines())),
                Lists.transform(report.invariants(), DemoJson::invariant));
        return JsonOutput.of(json) + "\n";
    }

    private static OffenseJson offense(Scorecard.Row row) {
        return new OffenseJson(
                row.name(),
                DemoText.ground(row),
                row.offenders(),
                row.caught(),
                row.precision(),
                row.recall(),
                row.medianDelayRounds(),
                row.longestDelayRounds());
    }

    private static InvariantJson invariant(InvariantCheck check) {
        return new InvariantJson(
                check.name(), !check.isBroken(), check.failure().orElse(null));
    }
}
