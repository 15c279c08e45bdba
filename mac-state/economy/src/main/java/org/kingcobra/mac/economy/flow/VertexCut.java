package org.kingcobra.mac.economy.flow;

import static com.google.common.base.Preconditions.checkState;

import java.util.BitSet;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;
import java.util.stream.IntStream;

/**
 * The fewest intermediaries without whom no money gets from a source to a sink: the crucial parties. Of several such
 * sets it is the one nearest to the source.
 *
 * @param paths the certificate: as many paths as there are parties in the cut, with no intermediary in common (Menger,
 *     Zur allgemeinen Kurventheorie, 1927). Each lists its intermediaries from source to sink
 */
public record VertexCut<P extends Comparable<P>>(P source, P sink, List<P> parties, List<List<P>> paths) {
    public VertexCut {
        parties = List.copyOf(parties);
        paths = paths.stream().map(List::copyOf).toList();
    }

    /**
     * Computes the cut. It is empty if the source pays the sink directly, because no removal of others stops that.
     *
     * @throws IllegalArgumentException unless source and sink are two parties of the graph
     */
    public static <P extends Comparable<P>> Optional<VertexCut<P>> of(MoneyFlowGraph<P> graph, P source, P sink) {
        graph.checkDistinct(source, sink);
        if (graph.amount(source, sink) > 0) {
            return Optional.empty();
        }
        int size = graph.parties().size();
        FlowNetwork network = new FlowNetwork(2 * size); // Party i receives at node i, and pays from node size + i.
        for (int party = 0; party < size; party++) {
            network.add(party, size + party, 1);
            for (int payee : graph.payees[party]) {
                network.add(size + party, payee, size);
            }
        }
        int start = size + graph.index(source);
        int end = graph.index(sink);
        network.maximize(start, end, size);
        BitSet side = network.reachable(start);
        List<P> parties =
                graph.named(IntStream.range(0, size).filter(party -> side.get(party) && !side.get(size + party)));
        List<List<P>> paths = network.successors(start).stream()
                .map(first -> graph.named(IntStream.iterate(
                        first,
                        party -> party != end,
                        party -> network.successors(size + party).getFirst())))
                .toList();
        VertexCut<P> result = new VertexCut<>(source, sink, parties, paths);
        result.verify(graph);
        return Optional.of(result);
    }

    /**
     * Checks the certificate.
     *
     * @throws IllegalStateException if this is not a minimum vertex cut of the graph
     */
    public void verify(MoneyFlowGraph<P> graph) {
        checkState(paths.size() == parties.size(), "expected a path for each of %s", parties);
        Set<P> used = new TreeSet<>(List.of(source, sink));
        checkState(Collections.disjoint(used, parties), "expected a cut of intermediaries");
        for (List<P> path : paths) {
            P payer = source;
            for (P party : path) {
                checkState(used.add(party) && graph.amount(payer, party) > 0, "expected a disjoint path, got %s", path);
                payer = party;
            }
            checkState(graph.amount(payer, sink) > 0, "expected a path to the sink, got %s", path);
        }
        BitSet removed = new BitSet();
        parties.forEach(party -> removed.set(graph.index(party)));
        Map<Integer, Integer> reached =
                MoneyFlowGraph.search(graph.payees, graph.index(source), party -> !removed.get(party));
        checkState(!reached.containsKey(graph.index(sink)), "expected no path without %s", parties);
    }
}
