package org.kingcobra.bench;

import java.lang.management.ManagementFactory;
import java.util.ArrayList;
import java.util.List;
import org.kingcobra.bench.jmh.Microbenchmarks;
import org.kingcobra.bench.ledger.LoneLedger;
import org.kingcobra.bench.measure.BenchRow;
import org.kingcobra.bench.measure.Spread;
import org.kingcobra.bench.report.Figure;
import org.kingcobra.bft.state.FrozenState;

/** The bare ledger on one thread: its speed beside plain arrays, and what a snapshot takes from it. */
final class LedgerSection {
    private static final double TRANSFERS_MIN = 20_000_000;
    private static final int SNAPSHOT_PERCENT_MAX = 20;

    /** As many as a replica digests between two turns of its inbox. */
    private static final int PAGES_A_BATCH = 16;

    private static final int ROUNDS = 3;

    private LedgerSection() {}

    static List<BenchRow> run(Stage stage) {
        List<BenchRow> rows = new ArrayList<>();
        if (stage.wants("jmh-transfer")) {
            stage.report("measuring the bare ledger");
            rows.addAll(Microbenchmarks.run(
                    "TransferBenchmark", stage.scale().pace(), stage.scale().coins()));
        }
        for (BenchRow row : rows) {
            Figure rate = Figure.of(
                    row.name() + ", in a second of CPU time",
                    1e6 / row.cpuMicros().orElseThrow(),
                    "");
            stage.note(row.name().startsWith("jmh-transfer") ? rate.atLeast(TRANSFERS_MIN) : rate);
        }
        if (stage.wants("ours-snapshot")) {
            noteSnapshots(stage);
        }
        return rows;
    }

    /** Batches during a snapshot take turns with as many batches without one. The first round warms up. */
    private static void noteSnapshots(Stage stage) {
        LoneLedger ledger = new LoneLedger(stage.scale().coins());
        double[] percent = new double[ROUNDS];
        double[] millis = new double[ROUNDS];
        for (int round = -1; round < ROUNDS; round++) {
            stage.report("measuring snapshots");
            long with = -cpuNanos();
            FrozenState state = ledger.freeze();
            int batches = 0;
            while (!state.digest(PAGES_A_BATCH) || batches == 0) {
                with -= runBatch(ledger);
                batches++;
            }
            var unused = state.image();
            with += cpuNanos();
            long without = -cpuNanos();
            for (int i = 0; i < batches; i++) {
                without -= runBatch(ledger);
            }
            without += cpuNanos();
            percent[Math.max(0, round)] = 100.0 * (with - without) / with;
            millis[Math.max(0, round)] = (with - without) / 1e6;
        }
        stage.note(Figure.of(
                        "transfer rate lost while a snapshot is taken",
                        Spread.of(percent).median(),
                        "%")
                .atMost(SNAPSHOT_PERCENT_MAX));
        stage.note(Figure.of("the same, in the worst round", Spread.of(percent).max(), "%"));
        stage.note(Figure.of("CPU time of one snapshot", Spread.of(millis).median(), "ms"));
    }

    /** Returns the CPU time of the load generator. */
    private static long runBatch(LoneLedger ledger) {
        long start = cpuNanos();
        ledger.prepare();
        long generator = cpuNanos() - start;
        ledger.execute();
        return generator;
    }

    private static long cpuNanos() {
        return ManagementFactory.getThreadMXBean().getCurrentThreadCpuTime();
    }
}
