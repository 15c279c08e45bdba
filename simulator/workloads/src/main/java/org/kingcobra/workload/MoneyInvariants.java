package org.kingcobra.workload;

import static org.kingcobra.sim.check.InvariantId.MONEY_IS_CONSERVED;
import static org.kingcobra.sim.check.InvariantId.NO_DOUBLE_SPEND;

import com.google.common.collect.Maps;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.kingcobra.bft.model.ClientId;
import org.kingcobra.mac.CoinId;
import org.kingcobra.mac.LedgerQueries.HopCount;
import org.kingcobra.mac.LedgerService;
import org.kingcobra.sim.check.Check;
import org.kingcobra.sim.check.SimEvent;
import org.kingcobra.sim.check.SimEvent.Executed;
import org.kingcobra.sim.check.SimEvent.ReplicaState;
import org.kingcobra.sim.check.SimEvent.RunEnded;
import org.kingcobra.sim.check.Violation;
import org.kingcobra.sim.check.Violations;
import org.kingcobra.sim.internal.check.ExecutorOutput;
import org.kingcobra.workload.ledger.ReferenceLedger;

/**
 * Checks two invariants after every batch. The invariant {@code no-double-spend}: each coin is with the receiver of its
 * last spend. The invariant {@code money-is-conserved}: each minted coin is held or retired, and the ledger
 * follows the rules of its models.
 */
final class MoneyInvariants implements Check {
    private final ReferenceLedger model;
    private final Violations findings;
    private long checked;

    MoneyInvariants(ReferenceLedger model, Violations findings) {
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
        if (model.violation().isPresent()) {
            Violation found = model.violation().get();
            if (!findings.has(found.invariant())) {
                findings.add(found.invariant(), event, found.what());
            }
        } else if (event.sequence() == model.sequence() && event.sequence() > checked) {
            checked = event.sequence();
            LedgerService ledger = event.executor().service(LedgerService.class);
            expect(event, "the supply", model.supply(), ledger.supply());
            noDoubleSpend(event, ledger);
            if (findings.list().isEmpty()) { // A misplaced coin makes the balances differ too.
                Map<ClientId, Long> balances = model.balances();
                expect(event, "the table of balances", balances, Maps.toMap(balances.keySet(), ledger::balance));
                long hops = ExecutorOutput.read(event.executor(), new HopCount())
                        .orThrow()
                        .hops();
                expect(event, "the number of hops", model.hopCount(), hops);
            }
        }
    }

    private void expect(Executed event, String subject, Object expected, Object actual) {
        if (!expected.equals(actual)) {
            findings.add(MONEY_IS_CONSERVED, event, subject + " should be " + expected + ", and is " + actual);
        }
    }

    private void noDoubleSpend(Executed event, LedgerService ledger) {
        for (Map.Entry<Long, Optional<ClientId>> entry : model.owners().entrySet()) {
            CoinId coin = new CoinId(entry.getKey());
            Optional<ClientId> owner = ledger.owner(coin);
            Optional<ClientId> expected = entry.getValue();
            if (!owner.equals(expected)) {
                findings.add(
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
}
