package org.kingcobra.bft.time;

import static org.junit.jupiter.api.Assertions.assertEquals;

import com.google.common.collect.Lists;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.IntStream;
import net.jqwik.api.ForAll;
import net.jqwik.api.Property;
import net.jqwik.api.constraints.Chars;
import net.jqwik.api.constraints.IntRange;
import net.jqwik.api.constraints.Size;
import net.jqwik.api.constraints.StringLength;
import org.kingcobra.bft.time.CausalGraph.Edge;

class CausalGraphProperties {
    static final int EVENTS = 12;

    @Property(tries = 200)
    void stampsEqualTheTransitiveClosureForAnyOrderOfTheInput(
            @ForAll @Size(max = 60) List<@IntRange(max = EVENTS * EVENTS - 1) Integer> pairs) {
        boolean[][] before = new boolean[EVENTS][EVENTS];
        List<Edge> edges = new ArrayList<>();
        pairs.stream().filter(pair -> pair / EVENTS < pair % EVENTS).forEach(pair -> {
            before[pair / EVENTS][pair % EVENTS] = true;
            edges.add(new Edge("e" + pair / EVENTS, "e" + pair % EVENTS));
        });
        for (int via = 0; via < EVENTS; via++) {
            for (boolean[] from : before) {
                for (int to = 0; to < EVENTS; to++) {
                    from[to] |= from[via] && before[via][to];
                }
            }
        }
        List<NetEvent> events =
                IntStream.range(0, EVENTS).mapToObj(i -> NetEvent.of("e" + i)).toList();
        CausalGraph graph = CausalGraph.of(events, edges);
        CausalGraph reversed = CausalGraph.of(Lists.reverse(events), Lists.reverse(edges));
        int ordered = 0;
        for (int from = 0; from < EVENTS; from++) {
            assertEquals(graph.stamp("e" + from), reversed.stamp("e" + from));
            for (int to = 0; to < EVENTS; to++) {
                assertEquals(before[from][to], graph.stamp("e" + from).happenedBefore(graph.stamp("e" + to)));
                ordered += before[from][to] ? 1 : 0;
            }
        }
        assertEquals(ordered, graph.orderedPairs());
        assertEquals(graph.order(), reversed.order());
        assertEquals(List.of(), graph.reasonsAgainst(graph.order()));
    }

    /** Otherwise a writer could record an event that no reader can decode. */
    @Property(tries = 500)
    void anAcceptedVertexReadsBack(
            @ForAll @Size(3)
                    List<@Chars({'a', 'b', 'c', '-', ' ', ',', '#'}) @StringLength(min = 1, max = 3) String> names) {
        List<NetEvent> read = EventNetText.parseVertices(
                        names.get(0) + " - " + names.get(1) + " - (" + names.get(2) + ",b)")
                .accepted();
        assertEquals(
                read,
                EventNetText.parseVertices(EventNetText.formatVertices(read)).accepted());
    }
}
