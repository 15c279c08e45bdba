#!/usr/bin/env bash
# JGraphT 1.5.3: PageRank returns NaN, without an error, if all edges that leave a node have the weight 0.
# A node without edges is handled, and a node whose edges weigh nothing is not.
# Why it matters: a rating that has faded to 0 is such an edge. Remove these edges first.
source "$(dirname "$0")/common.bash"
libraries org.jgrapht:jgrapht-core:1.5.3
cat >"$folder/Shown.java" <<'JAVA'
import org.jgrapht.Graphs;
import org.jgrapht.alg.scoring.PageRank;
import org.jgrapht.graph.DefaultWeightedEdge;
import org.jgrapht.graph.SimpleDirectedWeightedGraph;

class Shown {
    public static void main(String[] arguments) {
        var graph = new SimpleDirectedWeightedGraph<String, DefaultWeightedEdge>(DefaultWeightedEdge.class);
        Graphs.addEdgeWithVertices(graph, "b", "a", 1);
        System.out.printf("rank of b without an edge from a: %.2f%n", new PageRank<>(graph).getVertexScore("b"));
        Graphs.addEdgeWithVertices(graph, "a", "b", 0);
        System.out.printf("with an edge of weight 0: %.2f%n", new PageRank<>(graph).getVertexScore("b"));
    }
}
JAVA
expect 'rank of b without an edge from a: 0.35
with an edge of weight 0: NaN' "$(java -cp "$libraries" "$folder/Shown.java")"
