package org.kingcobra.bench.measure;

import java.util.ArrayList;
import java.util.List;
import java.util.function.Consumer;
import java.util.stream.IntStream;
import org.kingcobra.bench.measure.BenchRow.PeerRatio;

/**
 * Measures several entrants under one kind of load. They take turns window by window, in a rotating order, so that
 * other load on the machine affects all alike. The last entrant is compared to each of the others, round by round.
 */
public final class InterleavedRuns {
    private final List<Entrant> entrants;

    /** One measured system with its load. */
    public record Entrant(String name, String title, String unit, Load load) {
        /** Runs one window. A failure names the entrant. */
        Window measure(long nanos) {
            try {
                return load.measure(nanos);
            } catch (LoadFailedException e) {
                throw new LoadFailedException(name + ": " + e.getMessage(), e);
            }
        }
    }

    public InterleavedRuns(List<Entrant> entrants) {
        this.entrants = List.copyOf(entrants);
    }

    public List<BenchRow> run(WindowPlan pace, Consumer<String> progress) {
        List<List<Window>> windows = new ArrayList<>();
        for (Entrant entrant : entrants) {
            progress.accept("warming up " + entrant.name());
            windows.add(new ArrayList<>());
            if (pace.warmupMillis() > 0) {
                var unused = entrant.measure(pace.warmupNanos());
            }
        }
        for (int round = 0; round < pace.windows(); round++) {
            for (int turn = 0; turn < entrants.size(); turn++) {
                int who = (round + turn) % entrants.size();
                progress.accept("measuring " + entrants.get(who).name());
                windows.get(who).add(entrants.get(who).measure(pace.windowNanos()));
            }
        }
        return IntStream.range(0, entrants.size())
                .mapToObj(who -> row(who, windows))
                .toList();
    }

    private BenchRow row(int who, List<List<Window>> windows) {
        Entrant entrant = entrants.get(who);
        int last = entrants.size() - 1;
        List<PeerRatio> ratios = who < last
                ? List.of()
                : IntStream.range(0, last)
                        .mapToObj(peer -> new PeerRatio(
                                entrants.get(peer).name(), Spread.ofRatios(windows.get(last), windows.get(peer))))
                        .toList();
        return new BenchRow(entrant.name(), entrant.title(), entrant.unit(), windows.get(who), ratios);
    }
}
