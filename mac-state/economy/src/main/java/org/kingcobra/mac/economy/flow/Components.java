package org.kingcobra.mac.economy.flow;

import static com.google.common.base.Preconditions.checkState;
import static java.util.Objects.requireNonNull;

import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.Function;
import java.util.stream.IntStream;
import org.jgrapht.Graph;
import org.jgrapht.alg.connectivity.ConnectivityInspector;
import org.jgrapht.alg.connectivity.KosarajuStrongConnectivityInspector;
import org.jgrapht.graph.DefaultEdge;
import org.jgrapht.graph.SimpleDirectedGraph;

/**
 * The components of a money-flow graph. Within a strongly connected component, money gets from each party to each
 * other, as in an industry. No payment links two weak components. Each component lists its
 * parties in ascending order.
 *
 * @param strong in topological order, which is the certificate that none can grow: no edge leads to an earlier one
 * @param weak by their least party
 */
public record Components<P extends Comparable<P>>(List<List<P>> strong, List<List<P>> weak) {
    public Components {
        strong = strong.stream().map(List::copyOf).toList();
        weak = weak.stream().map(List::copyOf).toList();
    }

    /** Uses Kosaraju's algorithm (Sharir, A Strong-Connectivity Algorithm, 1981), which yields a topological order. */
    public static <P extends Comparable<P>> Components<P> of(MoneyFlowGraph<P> graph) {
        Graph<Integer, DefaultEdge> indexed = graph.fill(new SimpleDirectedGraph<>(DefaultEdge.class));
        Function<List<Set<Integer>>, List<List<P>>> named = sets -> sets.stream()
                .map(set -> graph.named(set.stream().mapToInt(index -> index).sorted()))
                .toList();
        Components<P> result = new Components<>(
                named.apply(new KosarajuStrongConnectivityInspector<>(indexed).stronglyConnectedSets()),
                named.apply(new ConnectivityInspector<>(indexed).connectedSets()));
        result.verify(graph);
        return result;
    }

    /** The acyclic graph of payments between strong components. Its parties are indexes into {@link #strong}. */
    public MoneyFlowGraph<Integer> condensation(MoneyFlowGraph<P> graph) {
        int[] labels = labels(graph, strong);
        return graph.contract(party -> labels[graph.index(party)]);
    }

    /** A supply chain for each strong component of several parties: a shortest cycle through its least party. */
    public List<List<P>> cycles(MoneyFlowGraph<P> graph) {
        int[] labels = labels(graph, strong);
        return strong.stream()
                .filter(component -> component.size() > 1)
                .map(component -> {
                    int start = graph.index(component.getFirst());
                    Map<Integer, Integer> next = within(graph.payers, start, labels);
                    IntStream rest = IntStream.iterate(
                            requireNonNull(next.get(start)),
                            party -> party != start,
                            party -> requireNonNull(next.get(party)));
                    return graph.named(IntStream.concat(IntStream.of(start), rest));
                })
                .toList();
    }

    private int[] labels(MoneyFlowGraph<P> graph, List<List<P>> components) {
        graph.checkPartition(components.stream().flatMap(List::stream));
        int[] labels = new int[graph.parties().size()];
        for (int i = 0; i < components.size(); i++) {
            for (P party : components.get(i)) {
                labels[graph.index(party)] = i;
            }
        }
        return labels;
    }

    private static Map<Integer, Integer> within(int[][] next, int start, int[] labels) {
        return MoneyFlowGraph.search(next, start, party -> labels[party] == labels[start]);
    }

    /**
     * Checks the certificate.
     *
     * @throws IllegalStateException if these are not the components of the graph
     */
    public void verify(MoneyFlowGraph<P> graph) {
        int[][] neighbors = IntStream.range(0, graph.parties().size())
                .mapToObj(graph::neighbors)
                .toArray(int[][]::new);
        verify(graph, strong, graph.payees);
        verify(graph, strong.reversed(), graph.payers);
        verify(graph, weak, neighbors);
    }

    private void verify(MoneyFlowGraph<P> graph, List<List<P>> components, int[][] next) {
        int[] labels = labels(graph, components);
        for (int from = 0; from < next.length; from++) {
            for (int to : next[from]) {
                checkState(labels[from] <= labels[to], "expected no edge to an earlier component");
            }
        }
        for (List<P> component : components) {
            checkState(!component.isEmpty(), "expected no empty component");
            checkState(
                    component.size() == 1
                            || within(next, graph.index(component.getFirst()), labels)
                                            .size()
                                    == component.size(),
                    "expected a connected component around %s",
                    component.getFirst());
        }
    }
}
