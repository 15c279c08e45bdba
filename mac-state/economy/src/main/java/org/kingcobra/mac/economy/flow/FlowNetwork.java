package org.kingcobra.mac.economy.flow;

import static com.google.common.base.Preconditions.checkArgument;
import static com.google.common.base.Preconditions.checkState;

import com.google.common.collect.Maps;
import java.util.ArrayDeque;
import java.util.BitSet;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.jgrapht.Graph;
import org.jgrapht.alg.flow.DinicMFImpl;
import org.jgrapht.graph.DefaultWeightedEdge;
import org.jgrapht.graph.SimpleDirectedWeightedGraph;

/**
 * An exact maximum flow on numbered nodes. JGraphT computes in doubles, which hold integers only up to 2^53. So large
 * capacities take two rounds: their high bits first, then the small flow that the residual network still admits.
 */
final class FlowNetwork {
    private static final int LOW_BITS = 11;
    private static final long EXACT_MAX = Long.MAX_VALUE >> LOW_BITS;

    private final List<TreeMap<Integer, Arc>> arcs;

    FlowNetwork(int nodes) {
        arcs = Stream.generate(TreeMap<Integer, Arc>::new).limit(nodes).toList();
    }

    /** Parallel arcs add up, because JGraphT's flows are wrong on parallel edges. */
    void add(int from, int to, long capacity) {
        checkArgument(from != to, "expected no loop, got one at node %s", from);
        arc(from, to).capacity += capacity;
        arc(to, from);
    }

    private Arc arc(int from, int to) {
        return arcs.get(from).computeIfAbsent(to, absent -> new Arc());
    }

    long flow(int from, int to) {
        return Math.max(0, arc(from, to).flow);
    }

    /** The heads of the arcs that carry flow out of a node. */
    List<Integer> successors(int from) {
        return List.copyOf(
                Maps.filterValues(arcs.get(from), arc -> arc.flow > 0).keySet());
    }

    /** Returns the value of a maximum flow, which must not exceed the bound. */
    long maximize(int source, int sink, long bound) {
        if (bound > EXACT_MAX) {
            augment(source, sink, LOW_BITS);
        }
        augment(source, sink, 0);
        augmentPaths(source, sink);
        for (int node = 0; node < arcs.size(); node++) {
            checkState(
                    node == source || node == sink || netOutflow(node) == 0, "expected conservation at node %s", node);
            arcs.get(node).values().forEach(arc -> checkState(arc.flow <= arc.capacity, "expected a feasible flow"));
        }
        return netOutflow(source);
    }

    private long netOutflow(int node) {
        return arcs.get(node).values().stream().mapToLong(arc -> arc.flow).sum();
    }

    private void augment(int source, int sink, int shift) {
        Graph<Integer, DefaultWeightedEdge> residual = new SimpleDirectedWeightedGraph<>(DefaultWeightedEdge.class);
        IntStream.range(0, arcs.size()).forEach(residual::addVertex);
        residual.vertexSet()
                .forEach(from -> arcs.get(from).forEach((to, arc) -> {
                    long room = Math.min(EXACT_MAX, (arc.capacity - arc.flow) >> shift);
                    if (room > 0) {
                        residual.setEdgeWeight(residual.addEdge(from, to), (double) room);
                    }
                }));
        solve(residual, source, sink)
                .forEach((edge, flow) ->
                        push(residual.getEdgeSource(edge), residual.getEdgeTarget(edge), flow.longValue() << shift));
    }

    private static <E> Map<E, Double> solve(Graph<Integer, E> graph, int source, int sink) {
        try {
            return new DinicMFImpl<>(graph).getMaximumFlow(source, sink).getFlowMap();
        } catch (StackOverflowError e) { // JGraphT recurses along each path, so augmentPaths does the work instead.
            return Map.of();
        }
    }

    /** Augments along shortest paths until none is left (Edmonds and Karp, 1972). Usually there is none. */
    private void augmentPaths(int source, int sink) {
        int[] parents = new int[arcs.size()];
        while (search(source, parents).get(sink)) {
            long room = Long.MAX_VALUE;
            for (int to = sink; to != source; to = parents[to]) {
                Arc arc = arc(parents[to], to);
                room = Math.min(room, arc.capacity - arc.flow);
            }
            for (int to = sink; to != source; to = parents[to]) {
                push(parents[to], to, room);
            }
        }
    }

    private void push(int from, int to, long amount) {
        arc(from, to).flow += amount;
        arc(to, from).flow -= amount;
    }

    /** The nodes that the residual network connects to the source: the smallest source side of a minimum cut. */
    BitSet reachable(int source) {
        return search(source, new int[arcs.size()]);
    }

    private BitSet search(int source, int[] parents) {
        BitSet reached = new BitSet();
        reached.set(source);
        ArrayDeque<Integer> queue = new ArrayDeque<>(List.of(source));
        while (!queue.isEmpty()) {
            int from = queue.remove();
            arcs.get(from).forEach((to, arc) -> {
                if (arc.flow < arc.capacity && !reached.get(to)) {
                    reached.set(to);
                    parents[to] = from;
                    queue.add(to);
                }
            });
        }
        return reached;
    }

    /** Opposite arcs have opposite flows. */
    private static final class Arc {
        long capacity;
        long flow;
    }
}
