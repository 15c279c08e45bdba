package org.kingcobra.mac.economy.flow;

import java.util.ArrayList;
import java.util.Arrays;
import java.util.Collection;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.TreeSet;
import java.util.function.ToIntFunction;
import java.util.stream.IntStream;
import org.kingcobra.mac.economy.flow.RingSearch.Ring;

/**
 * A party that passes far more of its turnover around a ring than its peers do: a sign of circular trading or wash trading. This is
 * statistical evidence, never proof: an honest bank returns deposits.
 *
 * <p>The score is the modified z-score, 0.6745 x (share - median) / deviation (Iglewicz and Hoaglin, How to Detect and
 * Handle Outliers, 1993). Rings of more than a quarter of the peers can mask each other. All
 * arithmetic is in integers, so replicas may use the result.
 *
 * @param ring two to {@link #RING_SIZE_MAX} parties, from this one on. Each has paid the next, and the last has paid the first
 * @param sharePpm the part of the party's turnover that went around the ring, in parts per million. For two parties, it includes the
 *     round trips with all other partners. For more, it is at most the share of each member but the largest
 * @param medianPpm the upper median of the peers' shares
 * @param deviationPpm the largest of their median absolute deviation, the distance from the median to the upper
 *     quartile, and {@link #DEVIATION_PPM_MIN}
 * @param peers how many parties were compared, including this one
 */
public record FlowAnomaly<P>(P party, List<P> ring, long sharePpm, long medianPpm, long deviationPpm, int peers) {
    /** The most parties in a ring. */
    public static final int RING_SIZE_MAX = 6;

    /** The fewest peers among which an anomaly is reported. */
    public static final int PEERS_MIN = 5;

    /**
     * A party is compared with the peers that have as many payers and payees, and with this many more on each side, because shares
     * fall with that number. Turnover would not do: rings raise it, so their members would be each other's peers.
     */
    public static final int NEIGHBORS = 20;

    /** Five percentage points. Without it, any difference from equal peers would be an anomaly. */
    public static final long DEVIATION_PPM_MIN = 50_000;

    /** The published threshold of 3.5. An anomaly scores higher. */
    public static final long THRESHOLD_THOUSANDTHS = 3_500;

    /** The modified z-score, rounded down. */
    public long scoreThousandths() {
        return Math.floorDiv(6_745 * (sharePpm - medianPpm), 10 * deviationPpm);
    }

    /**
     * The anomalies among some parties of a graph, highest score first.
     *
     * @param peers parties that should behave alike; those without payments are ignored
     */
    public static <P extends Comparable<P>> List<FlowAnomaly<P>> among(MoneyFlowGraph<P> graph, Collection<P> peers) {
        ToIntFunction<P> partners = peer ->
                graph.payers[graph.index(peer)].length + graph.edgesFrom(peer).size();
        List<P> active = new TreeSet<>(peers)
                .stream()
                        .filter(peer -> graph.contains(peer) && graph.turnover(peer) > 0)
                        .sorted(Comparator.comparingInt(partners))
                        .toList();
        if (active.size() < PEERS_MIN) {
            return List.of();
        }
        List<Ring<P>> rings = active.stream().map(new RingSearch<>(graph)::of).toList();
        int[] counts = active.stream().mapToInt(partners).toArray();
        Baseline all = Baseline.of(rings);
        List<FlowAnomaly<P>> found = new ArrayList<>();
        int end = 0;
        for (int start = 0; start < counts.length; start = end) {
            while (end < counts.length && counts[end] == counts[start]) {
                end++;
            }
            Baseline near = Baseline.of(
                    rings.subList(Math.max(0, start - NEIGHBORS), Math.min(counts.length, end + NEIGHBORS)));
            for (int i = start; i < end; i++) {
                P party = active.get(i);
                Ring<P> ring = rings.get(i);
                near.anomaly(party, ring)
                        .or(() -> all.anomaly(party, ring).filter(anomaly -> isClosed(graph, ring.members())))
                        .ifPresent(found::add);
            }
        }
        found.sort(Comparator.comparingLong(anomaly -> -anomaly.scoreThousandths()));
        return List.copyOf(found);
    }

    /**
     * Whether the ring carries over half of each member's turnover. Shell accounts have so few partners that they are each other's
     * nearest peers, so such a ring is also compared with all peers.
     */
    private static <P extends Comparable<P>> boolean isClosed(MoneyFlowGraph<P> graph, List<P> ring) {
        long carried = IntStream.range(0, ring.size())
                .mapToLong(i -> graph.amount(ring.get(i), ring.get((i + 1) % ring.size())))
                .min()
                .orElseThrow();
        return ring.stream().allMatch(member -> carried > graph.turnover(member) / 4); // It comes in and goes out.
    }

    /** The typical share of some peers, and its spread. */
    private record Baseline(long medianPpm, long deviationPpm, int peers) {
        /** Often half of all shares are 0, and so is their median absolute deviation. The upper quartile still sees the spread. */
        static Baseline of(List<? extends Ring<?>> rings) {
            long[] sorted = rings.stream().mapToLong(Ring::sharePpm).sorted().toArray();
            long median = sorted[sorted.length / 2];
            long absolute = Arrays.stream(sorted)
                    .map(share -> Math.abs(share - median))
                    .sorted()
                    .toArray()[sorted.length / 2];
            int quartile = Math.min(sorted.length * 3 / 4, sorted.length - 3); // A pair must not mask itself.
            return new Baseline(
                    median, Math.max(DEVIATION_PPM_MIN, Math.max(absolute, sorted[quartile] - median)), sorted.length);
        }

        <P> Optional<FlowAnomaly<P>> anomaly(P party, Ring<P> ring) {
            return Optional.of(
                            new FlowAnomaly<>(party, ring.members(), ring.sharePpm(), medianPpm, deviationPpm, peers))
                    .filter(anomaly -> anomaly.scoreThousandths() > THRESHOLD_THOUSANDTHS);
        }
    }
}
