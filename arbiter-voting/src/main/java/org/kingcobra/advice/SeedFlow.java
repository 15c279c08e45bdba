package org.kingcobra.advice;

import java.util.Arrays;
import java.util.List;
import java.util.stream.IntStream;

/**
 * Maximum flows from the seeds to one member after another, on one graph (Dinic 1970). It is not safe for two threads.
 *
 * <p>The search runs backwards, from the member to the nearest seeds, and undoes only what it has touched. So most members cost far less
 * than one pass over the graph. A general library builds its residual graph anew for each member.
 */
final class SeedFlow {
    /** A directed edge between two nodes, which count from 0. */
    record Edge(int from, int to, long capacity) {}

    private static final int UNSEEN = -1;

    private final List<Edge> edges;
    private final boolean[] isSeed;

    /** The arcs of node n are those from start[n] to start[n + 1]. An edge has an arc at each end. */
    private final int[] start;

    private final int[] head;
    private final int[] twin;
    private final long[] capacity;
    private final long[] residual;
    private final int[] level;
    private final int[] cursor;
    private final int[] seen;
    private final int[] path;
    private final int[] changed;
    private final boolean[] isChanged;
    private int seenCount;
    private int changedCount;

    /** @param isSeed by node; its length is the number of nodes */
    SeedFlow(List<Edge> edges, boolean[] isSeed) {
        this.edges = edges;
        this.isSeed = isSeed;
        int nodes = isSeed.length;
        start = new int[nodes + 1];
        for (Edge edge : edges) {
            start[edge.from + 1]++;
            start[edge.to + 1]++;
        }
        for (int node = 0; node < nodes; node++) {
            start[node + 1] += start[node];
        }
        cursor = start.clone();
        head = new int[start[nodes]];
        twin = new int[head.length];
        capacity = new long[head.length];
        for (Edge edge : edges) {
            int backwards = cursor[edge.to]++;
            int forwards = cursor[edge.from]++;
            head[backwards] = edge.from;
            head[forwards] = edge.to;
            twin[backwards] = forwards;
            twin[forwards] = backwards;
            capacity[backwards] = edge.capacity;
        }
        residual = capacity.clone();
        changed = new int[head.length];
        isChanged = new boolean[head.length];
        level = new int[nodes];
        Arrays.fill(level, UNSEEN);
        seen = new int[nodes];
        path = new int[nodes];
    }

    /**
     * The maximum flow from the seeds to the sink.
     *
     * @param avoided a node that neither sends nor passes on any flow; it may be the sink
     */
    long flow(int sink, int avoided) {
        while (changedCount > 0) {
            int arc = changed[--changedCount];
            residual[arc] = capacity[arc];
            residual[twin[arc]] = capacity[twin[arc]];
            isChanged[arc] = false;
        }
        long total = 0;
        while (findLevels(sink, avoided)) {
            for (long more = augment(sink); more > 0; more = augment(sink)) {
                total += more;
            }
        }
        return total;
    }

    /** The indexes of the edges in the minimum cut that is nearest to the sink. Their capacities add up to {@link #flow}. */
    IntStream cut(int sink, int avoided) {
        flow(sink, avoided);
        return IntStream.range(0, edges.size()).filter(index -> {
            Edge edge = edges.get(index);
            return edge.capacity > 0 && edge.from != avoided && level[edge.from] == UNSEEN && level[edge.to] != UNSEEN;
        });
    }

    /** Numbers the nodes by their distance from the sink, as far as the nearest seed. Returns whether it has reached a seed. */
    private boolean findLevels(int sink, int avoided) {
        while (seenCount > 0) {
            level[seen[--seenCount]] = UNSEEN;
        }
        see(sink, 0);
        int seedLevel = Integer.MAX_VALUE;
        for (int next = 0; next < seenCount && level[seen[next]] < seedLevel; next++) {
            int node = seen[next];
            for (int arc = start[node]; arc < start[node + 1]; arc++) {
                int other = head[arc];
                if (residual[arc] > 0 && level[other] == UNSEEN && other != avoided) {
                    see(other, level[node] + 1);
                    seedLevel = isSeed[other] ? level[other] : seedLevel;
                }
            }
        }
        // Nodes as far as the seeds lead to none in this phase.
        for (int last = seenCount - 1; level[seen[last]] == seedLevel; last--) {
            cursor[seen[last]] = start[seen[last] + 1];
        }
        return seedLevel < Integer.MAX_VALUE;
    }

    private void see(int node, int distance) {
        level[node] = distance;
        cursor[node] = start[node];
        seen[seenCount++] = node;
    }

    /** Fills one shortest path between a seed and the sink. Returns its flow, or 0 if the levels have no path left. */
    private long augment(int sink) {
        int length = 0;
        int node = sink;
        while (length == 0 || !isSeed[node]) {
            int arc = cursor[node];
            if (arc == start[node + 1]) {
                if (length == 0) {
                    return 0;
                }
                node = head[twin[path[--length]]];
                cursor[node]++;
            } else if (residual[arc] > 0 && level[head[arc]] == length + 1) {
                path[length++] = arc;
                node = head[arc];
            } else {
                cursor[node]++;
            }
        }
        return fill(length);
    }

    private long fill(int length) {
        long least = Long.MAX_VALUE;
        for (int step = 0; step < length; step++) {
            least = Math.min(least, residual[path[step]]);
        }
        for (int step = 0; step < length; step++) {
            int arc = path[step];
            residual[arc] -= least;
            residual[twin[arc]] += least;
            if (!isChanged[arc]) {
                isChanged[arc] = true;
                changed[changedCount++] = arc;
            }
        }
        return least;
    }
}
