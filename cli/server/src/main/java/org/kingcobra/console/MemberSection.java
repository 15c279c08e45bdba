package org.kingcobra.console;

import com.google.common.collect.Lists;
import java.time.Instant;
import java.time.LocalDate;
import java.time.ZoneOffset;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;
import org.kingcobra.advice.Qos;
import org.kingcobra.bft.Statuses;
import org.kingcobra.bft.model.Standing;
import org.kingcobra.console.ConsolePage.Section;
import org.kingcobra.console.ConsoleSnapshot.CourtState;
import org.kingcobra.court.MemberRecord;

/** The members, with integrity and availability in separate columns. */
record MemberSection(CourtState court, KeyNames names, Instant now) {
    private static final int SHOWN = 12;
    private static final List<String> COLUMNS = List.of("Member", "Integrity", "Availability", "Bond");

    Section section() {
        List<MemberRecord> suspended = sorted(true);
        List<MemberRecord> others = sorted(false);
        Html tables = court.members().size() <= SHOWN
                ? table(Stream.concat(suspended.stream(), others.stream()).toList())
                : Html.of("{}{}", group("suspended", "Suspended", suspended), group("active", "Not suspended", others));
        return new Section(
                "members",
                "Members",
                "Integrity covers proofs, statistical scores and verdicts. Availability is how well a member responds, and it"
                        + " accuses nobody. A score below its alarm is no accusation either."
                        + (court.memberCount() > court.members().size()
                                ? " This page shows "
                                        + Html.number(court.members().size()) + " of "
                                        + Html.count(court.memberCount(), "member")
                                        + ", among them the arbiters and the recently convicted. Search for a key to see another."
                                : ""),
                tables);
    }

    /** The record of one key, which need not be a member. It is empty if the court has nothing on a stranger. */
    Optional<Section> sectionOf(MemberRecord member) {
        MemberRecord.TrackRecord track = member.track();
        boolean isArbiter = member.availability().attendance().isPresent();
        boolean isMember = isArbiter || !member.name().isEmpty();
        List<Html> facts = new ArrayList<>(List.of(
                Html.fact(
                        "Standing",
                        (isArbiter ? "arbiter, " : isMember ? "member, " : "not a member, ")
                                + Html.words(member.standing())),
                Html.fact("Integrity", integrity(member))));
        if (isMember) {
            facts.add(Html.fact("Availability", availability(member)));
            facts.add(Html.fact("Its claims", track.claimsWon() + " won, " + track.claimsLost() + " lost"));
        }
        if (isArbiter || track.votesWith() + track.votesAgainst() + track.seatsIdle() > 0) {
            facts.add(Html.fact(
                    "Its votes",
                    track.votesWith() + " with the verdict, " + track.votesAgainst() + " against it, "
                            + Html.count(track.seatsIdle(), "idle seat")));
        }
        member.notes()
                .forEach(note ->
                        facts.add(Html.fact("Note", Html.of("<bdi>{}</bdi>", Statuses.render(note.observed())))));
        boolean isBlank = !isMember && isClean(member) && member.notes().isEmpty();
        return isBlank
                ? Optional.empty()
                : Optional.of(new Section(
                        "record",
                        "Court",
                        "Availability, a note and a score below its alarm accuse nobody.",
                        Html.of("<dl class='card'>{}</dl>", facts.stream())));
    }

    /** Proof comes before statistics, and a high score before a low one. */
    private List<MemberRecord> sorted(boolean isSuspended) {
        return court.members().stream()
                .filter(member -> member.integrity().sentence().isPresent() == isSuspended)
                .sorted(Comparator.<MemberRecord>comparingInt(member -> member.integrity()
                                .sentence()
                                .map(sentence ->
                                        EvidenceStyle.of(sentence.evidenceClass()) == EvidenceStyle.PROOF ? 0 : 1)
                                .orElse(0))
                        .thenComparingInt(member -> -member.integrity().scores().stream()
                                .mapToInt(MemberSection::percent)
                                .max()
                                .orElse(0))
                        .thenComparing(
                                member -> member.availability().attendance().isPresent())
                        .thenComparing(member -> names.text(member.key())))
                .toList();
    }

    private Html group(String id, String title, List<MemberRecord> members) {
        return Html.when(
                !members.isEmpty(),
                "<div id='members-{}'><h3>{} <span>{}</span></h3>{}</div>",
                id,
                title,
                Html.number(members.size()),
                Html.capped("members-" + id + "-more", members, SHOWN / 2, this::table));
    }

    private Html table(List<MemberRecord> members) {
        return Html.table(
                COLUMNS,
                Lists.transform(members, each -> List.of(name(each), integrity(each), availability(each), bond(each))));
    }

    private Html name(MemberRecord member) {
        return Html.of(
                "{}{}",
                names.of(member.key()),
                Html.when(member.availability().attendance().isPresent(), " <span class='badge'>arbiter</span>"));
    }

    private static boolean isClean(MemberRecord member) {
        return member.integrity().sentence().isEmpty()
                && member.integrity().scores().isEmpty()
                && member.track().namedFor().isEmpty();
    }

    private Html integrity(MemberRecord member) {
        Optional<Html> sentence = member.integrity()
                .sentence()
                .map(each -> Html.of(
                        "<div>{} {}<small>suspended until {}</small></div>",
                        EvidenceStyle.of(each.evidenceClass()).badge(),
                        names.link(CasePage.path(each.verdict()), Html.of("<bdi>{}</bdi>", each.offense())),
                        each.until()));
        List<MemberRecord.Score> scores = member.integrity().scores();
        if (isClean(member)) {
            return Html.of("<span class='dim'>nothing on record</span>");
        }
        return Html.of(
                "{}{}{}",
                sentence,
                member.track().namedFor().stream()
                        .map(offense ->
                                Html.of("<div>{} flagged for {}</div>", EvidenceStyle.STATISTICS.badge(), offense)),
                scores.stream().map(this::score));
    }

    private Html score(MemberRecord.Score score) {
        return Html.of(
                "<div class='score'>{} <span><bdi>{}</bdi>{}{}: {}\u00a0% of an alarm</span></div>",
                Html.bar("statistics", score.points(), score.test().alarmScore()),
                score.offense(),
                score.victim().map(victim -> Html.of(" of {}", names.of(victim))),
                score.type().map(type -> " in " + type),
                percent(score));
    }

    private static int percent(MemberRecord.Score score) {
        return 100 * score.points() / score.test().alarmScore();
    }

    private Html availability(MemberRecord member) {
        int qos = member.availability().qosMillionths();
        Optional<MemberRecord.Attendance> silent =
                member.availability().attendance().filter(each -> each.isSilent(now));
        return Html.of(
                "<div class='score'>{} <span>QoS {}</span></div>{}",
                Html.bar("", qos, Qos.MAX_MILLIONTHS),
                Html.share((double) qos / Qos.MAX_MILLIONTHS),
                silent.map(each -> Html.of("<small>silent; {}</small>", ServiceHealth.absence(each, now))));
    }

    private Html bond(MemberRecord member) {
        return Html.of(
                "{}{}",
                names.bond(member.bond()),
                member.leavesAt()
                        .map(at -> Html.of("<small>leaves on {}</small>", LocalDate.ofInstant(at, ZoneOffset.UTC)))
                        .orElse(Html.when(member.standing() == Standing.UNBONDED, "<small>too low to sell</small>")));
    }
}
