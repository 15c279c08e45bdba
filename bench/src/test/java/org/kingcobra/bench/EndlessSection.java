package org.kingcobra.bench;

import static org.kingcobra.bench.CapacitySection.MEBIBYTE;

import com.google.common.primitives.Longs;
import com.google.protobuf.ByteString;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.stream.Stream;
import org.HdrHistogram.Histogram;
import org.kingcobra.bench.ledger.CoinHolders;
import org.kingcobra.bench.ledger.Wallets;
import org.kingcobra.bench.load.internal.LoadFailedException;
import org.kingcobra.bench.measure.BenchRow;
import org.kingcobra.bench.measure.Load;
import org.kingcobra.bench.measure.Pipeline;
import org.kingcobra.bench.measure.Window;
import org.kingcobra.bench.measure.WindowPlan;
import org.kingcobra.bench.peer.TemporaryFolder;
import org.kingcobra.bench.report.Figure;
import org.kingcobra.bft.Client;
import org.kingcobra.bft.Durability;
import org.kingcobra.bft.GroupOptions;
import org.kingcobra.bft.Identities;
import org.kingcobra.bft.ReplicaGroup;
import org.kingcobra.bft.Replicas;
import org.kingcobra.mac.CoinId;
import org.kingcobra.mac.Ledger;
import org.kingcobra.mac.LedgerCommands.ProveTrail;
import org.kingcobra.mac.TrailProof;

/** One shipped replica in a folder, over a long history: its heap, its tile store, and a proof of the first hop after a restart. */
final class EndlessSection {
    /** The length of a full run. */
    static final long TRANSFERS_TARGET = 300_000_000;

    private static final int SAMPLES = 6;
    private static final int COMMAND_TRANSFERS_MAX = 32_000;

    /** This keeps every wallet from running empty. */
    private static final int COINS_A_TRANSFER = 100;

    /** A heap that grows by less than 1 % of the 32 bytes that a hop once took counts as flat. */
    private static final double GROWTH_BYTES_MAX = 0.3;

    private static final int PADDING_BYTES = 64 << 10;
    /** These log 16 MiB, beyond which no checkpoint is deferred. */
    private static final int PADDINGS_A_CHECKPOINT = 256;

    private static final int PADDINGS_A_SAMPLE = 16;

    private final BenchRun benchRun;
    private final MeasurementScale scale;
    private final List<Window> windows = new ArrayList<>();
    private final long transfersWanted;
    private long transfers;

    EndlessSection(BenchRun benchRun, long transfersWanted) {
        this.transfersWanted = transfersWanted;
        this.benchRun = benchRun;
        this.scale = benchRun.scale();
    }

    List<BenchRow> run() {
        try (TemporaryFolder folder = TemporaryFolder.create()) {
            GroupOptions options = benchRun.options(BenchRun.CLIENT).withFolder(folder.path(), Durability.DURABLE);
            transfer(options);
            benchRun.note(Figure.of(
                    "tile files, for each hop", (double) tileBytes(folder.path()) / (transfers + scale.coins()), "B"));
            proveAfterRestart(options);
        }
        String title = String.format(Locale.ROOT, "endless: one replica, DURABLE, %,d coins", scale.coins());
        return List.of(new BenchRow("ours-endless", title, TransferSection.UNIT, windows, List.of()));
    }

    /**
     * Logs refused commands until the checkpoints of the load are dropped. The result is the least of several samples, because
     * the newest of these commands are in memory until the next checkpoint.
     */
    private static long heapAtRest(Client client) {
        ByteString padding = ByteString.copyFrom(new byte[PADDING_BYTES]);
        long least = Long.MAX_VALUE;
        for (int i = 1; i <= 3 * PADDINGS_A_CHECKPOINT; i++) {
            var unused = client.execute(Ledger.TAG, padding);
            if (i > 2 * PADDINGS_A_CHECKPOINT && i % PADDINGS_A_SAMPLE == 0) {
                least = Math.min(least, CapacitySection.liveHeapBytes());
            }
        }
        return least;
    }

