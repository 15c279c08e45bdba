package org.kingcobra.bench;

import com.sun.management.ThreadMXBean;
import java.lang.management.ManagementFactory;
import java.util.List;
import java.util.stream.Stream;
import org.HdrHistogram.Histogram;
import org.kingcobra.bench.measure.BenchRow;
import org.kingcobra.bench.measure.InterleavedRuns;
import org.kingcobra.bench.measure.Load;
import org.kingcobra.bench.measure.Window;

/** Measures fusions by one thread, in its own processor time, against the required rates of docs/internals/benchmarks.md. */
final class FuseSection {
    private static final int FUSIONS_BETWEEN_CHECKS = 256;

    private record Gate(int sensors, int tau, double perSecond) {}

    private static final List<Gate> GATES =
            List.of(new Gate(10, 2, 10_000_000), new Gate(100, 24, 300_000), new Gate(1_000, 249, 25_000));

    List<BenchRow> run(BenchRun benchRun) {
        return GATES.stream().flatMap(gate -> measure(gate, benchRun)).toList();
    }

    private static Stream<BenchRow> measure(Gate gate, BenchRun benchRun) {
        InterleavedRuns.MeasuredSystem system = new InterleavedRuns.MeasuredSystem(
                "fuse-" + gate.sensors(),
                "fusions, N " + gate.sensors() + " tau " + gate.tau(),
                "fusions",
                new Fusing(new FusionRounds(gate.sensors(), gate.tau())));
        return benchRun.contest(system).stream().map(row -> row.against("gate", gate.perSecond()));
    }

    /** Fuses one round after the other. */
    private record Fusing(FusionRounds rounds) implements Load {
        @Override
        public Window run(long nanos) {
            ThreadMXBean threads = (ThreadMXBean) ManagementFactory.getThreadMXBean();
            long bytes = threads.getCurrentThreadAllocatedBytes();
            long start = threads.getCurrentThreadCpuTime();
            long now = start;
            long fusions = 0;
            while (now - start < nanos) {
                rounds.fuse(FUSIONS_BETWEEN_CHECKS);
                fusions += FUSIONS_BETWEEN_CHECKS;
                now = threads.getCurrentThreadCpuTime();
            }
            long allocated = threads.getCurrentThreadAllocatedBytes() - bytes;
            return new Window(fusions, now - start, new Histogram(Window.LATENCY_DIGITS), allocated);
        }
    }
}
