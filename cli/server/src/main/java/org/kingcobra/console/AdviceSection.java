package org.kingcobra.console;

import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.kingcobra.advice.Merit;
import org.kingcobra.bft.Statuses;
import org.kingcobra.bft.model.ClientId;
import org.kingcobra.console.ConsolePage.Section;
import org.kingcobra.console.ConsoleSnapshot.CourtState;
import org.kingcobra.court.CourtCommands.Lifted;
import org.kingcobra.court.Verdict;
import org.kingcobra.court.client.CourtReader;

/** Merit, notes on prices, and groups of sellers that deny one buyer. None of it has a consequence. */
record AdviceSection(CourtState court, KeyNames names) {
    private static final int SHOWN = 5;

    Optional<Section> section() {
        List<Html> cards = Stream.of(merit(), notes(), obstructions())
                .flatMap(Optional::stream)
                .toList();
        String lead =
                "Nothing here is an accusation, and nothing here has a consequence. It only helps buyers to choose a seller.";
        return Section.of(cards, "advice", "Advice", lead, Html.of("<div class='kinds'>{}</div>", cards.stream()));
    }

    private Optional<Html> merit() {
        List<ClientId> seeds = court.merit().stream()
                .filter(Merit.Score::isSeed)
                .map(Merit.Score::member)
                .toList();
        return card(
                "merit",
                "Merit",
                Html.of(
                        "It flows along citations from {}{}. 0.50 means that nothing is known.",
                        names.list(seeds.subList(0, Math.min(seeds.size(), 3))),
                        Html.when(seeds.size() > 3, " and {}", Html.count(seeds.size() - 3L, "other seed"))),
                court.merit().stream()
                        .filter(score -> !score.isSeed())
                        .map(this::score)
                        .toList());
    }

    private Html score(Merit.Score<ClientId> score) {
        String ring = "<small>Few of its good ratings can be traced to a trusted member (a seed).</small>";
        return Html.of(
                "<li class='merit'>{}<span class='score'>{} <span>{}</span></span>{}</li>",
                names.of(score.member()),
                Html.bar("", Math.round(100 * score.merit()), 100),
                Html.share(score.merit()),
                Html.when(score.isRingSuspect(), ring));
    }

    private Optional<Html> notes() {
        return card(
                "notes",
                "Notes on prices and declines",
                Html.of("Neither is an offense. Honest sellers get such notes too."),
                court.members().stream()
                        .flatMap(member -> member.notes().stream()
                                .map(note -> Html.of(
                                        "<li>{} <span class='badge'>{}</span><small><bdi>{}</bdi>; {}</small></li>",
                                        names.of(member.key()),
                                        note.kind(),
                                        Statuses.render(note.observed()),
                                        note.at())))
                        .toList());
    }

    private Optional<Html> obstructions() {
        Set<Long> lifted = court.lifts().stream().map(Lifted::verdict).collect(Collectors.toSet());
        List<Verdict> standing = court.convictions().stream()
                .filter(verdict -> !lifted.contains(verdict.number()))
                .toList();
        return card(
                "obstructions",
                "Sellers that deny one buyer",
                Html.of("Each has an alarm of its own. That does not prove that they acted together."),
                CourtReader.obstructions(standing).entrySet().stream()
                        .map(group -> Html.of(
                                "<li>{}<small>was denied by {}</small></li>",
                                names.of(group.getKey()),
                                names.list(group.getValue())))
                        .toList());
    }

    private static Optional<Html> card(String id, String title, Html meaning, List<Html> items) {
        return items.isEmpty()
                ? Optional.empty()
                : Optional.of(Html.of(
                        "<div class='card advice' id='{}'><h3>{}</h3><p class='meaning'>{}</p>{}</div>",
                        id,
                        title,
                        meaning,
                        Html.capped(id + "-more", items, SHOWN, some -> Html.of("<ul>{}</ul>", some.stream()))));
    }
}
