package org.kingcobra.bench.measure;

import com.google.common.collect.ImmutableMap;
import java.util.ArrayList;
import java.util.List;
import java.util.OptionalDouble;
import java.util.concurrent.TimeUnit;
import java.util.function.ToLongFunction;
import org.HdrHistogram.Histogram;

/**
 * One line of the table.
 *
 * @param name lower-case words joined by hyphens, unique in a report
 * @param title the description in the report
 * @param unit the counted thing, in the plural
 * @param cpuRatios of the CPU time for one operation, without the JIT compiler
 * @param parameters the load's own parameters by name, if any
 */
public record BenchRow(
        String name,
        String title,
        String unit,
        List<Window> windows,
        List<PeerRatio> ratios,
        List<PeerRatio> cpuRatios,
        ImmutableMap<String, Integer> parameters) {
    public BenchRow {
        windows = List.copyOf(windows);
        ratios = List.copyOf(ratios);
        cpuRatios = List.copyOf(cpuRatios);
    }

    /** A row without parameters. */
    public BenchRow(String name, String title, String unit, List<Window> windows, List<PeerRatio> ratios) {
        this(name, title, unit, windows, ratios, List.of(), ImmutableMap.of());
    }

    public BenchRow with(ImmutableMap<String, Integer> newParameters) {
        return new BenchRow(name, title, unit, windows, ratios, cpuRatios, newParameters);
    }

    /** Returns a copy that compares its CPU time, and no rate, with rows that took turns with it. */
    public BenchRow withCpuRatiosTo(List<BenchRow> peers) {
        List<PeerRatio> costs = peers.stream()
                .map(peer -> new PeerRatio(peer.name, Spread.ofWarmCpuRatios(windows, peer.windows)))
                .toList();
        return new BenchRow(name, title, unit, windows, List.of(), costs, parameters);
    }

    public Spread perSecond() {
        return Spread.ofRates(windows);
    }

    /** A percentile over all requests of all windows; empty if latency is not measured. */
    public OptionalDouble latencyMillis(double percentile) {
        Histogram all = new Histogram(Window.LATENCY_DIGITS);
        windows.forEach(window -> all.add(window.latencyNanos()));
        return all.getTotalCount() == 0
                ? OptionalDouble.empty()
                : OptionalDouble.of(all.getValueAtPercentile(percentile) / (double) TimeUnit.MILLISECONDS.toNanos(1));
    }

    /** CPU time for one operation in the median window; empty where it is not measured. */
    public OptionalDouble cpuMicros() {
        return medianMicros(CpuTime::nanos);
    }

    /** As {@link #cpuMicros}, without the JIT compiler. */
    public OptionalDouble cpuMicrosWithoutCompiler() {
        return medianMicros(cpu -> cpu.compilerNanos() < 0 ? Window.NOT_MEASURED : cpu.nanos() - cpu.compilerNanos());
    }

    private OptionalDouble medianMicros(ToLongFunction<CpuTime> nanos) {
        double[] micros = windows.stream()
                .filter(window -> window.operations() > 0)
                .mapToDouble(window -> nanos.applyAsLong(window.cpu()) / 1e3 / window.operations())
                .filter(value -> value >= 0)
                .toArray();
        return micros.length == 0
                ? OptionalDouble.empty()
                : OptionalDouble.of(Spread.of(micros).median());
    }

    public boolean isAllocationMeasured() {
        return windows.stream().allMatch(window -> window.allocatedBytes() >= 0);
    }

    /** Bytes that the measuring thread allocated for each operation, where that was measured. */
    public double bytesPerOperation() {
        long operations = windows.stream().mapToLong(Window::operations).sum();
        long bytes = windows.stream().mapToLong(Window::allocatedBytes).sum();
        return operations == 0 ? 0 : bytes / (double) operations;
    }

    /** Returns a copy with one more ratio, to a rate that was not measured here. */
    public BenchRow against(String peer, double perSecond) {
        List<PeerRatio> more = new ArrayList<>(ratios);
        more.add(new PeerRatio(peer, perSecond().over(perSecond)));
        return new BenchRow(name, title, unit, windows, more, cpuRatios, parameters);
    }

    /** The ratio of a row's rate or CPU time to that of a peer. */
    public record PeerRatio(String peer, Spread times) {}
}
