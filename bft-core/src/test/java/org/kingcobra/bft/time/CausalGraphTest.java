package org.kingcobra.bft.time;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;

class CausalGraphTest {
    /** Ten events, with two roots and several concurrent branches. */
    static final CausalGraph NOTES =
            graph("e1,e2 e1,e3 e3,e2 e2,e4 e3,e4 e3,e5 e5,e4 e5,e10 e6,e8 e5,e7 e7,e10 e10,e4 e4,e9 e6,e7 e3,e10");

    private static CausalGraph graph(String edges) {
        return CausalGraph.of(
                List.of(), EventNetText.parseEdges(edges.replace(' ', '\n')).accepted());
    }

    private static List<Integer> refusedLines(EventNetText.Lines<?> lines) {
        return lines.refused().stream().map(EventNetText.Refusal::line).toList();
    }

    @Test
    void theNotesGraphHasItsStampsAndPairs() {
        assertEquals(
                "[e1=1, e6=1, e3=2, e8=2, e2=3, e5=3, e7=4, e10=5, e4=6, e9=7]",
                NOTES.order().stream()
                        .map(name -> name + "=" + NOTES.stamp(name).lamport())
                        .toList()
                        .toString());
        assertEquals(15, NOTES.edges().size());
        assertEquals(30, NOTES.orderedPairs());
        assertEquals(15, NOTES.concurrentPairs());
        assertEquals(Map.of(0, 5L, 1, 1L, 2, 3L), NOTES.stamp("e9").vector());
        assertEquals(
                List.of(), NOTES.reasonsAgainst(List.of("e1", "e3", "e2", "e6", "e5", "e7", "e8", "e10", "e4", "e9")));
    }

    @Test
    void aWrongOrderIsExplained() {
        assertEquals(
                List.of(
                        "b does not follow its cause a",
                        "a occurs again",
                        "x is no event of the graph",
                        "c is missing"),
                graph("a,b b,c").reasonsAgainst(List.of("b", "a", "a", "x")));
    }

    @Test
    void aCycleIsRefusedAndReported() {
        assertEquals(
                List.of("b", "c", "d", "b"),
                assertThrows(CausalGraph.CycleException.class, () -> graph("s,b b,c c,d d,b b,a"))
                        .cycle());
        assertEquals(
                List.of("a", "a"),
                assertThrows(CausalGraph.CycleException.class, () -> graph("a,a"))
                        .cycle());
    }

    @Test
    void theNotesMalformedVertexIsRefusedAndSpacesAreTolerated() {
        var lines = EventNetText.parseVertices(
                "7 - p71,p72 - (p71, p72)#\r\n\n14 - p151,p152,p153 - (p152,p151)#p(151,p153)\n7 - a - \nbare -  - \n");
        assertEquals("7 - p71,p72 - (p71,p72)\nbare -  - \n", EventNetText.formatVertices(lines.accepted()));
        assertEquals(List.of(3, 4), refusedLines(lines));
    }

    @Test
    void edgesAndOrdersAreReadAsTheyAreWritten() {
        assertEquals(
                NOTES.edges(),
                EventNetText.parseEdges(EventNetText.formatEdges(NOTES.edges())).accepted());
        assertEquals(List.of(2, 3, 4), refusedLines(EventNetText.parseEdges("(a, b)\na\na,b,c\n(a,b")));
        for (int first = 0; first <= 1; first++) {
            String text = EventNetText.formatOrder(NOTES.order(), first);
            assertTrue(text.startsWith(first + " - e1\n"));
            assertEquals(NOTES.order(), EventNetText.parseOrder(text).accepted());
        }
        assertEquals(List.of(2), refusedLines(EventNetText.parseOrder("1 - a\n3 - b\n4 - c")));
    }
}
