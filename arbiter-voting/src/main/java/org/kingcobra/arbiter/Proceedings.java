package org.kingcobra.arbiter;

import static org.kingcobra.bft.model.Invariants.check;

import com.google.protobuf.ByteString;
import java.util.Comparator;
import java.util.List;
import java.util.NavigableMap;
import java.util.Optional;
import org.kingcobra.arbiter.ArbiterContext.Turn;
import org.kingcobra.arbiter.tally.ArbiterVote;
import org.kingcobra.arbiter.tally.Judgement;
import org.kingcobra.arbiter.tally.Judgement.Reason;
import org.kingcobra.arbiter.tally.Outcome;
import org.kingcobra.arbiter.tally.Tally;
import org.kingcobra.arbiter.wire.CaseNotice;
import org.kingcobra.bft.EvidenceClass;
import org.kingcobra.bft.model.ClientId;
import org.kingcobra.bft.model.Digest;
import org.kingcobra.bft.model.Rational;
import org.kingcobra.bft.state.Leases;

/** Takes a case from stage to stage: by its deadlines, or as soon as nobody is awaited any more. */
final class Proceedings {
    /** Before anybody has spoken, guilt and innocence are equally likely. */
    private static final Rational EVEN = Rational.of(1, 2);
    /**
     * Cases that one call to {@link #onTime} moves on; the others wait for the next. So few that all their files, of some 50 KB at most, can
     * be published with one command.
     */
    static final int CASES_PER_CALL_MAX = 16;
    /** In a notice, in place of a stage: the case has lost its place, or never got one. */
    private static final String NOT_HEARD = "NOT_HEARD";
    /** What it costs to count one vote, and how surely so many are right. */
    private static final int SEAT_STEPS = 256;

    private final ArbiterContext arbiters;
    private final ArbiterState state;
    private final Sentencing sentencing;

    Proceedings(ArbiterContext arbiters, Sentencing sentencing) {
        this.arbiters = arbiters;
        this.state = arbiters.state();
        this.sentencing = sentencing;
    }

    /** Opens a case, or says why there is no place for it. */
    Optional<ArbiterStatus> begin(CaseFile file, ClientId patron, Turn turn) {
        Leases.Outcome<CaseId> place = state.docket
                .places(file.charge().evidenceClass())
                .open(file.id(), patron, turn.nowMicros(), turn.context()::stake);
        place.displaced().flatMap(state.docket::open).ifPresent(displaced -> withdraw(displaced, turn));
        return switch (place.admission()) {
            case QUOTA_EXHAUSTED -> Optional.of(ArbiterStatus.TOO_MANY_OPEN_COMPLAINTS);
            case FULL -> Optional.of(ArbiterStatus.DOCKET_IS_FULL);
            case ADMITTED -> {
                gather(OpenCase.begin(file), turn);
                yield Optional.empty();
            }
        };
    }

    /**
     * Lets a case gather evidence: testimony for a while; statistics until they could convict, the charge was not judged a short while ago,
     * and the arbiters have time.
     */
    void gather(OpenCase open, Turn turn) {
        ArbiterRules.Windows windows = arbiters.rules().windows();
        long now = turn.nowMicros();
        long rests = state.docket
                .judged(open.file().charge())
                .map(judged -> Math.addExact(judged.decidedMicros(), windows.reopenMicros()))
                .orElse(0L);
        if (!open.isStatistical() || now == OpenCase.CLOCK_UNKNOWN) {
            enter(open, CaseStage.GATHERING, turn);
        } else if (!open.file().speaksForTheAccusation()) {
            enter(open, CaseStage.GATHERING, Math.addExact(now, windows.refusalMicros()), turn);
        } else if (now < rests || !state.docket.hasTimeForStatistics()) {
            enter(open, CaseStage.GATHERING, Math.max(rests, Math.addExact(now, windows.gatheringMicros())), turn);
        } else {
            closeForEvidence(open, turn);
        }
    }

    /** Gives back a case's place, and takes it off the docket with all that arbiters did in it. */
    void discontinue(OpenCase open) {
        state.docket.places(open.file().charge().evidenceClass()).close(open.id());
        remove(open);
    }

