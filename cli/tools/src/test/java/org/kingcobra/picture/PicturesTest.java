package org.kingcobra.picture;

import static org.junit.jupiter.api.Assertions.assertArrayEquals;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.io.StringReader;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.stream.IntStream;
import javax.xml.parsers.DocumentBuilderFactory;
import org.junit.jupiter.api.Test;
import org.kingcobra.mac.economy.flow.LorenzCurve;
import org.kingcobra.mac.economy.flow.MoneyFlowGraph;
import org.kingcobra.mac.economy.price.PriceSeries;
import org.w3c.dom.Document;
import org.xml.sax.InputSource;

class PicturesTest {
    private static final String HOSTILE = "<b>'\"&%s\0";

    /** Parses strictly, and returns the text. */
    private static String text(String markup) throws Exception {
        Document document = DocumentBuilderFactory.newDefaultInstance()
                .newDocumentBuilder()
                .parse(new InputSource(new StringReader(markup)));
        assertEquals(0, document.getElementsByTagName("b").getLength());
        return document.getDocumentElement().getTextContent();
    }

    private static MoneyFlowGraph<String> star(int customers) {
        MoneyFlowGraph.Builder<String> graph = MoneyFlowGraph.builder();
        IntStream.rangeClosed(1, customers).forEach(i -> graph.add("customer " + i + ".", HOSTILE, i));
        return graph.build();
    }

    @Test
    void namesAreTextEverywhere() throws Exception {
        HtmlReport.Section section = new HtmlReport.Section(
                HOSTILE, HOSTILE, Map.of(HOSTILE, HOSTILE), List.of(HOSTILE), List.of(List.of(HOSTILE)));
        for (String markup : List.of(
                FlowPicture.svg(star(3), Set.of()),
                FlowPicture.svg(star(15), Set.of(HOSTILE)),
                Charts.lorenz(Map.of(HOSTILE, LorenzCurve.of(List.of(0L)))),
                Charts.series(HOSTILE, HOSTILE, List.of(PriceSeries.of(HOSTILE, 0))),
                HtmlReport.html(
                        List.of(section, section),
                        List.of(FlowPicture.svg(star(0), Set.of()), Charts.series("", "", List.of()))))) {
            assertTrue(text(markup).contains("<b>'\"&%s\uFFFD"));
        }
    }

    @Test
    void thousandsOfPartiesAreGroupedButAMarkedOneIsNamed() throws Exception {
        String svg = FlowPicture.svg(star(2_000), Set.of("customer 1."));
        assertTrue(text(svg).contains("▲ customer 1.") && text(svg).contains("1,984 near"));
        assertTrue(svg.length() < 30_000);
    }

    @Test
    void aLongSeriesKeepsItsSpike() {
        double[] values = new double[10_000];
        values[4_321] = 100;
        String svg = Charts.series("", "", List.of(PriceSeries.of("", values)));
        assertTrue(svg.contains(" 207.2,84.0 ") && svg.length() < 15_000);
    }

    @Test
    void labelsKeepTheirDistance() {
        assertArrayEquals(new double[] {45, 0, 55, 10}, Svg.spread(new double[] {50, 0, 50, 1}, 10, 0, 100));
    }
}
