package org.kingcobra.cli.client;

import com.google.common.base.Joiner;
import java.math.BigDecimal;
import java.time.Instant;
import java.time.temporal.ChronoUnit;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.kingcobra.advice.ReportingTree;
import org.kingcobra.bft.Client;
import org.kingcobra.bft.RefusedException;
import org.kingcobra.bft.Statuses;
import org.kingcobra.bft.internal.text.SafeText;
import org.kingcobra.bft.model.ClientId;
import org.kingcobra.bft.model.Standing;
import org.kingcobra.cli.client.Interpreter.Plan;
import org.kingcobra.court.CourtCase;
import org.kingcobra.court.CourtCommands.AcceptGoods;
import org.kingcobra.court.CourtCommands.Appeal;
import org.kingcobra.court.CourtCommands.Cite;
import org.kingcobra.court.CourtCommands.Concede;
import org.kingcobra.court.CourtCommands.Dismiss;
import org.kingcobra.court.CourtCommands.Dispute;
import org.kingcobra.court.CourtCommands.Enroll;
import org.kingcobra.court.CourtCommands.Leave;
import org.kingcobra.court.CourtCommands.Lift;
import org.kingcobra.court.CourtCommands.LookUpCase;
import org.kingcobra.court.CourtCommands.LookUpMember;
import org.kingcobra.court.CourtCommands.LookUpTree;
import org.kingcobra.court.CourtCommands.LookUpVerdict;
import org.kingcobra.court.CourtCommands.SummarizeMembers;
import org.kingcobra.court.CourtCommands.Suspend;
import org.kingcobra.court.Matter;
import org.kingcobra.court.MemberRecord;
import org.kingcobra.court.MoneyTrail;
import org.kingcobra.court.Verdict;
import org.kingcobra.court.client.CourtReader;
import org.kingcobra.court.client.Litigant;
import org.kingcobra.mac.Asset;

/** The {@link Interpreter}'s verbs for the court. */
record CourtVerbs(Client client, Litigant litigant, AddressBook names) {
    private static final int LISTED_MEMBERS = 256;
    private static final int LISTED_CASES = 100;
    private static final int LISTED_VERDICTS = 24;

    Plan command(Verb verb, List<String> words) {
        return switch (verb) {
            case LEAVE -> new Plan(new Leave(), "");
            case ACCEPT -> new Plan(new AcceptGoods(names.request(words.getFirst())), "accepted=" + words.getFirst());
            case DISPUTE -> new Plan(new Dispute(names.request(words.getFirst())), "");
            case CONTEST ->
                new Plan(
                        litigant.contestCommand(Interpreter.value(client.submit(new LookUpCase(caseNumber(words))))),
                        "contested=" + caseNumber(words));
            case CONCEDE -> new Plan(new Concede(caseNumber(words)), "conceded=" + caseNumber(words));
            case APPEAL -> new Plan(new Appeal(caseNumber(words)), "appealed=" + caseNumber(words));
            case CITE -> cite(words);
            case ENROLL -> new Plan(new Enroll(names.key(words.get(0))), "enrolled=" + words.get(0));
            case DISMISS -> new Plan(new Dismiss(names.key(words.get(0))), "dismissed=" + words.get(0));
            case SUSPEND -> new Plan(new Suspend(names.key(words.get(0))), "suspended=" + words.get(0));
            case LIFT -> new Plan(new Lift(names.key(words.get(0)), words.get(1)), "lifted=" + words.get(0));
            default -> throw new AssertionError(verb + " is not a command of the court");
        };
    }

    private Plan cite(List<String> words) {
        int rating = Interpreter.smallNumber("a rating", words.get(1), -Cite.RATING_MAX);
        return new Plan(new Cite(names.key(words.get(0)), rating), "cited=" + words.get(0) + " rating=" + rating);
    }

    static long caseNumber(List<String> words) {
        return Interpreter.number("a number", words.get(0), 1);
    }

    String query(Verb verb, List<String> words) {
        CourtReader court = new CourtReader(client);
        try {
            Stream<String> rows = switch (verb) {
                case MEMBERS ->
                    words.isEmpty()
                            ? members(court)
                            : Stream.of(row(client.call(new LookUpMember(names.key(words.getFirst())))));
                case CANDIDATES ->
                    court
                            .records(client.call(new LookUpTree()).stream()
                                    .sorted()
                                    .toList())
                            .stream()
                            .filter(member -> member.standing() == Standing.GOOD)
                            .sorted(Comparator.comparingInt(
                                    member -> -member.availability().qosMillionths()))
                            .map(this::row);
                case TREE -> tree(client.call(new LookUpTree()));
                case CASES -> court.openCases(LISTED_CASES).stream().map(this::row);
                case VERDICTS ->
                    words.isEmpty()
                            ? Stream.concat(
                                            court.convictions(LISTED_VERDICTS).stream(),
                                            court.decisions(LISTED_VERDICTS).stream())
                                    .map(this::row)
                            : Stream.of(row(client.call(new LookUpVerdict(caseNumber(words)))));
                default -> throw new AssertionError(verb + " is not a query of the court");
            };
            return rows.collect(Collectors.joining("\n"));
        } catch (RefusedException e) {
            throw new Interpreter.RefusedException(e.status().name());
        }
    }

