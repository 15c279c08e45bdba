package org.kingcobra.advice;

import static org.junit.jupiter.api.Assertions.assertEquals;

import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.SplittableRandom;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;
import org.kingcobra.advice.SeedFlow.Edge;

class SeedFlowTest {
    @Test
    void theFlowEqualsTheBruteForceCutForUpToTenMembers() {
        for (int seed = 0; seed < 400; seed++) {
            SplittableRandom random = new SplittableRandom(seed);
            int nodes = 2 + seed % 9;
            int seeds = 1 + random.nextInt(Math.min(3, nodes));
            List<Edge> edges = new ArrayList<>();
            for (int count = random.nextInt(4 * nodes); count > 0; count--) {
                int from = random.nextInt(nodes);
                edges.add(new Edge(from, (from + 1 + random.nextInt(nodes - 1)) % nodes, random.nextInt(11)));
            }
            SeedFlow flows = new SeedFlow(edges, firstNodes(seeds, nodes));
            for (int sink = 0; sink < nodes; sink++) {
                int avoided = random.nextBoolean() ? sink : random.nextInt(nodes);
                List<Edge> usable =
                        edges.stream().filter(edge -> edge.from() != avoided).toList();
                long least = leastCut(usable, nodes, seeds, sink);
                assertEquals(least, flows.flow(sink, avoided), "seed " + seed);
                Set<Integer> cut = flows.cut(sink, avoided).boxed().collect(Collectors.toSet());
                assertEquals(
                        least,
                        cut.stream()
                                .mapToLong(index -> edges.get(index).capacity())
                                .sum(),
                        "seed " + seed);
                List<Edge> rest = IntStream.range(0, edges.size())
                        .filter(index ->
                                !cut.contains(index) && edges.get(index).from() != avoided)
                        .mapToObj(edges::get)
                        .toList();
                assertEquals(0, leastCut(rest, nodes, seeds, sink), "seed " + seed);
            }
        }
    }

    /** The only shortest path is 0, 1, 2, 3. It blocks both longer paths until its middle edge is given up. */
    @Test
    void flowIsTakenBackFromAPathThatBlocksTwoOthers() {
        List<Edge> edges = IntStream.of(1, 12, 23, 14, 45, 53, 6, 67, 72)
                .mapToObj(ends -> new Edge(ends / 10, ends % 10, 1))
                .toList();
        assertEquals(2, new SeedFlow(edges, firstNodes(1, 8)).flow(3, 3));
    }

    @Test
    void aLongChainNeedsNoDeepStack() {
        int last = 100_000;
        List<Edge> chain = IntStream.range(0, last)
                .mapToObj(node -> new Edge(node, node + 1, 7))
                .toList();
        assertEquals(7, new SeedFlow(chain, firstNodes(1, last + 1)).flow(last, last));
    }

    private static boolean[] firstNodes(int seeds, int nodes) {
        boolean[] isSeed = new boolean[nodes];
        IntStream.range(0, seeds).forEach(node -> isSeed[node] = true);
        return isSeed;
    }

    /** Tries every set of nodes that holds the sink and no other seed. */
    private static long leastCut(List<Edge> edges, int nodes, int seeds, int sink) {
        int otherSeeds = ((1 << seeds) - 1) & ~(1 << sink);
        long least = Long.MAX_VALUE;
        for (int side = 0; side < 1 << nodes; side++) {
            if (holds(side, sink) && (side & otherSeeds) == 0) {
                long entering = 0;
                for (Edge edge : edges) {
                    entering += holds(side, edge.to()) && !holds(side, edge.from()) ? edge.capacity() : 0;
                }
                least = Math.min(least, entering);
            }
        }
        return least;
    }

    private static boolean holds(int set, int node) {
        return (set & (1 << node)) != 0;
    }
}
