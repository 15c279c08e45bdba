package org.kingcobra.bench;

import java.lang.management.GarbageCollectorMXBean;
import java.lang.management.ManagementFactory;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import org.HdrHistogram.Histogram;
import org.kingcobra.bench.ledger.CoinHolders;
import org.kingcobra.bench.ledger.Wallets;
import org.kingcobra.bench.load.internal.LoadFailedException;
import org.kingcobra.bench.measure.BenchRow;
import org.kingcobra.bench.measure.Load;
import org.kingcobra.bench.measure.Pipeline;
import org.kingcobra.bench.measure.Window;
import org.kingcobra.bench.peer.TemporaryFolder;
import org.kingcobra.bench.report.Figure;
import org.kingcobra.bft.Durability;
import org.kingcobra.bft.GroupOptions;
import org.kingcobra.bft.ReplicaGroup;
import org.kingcobra.bft.Replicas;

/** One long run on a large ledger. It measures the delay by checkpoints, the rate and the heap. */
final class CapacitySection {
    /** The length of a full run. */
    static final long TRANSFERS_TARGET = 70_000_000;

    static final int COIN_BYTES_MAX = 24;
    private static final int HOP_BYTES_MAX = 32;
    private static final int DELAY_MILLIS_MAX = 50;
    /** Each is one batch. No checkpoint is deferred for more batches, so these span one at least. */
    private static final int PROBES = 8_192;
    /** Enough to change every page of ten million coins between two checkpoints. */
    private static final int PROBE_TRANSFERS = 250;

    static final double MEBIBYTE = 1 << 20;

    private final BenchRun benchRun;
    private final MeasurementScale scale;
    private final long transfersWanted;
    private long transfers;

    CapacitySection(BenchRun benchRun, long transfersWanted) {
        this.transfersWanted = transfersWanted;
        this.benchRun = benchRun;
        this.scale = benchRun.scale();
    }

    List<BenchRow> run() {
        long heapBefore = liveHeapBytes();
        try (ReplicaGroup group =
                Replicas.embedded(BenchRun.REPLICAS, benchRun.options(BenchRun.CLIENT), CoinHolders.ledger())) {
            Wallets wallets = new Wallets(group::client, scale.coins());
            List<Window> windows = transfer(wallets);
            noteHeap((liveHeapBytes() - heapBefore - wallets.heapBytes()) / BenchRun.REPLICAS);
            noteDelay(wallets, "");
            noteState(group);
            String title = String.format(Locale.ROOT, "capacity: %,d coins, no warm-up", scale.coins());
            return List.of(new BenchRow("ours-capacity", title, TransferSection.UNIT, windows, List.of()));
        }
    }

    /** Only the delay by checkpoints, in memory and in a folder. */
    List<BenchRow> checkpoints() {
        GroupOptions options = benchRun.options(BenchRun.CLIENT);
        checkpoints(options, "MEMORY: ");
        try (TemporaryFolder folder = TemporaryFolder.create()) {
            checkpoints(options.withFolder(folder.path(), Durability.DURABLE), "DURABLE: ");
        }
        return List.of();
    }

    private void checkpoints(GroupOptions options, String mode) {
        try (ReplicaGroup group = Replicas.embedded(BenchRun.REPLICAS, options, CoinHolders.ledger())) {
            Wallets wallets = new Wallets(group::client, scale.coins());
            benchRun.report("warming up");
            probe(wallets).run(2 * scale.pace().warmupNanos());
            noteDelay(wallets, mode);
        }
    }

    private List<Window> transfer(Wallets wallets) {
        Load load = new Pipeline(TransferSection.COALESCED, wallets.moving(TransferSection.COALESCED.operations()));
        List<Window> windows = new ArrayList<>();
        while (transfers < transfersWanted) {
            benchRun.report(transfers + " of " + transfersWanted + " transfers");
            Window window = load.measure(scale.pace().windowNanos());
            windows.add(window);
            transfers += window.operations();
        }
        benchRun.note(Figure.of("transfers in one run", (double) transfers, "").atLeast((double) TRANSFERS_TARGET));
        return windows;
    }

    /** Minting a coin leaves a hop too. */
    private void noteHeap(long bytes) {
        long allowed = (long) COIN_BYTES_MAX * scale.coins() + HOP_BYTES_MAX * (scale.coins() + transfers);
        benchRun.note(Figure.of("heap of a replica (24 B a coin, 32 B a hop)", bytes / MEBIBYTE, "MiB")
                .atMost(allowed / MEBIBYTE));
    }

    /** One operation at a time, so none waits in a queue. Every delay counts, also a pause of the collector. */
    private void noteDelay(Wallets wallets, String mode) {
        Load probe = probe(wallets);
        Histogram nanos = new Histogram(Window.LATENCY_DIGITS);
        long probes = Math.min(PROBES, 1 + transfersWanted / PROBE_TRANSFERS);
        long longestWithoutPause = 0;
        while (nanos.getTotalCount() < probes) {
            benchRun.report("measuring checkpoints");
            long collectedBefore = collectorMillis();
            long latency = probe.run(0).latencyNanos().getMaxValue(); // one operation
            nanos.recordValue(latency);
            longestWithoutPause = Math.max(longestWithoutPause, collectorMillis() == collectedBefore ? latency : 0);
        }
        long median = nanos.getValueAtPercentile(50);
        benchRun.note(Figure.of(
                mode + "median of " + nanos.getTotalCount() + " operations, one at a time", median / 1e6, "ms"));
        benchRun.note(Figure.of(mode + "their 99th percentile", nanos.getValueAtPercentile(99) / 1e6, "ms"));
        benchRun.note(
                Figure.of(mode + "their longest delay beyond the median", (nanos.getMaxValue() - median) / 1e6, "ms")
                        .atMost(DELAY_MILLIS_MAX));
        benchRun.note(Figure.of(
                mode + "the same, of those that met no collection", (longestWithoutPause - median) / 1e6, "ms"));
    }

    private static Load probe(Wallets wallets) {
        return new Pipeline(new Pipeline.Shape(1, 1, PROBE_TRANSFERS), wallets.moving(PROBE_TRANSFERS));
    }

    private static long collectorMillis() {
        return ManagementFactory.getGarbageCollectorMXBeans().stream()
                .mapToLong(GarbageCollectorMXBean::getCollectionTime)
                .sum();
    }

    private void noteState(ReplicaGroup group) {
        for (int replica = 0; replica < BenchRun.REPLICAS; replica++) {
            if (!group.status(replica).running()) {
                throw new LoadFailedException("replica " + replica + " has stopped; the log says why");
            }
        }
        long bytes = group.snapshot(0).pages().stream()
                .mapToLong(page -> page.bytes().size())
                .sum();
        benchRun.note(Figure.of("state of a replica, without its tile store", bytes / MEBIBYTE, "MiB"));
    }

    static long liveHeapBytes() {
        collect();
        return ManagementFactory.getMemoryMXBean().getHeapMemoryUsage().getUsed();
    }

    /** Java 17 may skip a collection while a signature is verified (findings/signatures-cancel-a-collection.sh). */
    private static void collect() {
        long before = fullCollections();
        for (int tries = 0; tries < 100 && fullCollections() == before; tries++) {
            ManagementFactory.getMemoryMXBean().gc();
        }
    }

    private static long fullCollections() {
        return ManagementFactory.getGarbageCollectorMXBeans().stream()
                .filter(collector -> !collector.getName().matches(".*(Young|Copy|Scavenge).*"))
                .mapToLong(GarbageCollectorMXBean::getCollectionCount)
                .sum();
    }
}
