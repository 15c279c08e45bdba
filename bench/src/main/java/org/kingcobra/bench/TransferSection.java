package org.kingcobra.bench;

import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import org.kingcobra.bench.ledger.CoinHolders;
import org.kingcobra.bench.ledger.Wallets;
import org.kingcobra.bench.measure.BenchRow;
import org.kingcobra.bench.measure.InterleavedRuns.MeasuredSystem;
import org.kingcobra.bench.measure.Pipeline;
import org.kingcobra.bench.peer.TemporaryFolder;
import org.kingcobra.bft.Durability;
import org.kingcobra.bft.GroupOptions;
import org.kingcobra.bft.ReplicaGroup;
import org.kingcobra.bft.Replicas;

/** Measures coin transfers: thousands in one signed envelope, or each signed alone. */
final class TransferSection {
    static final String UNIT = "transfers";
    static final Pipeline.Shape COALESCED = new Pipeline.Shape(BenchRun.CLIENTS, 2, 4_000);

    private static final List<Pipeline.Shape> SHAPES = List.of(COALESCED, BenchRun.PIPELINED);
    static final int COINS = 1_000_000;

    private TransferSection() {}

    static List<BenchRow> inMemory(BenchRun benchRun) {
        return measure(benchRun, benchRun.options(BenchRun.CLIENT), "ours-transfers-", "");
    }

    /** No rows on the artifact's engine, which writes no files. */
    static List<BenchRow> durable(BenchRun benchRun) {
        GroupOptions options = benchRun.options(BenchRun.CLIENT);
        if (options.engine().equals(Optional.of("bftsmart"))) {
            return List.of();
        }
        try (TemporaryFolder folder = TemporaryFolder.create()) {
            GroupOptions durable = options.withFolder(folder.path(), Durability.DURABLE);
            return measure(benchRun, durable, "ours-durable-", ", DURABLE on " + folder.fileSystem());
        }
    }

    private static List<BenchRow> measure(BenchRun benchRun, GroupOptions options, String prefix, String storage) {
        List<BenchRow> rows = new ArrayList<>();
        benchRun.report("starting a group");
        try (ReplicaGroup group = Replicas.embedded(BenchRun.REPLICAS, options, CoinHolders.ledger())) {
            Wallets wallets = new Wallets(group::client, COINS);
            for (Pipeline.Shape shape : SHAPES) {
                Pipeline load = new Pipeline(shape, wallets.moving(shape.operations()));
                rows.addAll(benchRun.contest(
                        new MeasuredSystem(prefix + shape.operations(), title(shape) + storage, UNIT, load)));
            }
        }
        return rows;
    }

    private static String title(Pipeline.Shape shape) {
        return shape.operations() == 1
                ? "transfers, every one signed alone"
                : "transfers, " + shape.operations() + " in a signed envelope";
    }
}
