package org.kingcobra.court;

import java.util.List;
import java.util.Optional;
import org.kingcobra.bft.Answer.Done;
import org.kingcobra.bft.Standing;
import org.kingcobra.bft.model.ClientId;
import org.kingcobra.bft.model.Digest;
import org.kingcobra.bft.service.Definition;
import org.kingcobra.bft.service.Invocation;
import org.kingcobra.bft.service.ServiceIndex;
import org.kingcobra.bft.service.ServiceMap;
import org.kingcobra.court.CourtCase.Phase;
import org.kingcobra.court.CourtCommands.Appeal;
import org.kingcobra.court.CourtCommands.Concede;
import org.kingcobra.court.CourtCommands.Contest;
import org.kingcobra.court.CourtCommands.Dispute;
import org.kingcobra.court.CourtCommands.RevealNonce;
import org.kingcobra.court.CourtCommands.RevealVote;
import org.kingcobra.court.CourtCommands.SealVote;
import org.kingcobra.court.DisputeWindows.Trade;
import org.kingcobra.court.Panel.Ballot;
import org.kingcobra.court.Scores.Observation;
import org.kingcobra.court.Verdict.Outcome;
import org.kingcobra.request.RequestId;
import org.kingcobra.request.RequestService;

/**
 * The state machine that takes a case from the dispute to the verdict.
 *
 * <p>Neither litigant may be able to choose the panel, and no arbiter may copy another's vote. Both the panel selection
 * and the vote therefore use a commit-reveal scheme. Each phase ends when all its participants have acted, or at its
 * deadline:
 *
 * <ol>
 *   <li>The buyer opens the dispute, pays a fee and commits to a secret nonce.
 *   <li>The seller concedes, or contests the claim with a nonce of its own.
 *   <li>The buyer reveals its nonce, or loses the case. The two nonces seed the random selection of the panel.
 *   <li>Five arbiters commit to (<i>seal</i>) their votes, and then reveal them.
 *   <li>The loser may appeal once, if the appeal panel would be larger. That panel is sized for an error probability of
 *       at most 0.1 %, or else consists of all eligible arbiters.
 * </ol>
 *
 * <p>If a litigant supplies no nonce or the seller does not respond, no fair selection is possible. All eligible
 * arbiters then vote, without appeal. The same applies to a question that a service submits.
 */
final class Procedure {
    /** The parts of the court that a case touches. */
    record Parts(
            Members members,
            TradeSamples samples,
            TrackRecords records,
            Scores scores,
            Verdicts verdicts,
            DisputeWindows windows,
            Fees fees) {}

    private record Question(Offence offence, ClientId account) {}

    private final CourtRules rules;
    private final Parts court;
    private final CaseList cases;
    private final Fees fees;
    private final int questionsMax;
    private final Panels panels;
    private final ServiceMap<Long, Trade> trades;
    private final ServiceMap<Long, Question> questions;
    private final ServiceIndex<ClientId, Long, Question> questionsByAccount;

    private final ServiceMap<Long, Done> appealsIfAbsent;

    Procedure(Definition service, CourtRules rules, Parts court, CaseList cases, int questionsMax) {
        this.rules = rules;
        this.court = court;
        this.cases = cases;
        this.fees = court.fees;
        this.questionsMax = questionsMax;
        panels = new Panels(service, rules.assumptions(), court.members);
        trades = service.map("disputed-trades", Long.class, Trade.class);
        questions = service.map("questions", Long.class, Question.class);
        questionsByAccount = questions.index("questions-by-account", ClientId.class, Question::account);
        appealsIfAbsent = service.map("appeals-if-absent", Long.class, Done.class);
        service.command(Dispute.class, this::dispute);
        service.action(Concede.class, this::concede);
        service.action(Contest.class, this::contest);
        service.action(RevealNonce.class, this::revealNonce);
        service.action(SealVote.class, this::sealVote);
        service.action(RevealVote.class, this::revealVote);
        service.action(Appeal.class, this::appeal);
        service.timer(CaseList.PhaseEnd.class, (end, call) -> endPhase(cases.get(end.caseNumber()), call));
    }

    private long dispute(Dispute dispute, Invocation call) {
        DisputeWindows.Window window = court.windows.takeAsBuyer(dispute.request(), call);
        CourtCase open = newCase(window.matter(), Optional.of(dispute.request()), dispute.commitment(), call);
        if (window.matter().reply().isPresent()) {
            RequestService.payFee(dispute.request(), call);
            fees.addPaid(open, CourtRules.SEATS);
        } else {
            fees.collect(open, CourtRules.SEATS, call);
        }
        trades.put(open.number(), window.trade());
        cases.begin(open, Phase.ANSWER, call);
        return open.number();
    }

    long ask(Offence.Ask ask, Invocation call) {
        call.require(call.nowMicros() > 0, CourtStatus.AGREED_TIME_UNKNOWN);
        ClientId account = court.members.account(call.client());
        call.require(
                questionsByAccount.withKey(account).size() < questionsMax - questions.size(), CourtStatus.COURT_FULL);
        Matter matter = new Matter(
                ask.offence().name(),
                call.client(),
                ask.key(),
                ask.question(),
                Optional.empty(),
                ask.evidence(),
                Optional.empty());
        CourtCase open = newCase(
                matter, Optional.empty(), Optional.of(Digest.of(call.ordered().payload())), call);
        int seats = panels.rollSize(matter);
        fees.collect(open, seats, call);
        questions.put(open.number(), new Question(ask.offence(), account));
        convene(open, seats, call);
        return open.number();
    }

