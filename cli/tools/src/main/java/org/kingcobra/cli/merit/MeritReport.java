package org.kingcobra.cli.merit;

import java.io.PrintWriter;
import java.math.BigDecimal;
import java.time.Instant;
import java.util.List;
import java.util.Locale;
import java.util.Optional;
import org.kingcobra.advice.Merit.Bottleneck;
import org.kingcobra.advice.Merit.Citation;
import org.kingcobra.advice.Merit.Explanation;
import org.kingcobra.advice.Merit.Score;
import org.kingcobra.bft.internal.text.SafeText;
import org.kingcobra.cli.JsonObject;
import org.kingcobra.cli.JsonOutput;

/**
 * Prints a ranking, or one member with its cuts, as text or JSON.
 *
 * @param at the time of the scores; empty if citations have no times
 * @param scores the highest merit first
 */
record MeritReport(
        List<String> seeds, Optional<Instant> at, List<Score<String>> scores, Optional<Explanation<String>> explained) {
    private static final String RING = "much praise that the seeds do not back";

    /** @param rows how many of the best and of the worst members are shown */
    void printText(PrintWriter out, int rows) {
        if (explained.isPresent()) {
            printExplanation(out, explained.get());
            return;
        }
        line(out, "%d members, %s", scores.size(), viewpoint());
        line(out, "%6s  %6s  %9s  %9s  %s", "rank", "merit", "trust", "blame", "member");
        for (int index = 0; index < scores.size(); index++) {
            Score<String> score = scores.get(index);
            if (index < rows || index >= scores.size() - rows) {
                line(
                        out,
                        "%6d  %6.3f  %9.3f  %9.3f  %s%s",
                        index + 1,
                        score.merit(),
                        score.trust(),
                        score.blame(),
                        SafeText.line(score.member()),
                        score.isSeed() ? " (seed)" : score.isRingSuspect() ? " (ring?)" : "");
            } else if (index == rows) {
                line(out, "%6s  %d more; --top N or --json shows them", "...", scores.size() - 2 * rows);
            }
        }
        long suspects = scores.stream().filter(Score::isRingSuspect).count();
        if (suspects > 0) {
            line(out, "Marked as ring?, for %s: %d.", RING, suspects);
        }
        line(out, "--explain MEMBER lists the ratings on which a merit rests.");
    }

    private void printExplanation(PrintWriter out, Explanation<String> explanation) {
        Score<String> score = explanation.score();
        line(out, "%s has the merit %.3f, %s.", SafeText.line(score.member()), score.merit(), viewpoint());
        printCut(out, "Trust", score.trust(), explanation.trustCut());
        printCut(out, "Blame", score.blame(), explanation.blameCut());
        if (score.isRingSuspect()) {
            line(out, "This may be a ring: the member has %s (%.3f in all).", RING, score.praise());
        }
    }

    private void printCut(PrintWriter out, String name, double flow, List<Bottleneck<String>> cut) {
        if (cut.isEmpty()) {
            line(out, "%s is 0: none reaches the member from the seeds.", name);
            return;
        }
        line(out, "%s is %.3f. All of it passes through these ratings, and fills them:", name, flow);
        for (Bottleneck<String> bottleneck : cut) {
            Citation<String> citation = bottleneck.citation();
            line(
                    out,
                    "%10.3f  %s gave %s %s%s",
                    bottleneck.capacity(),
                    SafeText.line(citation.from()),
                    SafeText.line(citation.to()),
                    (citation.rating() > 0 ? "+" : "") + rating(citation),
                    at.isPresent() ? " at " + Instant.ofEpochMilli(citation.timeMillis()) : "");
        }
    }

    private static String rating(Citation<String> citation) {
        return BigDecimal.valueOf(citation.rating()).stripTrailingZeros().toPlainString();
    }

    private String viewpoint() {
        return "as seen from " + SafeText.line(String.join(", ", seeds))
                + at.map(time -> " at " + time).orElse("");
    }

    @SuppressWarnings("AnnotateFormatMethod")
    private static void line(PrintWriter out, String format, Object... values) {
        out.print(String.format(Locale.ROOT, format, values) + "\n");
    }

    JsonObject json() {
        return JsonObject.document("kingcobra.merit", 1)
                .with("seeds", seeds)
                .withPresent("at", at)
                .withEach("members", scores, this::memberJson);
    }

    private JsonObject memberJson(Score<String> score) {
        JsonObject json = new JsonObject()
                .with("id", score.member())
                .with("merit", score.merit())
                .with("trust", score.trust())
                .with("blame", score.blame())
                .with("praise", score.praise())
                .with("seed", score.isSeed())
                .with("ring", score.isRingSuspect());
        return explained
                .map(cuts -> json.withEach("trust_cut", cuts.trustCut(), this::cutJson)
                        .withEach("blame_cut", cuts.blameCut(), this::cutJson))
                .orElse(json);
    }

    private JsonObject cutJson(Bottleneck<String> bottleneck) {
        Citation<String> citation = bottleneck.citation();
        return new JsonObject()
                .with("from", citation.from())
                .with("to", citation.to())
                .with("rating", new JsonOutput.Raw(rating(citation)))
                .withPresent("time", at.map(_ -> Instant.ofEpochMilli(citation.timeMillis())))
                .with("capacity", bottleneck.capacity());
    }
}
