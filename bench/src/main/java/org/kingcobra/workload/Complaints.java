package org.kingcobra.workload;

import static java.util.Objects.requireNonNull;

import java.util.NavigableMap;
import java.util.Optional;
import java.util.TreeMap;
import org.kingcobra.arbiter.ArbiterRules;
import org.kingcobra.arbiter.ArbiterStatus;
import org.kingcobra.arbiter.CaseStage;
import org.kingcobra.bft.RefusedException;
import org.kingcobra.bft.Reply;
import org.kingcobra.bft.model.ClientId;
import org.kingcobra.bft.schema.RecordCodec;
import org.kingcobra.request.MarketStatus;
import org.kingcobra.request.ReportId;

/** Who may complain of whom, and what became of it. */
final class Complaints {
    private final ArbiterRules rules;
    private final TreeMap<ClientId, Complainant> complainants = new TreeMap<>();
    /** When each accused was judged last, by who complained. */
    private final TreeMap<ClientId, TreeMap<ClientId, Long>> judgedMicros = new TreeMap<>();

    private long reports;
    private long cases;

    Complaints(ArbiterRules rules) {
        this.rules = rules;
    }

    /** Everybody who has complained. */
    NavigableMap<ClientId, Complainant> complainants() {
        return complainants;
    }

    /** Of conduct at large: each complainant has one case of each accused at a time. */
    Reply report(Hearings hearings, ClientId accused, ClientId signer, long nowMicros) {
        Complainant complainant = complainants.computeIfAbsent(signer, unused -> new Complainant());
        if (complainant.isRefused()) {
            return new RefusedException(MarketStatus.SERVICE_REFUSED).reply();
        }
        if (accused.equals(signer)) {
            return new RefusedException(MarketStatus.ACCUSES_HERSELF).reply();
        }
        if (!complainant.mayReport(nowMicros)) {
            return new RefusedException(MarketStatus.QUOTA_EXHAUSTED).reply();
        }
        Optional<CourtCase> known = hearings.open().values().stream()
                .filter(one -> one.accused().equals(accused) && one.isOf(signer))
                .findFirst();
        Optional<ArbiterStatus> refusal =
                known.isPresent() ? refusalToJoin(known.get()) : refusalToOpen(hearings, accused, signer, nowMicros);
        if (refusal.isPresent()) {
            return Reply.refused(refusal.get());
        }
        complainant.report(nowMicros);
        known.orElseGet(() -> hearings.begin(new CourtCase(++cases, accused, signer), nowMicros))
                .complain();
        return Reply.done(RecordCodec.of(ReportId.class).encode(new ReportId(++reports)));
    }

    private static Optional<ArbiterStatus> refusalToJoin(CourtCase known) {
        return known.stage() == CaseStage.GATHERING
                ? Optional.empty()
                : Optional.of(ArbiterStatus.CASE_IS_CLOSED_FOR_EVIDENCE);
    }

    private Optional<ArbiterStatus> refusalToOpen(
            Hearings hearings, ClientId accused, ClientId signer, long nowMicros) {
        long reopens = rules.windows().reopenMicros();
        Optional<Long> judged = Optional.ofNullable(judgedMicros.get(signer)).map(mine -> mine.get(accused));
        if (judged.isPresent() && nowMicros < judged.get() + reopens) {
            return Optional.of(ArbiterStatus.ALREADY_JUDGED);
        }
        long hers = hearings.open().values().stream()
                .filter(one -> one.isOf(signer))
                .count();
        return hers < rules.openComplaintsMax()
                ? Optional.empty()
                : Optional.of(ArbiterStatus.TOO_MANY_OPEN_COMPLAINTS);
    }

    /** Arbiters err once in ten times; three of four who find the guilty guilty, or the innocent, are that many in 10,000. */
    boolean isCredible(CourtCase one) {
        boolean isPanelOfOne = rules.panel().corrupt() == 0;
        long guilty = isPanelOfOne ? 9_000 : 9_477;
        long innocent = isPanelOfOne ? 1_000 : 37;
        return requireNonNull(complainants.get(one.complainant())).isCredible(guilty, innocent);
    }

    void ended(CourtCase one, CourtVerdict verdict, long nowMicros) {
        judgedMicros
                .computeIfAbsent(one.complainant(), unused -> new TreeMap<>())
                .put(one.accused(), nowMicros);
        requireNonNull(complainants.get(one.complainant())).hear(verdict.outcome());
    }
}
