package org.kingcobra.court;

import java.util.Optional;
import org.kingcobra.bft.Answer.Done;
import org.kingcobra.bft.Standing;
import org.kingcobra.bft.model.Digest;
import org.kingcobra.bft.service.Definition;
import org.kingcobra.bft.service.Invocation;
import org.kingcobra.bft.service.ServiceMap;
import org.kingcobra.court.CourtCase.Phase;
import org.kingcobra.court.CourtCommands.Appeal;
import org.kingcobra.court.CourtCommands.Concede;
import org.kingcobra.court.CourtCommands.Contest;
import org.kingcobra.court.CourtCommands.Dispute;
import org.kingcobra.court.CourtCommands.RevealNonce;
import org.kingcobra.court.CourtCommands.RevealVote;
import org.kingcobra.court.CourtCommands.SealVote;
import org.kingcobra.court.Panel.Ballot;
import org.kingcobra.court.Verdict.Outcome;

/**
 * The state machine that takes a case from the dispute to the verdict, for the market and for every other service.
 *
 * <p>Neither litigant may be able to choose the panel, and no arbiter may copy another's vote. Both the panel selection
 * and the vote therefore use a commit-reveal scheme. Each phase ends when all its participants have acted, or at its
 * deadline:
 *
 * <ol>
 *   <li>The claimant opens the dispute and pays a fee. A buyer may already commit to a secret nonce.
 *   <li>The accused concedes, or contests the claim and commits to a secret nonce.
 *   <li>The claimant sends its nonce. If it has committed to one, it must reveal that, or it loses the case. Otherwise it
 *       moves last and could try many nonces, so the accused then reveals its own. These inputs seed the selection.
 *   <li>Five arbiters commit to (<i>seal</i>) their votes, and then reveal them.
 *   <li>The loser may appeal once, if the appeal panel would be larger. That panel is sized for an error probability of
 *       at most 0.1 %, or else consists of all eligible arbiters.
 * </ol>
 *
 * <p>If a party misses any other step before the selection, no fair selection is possible. All eligible arbiters then
 * vote, without appeal. Either party can get that vote by doing nothing, so withholding a nonce gains no second draw.
 */
final class CaseProcedure {
    /** The parts of the court that a case touches. */
    record Parts(Members members, Verdicts verdicts, Fees fees, TradeDisputes trades, ServiceDisputes services) {}

    private final PanelAssumptions assumptions;
    private final Parts court;
    private final CaseList cases;
    private final Fees fees;
    private final Panels panels;
    private final ServiceMap<Long, Done> appealsIfAbsent;

    CaseProcedure(Definition service, PanelAssumptions assumptions, Parts court) {
        this.assumptions = assumptions;
        this.court = court;
        this.fees = court.fees;
        cases = new CaseList(service);
        panels = new Panels(service, assumptions, court.members);
        appealsIfAbsent = service.map("appeals-if-absent", Long.class, Done.class);
        service.command(Dispute.class, (dispute, call) -> open(court.trades.claim(dispute, call), call));
        service.onlyForServices(CourtStatus.ONLY_FOR_SERVICES)
                .command(Offence.Ask.class, (ask, call) -> open(court.services.claim(ask, call), call));
        service.action(Concede.class, this::concede);
        service.action(Contest.class, this::contest);
        service.action(RevealNonce.class, this::revealNonce);
        service.action(SealVote.class, this::sealVote);
        service.action(RevealVote.class, this::revealVote);
        service.action(Appeal.class, this::appeal);
        service.timer(CaseList.PhaseEnd.class, (end, call) -> onDeadline(cases.get(end.caseNumber()), call));
    }

    /** Every case begins here, whether the market or another service brings it. */
    private long open(Claim claim, Invocation call) {
        call.require(
                panels.rollSize(claim.matter()) > 0, CourtStatus.NOT_ENOUGH_ARBITERS, CourtReason.NO_ARBITER.with());
        CourtCase open = CourtCase.of(claim, claim.terms().responseTime(), call.now());
        fees.collectFirst(open, claim.terms().feePerSeat(), call);
        cases.begin(open, Phase.ANSWER, call);
        return open.number();
    }

