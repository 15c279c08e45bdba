package org.kingcobra.demo;

import static org.kingcobra.demo.Chapter.line;

import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.SortedSet;
import java.util.function.Function;
import java.util.stream.Stream;
import org.kingcobra.bft.model.ClientId;
import org.kingcobra.bft.model.Standing;
import org.kingcobra.court.CourtCommands.LookUpMember;
import org.kingcobra.court.MemberRecord;
import org.kingcobra.court.Panel;
import org.kingcobra.court.Verdict;
import org.kingcobra.court.client.CourtReader;

/**
 * Narrates the case of the first member of each conduct. The population gives the offense, and the group's record gives
 * the consequences.
 */
record Narrator(
        Population population,
        ParticipantKeys participants,
        MarketAct market,
        List<Verdict> convictions,
        CloudView view) {
    /** @param fused the sensors' last round, as a sentence */
    List<Chapter> chapters(String fused) {
        return Stream.of(
                        first(MemberBehavior.DOUBLE_SPENDER, this::doubleSpend),
                        first(MemberBehavior.CHEAT, this::cheat),
                        first(MemberBehavior.DENIER, this::denial),
                        first(MemberBehavior.BIASED, sensor -> bias(sensor, fused)),
                        first(MemberBehavior.EQUIVOCATOR, this::equivocation),
                        first(MemberBehavior.RIVAL, this::rival),
                        first(MemberBehavior.FALSE_VOTER, this::falseVotes),
                        first(MemberBehavior.OUTAGE, this::outage).filter(chapter -> population.rounds() > 1))
                .flatMap(Optional::stream)
                .toList();
    }

    private Optional<Chapter> first(MemberBehavior conduct, Function<String, Chapter> narration) {
        return population.with(conduct).stream().findFirst().map(narration);
    }

    private Chapter doubleSpend(String spender) {
        String victim = population.victim(spender);
        return convicted(
                "A buyer spends a coin twice",
                spender,
                line(
                        "%s pays %s with a slip for %d, but first moves all its money away.",
                        spender, victim, MoneyAct.SLIP),
                line("%s redeems the slip before it delivers, and gets a proof instead of the money.", victim));
    }

    private Chapter cheat(String seller) {
        List<String> action = new ArrayList<>();
        action.add(line(
                "%s delivers wrong goods in %s of its trades, and contests each dispute.",
                seller, population.isStory() ? "all" : population.rates().cheating() / 10 + " %"));
        against(seller, market.decisions()).limit(1).map(Verdict::explanation).forEach(action::add);
        return convicted("A seller cheats", seller, action.toArray(String[]::new));
    }

    private Chapter denial(String seller) {
        String buyer = population.victim(seller);
        String action = line(
                "%s and %s serve everybody but %s, who disputes each expired order.",
                seller, population.with(MemberBehavior.DENIER).get(1), buyer);
        Chapter alarm = convicted("Two sellers collude to deny one buyer", seller, action);
        SortedSet<ClientId> ring = CourtReader.obstructions(convictions).get(participants.id(buyer));
        if (ring == null) {
            return alarm;
        }
        List<String> lines = new ArrayList<>(alarm.lines());
        lines.add(line(
                "The record lists %s together, for the same buyer.",
                String.join(
                        " and ", ring.stream().map(participants::name).sorted().toList())));
        return new Chapter(alarm.title(), lines);
    }

    private Chapter bias(String sensor, String fused) {
        return convicted("A sensor is faulty", sensor, line("%s reads too high. %s", sensor, fused));
    }

    private Chapter equivocation(String sensor) {
        return convicted(
                "A sensor equivocates",
                sensor,
                line(
                        "%s signs one reading for %s, and sends another to the group.",
                        sensor, population.victim(sensor)));
    }

    /** The offense, and the verdict with its evidence. */
    private Chapter convicted(String title, String member, String... action) {
        List<String> lines = new ArrayList<>(List.of(action));
        lines.add(against(member, convictions)
                .findFirst()
                .map(verdict -> line(
                        "%s is %s in round %d. %s",
                        member,
                        record(member).standing() == Standing.SUSPENDED ? "suspended" : "flagged",
                        Cloud.roundOf(verdict),
                        named(verdict)))
                .orElseGet(() -> line("%s is not convicted by round %d.", member, population.rounds())));
        return new Chapter(title, lines);
    }

    private String named(Verdict verdict) {
        String text = verdict.explanation();
        return verdict.victim()
                .map(victim -> text.replace(victim.toString(), participants.name(victim)))
                .orElse(text);
    }

    private Stream<Verdict> against(String member, List<Verdict> verdicts) {
        return verdicts.stream().filter(verdict -> verdict.accused().equals(participants.id(member)));
    }

    private Chapter rival(String rival) {
        String seller = population.victim(rival);
        List<Verdict> own = market.decisions().stream()
                .filter(verdict -> verdict.victim().equals(Optional.of(participants.id(rival))))
                .toList();
        long won = own.stream()
                .filter(verdict -> verdict.outcome().orElseThrow().isForClaimant())
                .count();
        return convicted(
                "A rival disputes everything",
                rival,
                line("%s disputes all of its %d trades with the honest %s.", rival, own.size(), seller),
                line(
                        "It wins %d of them, and ends %d poorer. %s",
                        won, view.rivalLosses().getOrDefault(rival, 0L), standing(record(seller))));
    }

    private Chapter falseVotes(String arbiter) {
        CloudReport.Cases cases = cases();
        return convicted(
                "An arbiter is corrupt",
                arbiter,
                line("%s casts all of its %d votes against the truth.", arbiter, votes(List.of(arbiter))),
                line(
                        "It is outvoted, and those votes earn no fee: %d of %d cases end wrongly.",
                        cases.wrong(), cases.decided()));
    }

    private Chapter outage(String seller) {
        MemberRecord record = record(seller);
        List<String> honest = population.with(MemberBehavior.HONEST, population.sellers());
        return Chapter.of(
                "An outage is not an offense",
                line(
                        "%s is down, and %d orders expire. The court rejects claims of denial, because"
                                + " the seller served nobody.",
                        seller, market.refusedDisputes(seller)),
                line(
                        "Its quality of service is %.2f, against %.2f without an outage. %s",
                        qos(record), qos(record(honest.getLast())), standing(record)));
    }

    private static double qos(MemberRecord record) {
        return record.availability().qosMillionths() / 1e6;
    }

    private static String standing(MemberRecord record) {
        return record.name() + (record.standing() == Standing.GOOD ? " stays in good standing." : " may not sell.");
    }

    private MemberRecord record(String member) {
        return participants.client(ParticipantKeys.AUTHORITY).call(new LookUpMember(participants.id(member)));
    }

    CloudReport.Cases cases() {
        List<String> corrupt = population.with(MemberBehavior.FALSE_VOTER);
        return new CloudReport.Cases(
                market.decisions().size(),
                (int) market.decisions().stream()
                        .filter(verdict -> panels(verdict).size() > 1)
                        .count(),
                (int) market.decisions().stream().filter(MarketAct::isWrong).count(),
                corrupt.size(),
                votes(corrupt));
    }

    private int votes(List<String> arbiters) {
        return (int) market.decisions().stream()
                .flatMap(verdict -> panels(verdict).stream())
                .flatMap(panel -> panel.ballots().stream())
                .filter(ballot -> arbiters.contains(participants.name(ballot.arbiter())))
                .count();
    }

    private static List<Panel> panels(Verdict decision) {
        return ((Verdict.Decision) decision.ground()).panels();
    }
}
