package org.kingcobra.court;

import com.google.common.collect.Lists;
import java.util.List;
import org.kingcobra.bft.RefusedException;
import org.kingcobra.bft.model.ClientId;
import org.kingcobra.bft.service.Definition;
import org.kingcobra.bft.service.Invocation;
import org.kingcobra.bft.service.ServiceMap;

/** The fees of the open cases. The winner gets its own back, and the loser's pay the arbiters who voted. */
final class Fees {
    private record Payer(long caseNumber, ClientId party) {}

    /**
     * The fees of one party.
     *
     * @param credit the amount that the party's bond covers
     */
    private record Deposit(long paid, long credit) {
        static final Deposit NONE = new Deposit(0, 0);
    }

    private final long feePerSeat;
    private final Members members;
    private final Treasury treasury;
    private final ServiceMap<Payer, Deposit> deposits;

    Fees(Definition service, long feePerSeat, Members members, Treasury treasury) {
        this.feePerSeat = feePerSeat;
        this.members = members;
        this.treasury = treasury;
        deposits = service.map("fees", Payer.class, Deposit.class);
    }

    /**
     * Takes a fee from the command's client. An accused seller never lacks it: otherwise a rival could dispute more trades at once
     * than an honest seller can contest.
     */
    void collect(CourtCase open, int seats, Invocation call) {
        long fee = feePerSeat * seats;
        try {
            treasury.collect(fee, call);
        } catch (RefusedException unpaid) {
            if (open.request().isEmpty() || !call.client().equals(open.matter().accused())) {
                throw unpaid;
            }
            chargeBond(open, seats);
            return;
        }
        deposits.update(
                new Payer(open.number(), call.client()), Deposit.NONE, old -> new Deposit(old.paid + fee, old.credit));
    }

    /** Lets the bond of the accused stand in for a fee. The bond shrinks only if the accused loses. */
    void chargeBond(CourtCase open, int seats) {
        deposits.update(
                new Payer(open.number(), open.matter().accused()),
                Deposit.NONE,
                old -> new Deposit(old.paid, old.credit + feePerSeat * seats));
    }

    void refund(CourtCase open, ClientId party, Invocation call) {
        treasury.pay(party, take(open, party).paid, call);
    }

    /** Shares a party's fees among the voters, with any remainder for the last panel first. Without voters they are burnt. */
    void payVoters(CourtCase open, ClientId party, Invocation call) {
        Deposit deposit = take(open, party);
        long total = deposit.paid + members.take(party, deposit.credit, call);
        List<ClientId> voters = Lists.reverse(open.panels()).stream()
                .flatMap(panel -> panel.ballots().stream())
                .filter(ballot -> ballot.vote().isPresent())
                .map(Panel.Ballot::arbiter)
                .toList();
        if (voters.isEmpty()) {
            treasury.burn(total, call);
        }
        for (int i = 0; i < voters.size(); i++) {
            treasury.pay(voters.get(i), total / voters.size() + (i < total % voters.size() ? 1 : 0), call);
        }
    }

    private Deposit take(CourtCase open, ClientId party) {
        return deposits.remove(new Payer(open.number(), party)).orElse(Deposit.NONE);
    }

    long held() {
        return deposits.values().mapToLong(Deposit::paid).sum();
    }
}
