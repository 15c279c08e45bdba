package org.kingcobra.bench;

import com.google.protobuf.ByteString;
import java.io.BufferedOutputStream;
import java.io.DataInputStream;
import java.io.DataOutputStream;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.OptionalLong;
import java.util.SplittableRandom;
import java.util.TreeMap;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.Consumer;
import org.HdrHistogram.Histogram;
import org.kingcobra.bench.measure.BenchRow;
import org.kingcobra.bench.measure.Load;
import org.kingcobra.bench.measure.Window;
import org.kingcobra.bench.peer.TemporaryFolder;
import org.kingcobra.bench.report.Figure;
import org.kingcobra.bft.Client;
import org.kingcobra.bft.ClientOptions;
import org.kingcobra.bft.Durability;
import org.kingcobra.bft.GroupOptions;
import org.kingcobra.bft.Identities;
import org.kingcobra.bft.Mount;
import org.kingcobra.bft.Ordered;
import org.kingcobra.bft.ReplicaGroup;
import org.kingcobra.bft.Replicas;
import org.kingcobra.bft.Reply;
import org.kingcobra.bft.StateMachine;
import org.kingcobra.bft.state.Codec;
import org.kingcobra.bft.state.ReplicatedMap;

/**
 * Measures the cost of a command, including checkpoints, on a million counters in mode DURABLE. One client changes one
 * counter at a time.
 */
final class LargeStateSection {
    private static final int KEYS_MAX = 1_000_000;
    private static final int KEYS_A_COMMAND = 1_000;
    private static final int WINDOWS = 3;
    /** No checkpoint is deferred for longer, so each window pays for one at least. */
    private static final int WINDOW_COMMANDS = 8_192;

    private static final Path PROCESS_IO = Path.of("/proc/self/io");

    private final BenchRun benchRun;
    private final int keys;
    private final AtomicLong snapshots = new AtomicLong();

    LargeStateSection(BenchRun benchRun) {
        this.benchRun = benchRun;
        this.keys = Math.min(KEYS_MAX, benchRun.scale().coins());
    }

    List<BenchRow> run() {
        List<BenchRow> rows = new ArrayList<>();
        if (benchRun.wants("ours-large-map")) {
            rows.add(measure("ours-large-map", "ReplicatedMap", map()));
        }
        if (benchRun.wants("ours-large-machine")) {
            rows.add(measure("ours-large-machine", "StateMachine", Mount.of(Counters::new)));
        }
        return rows;
    }

    private BenchRow measure(String row, String kind, Mount mount) {
        List<Window> windows;
        try (TemporaryFolder folder = TemporaryFolder.create()) {
            GroupOptions options =
                    benchRun.options(ClientOptions.DEFAULT).withFolder(folder.path(), Durability.DURABLE);
            try (ReplicaGroup group = Replicas.embedded(BenchRun.REPLICAS, options, mount);
                    Client client = group.client(Identities.generate())) {
                benchRun.report("filling the " + kind);
                for (int first = 0; first < keys; first += KEYS_A_COMMAND) {
                    client.execute(first + " " + Math.min(KEYS_A_COMMAND, keys - first))
                            .orThrow();
                }
                windows = update(client, kind);
            }
            long startNanos = System.nanoTime();
            try (ReplicaGroup group = Replicas.embedded(BenchRun.REPLICAS, options, mount);
                    Client client = group.client(Identities.generate())) {
                client.execute("0 1").orThrow();
                benchRun.note(Figure.of(
                        kind + ": from a restart to the first answer", (System.nanoTime() - startNanos) / 1e9, "s"));
            }
        }
        return new BenchRow(
                row,
                String.format(Locale.ROOT, "single updates, %s of %,d keys, DURABLE", kind, keys),
                "commands",
                windows,
                List.of());
    }

    private List<Window> update(Client client, String kind) {
        SplittableRandom random = new SplittableRandom(1);
        Load load = unused -> window(client, random);
        benchRun.report("warming up");
        load.run(0);
        OptionalLong before = writtenBytes();
        snapshots.set(0);
        List<Window> windows = new ArrayList<>();
        while (windows.size() < WINDOWS) {
            benchRun.report("updating the " + kind);
            windows.add(load.measure(0));
        }
        double commands = WINDOWS * WINDOW_COMMANDS;
        before.ifPresent(bytes -> benchRun.note(Figure.of(
                kind + ": written for a command by four replicas",
                (writtenBytes().orElseThrow() - bytes) / commands / 1024,
                "KiB")));
        if (snapshots.get() > 0) {
            benchRun.note(Figure.of(
                    kind + ": commands for each snapshot", commands * BenchRun.REPLICAS / snapshots.get(), ""));
        }
        return windows;
    }

    private Window window(Client client, SplittableRandom random) {
        Histogram latencies = new Histogram(Window.LATENCY_DIGITS);
        long startNanos = System.nanoTime();
        for (int i = 0; i < WINDOW_COMMANDS; i++) {
            long askedNanos = System.nanoTime();
            client.execute(random.nextInt(keys) + " 1").orThrow();
            latencies.recordValue(System.nanoTime() - askedNanos);
        }
        return new Window(WINDOW_COMMANDS, System.nanoTime() - startNanos, latencies, Window.NOT_MEASURED);
    }

    /** The bytes that this process has written so far. Only Linux reports them. */
    private static OptionalLong writtenBytes() {
        try {
            return Files.readAllLines(PROCESS_IO).stream()
                    .filter(line -> line.startsWith("wchar: "))
                    .mapToLong(line -> Long.parseLong(line.substring("wchar: ".length())))
                    .findAny();
        } catch (IOException e) {
            return OptionalLong.empty();
        }
    }

    /** A command is the number of its first key and a count. */
    private static Reply increment(Ordered command, Consumer<String> increment) {
        String text = command.payload().toStringUtf8();
        int first = Integer.parseInt(text.substring(0, text.indexOf(' ')));
        int count = Integer.parseInt(text.substring(text.indexOf(' ') + 1));
        for (int key = first; key < first + count; key++) {
            increment.accept("key-" + (10 * KEYS_MAX + key));
        }
        return Reply.DONE;
    }

    private static Mount map() {
        return new Mount(Mount.FIRST_TAG, "counters", space -> {
            ReplicatedMap<String, Long> counts = space.map("counts", Codec.STRING, Codec.LONG);
            return (command, context) -> increment(command, key -> counts.put(key, counts.getOrDefault(key, 0L) + 1));
        });
    }

    private final class Counters implements StateMachine {
        private final TreeMap<String, Long> counts = new TreeMap<>();

        @Override
        public Reply apply(Ordered command) {
            return increment(command, key -> counts.merge(key, 1L, Long::sum));
        }

        @Override
        public ByteString snapshot() {
            snapshots.incrementAndGet();
            ByteString.Output bytes = ByteString.newOutput();
            try (DataOutputStream out = new DataOutputStream(new BufferedOutputStream(bytes))) {
                out.writeInt(counts.size());
                for (Map.Entry<String, Long> count : counts.entrySet()) {
                    out.writeUTF(count.getKey());
                    out.writeLong(count.getValue());
                }
            } catch (IOException e) {
                throw new UncheckedIOException(e);
            }
            return bytes.toByteString();
        }

        @Override
        public void restore(ByteString snapshot) {
            counts.clear();
            try (DataInputStream in = new DataInputStream(snapshot.newInput())) {
                for (int left = in.readInt(); left > 0; left--) {
                    counts.put(in.readUTF(), in.readLong());
                }
            } catch (IOException e) {
                throw new UncheckedIOException(e);
            }
        }
    }
}
