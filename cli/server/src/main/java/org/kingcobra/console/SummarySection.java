package org.kingcobra.console;

import com.google.common.collect.Lists;
import com.google.common.collect.Streams;
import com.google.protobuf.ByteString;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.kingcobra.bft.model.ClientId;
import org.kingcobra.bft.model.Digest;
import org.kingcobra.bft.service.EvidenceClass;
import org.kingcobra.bft.status.FaultRecord;
import org.kingcobra.bft.status.GroupStatus;
import org.kingcobra.bft.status.Split;
import org.kingcobra.console.ConsoleSnapshot.CourtState;
import org.kingcobra.court.Verdict;

/** The top of the page: a headline on the corrupt, and the names and reasons for each kind of evidence. */
final class SummarySection {
    /** A card shows about this many keys before it folds the others away. */
    private static final int SHOWN = 6;

    /** One key with the accusations against it. The anchor leads to the verdict. */
    private record Charged(ClientId key, String offense, Html reason, String anchor) {}

    private final ConsoleSnapshot snapshot;
    private final KeyNames names;
    private final List<Charged> replicas;
    private final List<Charged> proven;
    private final List<Charged> alarmed;
    private final List<Charged> named;
    private final SensorAlarms sensors;

    SummarySection(ConsoleSnapshot snapshot, KeyNames names) {
        this.snapshot = snapshot;
        this.names = names;
        replicas = snapshot.replicas()
                .filter(record -> splitOf(snapshot).isEmpty())
                .map(SummarySection::convicted)
                .orElse(List.of());
        proven = sentenced(EvidenceClass.PROOF);
        alarmed = sentenced(EvidenceClass.STATISTICAL);
        named = snapshot.court().map(this::named).orElse(List.of());
        sensors = new SensorAlarms(snapshot, names);
    }

    /** One sentence each for proofs, suspensions, mere namings and alarmed sensors, if there are any. */
    List<String> headline() {
        List<String> sentences = new ArrayList<>(sentences());
        long count = named.stream().map(Charged::key).distinct().count();
        if (count > 0) {
            sentences.add(
                    Html.count(count, "member") + (count == 1 ? " is" : " are") + " flagged by a statistical alarm.");
        }
        sensors.sentence().ifPresent(sentences::add);
        return sentences;
    }

    /** Each side of such a split convicts the other, so neither record counts. */
    private static Optional<Split> splitOf(ConsoleSnapshot snapshot) {
        return snapshot.status().flatMap(GroupStatus::split).filter(Split::isOfTheService);
    }

    private List<String> sentences() {
        if (splitOf(snapshot).isPresent()) {
            return List.of("A service has split the group, and no party is to blame.", "Run kingcobra status.");
        } else if (snapshot.readAt().isEmpty()) {
            return List.of("The group has not answered yet.");
        }
        int byProof = replicas.size() + proven.size();
        if (byProof == 0) {
            return List.of(alarmed.isEmpty() ? "Nobody is convicted or suspended." : suspended("participant"));
        }
        String subject = Stream.of(Html.count(replicas.size(), "replica"), Html.count(proven.size(), "participant"))
                .filter(part -> !part.startsWith("0 "))
                .collect(Collectors.joining(" and "));
        String proof = subject + (byProof == 1 ? " is" : " are") + " proven corrupt.";
        return alarmed.isEmpty() ? List.of(proof) : List.of(proof, suspended("other"));
    }

    private String suspended(String noun) {
        return Html.count(alarmed.size(), noun) + (alarmed.size() == 1 ? " is" : " are")
                + " suspended after a statistical alarm.";
    }

    Html html() {
        boolean isCalm = replicas.isEmpty()
                && proven.isEmpty()
                && alarmed.isEmpty()
                && named.isEmpty()
                && sensors.sentence().isEmpty();
        Optional<CourtState> court = snapshot.court();
        Stream<Optional<Html>> facts = Stream.of(
                Optional.of(new ReplicaSection(snapshot).health()),
                snapshot.parties().map(state -> new PartySections(state).facts()),
                court.filter(state -> !state.members().isEmpty())
                        .map(state -> Html.of("<a href='#members'>{}</a>", Html.count(state.memberCount(), "member"))),
                court.filter(state -> !state.openCases().isEmpty())
                        .map(state -> Html.of("<a href='#cases'>{}</a>", CaseSection.count(state))),
                snapshot.readAt().map(at -> Html.of("<span>as of {}</span>", at)));
        return Html.of(
                "<section id='summary'><h1 class='{}'>{}</h1><p class='facts'>{}</p>{}{}</section>\n",
                isCalm && snapshot.readAt().isPresent() ? "calm" : "",
                Html.joined(" ", headline().stream().map(sentence -> Html.of("<span>{}</span>", sentence))),
                facts,
                new WarningList(
                                new ShareSection(
                                        snapshot.shares(), snapshot.money().isPresent()),
                                snapshot.health(),
                                names)
                        .html(),
                Html.when(
                        !isCalm
                                || court.filter(state -> !losers(state).isEmpty())
                                        .isPresent(),
                        "<div class='kinds'>{}</div>",
                        cards()));
    }

    private Stream<Html> cards() {
        Html proof = card(
                EvidenceStyle.PROOF,
                "convicted",
                Stream.concat(replicas.stream(), proven.stream()).toList());
        Stream<Html> ofCourt = snapshot.court().stream()
                .flatMap(court -> Stream.of(
                        card(
                                EvidenceStyle.STATISTICS,
                                named.isEmpty() ? "suspended" : "suspended or flagged",
                                Stream.concat(alarmed.stream(), named.stream()).toList()),
                        card(EvidenceStyle.TESTIMONY, "lost a recent case", losers(court))));
        return Streams.concat(Stream.of(proof), sensors.card().stream(), ofCourt);
    }

