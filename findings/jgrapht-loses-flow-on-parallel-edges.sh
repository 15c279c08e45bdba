#!/usr/bin/env bash
# JGraphT 1.5.3: BoykovKolmogorovMFImpl returns too small a maximum flow on a directed multigraph, without an error.
# The path 0, 1, 2, 3 carries 4, and Dinic finds that. Boykov-Kolmogorov finds 1.
# Why it matters: payments and ratings between two parties are parallel edges, often in both directions. Add them up first, or use Dinic.
source "$(dirname "$0")/common.bash"
libraries org.jgrapht:jgrapht-core:1.5.3
cat >"$folder/Shown.java" <<'JAVA'
import org.jgrapht.Graphs;
import org.jgrapht.alg.flow.BoykovKolmogorovMFImpl;
import org.jgrapht.alg.flow.DinicMFImpl;
import org.jgrapht.graph.DefaultWeightedEdge;
import org.jgrapht.graph.DirectedWeightedMultigraph;

class Shown {
    public static void main(String[] arguments) {
        var graph = new DirectedWeightedMultigraph<Integer, DefaultWeightedEdge>(DefaultWeightedEdge.class);
        Graphs.addAllVertices(graph, java.util.List.of(0, 1, 2, 3));
        for (int[] edge : new int[][] {{2, 3, 3}, {2, 3, 2}, {0, 1, 1}, {3, 2, 2}, {0, 1, 4}, {1, 0, 4}, {1, 2, 4}}) {
            Graphs.addEdge(graph, edge[0], edge[1], edge[2]);
        }
        System.out.println("Dinic: " + new DinicMFImpl<>(graph).getMaximumFlowValue(0, 3));
        System.out.println("Boykov-Kolmogorov: " + new BoykovKolmogorovMFImpl<>(graph).getMaximumFlowValue(0, 3));
    }
}
JAVA
expect 'Dinic: 4.0
Boykov-Kolmogorov: 1.0' "$(java -cp "$libraries" "$folder/Shown.java")"
