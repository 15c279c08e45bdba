package org.kingcobra.bench.measure;

import static com.google.common.base.Preconditions.checkArgument;

import java.util.Arrays;
import java.util.List;
import java.util.Optional;
import java.util.stream.IntStream;
import java.util.stream.Stream;

/** The median and the range of some measurements. */
public record Spread(double median, double min, double max) {
    public static Spread of(double... values) {
        checkArgument(values.length >= 1, "expected at least 1 value, got %s", values.length);
        double[] sorted = values.clone();
        Arrays.sort(sorted);
        int half = sorted.length / 2;
        double median = sorted.length % 2 == 1 ? sorted[half] : (sorted[half - 1] + sorted[half]) / 2;
        return new Spread(median, sorted[0], sorted[sorted.length - 1]);
    }

    /**
     * The spread of the ratios of adjacent windows. A disturbance of the machine affects both windows, so these ratios
     * are more reliable than the ratio of two medians.
     */
    public static Spread ofRatios(List<Window> ours, List<Window> peers) {
        checkArgument(ours.size() == peers.size(), "expected pairs of windows, got %s, %s", ours.size(), peers.size());
        return of(IntStream.range(0, ours.size())
                .mapToDouble(
                        round -> ours.get(round).perSecond() / peers.get(round).perSecond())
                .toArray());
    }

    /** As {@link #ofRatios}, of the CPU time for one operation. */
    public static Spread ofCpuRatios(List<Window> ours, List<Window> peers) {
        return of(IntStream.range(0, ours.size())
                .mapToDouble(round -> cpuNanosEach(ours.get(round)) / cpuNanosEach(peers.get(round)))
                .toArray());
    }

    /** As {@link #ofCpuRatios}, without the JIT compiler where its time is known. */
    public static Spread ofWarmCpuRatios(List<Window> ours, List<Window> peers) {
        return ofCpuRatios(withoutCompiler(ours), withoutCompiler(peers));
    }

    private static List<Window> withoutCompiler(List<Window> windows) {
        return windows.stream()
                .map(window -> window.withCpu(new CpuTime(
                        window.cpu().nanos() - Math.max(0, window.cpu().compilerNanos()), 0)))
                .toList();
    }

    /** The clock of a process may not tick within a very short window. */
    private static double cpuNanosEach(Window window) {
        return Math.max(1, window.cpu().nanos()) / (double) window.operations();
    }

    /** As {@link #ofRatios}, of a percentile of the latency; empty unless every window has latencies. */
    public static Optional<Spread> ofLatencyRatios(List<Window> ours, List<Window> peers, double percentile) {
        if (Stream.concat(ours.stream(), peers.stream())
                .anyMatch(window -> window.latencyNanos().getTotalCount() == 0)) {
            return Optional.empty();
        }
        return Optional.of(of(IntStream.range(0, ours.size())
                .mapToDouble(round -> ours.get(round).latencyNanos().getValueAtPercentile(percentile)
                        / (double) Math.max(1, peers.get(round).latencyNanos().getValueAtPercentile(percentile)))
                .toArray()));
    }

    public static Spread ofRates(List<Window> windows) {
        return of(windows.stream().mapToDouble(Window::perSecond).toArray());
    }

    /** Each of the values divided by a constant. */
    public Spread over(double constant) {
        return new Spread(median / constant, min / constant, max / constant);
    }
}
