package org.kingcobra.workload;

import static org.kingcobra.sim.check.InvariantId.MONEY_IS_CONSERVED;
import static org.kingcobra.sim.check.InvariantId.NO_DOUBLE_SPEND;

import java.util.List;
import java.util.Optional;
import org.kingcobra.bft.NamedRequest;
import org.kingcobra.bft.Reply;
import org.kingcobra.bft.model.ClientId;
import org.kingcobra.mac.CoinId;
import org.kingcobra.mac.LedgerQueries;
import org.kingcobra.mac.LedgerService;
import org.kingcobra.mac.Supply;
import org.kingcobra.sim.check.Check;
import org.kingcobra.sim.check.InvariantId;
import org.kingcobra.sim.check.SimEvent;
import org.kingcobra.sim.check.SimEvent.Executed;
import org.kingcobra.sim.check.SimEvent.ReplicaState;
import org.kingcobra.sim.check.SimEvent.RunEnded;
import org.kingcobra.sim.check.Violation;
import org.kingcobra.sim.check.Violations;

/**
 * Checks two invariants after every batch. The invariant {@code no-double-spend}: each coin is with the receiver of its
 * last spend. The invariant {@code money-is-conserved}: each minted coin is held or retired, and balances and
 * statements follow from the payments.
 */
final class MoneyInvariants implements Check {
    private final CoinModel model;
    private final AccountModel accounts;
    private final Violations findings;
    private long checked;

    MoneyInvariants(CoinModel model, AccountModel accounts, Violations findings) {
        this.accounts = accounts;
        this.model = model;
        this.findings = findings;
    }

    @Override
    public void on(SimEvent event) {
        if (event instanceof Executed executed) {
            onExecuted(executed);
        } else if (event instanceof RunEnded ended) {
            onRunEnded(ended);
        }
    }

    private void onExecuted(Executed event) {
        if (event.sequence() == model.sequence() && event.sequence() > checked) {
            checked = event.sequence();
            LedgerService ledger = event.executor().service(LedgerService.class);
            model.adopt(coin -> stateOf(coin, event));
            conservation(event, ledger.supply());
            noDoubleSpend(event, ledger);
            LedgerQueries.HopCount count = new LedgerQueries.HopCount();
            Reply hops = event.executor().read(NamedRequest.TAG, NamedRequest.payloadOf(count));
            accounts.differenceFrom(
                            ledger,
                            model,
                            NamedRequest.answer(count, hops).orThrow().hops())
                    .filter(difference -> findings.list().isEmpty()) // A misplaced coin makes the balances differ too.
                    .ifPresent(difference -> add(MONEY_IS_CONSERVED, event, difference));
        }
    }

    private static Optional<LedgerQueries.CoinState> stateOf(CoinId coin, Executed event) {
        LedgerQueries.HoldersOf query = new LedgerQueries.HoldersOf(List.of(coin));
        return NamedRequest.answer(query, event.executor().read(NamedRequest.TAG, NamedRequest.payloadOf(query)))
                .value()
                .map(states -> states.get(0));
    }

    private void conservation(Executed event, Supply supply) {
        boolean kept = supply.isConserved()
                && supply.minted() == model.minted()
                && supply.retired() == model.retired()
                && supply.reaped() == model.reaped();
        if (!kept) {
            add(
                    MONEY_IS_CONSERVED,
                    event,
                    "minted " + model.minted() + ", retired " + model.retired() + " and reaped " + model.reaped()
                            + " by the ordered commands, but the ledger reports " + supply);
        }
    }

    private void noDoubleSpend(Executed event, LedgerService ledger) {
        for (int serial = 1; serial <= model.coins(); serial++) {
            CoinId coin = new CoinId(serial);
            Optional<ClientId> owner = ledger.owner(coin);
            Optional<ClientId> expected = model.coin(coin).owner();
            if (!owner.equals(expected)) {
                add(
                        NO_DOUBLE_SPEND,
                        event,
                        coin + " should be with " + words(expected) + ", and is with " + words(owner));
                return;
            }
        }
    }

    /** Cross-checks the ledger's redundant data. This is slow, so it runs only once. */
    private void onRunEnded(RunEnded event) {
        for (ReplicaState standing : event.replicas()) {
            List<String> audit = standing.executor()
                    .filter(executor -> standing.hasTiles())
                    .map(executor -> executor.service(LedgerService.class).audit())
                    .orElse(List.of());
            if (!audit.isEmpty()) {
                findings.add(new Violation(
                        MONEY_IS_CONSERVED,
                        event.atMicros(),
                        standing.replicaId(),
                        standing.executor().get().sequence(),
                        audit.get(0)));
                return;
            }
        }
    }

    private static String words(Optional<ClientId> somebody) {
        return somebody.map(ClientId::toString).orElse("nobody");
    }

    private void add(InvariantId invariant, Executed event, String what) {
        findings.add(new Violation(invariant, event.atMicros(), event.replicaId(), event.sequence(), what));
    }
}