    private static CourtCase newCase(
            Matter matter, Optional<RequestId> request, Optional<Digest> commitment, Invocation call) {
        return new CourtCase(
                call.nextId(),
                matter,
                request,
                Phase.ANSWER,
                call.now(),
                commitment.stream().toList(),
                List.of());
    }

    private void concede(Concede concede, Invocation call) {
        CourtCase open = cases.takeTurn(concede.caseNumber(), call, Phase.ANSWER, Phase.APPEAL);
        close(open, open.phase() == Phase.ANSWER ? Outcome.CONCEDED : open.outcome(), call);
    }

    private void contest(Contest contest, Invocation call) {
        CourtCase open = cases.takeTurn(contest.caseNumber(), call, Phase.ANSWER);
        if (open.lot().isEmpty() || contest.nonce().isEmpty()) {
            conveneWholeRoll(open, call);
            return;
        }
        fees.putOnCredit(open, CourtRules.SEATS);
        if (contest.appealIfAbsent()) {
            appealsIfAbsent.put(open.number(), Done.DONE);
        }
        cases.begin(open.withNonce(contest.nonce().get()), Phase.NONCE, call);
    }

    private void conveneWholeRoll(CourtCase open, Invocation call) {
        fees.putOnCredit(open, CourtRules.SEATS);
        convene(open, panels.rollSize(open.matter()), call);
    }

    private void revealNonce(RevealNonce reveal, Invocation call) {
        CourtCase open = cases.takeTurn(reveal.caseNumber(), call, Phase.NONCE);
        call.require(CourtCase.commitment(reveal.nonce()).equals(open.lot().get(0)), CourtStatus.SEAL_MISMATCH);
        convene(open.withNonce(reveal.nonce()), CourtRules.SEATS, call);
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
        conveneAppeal(cases.takeTurn(appeal.caseNumber(), call, Phase.APPEAL), call);
    }

    private void conveneAppeal(CourtCase open, Invocation call) {
        int seats = panels.appealSeats(open.matter());
        if (open.outcome().isForClaimant()) {
            fees.putOnCredit(open, seats);
        } else {
            fees.collect(open, seats, call);
        }
        convene(open, seats, call);
    }

    private void endPhase(CourtCase open, Invocation call) {
        switch (open.phase()) {
            case ANSWER -> conveneWholeRoll(open, call);
            case NONCE -> close(open, Outcome.ABANDONED, call);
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
        Panel panel = open.panel();
        panel.ballots().stream()
                .filter(ballot -> ballot.vote().isEmpty())
                .forEach(ballot -> court.members.missedPanel(ballot.arbiter()));
        if (!open.isByLot() || open.panels().size() > 1 || panels.appealSeats(open.matter()) <= panel.seats()) {
            close(open, open.outcome(), call);
        } else {
            cases.begin(open, Phase.APPEAL, call);
        }
    }

    /** Five seats err too often for the test, so an outage must not cost the seller its appeal. */
    private void endTimeToAppeal(CourtCase open, Invocation call) {
        if (open.outcome().isForClaimant() && appealsIfAbsent.contains(open.number())) {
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
                new Verdict.Decision(matter, open.request(), outcome, open.lot(), open.panels(), rules.assumptions());
        court.verdicts.decided(
                new Verdict(
                        open.number(),
                        call.now(),
                        matter.accused(),
                        matter.offence(),
                        Optional.of(matter.claimant()),
                        decision),
                call);

        Optional<Trade> trade = trades.remove(open.number());
        long warranty = trade.map(disputed -> court.windows.settle(disputed, matter, Optional.of(outcome), call))
                .orElse(0L);
        settleFees(open, outcome, warranty, call);
        if (trade.map(disputed -> court.samples.addCase(matter, disputed.price(), outcome.isForClaimant(), call))
                .orElse(true)) {
            court.records.panelsEnded(open.panels(), outcome, call);
        }
        if (trade.filter(disputed -> disputed.price() > 0).isPresent()) {
            court.records.claimEnded(matter.claimant(), outcome, call);
        }

        Observation observation = Observation.of(outcome);
        questions
                .remove(open.number())
                .map(Question::offence)
                .filter(offence -> observation != Observation.NONE)
                .ifPresent(offence -> court.scores.observe(
                        new Scores.ScoreKey(matter.accused(), offence), observation == Observation.BAD, call));
    }

    /** The asker of a question pays for any answer, so that the arbiters gain nothing by either. */
    private void settleFees(CourtCase open, Outcome outcome, long warranty, Invocation call) {
        Matter matter = open.matter();
        boolean sellerPays = outcome.isForClaimant() && open.request().isPresent();
        long shortfall = sellerPays && outcome == Outcome.UPHELD ? fees.takeShortfall(open, warranty) : 0;
        if (outcome != Outcome.UNDECIDED) {
            fees.payVoters(
                    open, outcome, sellerPays ? matter.accused() : matter.claimant(), warranty + shortfall, call);
        }
        fees.refund(open, matter.claimant(), call);
        fees.refund(open, matter.accused(), call);
    }
}
