package org.kingcobra.mac.economy.flow;

import static com.google.common.base.Preconditions.checkArgument;

import com.google.common.collect.ImmutableSortedMap;
import com.google.common.collect.Maps;
import java.util.Collection;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.stream.IntStream;

/**
 * Money-flow graphs of consecutive windows of equal length. Time is any whole number, such as a hop number, a batch or
 * a day. Windows start at multiples of the length, and payments may come in any order. It is not thread-safe.
 */
public final class FlowWindows<P extends Comparable<P>> {
    /** The most windows with payments. */
    public static final int WINDOWS_MAX = 10_000;

    private final long length;
    private final MoneyFlowGraph.Builder<P> whole = MoneyFlowGraph.builder();
    private final TreeMap<Long, MoneyFlowGraph.Builder<P>> windows = new TreeMap<>();

    /**
     * Creates empty windows of one length, in the caller's unit of time.
     *
     * @throws IllegalArgumentException if the length is below 1
     */
    public FlowWindows(long length) {
        checkArgument(length >= 1, "expected a window length of at least 1, got %s", length);
        this.length = length;
    }

    /**
     * Adds payments by their sum and their count.
     *
     * @throws IllegalArgumentException if the time is negative, the windows are too many, or the graph refuses them
     */
    public void add(long time, P payer, P payee, long amount, long count) {
        checkArgument(time >= 0, "expected a time of at least 0, got %s", time);
        long start = time - time % length;
        checkArgument(
                windows.size() < WINDOWS_MAX || windows.containsKey(start),
                "expected at most %s windows: use longer ones",
                WINDOWS_MAX);
        whole.add(payer, payee, amount, count);
        windows.computeIfAbsent(start, absent -> MoneyFlowGraph.builder()).add(payer, payee, amount, count);
    }

    /** The graph of all windows together. */
    public MoneyFlowGraph<P> whole() {
        return whole.build();
    }

    /** The graphs of the windows with payments, by their first time. */
    public SortedMap<Long, MoneyFlowGraph<P>> graphs() {
        return ImmutableSortedMap.copyOfSorted(Maps.transformValues(windows, MoneyFlowGraph.Builder::build));
    }

    /**
     * The most money that can have gone from source to sink in time order. A party may store money for a later window,
     * but cannot pass it on in an earlier one. This is a maximum flow of the time-expanded network (Ford and Fulkerson,
     * Constructing Maximal Dynamic Flows from Static Flows, 1958). It is checked to be feasible and to leave no augmenting path.
     *
     * @throws IllegalArgumentException unless source and sink are two of the parties
     */
    public long maximumFlow(P source, P sink) {
        MoneyFlowGraph<P> all = whole();
        all.checkDistinct(source, sink);
        Collection<MoneyFlowGraph<P>> graphs = graphs().values();
        int nodes = all.parties().size();
        int[] latest = IntStream.range(0, nodes).toArray();
        FlowNetwork network = new FlowNetwork(nodes
                + graphs.stream().mapToInt(graph -> graph.parties().size()).sum());
        for (MoneyFlowGraph<P> graph : graphs) {
            for (P party : graph.parties()) {
                if (!party.equals(source) && !party.equals(sink)) { // One node for each keeps the paths short.
                    network.add(latest[all.index(party)], nodes, all.volume());
                    latest[all.index(party)] = nodes++;
                }
            }
            graph.edges()
                    .forEach(edge -> network.add(
                            latest[all.index(edge.payer())], latest[all.index(edge.payee())], edge.amount()));
        }
        return network.maximize(all.index(source), all.index(sink), all.volume());
    }
}
