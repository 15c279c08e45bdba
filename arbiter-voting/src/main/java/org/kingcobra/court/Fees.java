package org.kingcobra.court;

import java.util.List;
import org.kingcobra.bft.model.ClientId;
import org.kingcobra.bft.service.Definition;
import org.kingcobra.bft.service.Invocation;
import org.kingcobra.bft.service.ServiceMap;
import org.kingcobra.market.MarketService;

/**
 * Manages the arbitration fees of open cases. The loser's fees pay the arbiters who voted for the verdict. The winner's
 * fees are refunded, except for the part of the first fee that a losing accused has not covered.
 */
final class Fees {
    private record Payer(long caseNumber, ClientId litigant) {}

    /**
     * The fees of one litigant.
     *
     * @param credit the amount that a seller's warranty pays if it loses
     */
    private record Deposit(long paid, long credit) {
        static final Deposit NONE = new Deposit(0, 0);
    }

    private final Treasury treasury;
    private final ServiceMap<Payer, Deposit> deposits;

    /** By the number of each open case. */
    private final ServiceMap<Long, Long> feesPerSeat;

    Fees(Definition service, Treasury treasury) {

        this.treasury = treasury;
        deposits = service.map("fees", Payer.class, Deposit.class);
        feesPerSeat = service.map("fees-per-seat", Long.class, Long.class);
    }

    /** Takes the claimant's fee for the first panel. The buyer of a reply has it in escrow already. */
    void collectFirst(CourtCase open, long feePerSeat, Invocation call) {
        feesPerSeat.put(open.number(), feePerSeat);
        if (open.matter().reply().isPresent()) {
            MarketService.payFee(open.request().orElseThrow(), call);
            addPaid(open, CourtRules.SEATS, call.client());
        } else {
            collect(open, CourtRules.SEATS, call);
        }
    }

    /** Takes a fee from the litigant that is the command's client. */
    void collect(CourtCase open, int seats, Invocation call) {
        treasury.collect(fee(open, seats), "fee for case " + open.number(), call);
        addPaid(open, seats, call.client());
    }

    private void addPaid(CourtCase open, int seats, ClientId litigant) {
        deposits.update(
                new Payer(open.number(), litigant),
                Deposit.NONE,
                old -> new Deposit(old.paid + fee(open, seats), old.credit));
    }

    /** The accused owes these fees only out of a warranty that it loses, so it can always afford to contest. */
    void putOnCredit(CourtCase open, int seats) {
        deposits.update(
                new Payer(open.number(), open.matter().accused()),
                Deposit.NONE,
                old -> new Deposit(old.paid, old.credit + fee(open, seats)));
    }

    /**
     * Pays the arbiters from the loser's fees, and refunds the rest. Once a panel has sat, every outcome costs at
     * least the first fee. After a split, each litigant then bears the fees that it has paid.
     *
     * @param warranty the warranty that the accused has lost, which is in the treasury
     * @param lastStep often an arbiter's vote. The payments count against the claimant's storage quota instead
     */
    void settle(CourtCase open, Verdict.Outcome outcome, long warranty, Invocation lastStep) {
        Matter matter = open.matter();
        Invocation call = lastStep.advanced().onBehalfOf(matter.claimant());
        if (outcome.isForClaimant()) {
            long shortfall = open.hasSat() ? takeShortfall(open, warranty) : 0;
            payVoters(open, outcome, matter.accused(), warranty + shortfall, call);
        } else if (outcome != Verdict.Outcome.SPLIT) {
            payVoters(open, outcome, matter.claimant(), warranty, call);
        } else if (open.hasSat()) {
            treasury.burn(take(open, matter.claimant()).paid + take(open, matter.accused()).paid, call);
        }
        refund(open, matter.claimant(), call);
        refund(open, matter.accused(), call);
        feesPerSeat.remove(open.number());
    }

    private long fee(CourtCase open, int seats) {
        return feesPerSeat.get(open.number()).orElseThrow() * seats;
    }

    /**
     * The claimant pays the part of the first fee that the accused has not covered. Otherwise two keys could keep the roll busy
     * for nothing.
     */
    private long takeShortfall(CourtCase open, long warranty) {
        long paid = deposits.getOrDefault(new Payer(open.number(), open.matter().accused()), Deposit.NONE).paid;
        long lack = Math.max(0, fee(open, CourtRules.SEATS) - warranty - paid);
        deposits.update(
                new Payer(open.number(), open.matter().claimant()),
                Deposit.NONE,
                old -> new Deposit(old.paid - lack, old.credit));
        return lack;
    }

    private void refund(CourtCase open, ClientId litigant, Invocation call) {
        treasury.pay(litigant, take(open, litigant).paid, call);
    }

    /**
     * Shares a litigant's fees among those who voted for the outcome, with any remainder for the last panel first. Without
     * voters they are burnt, as is the rest of a lost warranty.
     */
    private void payVoters(CourtCase open, Verdict.Outcome outcome, ClientId litigant, long warranty, Invocation call) {
        Deposit deposit = take(open, litigant);
        long total = deposit.paid + Math.min(deposit.credit, warranty);
        List<ClientId> voters = open.panels().reversed().stream()
                .flatMap(panel -> panel.ballots().stream())
                .filter(ballot -> ballot.vote().isPresent() && ballot.vote().equals(outcome.majority()))
                .map(Panel.Ballot::arbiter)
                .toList();
        treasury.burn(deposit.paid + warranty - (voters.isEmpty() ? 0 : total), call);
        for (int i = 0; i < voters.size(); i++) {
            treasury.pay(voters.get(i), total / voters.size() + (i < total % voters.size() ? 1 : 0), call);
        }
    }

    private Deposit take(CourtCase open, ClientId litigant) {
        return deposits.remove(new Payer(open.number(), litigant)).orElse(Deposit.NONE);
    }

    long held() {
        return deposits.values().mapToLong(Deposit::paid).sum();
    }
}
