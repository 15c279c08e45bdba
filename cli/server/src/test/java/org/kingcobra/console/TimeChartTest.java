package org.kingcobra.console;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.kingcobra.console.ConsolePageTest.assertHas;

import java.math.BigDecimal;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class TimeChartTest {
    private static final Instant START = Instant.parse("2027-01-15T08:00:00Z");

    private static TimeChart.Point point(long seconds, String value) {
        BigDecimal exact = new BigDecimal(value);
        return new TimeChart.Point(START.plusSeconds(seconds), exact, exact, exact);
    }

    private static String chart(TimeChart.Point... points) {
        return TimeChart.of("x", List.of(points), Duration.ofMinutes(1)).toString();
    }

    private static String labels(String chart, String element) {
        return Pattern.compile(">([^<]+)</" + element)
                .matcher(chart)
                .results()
                .map(found -> found.group(1))
                .collect(Collectors.joining(" "));
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
            20.6                | 21.9                | 20.5 21.0 21.5 22.0
            -130                | 90                  | -200 -100 0 100
            7                   | 7                   | 7 8
            0.00001             | 0.00005             | 0.00001 0.00002 0.00003 0.00004 0.00005
            100000000000000001  | 100000000000000002  | 100,000,000,000,000,001.0 100,000,000,000,000,001.5 100,000,000,000,000,002.0
            """)
    void theValuesLieWithinRoundLabels(String low, String high, String labels) {
        assertEquals(labels, labels(chart(point(0, low), point(1, high)), "span"));
    }

    @ParameterizedTest
    @CsvSource({"0, 07:59:58 07:59:59 08:00:00", "600, 08:00 08:05 08:10", "259200, Jan 16 Jan 17 Jan 18"})
    void theTimesFitTheSpan(long seconds, String labels) {
        assertEquals(labels, labels(chart(point(0, "1"), point(seconds, "2")), "text"));
    }

    @Test
    void anOutageBreaksTheLine() {
        assertHas(
                chart(point(0, "0"), point(60, "1"), point(600, "4")),
                "'line' d='M0,1000 100,750h0'",
                "'line dot' d='M1000,0h0'");
    }
}
