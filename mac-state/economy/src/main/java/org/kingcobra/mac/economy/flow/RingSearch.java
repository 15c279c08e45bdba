package org.kingcobra.mac.economy.flow;

import java.math.BigInteger;
import java.util.Arrays;
import java.util.Comparator;
import java.util.List;
import org.kingcobra.mac.economy.flow.MoneyFlowGraph.Edge;

/**
 * Finds the ring that carries the largest share of a party's turnover.
 *
 * <p>A ring carries the amount of its narrowest edge, into and out of each member. Between large hubs, nearly every small party lies on
 * some ring by chance. So the share is the least among the party and all members but the largest, which may be a bank or a front.
 *
 * <p>The search follows only the {@link #PAYEES_MAX} largest payees of each member, so its work for one party is bounded.
 */
final class RingSearch<P extends Comparable<P>> {
    private static final int PAYEES_MAX = 4;

    /** The members are in the order of their payments, from the party on. There are none if the share is 0. */
    record Ring<P>(List<P> members, long sharePpm) {}

    private final MoneyFlowGraph<P> graph;
    private final long[] turnovers;
    private final int[][] payees;
    private final long[][] amounts;

    private final int[] path = new int[FlowAnomaly.RING_SIZE_MAX];

    RingSearch(MoneyFlowGraph<P> graph) {
        this.graph = graph;
        turnovers = graph.parties().stream().mapToLong(graph::turnover).toArray();
        payees = new int[turnovers.length][];
        amounts = new long[turnovers.length][];
        for (int payer = 0; payer < turnovers.length; payer++) {
            List<Edge<P>> largest = graph.edgesFrom(graph.parties().get(payer)).stream()
                    .sorted(Comparator.comparingLong(edge -> -edge.amount()))
                    .limit(PAYEES_MAX)
                    .toList();
            payees[payer] =
                    largest.stream().mapToInt(edge -> graph.index(edge.payee())).toArray();
            amounts[payer] = largest.stream().mapToLong(Edge::amount).toArray();
        }
    }

    Ring<P> of(P party) {
        path[0] = graph.index(party);
        return extend(1, Long.MAX_VALUE, turnovers[path[0]], turnovers[path[0]], roundTrips(party));
    }

    /** A party can spread its round trips over many partners, so they add up. The ring names the largest. */
    private Ring<P> roundTrips(P party) {
        List<P> members = List.of();
        long largest = 0;
        long sum = 0;
        for (Edge<P> edge : graph.edgesFrom(party)) {
            long returned = Math.min(edge.amount(), graph.amount(edge.payee(), party));
            sum += returned;
            if (returned > largest) {
                largest = returned;
                members = List.of(party, edge.payee());
            }
        }
        return new Ring<>(members, sharePpm(sum, graph.turnover(party)));
    }

    /**
     * The best of the known ring and those that continue the path. A longer path never has a larger share.
     *
     * @param largest the largest turnover on the path
     * @param base the turnover that the share refers to
     */
    private Ring<P> extend(int length, long width, long largest, long base, Ring<P> known) {
        Ring<P> best = known;
        int payer = path[length - 1];
        for (int i = 0; i < payees[payer].length; i++) {
            int next = payees[payer][i];
            long nextWidth = Math.min(width, amounts[payer][i]);
            long nextBase = Math.max(base, Math.min(largest, turnovers[next]));
            long share = sharePpm(nextWidth, nextBase);
            if (share <= best.sharePpm) {
                continue;
            }
            if (next == path[0]) {
                best = new Ring<>(graph.named(Arrays.stream(path, 0, length)), share);
            } else if (length < path.length && !isOnPath(next, length)) {
                path[length] = next;
                best = extend(length + 1, nextWidth, Math.max(largest, turnovers[next]), nextBase, best);
            }
        }
        return best;
    }

    private boolean isOnPath(int party, int length) {
        for (int i = 0; i < length; i++) {
            if (path[i] == party) {
                return true;
            }
        }
        return false;
    }

    /** The amount comes in and goes out, so it counts twice. */
    private static long sharePpm(long amount, long turnover) {
        return amount <= Long.MAX_VALUE / 2_000_000
                ? 2_000_000 * amount / turnover
                : BigInteger.valueOf(amount)
                        .multiply(BigInteger.valueOf(2_000_000))
                        .divide(BigInteger.valueOf(turnover))
                        .longValueExact();
    }
}
