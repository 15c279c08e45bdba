package org.kingcobra.court;

import java.time.Duration;
import java.util.Optional;
import org.kingcobra.bft.model.ClientId;
import org.kingcobra.bft.service.Definition;
import org.kingcobra.bft.service.Invocation;
import org.kingcobra.bft.service.ServiceMap;
import org.kingcobra.court.CourtSettings.CaseTerms;

/**
 * Turns a service's dispute into a {@link Claim}, and delivers its verdict to {@link Disputes}.
 *
 * <p>The last step of a case is often an arbiter's command. A handler that ran in that command could spend the arbiter's
 * coins, or undo its vote by refusing. A timer of the claimant therefore delivers the verdict, and is retried if the
 * handler fails.
 */
final class ServiceDisputes {
    private record Delivery(long caseNumber) {}

    private final Definition service;
    private final Members members;
    private final TrackRecords records;
    private final Fees fees;
    private final int disputesMax;

    /** The claimant's account of each dispute, until its verdict is delivered. */
    private final ServiceMap<Long, ClientId> accounts;

    private final ServiceMap<ClientId, Integer> countsByAccount;
    private final ServiceMap<Long, Verdict> undelivered;

    ServiceDisputes(Definition service, Members members, TrackRecords records, Fees fees, int disputesMax) {
        this.service = service;
        this.members = members;
        this.records = records;
        this.fees = fees;
        this.disputesMax = disputesMax;
        accounts = service.map("service-disputes", Long.class, ClientId.class);
        countsByAccount = service.map("service-disputes-by-account", ClientId.class, Integer.class);
        undelivered = service.map("undelivered-verdicts", Long.class, Verdict.class);
        service.timer(Delivery.class, this::deliver);
    }

    Claim claim(Offence.Ask ask, Invocation call) {
        call.require(call.nowMicros() > 0, CourtStatus.AGREED_TIME_UNKNOWN);
        call.require(!ask.accused().equals(call.client()), CourtStatus.ACCUSES_ITSELF);
        call.require(
                !ask.question().isBlank()
                        && ask.question().length() <= CourtLimits.TEXT_CHARACTERS
                        && ask.evidence().size() <= CourtLimits.EVIDENCE_BYTES,
                CourtStatus.CLAIM_MALFORMED,
                CourtReason.CLAIM_SIZE.with(CourtLimits.TEXT_CHARACTERS, CourtLimits.EVIDENCE_BYTES));
        ClientId account = members.account(call.client());
        call.require(
                countsByAccount.getOrDefault(account, 0) < disputesMax - accounts.size(),
                CourtStatus.COURT_FULL,
                CourtReason.DISPUTES_FULL.with());
        long number = call.nextId();
        accounts.put(number, account);
        countsByAccount.update(account, 0, count -> count + 1);
        Matter matter = new Matter(
                ask.offence(),
                call.client(),
                ask.accused(),
                ask.question(),
                Optional.empty(),
                ask.evidence(),
                Optional.empty());
        CourtRules rules = members.rules();
        CaseTerms terms = new CaseTerms(rules.feePerSeat(), rules.responseTimeFor(ask.responseTime()));
        return new Claim(number, matter, Optional.empty(), Optional.empty(), terms);
    }

    void settle(CourtCase open, Verdict verdict, Invocation call) {
        Verdict.Outcome outcome = verdict.outcome().orElseThrow();
        fees.settle(open, outcome, /* warranty= */ 0, call);
        records.panelsEnded(open.panels(), outcome, call);
        undelivered.put(open.number(), verdict);
        service.invocation(call.ordered().as(open.matter().claimant()), call.context())
                .after(Duration.ZERO, new Delivery(open.number()));
    }

    private void deliver(Delivery delivery, Invocation call) {
        ClientId account = accounts.remove(delivery.caseNumber).orElseThrow();
        if (countsByAccount.update(account, 0, count -> count - 1) == 0) {
            countsByAccount.remove(account);
        }
        call.broadcast(
                new Disputes.Decided(undelivered.remove(delivery.caseNumber).orElseThrow()));
    }
}
