package org.kingcobra.mac.economy.flow;

import static com.google.common.base.Preconditions.checkState;

import com.google.common.collect.ImmutableSortedSet;
import java.util.Arrays;
import java.util.List;
import java.util.Set;
import java.util.SortedSet;
import java.util.TreeSet;
import org.kingcobra.mac.economy.flow.MoneyFlowGraph.Edge;

/**
 * The most money that can have gone from one party to another, with each edge's amount as its capacity. The flow and
 * the cut certify each other, because they have the same value (Ford and Fulkerson, Maximal Flow Through a Network,
 * 1956). The result is exact for all amounts.
 *
 * @param flows the flow on each edge, in the order of {@link MoneyFlowGraph#edges}
 * @param sourceSide the smallest source side of any minimum cut
 * @param cut the edges that leave the source side
 */
public record MaximumFlow<P extends Comparable<P>>(
        P source, P sink, long value, List<Long> flows, SortedSet<P> sourceSide, List<Edge<P>> cut) {
    public MaximumFlow {
        flows = List.copyOf(flows);
        sourceSide = ImmutableSortedSet.copyOf(sourceSide);
        cut = List.copyOf(cut);
    }

    /**
     * Computes the flow and the cut. It ignores the order of payments; {@link FlowWindows#maximumFlow} does not.
     *
     * @throws IllegalArgumentException unless source and sink are two parties of the graph
     */
    public static <P extends Comparable<P>> MaximumFlow<P> of(MoneyFlowGraph<P> graph, P source, P sink) {
        graph.checkDistinct(source, sink);
        FlowNetwork network = new FlowNetwork(graph.parties().size());
        graph.edges().forEach(edge -> network.add(graph.index(edge.payer()), graph.index(edge.payee()), edge.amount()));
        long value = network.maximize(graph.index(source), graph.index(sink), graph.volume());
        List<Long> flows = graph.edges().stream()
                .map(edge -> network.flow(graph.index(edge.payer()), graph.index(edge.payee())))
                .toList();
        SortedSet<P> side = new TreeSet<>(graph.named(network.reachable(graph.index(source)).stream()));
        MaximumFlow<P> result = new MaximumFlow<>(source, sink, value, flows, side, leaving(graph, side));
        result.verify(graph);
        return result;
    }

    private static <P extends Comparable<P>> List<Edge<P>> leaving(MoneyFlowGraph<P> graph, Set<P> side) {
        return graph.edges().stream()
                .filter(edge -> side.contains(edge.payer()) && !side.contains(edge.payee()))
                .toList();
    }

    /**
     * Checks the certificate.
     *
     * @throws IllegalStateException if this is not a maximum flow with a minimum cut of the graph
     */
    public void verify(MoneyFlowGraph<P> graph) {
        checkState(flows.size() == graph.edges().size(), "expected a flow for each edge");
        long[] excess = new long[graph.parties().size()];
        excess[graph.index(source)] = value;
        excess[graph.index(sink)] = -value;
        for (int i = 0; i < flows.size(); i++) {
            Edge<P> edge = graph.edges().get(i);
            long flow = flows.get(i);
            checkState(flow >= 0 && flow <= edge.amount(), "expected a flow within %s, got %s", edge, flow);
            excess[graph.index(edge.payer())] -= flow;
            excess[graph.index(edge.payee())] += flow;
        }
        checkState(Arrays.stream(excess).allMatch(left -> left == 0), "expected a conserved flow of %s", value);
        checkState(
                sourceSide.contains(source) && !sourceSide.contains(sink) && cut.equals(leaving(graph, sourceSide)),
                "expected a cut between source and sink");
        checkState(cut.stream().mapToLong(Edge::amount).sum() == value, "expected a cut of value %s", value);
    }
}
