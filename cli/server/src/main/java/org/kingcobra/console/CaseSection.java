package org.kingcobra.console;

import java.util.List;
import java.util.Optional;
import org.kingcobra.bft.model.ClientId;
import org.kingcobra.console.ConsolePage.Section;
import org.kingcobra.console.ConsoleSnapshot.CourtState;
import org.kingcobra.court.CourtCase;
import org.kingcobra.court.Matter;

/** The open cases, and the step that each waits for. */
record CaseSection(CourtState court, KeyNames names) {
    private static final int SHOWN = 5;
    private static final List<String> COLUMNS = List.of("Case", "Accused", "Claimant", "Waits for");

    static String count(CourtState court) {
        return (isCut(court) ? "at least " : "") + Html.count(court.openCases().size(), "open case");
    }

    private static boolean isCut(CourtState court) {
        return court.openCases().size() >= ConsoleReader.OPEN_CASES_MAX;
    }

    Section section() {
        return new Section(
                "cases",
                "Cases",
                "An open case is only a claim. Nothing has been found yet."
                        + (isCut(court) ? " These are the oldest " + ConsoleReader.OPEN_CASES_MAX + "." : ""),
                table(court.openCases()));
    }

    /** The cases in which a key is a litigant or has a step to take. */
    Optional<Section> sectionOf(ClientId key) {
        List<CourtCase> own = court.openCases().stream()
                .filter(open -> open.matter().accused().equals(key)
                        || open.matter().claimant().equals(key)
                        || open.awaited().contains(key))
                .toList();
        String lead = "An open case is only a claim."
                + (isCut(court) ? " Only the group's oldest " + ConsoleReader.OPEN_CASES_MAX + " were searched." : "");
        Html body = own.isEmpty() ? Html.none("It has no part in those.") : table(own);
        return Section.of(isCut(court) ? court.openCases() : own, "cases", "Cases", lead, body);
    }

    private Html table(List<CourtCase> cases) {
        return Html.table("cases-more", COLUMNS, cases, SHOWN, this::cells);
    }

    private List<Object> cells(CourtCase open) {
        Matter matter = open.matter();
        return List.of(
                Html.of(
                        "{} <bdi>{}</bdi><small>{}</small>",
                        names.link(CasePage.path(open.number()), "#" + open.number()),
                        matter.offense(),
                        Html.quoted(matter.subject())),
                names.of(matter.accused()),
                names.of(matter.claimant()),
                Html.of("{}<small>{}</small>", step(open), timeLimit(open)));
    }

    static Html timeLimit(CourtCase open) {
        return open.phase() == CourtCase.Phase.WAITING
                ? Html.of("without a time limit")
                : Html.of("until {}", open.deadline());
    }

    static String step(CourtCase open) {
        return switch (open.phase()) {
            case ANSWER -> "the answer of the accused";
            case NONCE -> "the claimant's nonce";
            case ACCUSED_NONCE -> "the nonce of the accused";
            case SEAL -> arbiters(open) + " to vote";
            case REVEAL -> arbiters(open) + " to reveal a vote";
            case WAITING -> open.awaited().isEmpty() ? "further arbiters" : arbiters(open) + ", for a majority";
            case APPEAL -> "the loser's appeal";
        };
    }

    private static String arbiters(CourtCase open) {
        return open.awaited().size() + " of " + Html.count(open.panel().seats(), "arbiter")
                + (open.panels().size() > 1 ? " of the appeal" : "");
    }
}
