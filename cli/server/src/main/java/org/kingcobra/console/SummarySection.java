package org.kingcobra.console;

import com.google.common.collect.Lists;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;
import org.kingcobra.bft.status.Conviction;
import org.kingcobra.console.Assessment.Topic;
import org.kingcobra.console.ConsoleSnapshot.CourtState;
import org.kingcobra.console.Finding.Kind;
import org.kingcobra.console.Finding.Owner;
import org.kingcobra.console.Finding.Scope;
import org.kingcobra.court.Verdict;

/** The top of the overview: the worst finding as the headline, and then all others. Each class of evidence has its own card. */
record SummarySection(ConsoleSnapshot snapshot, KeyNames names, List<Topic> topics) {
    private static final int SHOWN = 5;

    String headline() {
        if (isCalm() && snapshot.status().isPresent()) {
            return "The replicas are healthy, and nobody is convicted or suspended.";
        }
        return topics.stream()
                .findFirst()
                .map(worst -> worst.labeled(worst.headline()) + ".")
                .orElse("Nobody is convicted or suspended.");
    }

    /** A warning that is expected, or that anybody can cause, is lowered to a notice. It says nothing about the group's health. */
    private boolean isCalm() {
        return topics.stream()
                .allMatch(topic -> snapshot.status().isPresent()
                        && topic.severity() != topic.kind().severity
                        && topic.evidence().isEmpty());
    }

    Html html(Html tolerance) {
        Optional<CourtState> court = snapshot.court();
        boolean accuses = topics.stream().anyMatch(topic -> topic.evidence().isPresent());
        Stream<Optional<Html>> facts = Stream.of(
                Optional.of(tolerance),
                snapshot.parties().map(state -> new PartySections(state).facts()),
                court.filter(state -> !state.members().isEmpty())
                        .map(state -> Html.of("<a href='#members'>{}</a>", Html.count(state.memberCount(), "member"))),
                court.filter(state -> !state.openCases().isEmpty())
                        .map(state -> Html.of("<a href='#cases'>{}</a>", CaseSection.count(state))),
                snapshot.readAt().map(at -> Html.of("<span>as of {}</span>", at)));
        return Html.of(
                "<section id='summary'><h1 class='{}'>{}</h1><p class='facts'>{}</p><div id='warnings'>{}</div>\n{}</section>\n",
                isCalm() ? "calm" : Html.words(topics.getFirst().severity()) + "-text",
                headline(),
                facts,
                topics.stream().filter(topic -> topic.evidence().isEmpty()).map(topic -> block("warning", topic)),
                Html.when(
                        accuses,
                        "<div class='kinds'>{}</div>",
                        Stream.of(EvidenceStyle.values()).map(this::card)));
    }

    /** The total counts a key once, even if it is both an alarmed sensor and suspended for that.  */
    private Html card(EvidenceStyle style) {
        List<Topic> own = topics.stream()
                .filter(topic -> topic.evidence().map(EvidenceStyle::of).equals(Optional.of(style)))
                .toList();
        boolean hasDecisions =
                snapshot.court().filter(court -> !court.decisions().isEmpty()).isPresent();
        long accused = own.stream()
                .flatMap(topic -> topic.findings().stream())
                .flatMap(each -> each.key().stream())
                .distinct()
                .count();
        return Html.of(
                "<div class='card {}{}' id='{}'><h2><span class='kind'>{}</span><span class='total'><b>{}</b> {}</span></h2><p class='meaning'>{}{}</p>{}</div>\n",
                style.cssClass(),
                own.isEmpty() ? " empty" : "",
                style.cssClass(),
                style.title,
                Html.number(accused),
                style == EvidenceStyle.PROOF ? "convicted" : "suspected",
                style.meaning,
                Html.when(
                        style == EvidenceStyle.TESTIMONY && hasDecisions,
                        " <a href='#verdicts'>Decided disputes</a> make nobody a suspect."),
                own.stream().map(topic -> block("offense", topic)));
    }

    private Html block(String style, Topic topic) {
        String id = Html.words(topic.kind()).replace(' ', '-')
                + topic.evidence()
                        .map(each -> "-" + EvidenceStyle.of(each).cssClass())
                        .orElse("");
        return Html.of(
                "<div class='{} is-{}' id='{}'><div><h3>{}</h3><div>{}</div>{}</div></div>",
                style,
                Html.words(topic.severity()),
                id,
                topic.headline(),
                Html.list(id + "-more", Lists.transform(topic.findings(), this::line), SHOWN),
                Html.when(!topic.advice().isEmpty(), "<small>{}</small>", topic.advice()));
    }

    private Html line(Finding finding) {
        if (finding.kind().scope() != Scope.SERVICES) {
            return finding.kind() == Kind.CONVICTED_REPLICA
                    ? Html.of("<a href='#conviction-{}'>{}</a>", newestConviction(finding), finding.reason())
                    : Html.of("{}", finding.reason());
        }
        Optional<Html> ofKey = finding.key().map(key -> names.link(KeyNames.path(key), finding.name()));
        Html subject = switch (finding.kind()) {
            case STALE_CHANNEL, DETECTION_OFF -> names.link(ChannelPage.path(finding.subject()), finding.name());
            case TYPE_WITHOUT_SELLERS -> Html.of("type {} {}", finding.subject(), Html.quoted(finding.name()));
            default -> ofKey.orElse(Html.of("{}", finding.name()));
        };
        Html badge = Html.when(finding.owner() == Owner.OTHER, " <span class='badge'>unnamed owner</span>");
        return verdictOf(finding).orElse(Html.of("{}: {}{}", subject, finding.reason(), badge));
    }

    private Optional<Long> newestConviction(Finding finding) {
        return snapshot.replicas().stream()
                .flatMap(record -> record.convictions().reversed().stream())
                .filter(conviction -> conviction.key().toHex().equals(finding.subject()))
                .map(Conviction::number)
                .findFirst();
    }

    /** A link to the newest verdict behind a finding of the court, if the page has one. */
    private Optional<Html> verdictOf(Finding finding) {
        return snapshot.court().stream()
                .flatMap(court -> court.convictions().stream())
                .filter(verdict -> verdict.offense().equals(finding.reason())
                        && verdict.accused().toHex().equals(finding.subject())
                        && finding.evidence().equals(Optional.of(verdict.evidenceClass())))
                .findFirst()
                .map(verdict -> Html.of(
                        "<a href='#verdict-{}'>{}<span class='why'><b><bdi>{}</bdi></b>: <bdi>{}</bdi>{}</span></a>",
                        verdict.number(),
                        names.unlinked(verdict.accused()),
                        verdict.offense(),
                        VerdictSection.gist(verdict),
                        verdict.victim()
                                .filter(_ -> verdict.ground() instanceof Verdict.Alarm)
                                .map(key -> Html.of(", against {}", names.unlinked(key)))));
    }
}