    private void remove(OpenCase open) {
        if (state.docket.open(open.id()).isPresent()) { // some end as soon as they begin
            state.docket.close(open.id());
        }
        state.contributions.clear(open.id());
        state.ballots.clear(open.id());
    }

    /** A case whose place went to somebody with more at stake. */
    private void withdraw(OpenCase displaced, Turn turn) {
        remove(displaced);
        if (displaced.isStatistical()) {
            notHeard(displaced.file(), turn);
        } else {
            arbiters.neighbours().notHeard(displaced.file(), turn.context());
            publish(notice(displaced).toBuilder().setStage(NOT_HEARD), turn);
        }
    }

    /** There is no room for what a service has found: it is counted and published, and the service accuses again while it goes on. */
    void notHeard(CaseFile file, Turn turn) {
        state.docket.countNotHeard();
        publish(notice(OpenCase.begin(file)).toBuilder().setStage(NOT_HEARD), turn);
    }

    /** Moves on the cases whose deadlines have passed. */
    void onTime(Turn turn) {
        for (OpenCase open : state.docket.due(turn.nowMicros(), CASES_PER_CALL_MAX)) {
            if (open.stage() == CaseStage.GATHERING && open.deadlineMicros() == OpenCase.CLOCK_UNKNOWN) {
                gather(open, turn);
            } else if (open.deadlineMicros() == OpenCase.CLOCK_UNKNOWN) {
                enter(open, open.stage(), turn);
            } else {
                advance(open, turn);
            }
        }
    }

    /** Moves a case on if nobody is awaited. */
    void advanceIfComplete(CaseId id, Turn turn) {
        OpenCase open = state.docket.open(id).orElseThrow();
        boolean complete = switch (open.stage()) {
            case GATHERING -> false;
            case SEALING_CONTRIBUTIONS ->
                state.eligible(open.file()).stream().allMatch(arbiter -> state.contributions.isSealed(id, arbiter));
            case OPENING_CONTRIBUTIONS -> state.contributions.allOpened(id);
            case SEALING_VOTES -> open.panel().stream().allMatch(arbiter -> state.ballots.isSealed(id, arbiter));
            case OPENING_VOTES -> state.ballots.allOpened(id);
        };
        if (complete) {
            advance(open, turn);
        }
    }

    private void advance(OpenCase open, Turn turn) {
        switch (open.stage()) {
            case GATHERING -> endGathering(open, turn);
            case SEALING_CONTRIBUTIONS -> enter(open, CaseStage.OPENING_CONTRIBUTIONS, turn);
            case OPENING_CONTRIBUTIONS -> drawPanel(open, turn);
            case SEALING_VOTES -> enter(open, CaseStage.OPENING_VOTES, turn);
            case OPENING_VOTES -> judge(open, turn);
        }
    }

    private void endGathering(OpenCase open, Turn turn) {
        if (!open.isStatistical()) {
            closeForEvidence(open, turn);
        } else if (open.file().speaksForTheAccusation()) {
            gather(open, turn);
        } else {
            end(open, Judgement.unproven(Reason.EVIDENCE_IS_INSUFFICIENT), List.of(), turn);
        }
    }

    private void closeForEvidence(OpenCase open, Turn turn) {
        CaseFile gathered = open.file();
        CaseFile file = gathered.with(arbiters.neighbours().facts(gathered, turn.context()));
        OpenCase closed = open.closedForEvidence(file, Digest.of(ArbiterCodecs.CASE_FILE.encode(file)));
        boolean rollIsTooSmall = state.roll().size() < arbiters.rules().panel().seats()
                || state.eligible(file).size() < arbiters.rules().panel().deciding();
        if (rollIsTooSmall) {
            end(closed, Judgement.unproven(Reason.ROLL_IS_TOO_SMALL), List.of(), turn);
        } else {
            enter(closed, CaseStage.SEALING_CONTRIBUTIONS, turn);
        }
    }

