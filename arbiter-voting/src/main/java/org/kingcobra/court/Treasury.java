package org.kingcobra.court;

import java.time.Duration;
import org.kingcobra.bft.RefusedException;
import org.kingcobra.bft.model.ClientId;
import org.kingcobra.bft.service.Definition;
import org.kingcobra.bft.service.Invocation;
import org.kingcobra.bft.service.ServiceMap;
import org.kingcobra.mac.LedgerStatus;
import org.kingcobra.mac.Money;

/**
 * Manages the court's ledger account, which holds the members' bonds and the arbitration fees.
 *
 * <p>A payout is first recorded as a debt, and a separate timer then pays it. A verdict may reward hundreds of
 * arbiters, and one command could not pay them all within the work limit. No storage quota refuses a timer's payment.
 * If the asset's issuer freezes or empties this account, cases still end, and only these timers wait.
 *
 * <p>The court takes money only from the client of a command, so it needs no grant.
 */
final class Treasury {
    private static final ClientId ACCOUNT = Money.account(Court.TAG);

    private record DebtDue(ClientId payee) {}

    private final String asset;
    /** By payee. The debt to the account itself is burnt. */
    private final ServiceMap<ClientId, Long> debts;

    Treasury(Definition service, String asset) {
        this.asset = asset;
        debts = service.map("debts", ClientId.class, Long.class);
        service.timer(DebtDue.class, this::payOut);
    }

    /** Takes an amount from the command's client, or refuses for lack of money. No quota applies, so the caller must bound how often. */
    void collect(long amount, String reference, Invocation call) {
        call.withoutQuota(() -> call.call(new Money.Pay(ACCOUNT, amount, reference).in(asset)));
    }

    /** The ledger stores the payment for its whole retention, and charges that to the invocation's client. */
    void pay(ClientId payee, long amount, Invocation call) {
        if (amount > 0) {
            if (!debts.contains(payee)) {
                call.afterRunningTime(Duration.ZERO, new DebtDue(payee));
            }
            debts.update(payee, 0L, owed -> owed + amount);
        }
    }

    void burn(long amount, Invocation call) {
        pay(ACCOUNT, amount, call);
    }

    private void payOut(DebtDue due, Invocation call) {
        long amount = debts.remove(due.payee).orElseThrow();
        try {
            call.call(
                    due.payee.equals(ACCOUNT)
                            ? new Money.Burn(amount).in(asset)
                            : new Money.Payout(due.payee, amount).in(asset));
        } catch (RefusedException refusal) {
            // The ledger's refusal is final. It would end the timer, and this payee would never be paid again.
            throw refusal.is(LedgerStatus.INSUFFICIENT_FUNDS)
                    ? new RefusedException(CourtStatus.TREASURY_SHORT, CourtReason.ACCOUNT_EMPTIED.with(asset))
                    : refusal;
        }
    }

    long owed() {
        return debts.values().mapToLong(Long::longValue).sum();
    }
}
