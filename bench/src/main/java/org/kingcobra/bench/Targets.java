package org.kingcobra.bench;

import com.google.protobuf.ByteString;
import java.lang.management.ManagementFactory;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.concurrent.TimeUnit;
import java.util.function.IntConsumer;
import java.util.stream.IntStream;
import org.HdrHistogram.Histogram;
import org.kingcobra.bench.measure.BenchRow;
import org.kingcobra.bench.measure.Window;
import org.kingcobra.bench.report.Figure;
import org.kingcobra.bft.Identities;
import org.kingcobra.bft.crypto.Ed25519;
import org.kingcobra.bft.model.Digest;
import org.kingcobra.bft.model.Identity;
import org.kingcobra.bft.model.Invariants;

/** The project's targets for speed on two quiet cores, set against the rows that were measured. */
final class Targets {
    /** What {@code --targets} measures. */
    static final List<String> ROWS = List.of(
            "injected-transfers-4000",
            "baseline-transfers-4000",
            "ours-transfers-4000",
            "ours-durable-4000",
            "injected-100-0",
            "baseline-100-0",
            "ours-100-0",
            "injected-1-0",
            "bundled-1-0",
            "baseline-1-0",
            "ours-1-0",
            "bundled-closed-1-0",
            "baseline-closed-1-0",
            "ours-closed-1-0",
            "idle");

    private static final int ROUNDS = 15;
    private static final int SIGNATURES = 256;
    private static final int HASHED_BYTES = 1 << 20;

    private Targets() {}

    static List<Figure> of(List<BenchRow> rows) {
        List<Figure> figures = new ArrayList<>();
        for (BenchRow row : rows) {
            figures.addAll(
                    switch (row.name()) {
                        case "ours-1-0", "ours-transfers-4000" -> timesBaseline(row, 5);
                        case "ours-100-0" -> timesBaseline(row, 6);
                        default -> List.of();
                    });
            figures.addAll(
                    switch (row.name()) {
                        case "ours-1-0" -> signatureCeiling(row);
                        case "ours-transfers-4000" -> List.of(rate(row).atLeast(3e6), cpu(row).atMost(0.6), hashing());
                        case "ours-durable-4000" -> List.of(rate(row).atLeast(2e6), cpu(row).atMost(1));
                        case "ours-closed-1-0" ->
                            List.of(Figure.of(
                                            row.name() + ", median latency",
                                            1e3 * row.latencyMillis(50).orElseThrow(),
                                            "us")
                                    .atMost(500));
                        default -> List.of();
                    });
        }
        return figures;
    }

    private static List<Figure> timesBaseline(BenchRow row, double least) {
        return row.ratios().stream()
                .filter(ratio -> ratio.peer().startsWith("baseline-"))
                .map(ratio -> Figure.of(
                                row.name() + " against the baseline",
                                ratio.times().median(),
                                "times")
                        .atLeast(least))
                .toList();
    }

    private static Figure rate(BenchRow row) {
        return Figure.of(row.name(), row.perSecond().median(), "a second");
    }

    private static Figure cpu(BenchRow row) {
        return Figure.of(row.name() + ", CPU time", row.cpuMicros().orElseThrow(), "us");
    }

    /** Says how this processor compares to the one for which the targets were set. */
    private static Figure hashing() {
        byte[] bytes = new byte[HASHED_BYTES];
        return Figure.of(
                "SHA-256 on one core",
                HASHED_BYTES
                        / micros(1, i -> bytes[0] = Digest.of(bytes).bytes().byteAt(0)),
                "MB/s");
    }

    /** Each operation is signed once and verified by every replica. No group is faster than that alone allows. */
    private static List<Figure> signatureCeiling(BenchRow row) {
        Identity signer = Identities.generate();
        Digest[] digests = new Digest[SIGNATURES];
        Arrays.setAll(digests, i -> Digest.hasher().add(i).digest());
        ByteString[] signatures = new ByteString[SIGNATURES];
        double sign = micros(SIGNATURES, i -> signatures[i] = signer.sign(digests[i]));
        double verify = micros(
                SIGNATURES,
                i -> Invariants.check(
                        Ed25519.fastest().verify(signer.id(), digests[i], signatures[i]),
                        "expected a valid signature"));
        double ceiling = 1e6 * Runtime.getRuntime().availableProcessors() / (Stage.REPLICAS * verify + sign);
        return List.of(
                Figure.of("t_sign", sign, "us"),
                Figure.of("t_verify", verify, "us"),
                Figure.of("ceiling: cores / (n * t_verify + t_sign)", ceiling, "a second"),
                Figure.of(
                        row.name() + " against that ceiling",
                        100 * row.perSecond().median() / ceiling,
                        "%"));
    }

    /** The CPU time of one call in the fastest round. */
    private static double micros(int calls, IntConsumer call) {
        long least = Long.MAX_VALUE;
        for (int round = 0; round < ROUNDS; round++) {
            long start = ManagementFactory.getThreadMXBean().getCurrentThreadCpuTime();
            IntStream.range(0, calls).forEach(call);
            least = Math.min(least, ManagementFactory.getThreadMXBean().getCurrentThreadCpuTime() - start);
        }
        return least / 1e3 / calls;
    }

    /** What the design notes' own sample did over a message broker, neither replicated nor persistent (MISSION 3.10): never to be undercut. */
    static final class Floor {
        static final String NAME = "floor";

        private static final long MESSAGES = 10_001;
        private static final long MILLIS = 9_930;

        private Floor() {}

        static BenchRow row() {
            Window window = new Window(
                    MESSAGES,
                    TimeUnit.MILLISECONDS.toNanos(MILLIS),
                    new Histogram(Window.LATENCY_DIGITS),
                    Window.NOT_MEASURED);
            return new BenchRow(
                    NAME,
                    "the design notes' sample on a broker, not replicated",
                    "messages",
                    List.of(window),
                    List.of());
        }

        /** Our rows of ordered work, compared to it; all others as they are. */
        static BenchRow compared(BenchRow row) {
            return row.name().startsWith("ours-")
                    ? row.against(NAME, row().perSecond().median())
                    : row;
        }
    }
}
