package org.kingcobra.arbiter;

import static org.kingcobra.bft.model.Invariants.check;

import com.google.common.collect.ImmutableList;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import org.kingcobra.arbiter.ArbiterContext.Turn;
import org.kingcobra.arbiter.Sanction.Kind;
import org.kingcobra.arbiter.tally.Judgement;
import org.kingcobra.arbiter.tally.Jury;
import org.kingcobra.arbiter.tally.Outcome;
import org.kingcobra.arbiter.tally.TrackRecord;
import org.kingcobra.bft.EvidenceClass;
import org.kingcobra.bft.model.ClientId;

/** The end of a case: records are kept, sanctions carried out, the verdict stored and published. */
final class Sentencing {
    private final ArbiterContext arbiters;

    Sentencing(ArbiterContext arbiters) {
        this.arbiters = arbiters;
    }

    /** Ends a case that is not open, or no longer. */
    void pronounce(CaseFile file, Judgement judgement, List<Verdict.Seat> seats, Turn turn) {
        check(
                judgement.outcome() != Outcome.PROVEN
                        || file.charge().evidenceClass() == EvidenceClass.PROOF
                        || seats.size() >= arbiters.rules().panel().deciding(),
                "%s is proven without proof and without a panel",
                file.id());
        rememberComplaints(file, judgement.outcome(), turn);
        List<Sanction> sanctions = carryOut(file, judgement.outcome(), turn);
        int jury = seats.isEmpty()
                ? 0
                : Jury.sensitivity(
                                arbiters.rules().panel(),
                                arbiters.rules().standards().competence())
                        .inPerMille();
        Verdict verdict = new Verdict(
                file,
                judgement.outcome(),
                judgement.reason(),
                judgement.confidence().inPerMille(),
                jury,
                seats,
                sanctions,
                turn.nowMicros(),
                Optional.empty());
        arbiters.state().docket.record(verdict, turn);
        turn.context().publish(ArbiterService.VERDICTS_TOPIC, ArbiterCodecs.VERDICT.encode(verdict));
    }

    private void rememberComplaints(CaseFile file, Outcome outcome, Turn turn) {
        Charge charge = file.charge();
        if (charge.offence() == Offence.SLANDER) {
            remember(charge.accused(), record(charge.accused()).withDismissed(), turn);
        } else if (charge.evidenceClass() == EvidenceClass.TESTIMONY) {
            for (ClientId complainant : file.complainants()) {
                switch (outcome) {
                    case PROVEN -> remember(complainant, record(complainant).withUpheld(), turn);
                    case CLEARED -> remember(complainant, record(complainant).withDismissed(), turn);
                    case UNPROVEN -> { // says nothing about the complainant either
                    }
                }
            }
        }
    }

    private List<Sanction> carryOut(CaseFile file, Outcome outcome, Turn turn) {
        Charge charge = file.charge();
        ImmutableList.Builder<Sanction> done = ImmutableList.builder();
        boolean habitual = record(charge.accused()).isHabituallyDismissed();
        for (Kind kind : SanctionTable.againstAccused(charge.evidenceClass(), charge.offence(), outcome, habitual)) {
            carryOut(kind, charge.accused(), fine(charge), file.id(), turn).ifPresent(done::add);
        }
        for (ClientId complainant : file.complainants()) {
            Set<Kind> kinds = SanctionTable.againstComplainant(
                    charge.evidenceClass(), outcome, record(complainant).isHabituallyDismissed());
            long fine = arbiters.rules().fines().onSlander();
            kinds.forEach(
                    kind -> carryOut(kind, complainant, fine, file.id(), turn).ifPresent(done::add));
        }
        return done.build();
    }

    private Optional<Sanction> carryOut(Kind kind, ClientId target, long fineMax, CaseId id, Turn turn) {
        return switch (kind) {
            case FINE -> {
                long taken = arbiters.neighbours().fine(target, fineMax, turn.command(), turn.context());
                check(taken >= 0 && taken <= fineMax, "a fine of %s exceeds %s", taken, fineMax);
                yield Optional.of(Sanction.fine(target, taken));
            }
            case REFUSAL -> {
                arbiters.state().sentences.begin(target, id, turn);
                yield Optional.of(
                        Sanction.refusal(target, arbiters.state().sentences.end(turn.nowMicros())));
            }
            case STRIKE_OFF -> {
                boolean concerned = arbiters.state().isEnrolled(target);
                arbiters.state().strikeOff(target);
                yield concerned ? Optional.of(Sanction.of(kind, target)) : Optional.empty();
            }
            case REPORTED_FAULTY -> Optional.of(Sanction.of(kind, target));
        };
    }

    private long fine(Charge charge) {
        ArbiterRules.Fines fines = arbiters.rules().fines();
        if (charge.offence() == Offence.SLANDER) {
            return fines.onSlander();
        }
        return charge.evidenceClass() == EvidenceClass.PROOF ? fines.onProof() : fines.onTestimony();
    }

    private TrackRecord record(ClientId complainant) {
        return arbiters.state().record(complainant);
    }

    private void remember(ClientId complainant, TrackRecord record, Turn turn) {
        arbiters.state().remember(complainant, record, turn);
    }
}