    private Stream<String> members(CourtReader court) {
        List<MemberRecord> first = court.members(LISTED_MEMBERS);
        int omitted = first.size() < LISTED_MEMBERS
                ? 0
                : client.call(new SummarizeMembers()).count() - first.size();
        return Stream.concat(
                first.stream().map(this::row), omitted > 0 ? Stream.of("omitted=" + omitted) : Stream.empty());
    }

    private Stream<String> tree(List<ClientId> ranked) {
        return IntStream.range(0, ranked.size())
                .mapToObj(position -> "member=" + names.name(ranked.get(position))
                        + (position == 0 ? "" : " parent=" + names.name(ranked.get(ReportingTree.parent(position)))));
    }

    private String row(MemberRecord member) {
        StringBuilder row =
                new StringBuilder("member=" + names.name(member.key()) + " name=" + SafeText.json(member.name())
                        + " standing=" + member.standing() + " bond=" + member.bond() + " qos="
                        + BigDecimal.valueOf(member.availability().qosMillionths() / 1_000, 3));
        member.availability()
                .attendance()
                .ifPresent(attendance -> row.append(" arbiter-last-seen=")
                        .append(attendance.lastSeen().map(CourtVerbs::seconds).orElse("never")));
        row.append(member.staked() > 0 ? " staked=" + member.staked() : "").append(fields(member.track()));
        member.leavesAt().ifPresent(time -> row.append(" leaves=").append(seconds(time)));
        member.integrity()
                .sentence()
                .ifPresent(sentence -> row.append(" verdict=" + sentence.verdict() + " offense="
                        + SafeText.json(sentence.offense()) + " until=" + seconds(sentence.until())));
        member.integrity()
                .scores()
                .forEach(score -> row.append(" score=")
                        .append(SafeText.json(score.offense() + ": " + score.points() + " of "
                                + 16 * score.test().thresholdBits())));
        member.notes()
                .forEach(note -> row.append(" note=")
                        .append(SafeText.json(
                                note.kind() + " of " + note.type() + ": " + Statuses.render(note.observed()))));
        return row.toString();
    }

    private static String fields(MemberRecord.TrackRecord track) {
        String votes = " votes-with=" + track.votesWith() + " votes-against=" + track.votesAgainst() + " seats-idle="
                + track.seatsIdle();
        String claims = " claims-won=" + track.claimsWon() + " claims-lost=" + track.claimsLost();
        return (track.votesWith() + track.votesAgainst() + track.seatsIdle() > 0 ? votes : "")
                + (track.claimsWon() + track.claimsLost() > 0 ? claims : "")
                + track.namedFor().stream()
                        .map(offense -> " named=" + SafeText.json(offense))
                        .collect(Collectors.joining());
    }

    /** The row of a case, unless it is closed or unknown. */
    Optional<String> openCase(long number) {
        return Interpreter.ask(client.submit(new LookUpCase(number))).value().map(this::row);
    }

    private String row(CourtCase open) {
        Matter matter = open.matter();
        return "case=" + open.number() + " offense=" + SafeText.json(matter.offense()) + " claimant="
                + names.name(matter.claimant()) + " accused="
                + names.name(matter.accused()) + " phase=" + open.phase()
                + (open.phase() == CourtCase.Phase.WAITING ? "" : " until=" + seconds(open.deadline()))
                + " awaits="
                + open.awaited().stream().map(names::name).collect(Collectors.joining(",")) + money(matter);
    }

    private String money(Matter matter) {
        return matter.money().map(this::fields).orElse("");
    }

    private String fields(MoneyTrail trail) {
        StringBuilder row = new StringBuilder();
        trail.disputed()
                .ifPresent(money -> row.append(" money=" + money.state() + " amount=" + money.amount() + " payer="
                                + names.name(money.payer()))
                        .append(money.asset().equals(Asset.FIRST) ? "" : " asset=" + money.asset())
                        .append(money.reference().isEmpty() ? "" : " reference=" + SafeText.json(money.reference())));
        trail.coin().ifPresent(coin -> row.append(" coin=").append(coin.serial()));
        row.append(
                trail.exchanges().isEmpty()
                        ? ""
                        : " exchanges=" + Joiner.on(',').join(trail.exchanges()));
        trail.origin()
                .ifPresent(origin -> row.append(" origin=" + origin.number() + " origin-kind=" + origin.kind()
                        + " origin-from=" + names.name(origin.from()) + " origin-amount=" + origin.amount()
                        + " origin-at=" + seconds(origin.time())));
        return row + " trail=" + trail.end();
    }

    String row(Verdict verdict) {
        return "verdict=" + verdict.number() + " accused=" + names.name(verdict.accused()) + " evidence="
                + verdict.evidenceClass()
                + verdict.outcome().map(outcome -> " outcome=" + outcome).orElse("")
                + verdict.victim()
                        .map(victim -> (verdict.outcome().isPresent() ? " claimant=" : " victim=") + names.name(victim))
                        .orElse("")
                + " at=" + seconds(verdict.at())
                + (verdict.ground() instanceof Verdict.Decision decision ? money(decision.matter()) : "") + " why="
                + SafeText.json(verdict.explanation());
    }

    private static String seconds(Instant time) {
        return time.truncatedTo(ChronoUnit.SECONDS).toString();
    }
}