    private void drawPanel(OpenCase open, Turn turn) {
        NavigableMap<ClientId, ByteString> contributions = state.contributions.opened(open.id());
        contributions.keySet().removeIf(arbiter -> !state.isEnrolled(arbiter));
        if (contributions.size() < arbiters.rules().panel().deciding()) {
            end(open, Judgement.unproven(Reason.TOO_FEW_CONTRIBUTIONS), List.of(), turn);
            return;
        }
        List<ClientId> panel = Lottery.draw(
                open.digest(), contributions, arbiters.rules().panel().seats());
        check(panel.stream().noneMatch(open.file()::isParty), "a party judges %s", open.id());
        enter(open.judgedBy(panel), CaseStage.SEALING_VOTES, turn);
    }

    private void judge(OpenCase open, Turn turn) {
        state.work.spend((long) SEAT_STEPS * open.panel().size());
        List<Verdict.Seat> seats = open.panel().stream()
                .map(arbiter -> new Verdict.Seat(arbiter, vote(open.id(), arbiter)))
                .toList();
        List<ArbiterVote> votes =
                seats.stream().map(Verdict.Seat::vote).flatMap(Optional::stream).toList();
        Judgement judgement = Judgement.of(
                open.file().charge().evidenceClass(),
                Tally.of(arbiters.rules().panel(), votes),
                arbiters.rules().standards(),
                prior(open.file()),
                open.file().trailIsComplete());
        end(open, judgement, seats, turn);
    }

    /** A vote counts if it was revealed and its arbiter is still one. */
    private Optional<ArbiterVote> vote(CaseId id, ClientId arbiter) {
        return state.ballots
                .opened(id, arbiter)
                .filter(opened -> state.isEnrolled(arbiter))
                .map(opened -> ArbiterVote.valueOf(opened.toStringUtf8()));
    }

    /**
     * In testimony the credibility of the best complainant: taking the worst would let a friend of the accused, of ill repute,
     * spoil a case by joining it.
     */
    private Rational prior(CaseFile file) {
        if (file.charge().evidenceClass() != EvidenceClass.TESTIMONY) {
            return EVEN;
        }
        return file.complainants().stream()
                .map(complainant -> state.record(complainant).credibility())
                .max(Comparator.naturalOrder())
                .orElse(EVEN);
    }

    /** Pronounces the verdict. What services found while the arbiters sat is for another case, unless this one convicts. */
    private void end(OpenCase open, Judgement judgement, List<Verdict.Seat> seats, Turn turn) {
        ClientId patron = state.docket
                .places(open.file().charge().evidenceClass())
                .owner(open.id())
                .orElseThrow();
        discontinue(open);
        sentencing.pronounce(open.file(), judgement, seats, turn);
        if (judgement.outcome() != Outcome.PROVEN && !open.later().isEmpty()) {
            CaseFile next = CaseFile.begin(
                            state.docket.nextNumber(), open.file().charge(), Optional.empty())
                    .with(open.later());
            begin(next, patron, turn).ifPresent(full -> notHeard(next, turn));
        }
    }

    private void enter(OpenCase open, CaseStage stage, Turn turn) {
        long deadline = turn.nowMicros() == OpenCase.CLOCK_UNKNOWN
                ? OpenCase.CLOCK_UNKNOWN
                : Math.addExact(turn.nowMicros(), arbiters.rules().windows().after(stage));
        enter(open, stage, deadline, turn);
    }

    private void enter(OpenCase open, CaseStage stage, long deadlineMicros, Turn turn) {
        OpenCase entered = open.at(stage, deadlineMicros);
        state.docket.put(entered);
        publish(notice(entered).toBuilder(), turn);
    }

    private static void publish(CaseNotice.Builder notice, Turn turn) {
        turn.context().publish(ArbiterService.CASES_TOPIC, notice.build().toByteString());
    }

    static CaseNotice notice(OpenCase open) {
        return CaseNotice.newBuilder()
                .setCaseId(open.id().number())
                .setStage(open.stage().name())
                .setDeadlineMicros(open.deadlineMicros())
                .addAllPanel(ArbiterCodecs.keys(open.panel()))
                .setAccused(open.file().charge().accused().key())
                .setSubject(open.file().charge().subject().text())
                .build();
    }
}
