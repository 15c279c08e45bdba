package org.kingcobra.court;

import com.google.common.collect.Lists;
import java.util.List;
import org.kingcobra.bft.model.ClientId;
import org.kingcobra.bft.service.Definition;
import org.kingcobra.bft.service.Invocation;
import org.kingcobra.bft.service.ServiceMap;

/** The fees of the open cases. The winner gets its own back, and the loser's pay the arbiters who voted for the verdict. */
final class Fees {
    private record Payer(long caseNumber, ClientId party) {}

    /**
     * The fees of one party.
     *
     * @param credit the amount that the party owes if it loses
     * @param pledge paid beside the fees, and burnt if the party loses
     */
    private record Deposit(long paid, long credit, long pledge) {
        static final Deposit NONE = new Deposit(0, 0, 0);

        long held() {
            return paid + pledge;
        }
    }

    private final long feePerSeat;
    private final Stakes stakes;
    private final Treasury treasury;
    private final ServiceMap<Payer, Deposit> deposits;

    Fees(Definition service, long feePerSeat, Stakes stakes, Treasury treasury) {
        this.feePerSeat = feePerSeat;
        this.stakes = stakes;
        this.treasury = treasury;
        deposits = service.map("fees", Payer.class, Deposit.class);
    }

    /** Takes a fee from the claimant, who is the command's client. */
    void collect(CourtCase open, int seats, Invocation call) {
        long fee = feePerSeat * seats;
        treasury.collect(fee, "fee for case " + open.number(), call);
        deposits.update(
                new Payer(open.number(), call.client()),
                Deposit.NONE,
                old -> new Deposit(old.paid + fee, old.credit, old.pledge));
    }

    /** Raises the claimant's deposit to an amount. For a fixed fee, false claims on dear goods would be a good bet on a wrong panel. */
    void raiseTo(CourtCase open, long amount, Invocation call) {
        Deposit raised = deposits.update(
                new Payer(open.number(), call.client()),
                Deposit.NONE,
                old -> new Deposit(old.paid, old.credit, Math.max(0, amount - old.paid)));
        treasury.collect(raised.pledge, "pledge for case " + open.number(), call);
    }

    /** A seller pays only if it loses. Otherwise a rival could dispute more trades at once than it can afford to contest. */
    void putOnCredit(CourtCase open, int seats) {
        deposits.update(
                new Payer(open.number(), open.matter().accused()),
                Deposit.NONE,
                old -> new Deposit(old.paid, old.credit + feePerSeat * seats, old.pledge));
    }

    void refund(CourtCase open, ClientId party, Invocation call) {
        treasury.pay(party, take(open, party).held(), call);
    }

    /** Shares a party's fees among those who voted for the outcome, with any remainder for the last panel first. Without voters they are burnt. */
    void payVoters(CourtCase open, Verdict.Outcome outcome, ClientId party, Invocation call) {
        Deposit deposit = take(open, party);
        long total = deposit.paid + stakes.charge(party, deposit.credit, "fee for case " + open.number(), call);
        List<ClientId> voters = Lists.reverse(open.panels()).stream()
                .flatMap(panel -> panel.ballots().stream())
                .filter(ballot -> ballot.vote().equals(outcome.majority()))
                .map(Panel.Ballot::arbiter)
                .toList();
        treasury.burn(deposit.pledge + (voters.isEmpty() ? total : 0), call);
        for (int i = 0; i < voters.size(); i++) {
            treasury.pay(voters.get(i), total / voters.size() + (i < total % voters.size() ? 1 : 0), call);
        }
    }

    private Deposit take(CourtCase open, ClientId party) {
        return deposits.remove(new Payer(open.number(), party)).orElse(Deposit.NONE);
    }

    long held() {
        return deposits.values().mapToLong(Deposit::held).sum();
    }
}
