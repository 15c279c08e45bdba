package org.kingcobra.cli.demo;

import com.google.common.base.Ascii;
import com.google.common.base.Splitter;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.OptionalDouble;
import org.kingcobra.bft.internal.text.SafeText;
import org.kingcobra.demo.Chapter;
import org.kingcobra.demo.CloudReport;
import org.kingcobra.demo.InvariantCheck;
import org.kingcobra.demo.Population;
import org.kingcobra.demo.Scorecard;
import org.kingcobra.demo.StrategyResult;

/** The demo's report as text. A file of readings names its sensors and rounds, so each line is escaped. */
final class DemoText {
    static final List<String> HEADINGS =
            List.of("Offense", "Ground", "Offenders", "Caught", "Precision", "Recall", "Delay in rounds");

    private static final int COLUMNS = 116;
    private static final String INDENT = "   ";
    private static final String ROW = "%-20s %-6s %9s %7s %10s %7s   %s";

    private static final String STRATEGY_ROW = "%-9s %7s %7s %7s %7s   %s";

    private DemoText() {}

    static String of(Population population, CloudReport report, List<StrategyResult> strategies) {
        List<String> lines = new ArrayList<>(List.of("seed " + population.seed(), "engine " + report.engine()));
        lines.addAll(wrapped("", report.setting()));
        int number = 0;
        for (Chapter chapter : report.story()) {
            lines.add("");
            lines.add(++number + ". " + chapter.title());
            chapter.lines().forEach(line -> lines.addAll(wrapped(INDENT, line)));
        }
        lines.add("");
        lines.add(Ascii.toLowerCase(ROW.formatted(HEADINGS.toArray())));
        report.score()
                .offenses()
                .forEach(row -> lines.add(ROW.formatted(cells(row).toArray())));
        lines.add(errors(population, report.score()));
        lines.add(report.score().named() + " of " + population.corrupt() + " corrupt members are identified.");
        if (!strategies.isEmpty()) {
            lines.add("");
            lines.add(STRATEGY_ROW.formatted("strategy", "profit", "honest", "gain", "bound", "the attacker"));
            strategies.forEach(one -> lines.add(STRATEGY_ROW.formatted(
                    one.name(), one.profit(), one.honestProfit(), one.gainOverHonest(), one.gainMax(), one.summary())));
        }
        lines.add("");
        for (InvariantCheck check : report.invariants()) {
            lines.add(check.failure()
                    .map(how -> "FAIL " + check.name() + ": " + SafeText.line(how))
                    .orElse("PASS " + check.name()));
        }
        return String.join("\n", lines) + "\n";
    }

    static List<Object> cells(Scorecard.Row row) {
        return List.of(
                row.name(),
                ground(row),
                row.offenders(),
                row.caught(),
                percent(row.precision()),
                percent(row.recall()),
                delay(row));
    }

    static String ground(Scorecard.Row row) {
        return row.isProvable() ? "proof" : "alarm";
    }

    private static String percent(OptionalDouble share) {
        return share.isPresent() ? (int) Math.floor(100 * share.getAsDouble() + 1e-9) + " %" : "-";
    }

    private static String delay(Scorecard.Row row) {
        if (row.caught() == 0) {
            return "-";
        }
        int median = row.medianDelayRounds().orElseThrow();
        int longest = row.longestDelayRounds().orElseThrow();
        return median == longest ? Integer.toString(median) : "median " + median + ", longest " + longest;
    }

    static String errors(Population population, Scorecard score) {
        return String.format(
                Locale.ROOT,
                "After round %d: %d false proofs, and %d false alarms in %,d honest observations (bound: %.5f).",
                population.rounds(),
                score.falseProofs(),
                score.falseAlarms(),
                score.honestObservations(),
                score.falseAlarmBound());
    }

    private static List<String> wrapped(String indent, String text) {
        List<String> lines = new ArrayList<>();
        StringBuilder line = new StringBuilder();
        for (String word : Splitter.onPattern(" (?!%)").split(text)) {
            if (!line.isEmpty() && indent.length() + line.length() + word.length() >= COLUMNS) {
                lines.add(indent + line);
                line.setLength(0);
            }
            line.append(line.isEmpty() ? "" : " ").append(SafeText.line(word));
        }
        lines.add(indent + line);
        return lines;
    }
}
