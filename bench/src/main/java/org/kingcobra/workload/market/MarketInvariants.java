package org.kingcobra.workload.market;

import java.util.HashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import org.kingcobra.arbiter.ArbiterRules;
import org.kingcobra.arbiter.ArbiterRules.Windows;
import org.kingcobra.arbiter.ArbiterService;
import org.kingcobra.arbiter.CaseId;
import org.kingcobra.arbiter.CaseStage;
import org.kingcobra.arbiter.OpenCase;
import org.kingcobra.arbiter.Verdict;
import org.kingcobra.arbiter.tally.Outcome;
import org.kingcobra.bft.model.ClientId;
import org.kingcobra.fusion.service.FusionService;
import org.kingcobra.mac.Ledger;
import org.kingcobra.sim.check.Check;
import org.kingcobra.sim.check.Model.Order;
import org.kingcobra.sim.check.Violation;
import org.kingcobra.sim.check.Violations;
import org.kingcobra.workload.market.CheatBook.Proven;
import org.kingcobra.workload.market.MarketBook.Deal;
import org.kingcobra.workload.market.MarketBook.Settled;
import org.kingcobra.workload.market.Participant.Thrown;

/**
 * I20: what has a deadline ends at it, and money goes where it was promised. I10: nobody is convicted who has used the shipped clients
 * alone. I11: who cheats is convicted as soon as a victim has shown what was signed to her. I17: these throw nothing at the honest. After every batch.
 */
final class MarketInvariants implements Check {
    /**
     * What the services are compared with.
     *
     * @param cheats who is dishonest from the start
     */
    record Known(
            MarketBook book, ArbiterRules rules, List<Thrown> failures, Set<ClientId> cheats, ActivityCounts tally) {}

    private record Step(CaseStage stage, long deadlineMicros) {}

    /** Cases that the arbiters take up each time that agreed time advances, earliest deadline first; others wait for the next time. */
    private static final int CASES_PER_ADVANCE = 16;

    private final Known known;
    private final Order order;
    private final Violations findings;
    private final TreeSet<ClientId> dishonest = new TreeSet<>();
    /** Where each open case was seen last. */
    private final TreeMap<CaseId, Step> steps = new TreeMap<>();
    /** Everybody who was ever convicted, and of what. */
    private final Set<Proven> convicted = new HashSet<>(); // never iterated

    private long checked;
    private long advancedMicros;
    /** Cases whose deadline had passed when agreed time advanced last. */
    private long due;

    MarketInvariants(Known known, Order order, Violations findings) {
        this.known = known;
        this.order = order;
        this.findings = findings;
        dishonest.addAll(known.cheats());
    }

    @Override
    public void signed(Signed event) {
        if (!event.honest()) {
            dishonest.add(event.envelope().client());
        }
    }

    @Override
    public void executed(Executed event) {
        if (event.sequence() <= checked) {
            return; // by another replica, which came to the same
        }
        checked = event.sequence();
        if (order.lastSequence() == checked) {
            money(event);
            rounds(event);
            cases(event, event.host().service(ArbiterService.class));
        } else {
            known.book().takeSettled(); // long ago: others may have the coins by now
            known.book().cheats().takeProven();
        }
        known.book().takeWrong().forEach(what -> add("I20", event, what));
        known.failures().stream()
                .filter(thrown -> !dishonest.contains(thrown.at()))
                .forEach(thrown -> add("I17", event, "a client class threw " + thrown.what()));
        known.failures().clear();
    }

    private void money(Executed event) {
        Ledger ledger = event.host().service(Ledger.class);
        for (Settled settled : known.book().takeSettled()) {
            Optional<ClientId> owner = ledger.owner(settled.coin());
            boolean mayBeFined = dishonest.contains(settled.owner());
            if (!owner.equals(Optional.of(settled.owner())) && !mayBeFined) {
                add(
                        "I20",
                        event,
                        settled.coin() + " went to " + settled.owner() + " " + settled.how() + ", and is with "
                                + owner);
            }
        }
        long promised = known.book().open().values().stream()
                .map(Deal::coins)
                .flatMap(List::stream)
                .mapToLong(ledger::value)
                .sum();
        long escrowed = ledger.supply().escrowed();
        if (escrowed != promised) {
            add(
                    "I20",
                    event,
                    escrowed + " are in escrow at " + known.book().nowMicros() + ", and should be " + promised);
        }
    }

    private void rounds(Executed event) {
        String topic = FusionService.topic(Measuring.CHANNEL);
        event.execution().leaves().stream()
                .filter(leaf -> leaf.topic().filter(topic::equals).isPresent())
                .flatMap(leaf -> RoundBook.closed(leaf.leaf()).stream())
                .flatMap(round -> known.book().rounds().wrong(round).stream())
                .forEach(what -> add("I12", event, what));
    }

    private void cases(Executed event, ArbiterService arbiters) {
        long now = event.host().agreedTimeMicros();
        if (now > advancedMicros) {
            advancedMicros = now;
            due = steps.values().stream()
                    .filter(step -> step.deadlineMicros() <= now)
                    .count();
        }
        List<OpenCase> openCases = arbiters.openCases();
        steps.keySet().retainAll(openCases.stream().map(OpenCase::id).toList());
        for (OpenCase open : openCases) {
            Step step = new Step(open.stage(), open.deadlineMicros());
            Step before = steps.put(open.id(), step);
            boolean isKnown = open.deadlineMicros() != OpenCase.CLOCK_UNKNOWN;
            boolean isLate = isKnown && open.deadlineMicros() <= now && due <= CASES_PER_ADVANCE;
            boolean isNew = before == null || before.stage() != step.stage();
            boolean isTooLong = isKnown && isNew && open.deadlineMicros() > now + longest(open.stage());
            boolean isPutOff = !isNew // evidence may be gathered on
                    && open.stage() != CaseStage.GATHERING
                    && !before.equals(step);
            if (isLate || isTooLong || isPutOff) {
                add(
                        "I20",
                        event,
                        open.id() + " is at " + open.stage() + " until " + open.deadlineMicros() + " at " + now
                                + ", and was " + before);
            }
        }
        for (Verdict verdict : arbiters.verdicts()) {
            ClientId accused = verdict.file().charge().accused();
            if (verdict.outcome() != Outcome.PROVEN) {
                continue;
            }
            if (!dishonest.contains(accused)) {
                add("I10", event, accused + " is convicted of " + verdict.file().charge() + ", and is honest");
            }
            String about = verdict.file().charge().subject().text();
            if (convicted.add(new Proven(accused, about)) && known.cheats().contains(accused)) {
                known.tally().count(ActivityCounts.Kind.CONVICTIONS);
            }
        }
        for (Proven proven : known.book().cheats().takeProven()) {
            known.tally().count(ActivityCounts.Kind.PROOFS);
            if (!convicted.contains(proven)) {
                add("I11", event, proven.cheat() + " has cheated about " + proven.about() + ", and is not convicted");
            }
        }
    }

    private long longest(CaseStage stage) {
        Windows windows = known.rules().windows();
        return switch (stage) {
            case GATHERING -> windows.gatheringMicros();
            case SEALING_CONTRIBUTIONS, OPENING_CONTRIBUTIONS -> windows.lotteryMicros();
            case SEALING_VOTES, OPENING_VOTES -> windows.votingMicros();
        };
    }

    private void add(String invariant, Executed event, String what) {
        findings.add(new Violation(invariant, event.atMicros(), event.seat(), event.sequence(), what));
    }
}
