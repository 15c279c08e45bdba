package org.kingcobra.console;

import java.util.Arrays;
import java.util.List;
import java.util.Optional;
import org.kingcobra.bft.Client;
import org.kingcobra.bft.model.ClientId;
import org.kingcobra.console.ConsolePage.Detail;
import org.kingcobra.court.CourtCase;
import org.kingcobra.court.CourtCommands.LookUpCase;
import org.kingcobra.court.CourtCommands.LookUpVerdict;
import org.kingcobra.court.Matter;
import org.kingcobra.court.Verdict;

/** The page of an open case, and later of its verdict. A verdict by proof or alarm has such a page too. */
record CasePage(Client client, KeyNames names, VerdictSection verdicts) {
    CasePage(Client client, ConsoleSnapshot snapshot, KeyNames names) {
        this(client, names, new VerdictSection(snapshot, names, Integer.MAX_VALUE));
    }

    static String path(long number) {
        return "/case/" + number;
    }

    /** The case is read first, so one that ends meanwhile is still found. */
    Optional<Detail> read(long number) {
        return Lookups.find(client, new LookUpCase(number))
                .map(this::open)
                .or(() -> Lookups.find(client, new LookUpVerdict(number)).map(this::closed))
                .map(head -> new Detail("Case " + number, head, List.of()));
    }

    private Html open(CourtCase open) {
        Matter matter = open.matter();
        Html awaited = Html.of(
                "{}: {}<small>{}</small>",
                CaseSection.step(open),
                names.list(open.awaited()),
                CaseSection.timeLimit(open));
        return Html.of(
                "{}<ol class='steps'>{}</ol><dl class='card'>{}{}{}</dl>",
                Html.heading(
                        "Case " + open.number(),
                        title("Claim of", matter.offense(), matter.accused()),
                        Html.of("<span class='badge'>open</span>"),
                        "Nothing has been found yet."),
                Arrays.stream(CourtCase.Phase.values())
                        .map(phase -> Html.of(
                                "<li aria-current='{}'>{}</li>",
                                phase == open.phase() ? "step" : "false",
                                Html.words(phase))),
                Html.fact("Waits for", awaited),
                Html.fact("Claimant", names.of(matter.claimant())),
                verdicts.hearing(matter, open.panels()));
    }

    private Html closed(Verdict verdict) {
        EvidenceStyle style = EvidenceStyle.of(verdict.evidenceClass());
        String ground = switch (style) {
            case PROOF -> "Proof of";
            case STATISTICS -> "Alarm for";
            case TESTIMONY -> "Claim of";
        };
        return Html.of(
                "{}<dl class='card {}'>{}{}</dl>",
                Html.heading(
                        "Case " + verdict.number(),
                        title(ground, verdict.offense(), verdict.accused()),
                        style.badge(),
                        verdict.at()),
                style.cssClass(),
                verdict.outcome()
                        .map(outcome -> Html.fact(
                                "Outcome", Html.of("<b class='sentence'>{}</b>", VerdictSection.gist(verdict)))),
                verdicts.facts(verdict));
    }

    private Html title(String ground, String offense, ClientId accused) {
        return Html.of("{} <bdi>{}</bdi> against {}", ground, offense, names.of(accused));
    }
}
