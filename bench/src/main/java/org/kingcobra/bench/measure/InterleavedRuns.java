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

    /** One measured system with its load. */
    public record MeasuredSystem(String name, String title, String unit, Load load) {
        /** Runs one window. A failure names the system. */
        public Window measure(long nanos) {
            try {
                return load.measure(nanos);
            } catch (LoadFailedException e) {
                throw new LoadFailedException(name + ": " + e.getMessage(), e);
            }
        }
    }

    private InterleavedRuns() {}

    /** Returns a row for each system, in their order. The first failure ends the run. */
    public static List<BenchRow> run(List<MeasuredSystem> systems, WindowPlan pace, Consumer<String> progress) {
        return run(systems, pace, progress, failure -> {
            throw failure;
        });
    }

    /** Returns a row for each system that has not failed. A system takes no turn after its failure. */
    public static List<BenchRow> run(
            List<MeasuredSystem> systems,
            WindowPlan pace,
            Consumer<String> progress,
            Consumer<LoadFailedException> onFailure) {
        List<Turns> all = systems.stream().map(Turns::new).toList();
        for (Turns turns : all) {
            progress.accept("warming up " + turns.system.name());
            if (pace.warmupMillis() > 0) {
                turns.take(pace.warmupNanos(), onFailure);
                turns.windows.clear();
            }
        }
        for (int round = 0; round < pace.windows(); round++) {
            for (int turn = 0; turn < all.size(); turn++) {
                Turns next = all.get((round + turn) % all.size());
                if (!next.hasFailed) {
                    progress.accept("measuring " + next.system.name());
                    next.take(pace.windowNanos(), onFailure);
                }
            }
        }
        List<Turns> complete = all.stream().filter(turns -> !turns.hasFailed).toList();
        return IntStream.range(0, complete.size())
                .mapToObj(who -> complete.get(who).row(complete.subList(0, who == complete.size() - 1 ? who : 0)))
                .toList();
    }

    /** The windows of one system. */
    private static final class Turns {
        private final MeasuredSystem system;
        private final List<Window> windows = new ArrayList<>();
        private boolean hasFailed;

        Turns(MeasuredSystem system) {
            this.system = system;
        }

        void take(long nanos, Consumer<LoadFailedException> onFailure) {
            try {
                windows.add(system.measure(nanos));
            } catch (LoadFailedException e) {
                hasFailed = true;
                onFailure.accept(e);
            }
        }

        BenchRow row(List<Turns> peers) {
            List<PeerRatio> ratios = peers.stream()
                    .map(peer -> new PeerRatio(peer.system.name(), Spread.ofRatios(windows, peer.windows)))
                    .toList();
            return new BenchRow(system.name(), system.title(), system.unit(), windows, ratios);
        }
    }
}
