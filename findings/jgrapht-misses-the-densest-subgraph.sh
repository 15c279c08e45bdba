#!/usr/bin/env bash
# JGraphT 1.5.3: Goldberg's exact algorithm for the densest subgraph returns a wrong optimum on a weighted graph, without an error.
# The path 0-1-2-3 has the weights 6, 9 and 4. Its first three nodes have the density 15 / 3 = 5. The library returns all four, with 4.75.
# Why it matters: a search for a ring of colluding traders then includes a bystander.
source "$(dirname "$0")/common.bash"
libraries org.jgrapht:jgrapht-core:1.5.3
cat >"$folder/Shown.java" <<'JAVA'
import org.jgrapht.Graphs;
import org.jgrapht.alg.densesubgraph.GoldbergMaximumDensitySubgraphAlgorithm;
import org.jgrapht.graph.DefaultWeightedEdge;
import org.jgrapht.graph.SimpleWeightedGraph;

class Shown {
    public static void main(String[] arguments) {
        var graph = new SimpleWeightedGraph<Integer, DefaultWeightedEdge>(DefaultWeightedEdge.class);
        Graphs.addEdgeWithVertices(graph, 0, 1, 6);
        Graphs.addEdgeWithVertices(graph, 1, 2, 9);
        Graphs.addEdgeWithVertices(graph, 2, 3, 4);
        var search = new GoldbergMaximumDensitySubgraphAlgorithm<>(graph, -1, -2, 1e-6);
        System.out.println(search.calculateDensest().vertexSet() + " with density " + search.getDensity());
    }
}
JAVA
expect '[0, 1, 2, 3] with density 4.75' "$(java -cp "$libraries" "$folder/Shown.java")"
