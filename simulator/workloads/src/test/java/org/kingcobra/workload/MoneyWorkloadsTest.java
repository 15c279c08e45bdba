package org.kingcobra.workload;

import static org.junit.jupiter.api.Assertions.assertEquals;

import java.util.EnumSet;
import java.util.List;
import java.util.Set;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import org.kingcobra.mac.LedgerStatus;
import org.kingcobra.sim.Simulation;
import org.kingcobra.sim.report.SimReport;
import org.kingcobra.sim.scenario.Scenario;

/** The workloads that compare the ledger and the market with their models on one executor. */
class MoneyWorkloadsTest {
    @ParameterizedTest
    @ValueSource(strings = {"ledger", "commerce"})
    @Tag("full")
    void aShortRunViolatesNothingAndReplaysExactly(String workload) {
        Scenario generated = Simulation.generate(1, 4, workload);
        Scenario scenario = generated.with(generated.load().withOperations(150));

        SimReport report = Simulation.run(scenario);

        assertEquals(List.of(), report.violations(), scenario::toString);
        assertEquals(report.trace(), Simulation.run(scenario).trace());
    }

    /** This schedule asks for the outcome of a transaction whose coin has moved hundreds of times since. */
    @Test
    @Tag("full")
    void theModelLooksNoFurtherBackThanTheLedger() {
        assertEquals(
                List.of(), Simulation.run(Simulation.generate(6, 4, "ledger")).violations());
    }

    @Test
    @Tag("nightly")
    void theLedgerGivesEachRefusalThatASmallStateAllows() {
        Set<LedgerStatus> missing = EnumSet.complementOf(EnumSet.of(
                LedgerStatus.DONE,
                LedgerStatus.REFUSED_ELSEWHERE,
                LedgerStatus.COIN_WORN_OUT,
                LedgerStatus.OPENED_A_MOMENT_AGO));
        for (long seed = 0; seed < 200 && !missing.isEmpty(); seed++) {
            SimReport report = Simulation.run(Simulation.generate(seed, 4, "ledger"));

            assertEquals(List.of(), report.violations(), report.scenario()::toString);
            missing.removeIf(status -> report.marks().refusals().contains(status.name()));
        }
        assertEquals(Set.of(), missing);
    }
}
