package org.kingcobra.bench;

import com.google.common.util.concurrent.Uninterruptibles;
import java.time.Duration;
import java.util.List;
import java.util.Locale;
import org.kingcobra.bench.kill.ProcessGroup;
import org.kingcobra.bench.ledger.Wallets;
import org.kingcobra.bench.measure.BenchRow;
import org.kingcobra.bench.measure.PacedLoad;
import org.kingcobra.bench.measure.Pipeline;
import org.kingcobra.bench.report.Figure;
import org.kingcobra.bft.Durability;

/** Clients move random coins as fast as four processes can, in turns with and without a backup. */
final class BackupSection {
    private static final int ROUNDS = 3;

    /** This heap is far smaller than a replica's, and smaller than the state. */
    private static final int BACKUP_HEAP_MEGABYTES = 128;

    private static final double KEPT_PERCENT_MIN = 80;

    private BackupSection() {}

    static List<BenchRow> run(BenchRun benchRun) {
        try (ProcessGroup group = new ProcessGroup(ProcessSection.class, Durability.DURABLE)) {
            benchRun.report("starting four processes, and minting");
            var unused = group.startAll();
            Pipeline.Shape shape = TransferSection.COALESCED;
            Pipeline.Target transfers = new Wallets(
                            identity -> group.client(identity, ProcessSection.UNDER_FAULTS),
                            benchRun.scale().coins())
                    .moving(shape.operations());
            Duration calm =
                    Duration.ofMillis(benchRun.scale().pace().windowMillis()).multipliedBy(5);
            try (PacedLoad load = PacedLoad.start(shape, transfers, Double.MAX_VALUE)) {
                Uninterruptibles.sleepUninterruptibly(calm.multipliedBy(3));
                double before = undisturbed(load, calm);
                for (int round = 1; round <= ROUNDS; round++) {
                    benchRun.report("backup " + round + " of " + ROUNDS);
                    long startNanos = System.nanoTime();
                    long bytes = group.backUp(BACKUP_HEAP_MEGABYTES);
                    double seconds = (System.nanoTime() - startNanos) / 1e9;
                    double during = load.lap().perSecond();
                    double after = undisturbed(load, calm);
                    benchRun.note(Figure.of(
                            String.format(
                                    Locale.ROOT,
                                    "backup %d: %,d coins, %,d MiB, in a heap of %d MiB",
                                    round,
                                    benchRun.scale().coins(),
                                    bytes >> 20,
                                    BACKUP_HEAP_MEGABYTES),
                            seconds,
                            "s"));
                    benchRun.note(
                            Figure.of("transfers before and after backup " + round, (before + after) / 2, "a second"));
                    benchRun.note(Figure.of("transfers during backup " + round, 200 * during / (before + after), "%")
                            .atLeast(KEPT_PERCENT_MIN));
                    before = after;
                }
            }
        }
        return List.of();
    }

    private static double undisturbed(PacedLoad load, Duration duration) {
        var unused = load.lap();
        Uninterruptibles.sleepUninterruptibly(duration);
        return load.lap().perSecond();
    }
}
