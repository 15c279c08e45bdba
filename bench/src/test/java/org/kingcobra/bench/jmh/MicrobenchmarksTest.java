package org.kingcobra.bench.jmh;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.util.List;
import org.junit.jupiter.api.Test;
import org.kingcobra.bench.ledger.UnreplicatedLedger;
import org.kingcobra.bench.measure.BenchRow;
import org.kingcobra.bench.measure.LoadFailedException;
import org.kingcobra.bench.measure.WindowPlan;

class MicrobenchmarksTest {
    private static final WindowPlan SHORT = new WindowPlan(1, 10, 10);

    @Test
    void everySizeOfRoundHasARowWithItsAllocation() {
        List<BenchRow> rows = Microbenchmarks.run("FuseBenchmark", SHORT, 1);
        assertEquals(
                List.of("jmh-fuse-10-2", "jmh-fuse-100-24", "jmh-fuse-1000-249"),
                rows.stream().map(BenchRow::name).toList());
        assertTrue(rows.stream().allMatch(BenchRow::isAllocationMeasured));
    }

    /** Every transfer of it must have been executed: the ledger's answer is checked inside. */
    @Test
    void theLedgerExecutesABatchOnceAndRefusesItTwice() {
        UnreplicatedLedger ledger = new UnreplicatedLedger(50_000);
        ledger.prepare();
        ledger.execute();

        assertThrows(LoadFailedException.class, ledger::execute);
    }
}
