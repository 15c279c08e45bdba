package org.kingcobra.workload.consortium;

import static org.kingcobra.bft.RefusedException.unless;
import static org.kingcobra.sim.check.InvariantId.DEADLINES_ARE_MET;

import java.util.Map;
import java.util.TreeMap;
import org.kingcobra.bft.internal.execution.GroupState;
import org.kingcobra.bft.model.ClientId;
import org.kingcobra.court.Court;
import org.kingcobra.court.CourtCommands.Join;
import org.kingcobra.court.CourtStatus;
import org.kingcobra.mac.LedgerCommands.MintAmount;
import org.kingcobra.mac.LedgerStatus;
import org.kingcobra.mac.Money;
import org.kingcobra.mac.Payment;

/** The expected money of the trading keys, as sums. The workload {@code ledger} checks the coins behind them. */
final class ModelBalances {
    static final long LEAST_BOND = 100;

    /** The party of each key whose money is compared. It stays after a revocation. */
    final Map<ClientId, String> parties = new TreeMap<>();

    final Sums free = new Sums();
    final Sums bonds = new Sums();

    /** The group setting, and the lowest value at which each member has joined. */
    final ModelJournal.Cell<Long> leastBond;

    final Sums leastBonds = new Sums();

    /** The court's debts, which it pays by timers. */
    final Sums owed = new Sums();

    private final ModelJournal journal;

    /** An amount for each key. */
    final class Sums {
        private final Map<ClientId, Long> amounts = new TreeMap<>();

        long of(ClientId key) {
            return amounts.getOrDefault(key, 0L);
        }

        void add(ClientId key, long change) {
            journal.put(amounts, key, of(key) + change);
        }
    }

    ModelBalances(ModelJournal journal) {
        this.journal = journal;
        leastBond = journal.cell(LEAST_BOND);
    }

    String partyOf(ClientId key) {
        return parties.getOrDefault(key, Factoring.NOBODY);
    }

    void take(ClientId key, long amount) {
        unless(amount <= free.of(key), LedgerStatus.INSUFFICIENT_FUNDS);
        free.add(key, -amount);
    }

    static boolean isRevoked(ClientId key, GroupState state) {
        return state.requester(key).party().isEmpty();
    }

    void mint(MintAmount mint, GroupState state) {
        unless(!isRevoked(mint.receiver(), state), LedgerStatus.RECEIVER_REVOKED);
        free.add(mint.receiver(), mint.amount());
    }

    void pay(ClientId payer, Money.Pay pay, GroupState state) {
        unless(pay.amount() > 0, LedgerStatus.AMOUNT_NOT_POSITIVE);
        unless(parties.containsKey(pay.to()), LedgerStatus.PAYEE_UNKNOWN);
        unless(!isRevoked(pay.to(), state), LedgerStatus.RECEIVER_REVOKED);
        take(payer, pay.amount());
        free.add(pay.to(), pay.amount());
    }

    void join(ClientId key, Join join) {
        long own = leastBonds.of(key) == 0 ? leastBond.get() : Math.min(leastBond.get(), leastBonds.of(key));
        long least = Math.max(own, bonds.of(key));
        long bond = join.bond().orElse(least);
        unless(bond >= least, CourtStatus.BOND_TOO_SMALL);
        take(key, bond - bonds.of(key));
        bonds.add(key, bond - bonds.of(key));
        leastBonds.add(key, own - leastBonds.of(key));
    }

    void received(Payment payment) {
        if (payment.from().equals(Money.account(Court.TAG))) {
            InvariantViolationException.unless(
                    payment.amount() <= owed.of(payment.to()),
                    DEADLINES_ARE_MET,
                    "the court pays more than it owes: %s",
                    payment);
            owed.add(payment.to(), -payment.amount());
            free.add(payment.to(), payment.amount());
        }
    }
}
