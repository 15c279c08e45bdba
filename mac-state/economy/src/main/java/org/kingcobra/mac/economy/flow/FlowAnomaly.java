package org.kingcobra.mac.economy.flow;

import java.math.BigInteger;
import java.util.Arrays;
import java.util.Collection;
import java.util.Comparator;
import java.util.List;
import java.util.TreeSet;
import java.util.stream.IntStream;

/**
 * A party whose flow is unlike that of its peers. This is statistical evidence, never proof: an honest bank returns
 * deposits, and an honest saver keeps money.
 *
 * <p>The score is the modified z-score, 0.6745 x (share - median) / deviation (Iglewicz and Hoaglin, How to Detect and
 * Handle Outliers, 1993). A ring of more than a quarter of the peers can mask itself. All
 * arithmetic is in integers, so replicas may use the result.
 *
 * @param sharePpm the party's measure, in parts per million
 * @param medianPpm the upper median of the peers' shares
 * @param deviationPpm the largest of their median absolute deviation, the distance from the median to the upper
 *     quartile, and {@link #DEVIATION_PPM_MIN}
 * @param peers how many parties were compared, including this one
 */
public record FlowAnomaly<P>(P party, Measure measure, long sharePpm, long medianPpm, long deviationPpm, int peers) {
    /** The fewest peers among which an anomaly is reported. */
    public static final int PEERS_MIN = 5;

    /** A party is compared with this many peers of the nearest turnover, because shares vary with size. */
    public static final int PEERS_MAX = 41;

    /** Five percentage points. Without it, any difference from equal peers would be an anomaly. */
    public static final long DEVIATION_PPM_MIN = 50_000;

    /** The published threshold of 3.5. An anomaly scores higher. */
    public static final long THRESHOLD_THOUSANDTHS = 3_500;

    /** The measure that is compared. Each is a share. */
    public enum Measure {
        /** The share of the turnover that went to a party and also came from it: a sign of wash trading. */
        ROUND_TRIP,
        /** The share of the inflow that the party kept: a sign of hoarding. */
        RETENTION;

        /** The share in parts per million, rounded down. */
        public <P extends Comparable<P>> long sharePpm(MoneyFlowGraph<P> graph, P party) {
            if (this == RETENTION) {
                return ppm(graph.storage(party), graph.inflow(party));
            }
            long returned = graph.edgesFrom(party).stream()
                    .mapToLong(edge -> Math.min(edge.amount(), graph.amount(edge.payee(), party)))
                    .sum();
            return ppm(2 * returned, graph.turnover(party));
        }

        private static long ppm(long part, long whole) {
            return part <= 0
                    ? 0
                    : BigInteger.valueOf(part)
                            .multiply(BigInteger.valueOf(1_000_000))
                            .divide(BigInteger.valueOf(whole))
                            .longValueExact();
        }
    }

    /** The modified z-score, rounded down. */
    public long scoreThousandths() {
        return Math.floorDiv(6_745 * (sharePpm - medianPpm), 10 * deviationPpm);
    }

    /**
     * The anomalies among some parties of a graph, highest score first.
     *
     * @param peers parties that should behave alike; those without payments are ignored
     */
    public static <P extends Comparable<P>> List<FlowAnomaly<P>> among(
            MoneyFlowGraph<P> graph, Collection<P> peers, Measure measure) {
        List<P> active = new TreeSet<>(peers)
                .stream()
                        .filter(peer -> graph.contains(peer) && graph.turnover(peer) > 0)
                        .sorted(Comparator.comparingLong(graph::turnover))
                        .toList();
        if (active.size() < PEERS_MIN) {
            return List.of();
        }
        long[] shares =
                active.stream().mapToLong(peer -> measure.sharePpm(graph, peer)).toArray();
        int size = Math.min(PEERS_MAX, shares.length);
        return IntStream.range(0, shares.length)
                .mapToObj(i -> {
                    int first = Math.max(0, Math.min(i - size / 2, shares.length - size));
                    long[] near =
                            Arrays.stream(shares, first, first + size).sorted().toArray();
                    return new FlowAnomaly<>(active.get(i), measure, shares[i], near[size / 2], deviation(near), size);
                })
                .filter(anomaly -> anomaly.scoreThousandths() > THRESHOLD_THOUSANDTHS)
                .sorted(Comparator.comparingLong(anomaly -> -anomaly.scoreThousandths()))
                .toList();
    }

    /** Often half of all shares are 0, and so is their median absolute deviation. The upper quartile still sees the spread. */
    private static long deviation(long[] sorted) {
        int middle = sorted.length / 2;
        long absolute = Arrays.stream(sorted)
                .map(share -> Math.abs(share - sorted[middle]))
                .sorted()
                .toArray()[middle];
        int quartile = Math.min(sorted.length * 3 / 4, sorted.length - 3); // A pair must not mask itself.
        return Math.max(DEVIATION_PPM_MIN, Math.max(absolute, sorted[quartile] - sorted[middle]));
    }
}
