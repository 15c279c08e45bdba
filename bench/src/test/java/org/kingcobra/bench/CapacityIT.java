package org.kingcobra.bench;

import static org.junit.jupiter.api.Assertions.assertTrue;

import java.util.List;
import java.util.function.Function;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.kingcobra.bench.measure.BenchRow;
import org.kingcobra.bench.report.Machine;
import org.kingcobra.bench.report.Report;
import org.kingcobra.bench.report.TextTable;

/**
 * Long runs on a large ledger (docs/reference/benchmarks.md). They print their figures and assert no time. By default they are short;
 * the system properties {@code coins} and {@code transfers} set their size.
 */
@Tag("release")
class CapacityIT {
    private static final int COINS = Integer.getInteger("coins", 1_024_000);
    private static final long TRANSFERS = Long.getLong("transfers", 500_000);

    @Test
    void capacity() {
        measure("heap of a replica", run -> new CapacitySection(run, TRANSFERS).run());
    }

    @Test
    void checkpoints() {
        measure("DURABLE: their longest delay", run -> new CapacitySection(run, TRANSFERS).checkpoints());
    }

    @Test
    void endless() {
        measure("that proof, verified offline", run -> new EndlessSection(run, TRANSFERS).run());
    }

    private static void measure(String expectedFigure, Function<BenchRun, List<BenchRow>> section) {
        MeasurementScale scale = (COINS < MeasurementScale.FULL.coins()
                        ? MeasurementScale.QUICK
                        : MeasurementScale.FULL)
                .with(null, COINS);
        Machine machine = Machine.here();
        BenchRun run = new BenchRun(scale, "smart", List.of(), progress -> {}, summary -> {});
        List<BenchRow> rows = section.apply(run);
        String table = TextTable.of(new Report(machine, "smart", scale.pace(), rows, run.figures(), List.of()));
        System.out.print(table);
        assertTrue(table.contains(expectedFigure), table);
    }
}