    private void concede(Concede concede, Invocation call) {
        CourtCase open = cases.takeTurn(
                concede.caseNumber(), call, Phase.ANSWER, Phase.NONCE, Phase.ACCUSED_NONCE, Phase.APPEAL);
        Outcome outcome = switch (open.phase()) {
            case NONCE -> Outcome.ABANDONED;
            case APPEAL -> open.outcome();
            default -> Outcome.CONCEDED;
        };
        close(open, outcome, call);
    }

    /** If all arbiters fit on the first panel, the parties need not begin a draw. */
    private void contest(Contest contest, Invocation call) {
        CourtCase open = cases.takeTurn(contest.caseNumber(), call, Phase.ANSWER);
        fees.putOnCredit(open, CourtRules.SEATS);
        if (contest.commitment().isEmpty()
                || (open.lot().isEmpty() && panels.rollSize(open.matter()) <= CourtRules.SEATS)) {
            conveneWholeRoll(open, call);
            return;
        }
        if (contest.appealIfAbsent() && open.request().isPresent()) {
            appealsIfAbsent.put(open.number(), Done.DONE);
        }
        cases.begin(open.withNonce(contest.commitment().get()), Phase.NONCE, call);
    }

    private void conveneWholeRoll(CourtCase open, Invocation call) {
        convene(open, panels.rollSize(open.matter()), call);
    }

    private void revealNonce(RevealNonce reveal, Invocation call) {
        CourtCase open = cases.takeTurn(reveal.caseNumber(), call, Phase.NONCE, Phase.ACCUSED_NONCE);
        if (open.awaitsCommittedNonce()) {
            call.require(CourtCase.commitment(reveal.nonce()).equals(open.lot().get(0)), CourtStatus.SEAL_MISMATCH);
            convene(open.withNonce(reveal.nonce()), CourtRules.SEATS, call);
        } else {
            cases.begin(open.withNonce(reveal.nonce()), Phase.ACCUSED_NONCE, call);
        }
    }

    private void convene(CourtCase open, int seats, Invocation call) {
        CourtCase withPanel = panels.draw(open, seats);
        if (withPanel.panel().seats() == 0) {
            close(withPanel, Outcome.UNDECIDED, call);
        } else {
            cases.begin(withPanel, Phase.SEAL, call);
        }
    }

    private void sealVote(SealVote seal, Invocation call) {
        CourtCase open = cases.takeTurn(seal.caseNumber(), call, Phase.SEAL);
        call.require(seal.round() == open.panels().size() - 1, CourtStatus.WRONG_PHASE, CourtReason.OTHER_PANEL.with());
        call.require(court.members.standing(call.client()) != Standing.SUSPENDED, CourtStatus.SUSPENDED);
        vote(open, new Ballot(call.client(), Optional.of(seal.seal()), Optional.empty()), call);
    }

    private void revealVote(RevealVote reveal, Invocation call) {
        CourtCase open = cases.takeTurn(reveal.caseNumber(), call, Phase.REVEAL);
        Optional<Digest> seal = Optional.of(Panel.seal(call.client(), reveal.vote(), reveal.salt()));
        call.require(open.panel().ballot(call.client()).orElseThrow().seal().equals(seal), CourtStatus.SEAL_MISMATCH);
        call.require(court.members.standing(call.client()) != Standing.SUSPENDED, CourtStatus.SUSPENDED);
        court.members.attended(call.client(), call);
        vote(open, new Ballot(call.client(), seal, Optional.of(reveal.vote())), call);
    }

    private void vote(CourtCase before, Ballot ballot, Invocation call) {
        CourtCase open =
                before.withPanel(before.panels().size() - 1, before.panel().with(ballot));
        cases.update(open);
        if (open.awaited().isEmpty()) {
            endPhase(open, call);
        }
    }

