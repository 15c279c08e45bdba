package org.kingcobra.bench.cost;

import static org.junit.jupiter.api.Assertions.assertFalse;

import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/**
 * Measures the most expensive envelope of each command on one replica, and prints the table (docs/reference/limits-and-costs.md). The system
 * property {@code only} selects the rows that contain its text.
 */
@Tag("release")
class CommandCostsIT {
    private static final List<ServiceCosts> SERVICES = List.of(
            LedgerCosts.COMMANDS,
            TransactionCosts.COMMANDS,
            TransactionCosts.WITH_PROOF_OF_WORK,
            EventNetCosts.COMMANDS,
            IdempotencyCosts.COMMANDS,
            FusionCosts.COMMANDS,
            MarketCosts.COMMANDS,
            ExchangeCosts.COMMANDS,
            CourtCosts.COMMANDS,
            CourtCosts.OF_ONE_ARBITER);

    @Test
    void theMostExpensiveEnvelopeOfEachCommandIsExecuted() {
        List<CostTable.Cost> costs = CostTable.measure(SERVICES, System.getProperty("only", ""));

        System.out.print(CostTable.text(costs));
        assertFalse(costs.isEmpty(), "no command matches the property 'only'");
    }
}