    private Html card(EvidenceStyle style, String predicate, List<Charged> all) {
        Map<String, List<Charged>> byOffense =
                all.stream().collect(Collectors.groupingBy(Charged::offense, LinkedHashMap::new, Collectors.toList()));
        int shown = Math.max(1, SHOWN / Math.max(1, byOffense.size()));
        return Html.of(
                "<div class='card {}{}' id='{}'><h2><span class='kind'>{}</span><span class='total'><b>{}</b> {}</span></h2><p class='meaning'>{}</p>{}</div>\n",
                style.cssClass(),
                all.isEmpty() ? " empty" : "",
                style.cssClass(),
                style.title,
                Html.number(all.stream().map(Charged::key).distinct().count()),
                predicate,
                style.meaning,
                byOffense.entrySet().stream().map(group -> offense(style, group.getKey(), group.getValue(), shown)));
    }

    private Html offense(EvidenceStyle style, String offense, List<Charged> charged, int shown) {
        String id = style.cssClass() + "-"
                + Digest.of(ByteString.copyFromUtf8(offense)).abbreviated();
        return Html.of(
                "<div class='offense' id='{}'><h3><bdi>{}</bdi>{}</h3>{}</div>",
                id,
                offense,
                Html.when(charged.size() > 1, " <span>{}</span>", Html.number(charged.size())),
                Html.capped(
                        id + "-more",
                        charged,
                        shown,
                        some -> Html.of("<ul>{}</ul>", some.stream().map(this::line))));
    }

    private Html line(Charged charged) {
        return Html.of(
                "<li><a href='#{}'>{}<span class='why'>{}</span></a></li>",
                charged.anchor,
                names.unlinked(charged.key),
                charged.reason);
    }

    private static List<Charged> convicted(FaultRecord record) {
        return Lists.reverse(record.convictions()).stream()
                .filter(conviction -> conviction.lift().isEmpty())
                .map(conviction -> new Charged(
                        conviction.key(),
                        "faulty replica",
                        Html.of("{}; {}", conviction.describeOffense(), ReplicaSection.consequence(record, conviction)),
                        "conviction-" + conviction.number()))
                .toList();
    }

    /** The keys under a sentence of one kind, newest first. */
    private List<Charged> sentenced(EvidenceClass evidence) {
        Map<Long, Verdict> verdicts = new HashMap<>();
        Map<Long, Charged> byVerdict = new TreeMap<>(Comparator.reverseOrder());
        snapshot.court().ifPresent(court -> {
            court.convictions().forEach(verdict -> verdicts.put(verdict.number(), verdict));
            court.records()
                    .forEach(record -> record.integrity()
                            .sentence()
                            .filter(sentence -> sentence.evidenceClass() == evidence)
                            .ifPresent(sentence -> byVerdict.put(
                                    sentence.verdict(),
                                    new Charged(
                                            record.key(),
                                            sentence.offense(),
                                            Optional.ofNullable(verdicts.get(sentence.verdict()))
                                                    .map(this::reason)
                                                    .orElse(Html.of(
                                                            "verdict {} is too old for this page", sentence.verdict())),
                                            "verdict-" + sentence.verdict()))));
        });
        return List.copyOf(byVerdict.values());
    }

    /** The members with a standing alarm for which they are not suspended. */
    private List<Charged> named(CourtState court) {
        return court.members().stream()
                .flatMap(member -> member.track().namedFor().stream()
                        .filter(offense -> member.integrity()
                                .sentence()
                                .filter(sentence -> sentence.offense().equals(offense))
                                .isEmpty())
                        .map(offense -> court.convictions().stream()
                                .filter(verdict -> verdict.accused().equals(member.key())
                                        && verdict.offense().equals(offense))
                                .findFirst()
                                .map(verdict -> new Charged(
                                        member.key(), offense, reason(verdict), "verdict-" + verdict.number()))
                                .orElseGet(() -> new Charged(
                                        member.key(), offense, Html.of("its verdict is not on this page"), "members"))))
                .toList();
    }

    private Html reason(Verdict verdict) {
        return Html.of(
                "<bdi>{}</bdi>{}",
                VerdictSection.gist(verdict),
                verdict.victim()
                        .filter(victim -> verdict.ground() instanceof Verdict.Alarm)
                        .map(victim -> Html.of(", against {}", names.unlinked(victim))));
    }

    /** The keys that have lost some of the newest cases, most losses first. */
    private static List<Charged> losers(CourtState court) {
        return court.decisions().stream()
                .collect(Collectors.groupingBy(
                        verdict -> Map.entry(verdict.accused(), verdict.offense()),
                        LinkedHashMap::new,
                        Collectors.toList()))
                .values()
                .stream()
                .filter(cases -> !lost(cases).isEmpty())
                .sorted(Comparator.comparingInt(cases -> -lost(cases).size()))
                .map(cases -> new Charged(
                        cases.get(0).accused(),
                        cases.get(0).offense(),
                        Html.of("lost {} of {}", lost(cases).size(), Html.count(cases.size(), "recent case")),
                        "verdict-" + lost(cases).get(0).number()))
                .toList();
    }

    private static List<Verdict> lost(List<Verdict> cases) {
        return cases.stream()
                .filter(verdict ->
                        verdict.outcome().filter(Verdict.Outcome::isForClaimant).isPresent())
                .toList();
    }
}