    private void transfer(GroupOptions options) {
        try (ReplicaGroup group = Replicas.embedded(1, options, CoinHolders.ledger());
                Client client = group.client(Identities.generate())) {
            long empty = CapacitySection.liveHeapBytes();
            Wallets wallets = new Wallets(group::client, scale.coins());
            int each = Math.min(COMMAND_TRANSFERS_MAX, scale.coins() / COINS_A_TRANSFER);
            Load load = new Pipeline(new Pipeline.Shape(BenchRun.CLIENTS, 2, each), wallets.moving(each));
            long[] atRest = new long[SAMPLES];
            long firstTransfers = 0;
            for (int sample = 0; sample < SAMPLES; sample++) {
                long count = transfersWanted * (sample + 1) / SAMPLES;
                Load stretch = unused -> transferUntil(load, count);
                windows.add(stretch.measure(0));
                firstTransfers = sample == 0 ? transfers : firstTransfers;
                long loaded = CapacitySection.liveHeapBytes() - empty - wallets.heapBytes();
                atRest[sample] = heapAtRest(client) - empty - wallets.heapBytes();
                String when = String.format(Locale.ROOT, "heap after %,d transfers", transfers);
                benchRun.note(Figure.of(when + ", under load", loaded / MEBIBYTE, "MiB"));
                benchRun.note(Figure.of(when + ", at rest", atRest[sample] / MEBIBYTE, "MiB"));
            }
            double most = (double) Longs.max(atRest);
            benchRun.note(Figure.of("transfers on one replica", (double) transfers, "")
                    .atLeast((double) TRANSFERS_TARGET));
            benchRun.note(Figure.of(
                            "heap growth at rest, for each later transfer",
                            (most - atRest[0]) / (transfers - firstTransfers),
                            "B")
                    .atMost(GROWTH_BYTES_MAX));
            benchRun.note(Figure.of("heap at rest, for each coin", most / scale.coins(), "B")
                    .atMost(CapacitySection.COIN_BYTES_MAX));
        }
    }

    /** Joins its short windows into one, because their histograms would count as growth of the heap. */
    private Window transferUntil(Load load, long count) {
        Histogram latency = new Histogram(Window.LATENCY_DIGITS);
        long before = transfers;
        long nanos = 0;
        do {
            benchRun.report(transfers + " of " + transfersWanted + " transfers");
            Window window = load.run(Math.min(scale.pace().windowNanos(), WindowPlan.QUICK.windowNanos()));
            latency.add(window.latencyNanos());
            nanos += window.nanos();
            transfers += window.operations();
        } while (transfers < count);
        return new Window(transfers - before, nanos, latency, Window.NOT_MEASURED);
    }

    private void proveAfterRestart(GroupOptions options) {
        benchRun.report("restarting");
        long start = System.nanoTime();
        try (ReplicaGroup group = Replicas.embedded(1, options, CoinHolders.ledger());
                Client client = group.client(Identities.generate())) {
            CoinId coin = new CoinId(1);
            ByteString bytes = client.call(new ProveTrail(coin, 1));
            benchRun.note(Figure.of("from a restart to the proof of hop 1", (System.nanoTime() - start) / 1e9, "s"));
            TrailProof proof = TrailProof.decode(bytes)
                    .toOptional()
                    .orElseThrow(() -> new LoadFailedException("expected the bytes of a proof"));
            // The root is trusted because the replica signed this reply.
            String reason = proof.reasonAgainst(coin, proof.opening().root());
            if (!reason.isEmpty() || proof.trail().steps().get(0).hop().count() != transfers + scale.coins()) {
                throw new LoadFailedException("expected a proof of hop 1 among all hops: " + reason);
            }
            benchRun.note(Figure.of("that proof, verified offline in one call", bytes.size(), "B"));
        }
    }

    private static long tileBytes(Path folder) {
        try (Stream<Path> files = Files.walk(folder)) {
            return files.filter(file -> folder.relativize(file).toString().contains("tiles"))
                    .mapToLong(file -> file.toFile().length())
                    .sum();
        } catch (IOException e) {
            throw new LoadFailedException("expected to list " + folder + ": " + e, e);
        }
    }
}
