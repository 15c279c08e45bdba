package org.kingcobra.cli.demo;

import java.util.List;
import org.kingcobra.cli.JsonObject;
import org.kingcobra.demo.CloudReport;
import org.kingcobra.demo.Population;
import org.kingcobra.demo.Scorecard;
import org.kingcobra.demo.StrategyResult;

/** The demo's report for programs (docs/reference/cli.md). */
final class DemoJson {
    private DemoJson() {}

    static JsonObject of(Population population, CloudReport report, List<StrategyResult> strategies) {
        Scorecard score = report.score();
        return JsonObject.document("kingcobra.demo", 2)
                .with("seed", population.seed())
                .with("engine", report.engine())
                .with("members", population.members().size())
                .with("corrupt", population.corrupt())
                .with("rounds", population.rounds())
                .with("falseProofs", score.falseProofs())
                .with("falseAlarms", score.falseAlarms())
                .with("falseAlarmBound", score.falseAlarmBound())
                .with("honestObservations", score.honestObservations())
                .with("named", score.named())
                .with("strategies", strategies)
                .withEach("offenses", score.offenses(), DemoJson::offense)
                .with("cases", report.cases())
                .withEach(
                        "rivals",
                        List.copyOf(report.rivalLosses().entrySet()),
                        rival -> new JsonObject().with("name", rival.getKey()).with("loss", rival.getValue()))
                .withEach("story", report.story(), each -> each.title() + ": " + String.join(" ", each.lines()))
                .withEach(
                        "invariants",
                        report.invariants(),
                        check -> new JsonObject()
                                .with("name", check.name())
                                .with("holds", !check.isBroken())
                                .withPresent("failure", check.failure()));
    }

    private static JsonObject offense(Scorecard.Row row) {
        return new JsonObject()
                .with("name", row.name())
                .with("ground", DemoText.ground(row))
                .with("offenders", row.offenders())
                .with("caught", row.caught())
                .with("precision", row.precision())
                .with("recall", row.recall())
                .with("medianDelayRounds", row.medianDelayRounds())
                .with("longestDelayRounds", row.longestDelayRounds());
    }
}