    private void appeal(Appeal appeal, Invocation call) {
        CourtCase open = cases.takeTurn(appeal.caseNumber(), call, Phase.APPEAL);
        call.require(hasLargerPanel(open), CourtStatus.NOT_ENOUGH_ARBITERS, CourtReason.NO_LARGER_PANEL.with());
        conveneAppeal(open, call);
    }

    /** Arbiters can leave during the time to appeal, and a smaller or empty panel must not overturn the first one. */
    private boolean hasLargerPanel(CourtCase open) {
        return panels.appealSeats(open.matter()) > open.panel().seats();
    }

    /** Only a seller appeals on credit. Any other appellant has sent this command, and pays. */
    private void conveneAppeal(CourtCase open, Invocation call) {
        int seats = panels.appealSeats(open.matter());
        if (open.outcome().isForClaimant() && open.request().isPresent()) {
            fees.putOnCredit(open, seats);
        } else {
            fees.collect(open, seats, call);
        }
        convene(open, seats, call);
    }

    /** Outages extend the phases, but not the case, because its verdict must come before its escrow expires. */
    private void onDeadline(CourtCase open, Invocation call) {
        if (open.deadline().isBefore(open.endsBy())) {
            endPhase(open, call);
        } else {
            close(open, open.panels().isEmpty() ? Outcome.UNDECIDED : open.outcome(), call);
        }
    }

    private void endPhase(CourtCase open, Invocation call) {
        switch (open.phase()) {
            case ANSWER -> {
                fees.putOnCredit(open, CourtRules.SEATS);
                conveneWholeRoll(open, call);
            }
            case NONCE -> {
                if (open.awaitsCommittedNonce()) {
                    close(open, Outcome.ABANDONED, call);
                } else {
                    conveneWholeRoll(open, call);
                }
            }
            case ACCUSED_NONCE -> conveneWholeRoll(open, call);
            case SEAL -> endSealing(open, call);
            case REVEAL -> count(open, call);
            case APPEAL -> endTimeToAppeal(open, call);
        }
    }

    private void endSealing(CourtCase open, Invocation call) {
        if (open.awaited().size() == open.panel().seats()) {
            count(open, call);
        } else {
            cases.begin(open, Phase.REVEAL, call);
        }
    }

    /** There is an appeal only if its panel would be larger. */
    private void count(CourtCase open, Invocation call) {
        open.panel().ballots().stream()
                .filter(ballot -> ballot.vote().isEmpty())
                .forEach(ballot -> court.members.missedPanel(ballot.arbiter()));
        if (!open.isByLot() || open.panels().size() > 1 || !hasLargerPanel(open)) {
            close(open, open.outcome(), call);
        } else {
            cases.begin(open, Phase.APPEAL, call);
        }
    }

    /** Five seats err too often for the test, so an outage must not cost the seller its appeal. */
    private void endTimeToAppeal(CourtCase open, Invocation call) {
        if (open.outcome().isForClaimant() && appealsIfAbsent.contains(open.number()) && hasLargerPanel(open)) {
            conveneAppeal(open, call);
        } else {
            close(open, open.outcome(), call);
        }
    }

    private void close(CourtCase open, Outcome outcome, Invocation call) {
        Matter matter = open.matter();
        appealsIfAbsent.remove(open.number());
        cases.remove(open.number(), call);

        Verdict.Decision decision =
                new Verdict.Decision(matter, open.request(), outcome, open.lot(), open.panels(), assumptions);
        Verdict verdict = new Verdict(
                open.number(),
                call.now(),
                matter.accused(),
                matter.offence(),
                Optional.of(matter.claimant()),
                decision);
        court.verdicts.decided(verdict, call);
        if (open.request().isPresent()) {
            court.trades.settle(open, outcome, call);
        } else {
            court.services.settle(open, verdict, call);
        }
    }
}
