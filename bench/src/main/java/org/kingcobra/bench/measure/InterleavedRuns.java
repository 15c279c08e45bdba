package org.kingcobra.bench.measure;

import java.util.ArrayList;
import java.util.List;
import java.util.function.Consumer;
import java.util.stream.IntStream;
import org.kingcobra.bench.load.internal.LoadFailedException;
import org.kingcobra.bench.measure.BenchRow.PeerRatio;

/**
 * Measures several systems under one kind of load. They take turns window by window, in a rotating order, so that
 * other load on the machine affects all alike. The last system is compared to each of the others, round by round.
 */
public final class InterleavedRuns {
    private final List<MeasuredSystem> systems;

    /** One measured system with its load. */
    public record MeasuredSystem(String name, String title, String unit, Load load) {
        /** Runs one window. A failure names the system. */
        Window measure(long nanos) {
            try {
                return load.measure(nanos);
            } catch (LoadFailedException e) {
                throw new LoadFailedException(name + ": " + e.getMessage(), e);
            }
        }
    }

    public InterleavedRuns(List<MeasuredSystem> systems) {
        this.systems = List.copyOf(systems);
    }

    public List<BenchRow> run(WindowPlan pace, Consumer<String> progress) {
        List<List<Window>> windows = new ArrayList<>();
        for (MeasuredSystem system : systems) {
            progress.accept("warming up " + system.name());
            windows.add(new ArrayList<>());
            if (pace.warmupMillis() > 0) {
                var unused = system.measure(pace.warmupNanos());
            }
        }
        for (int round = 0; round < pace.windows(); round++) {
            for (int turn = 0; turn < systems.size(); turn++) {
                int who = (round + turn) % systems.size();
                progress.accept("measuring " + systems.get(who).name());
                windows.get(who).add(systems.get(who).measure(pace.windowNanos()));
            }
        }
        return IntStream.range(0, systems.size())
                .mapToObj(who -> row(who, windows))
                .toList();
    }

    private BenchRow row(int who, List<List<Window>> windows) {
        MeasuredSystem system = systems.get(who);
        int last = systems.size() - 1;
        List<PeerRatio> ratios = who < last
                ? List.of()
                : IntStream.range(0, last)
                        .mapToObj(peer -> new PeerRatio(
                                systems.get(peer).name(), Spread.ofRatios(windows.get(last), windows.get(peer))))
                        .toList();
        return new BenchRow(system.name(), system.title(), system.unit(), windows.get(who), ratios);
    }
}
