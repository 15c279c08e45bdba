package org.kingcobra.cli.bench;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;

import java.util.Map;
import org.junit.jupiter.api.Test;
import org.kingcobra.bench.load.internal.ExecutionTotals;

class ScrapedCostsTest {
    @Test
    void aTimerAndACommandWithOneNameStayApart() {
        assertEquals(
                Map.of(
                        "Plan", new ExecutionTotals(3, 2_500_000, 0, 0, 0),
                        "Plan (background of cake)", new ExecutionTotals(1, 0, 0, 0, 0)),
                ScrapedCosts.parse("""
                        # TYPE kingcobra_request_duration_seconds histogram
                        kingcobra_request_duration_seconds_bucket{kind="command",request="Plan",service="cake",le="4.0E-6"} 9
                        kingcobra_request_duration_seconds_count{kind="command",replica="0",request="Plan",service="cake"} 3
                        kingcobra_request_duration_seconds_sum{kind="command",replica="0",request="Plan",service="cake"} 2.5E-3
                        kingcobra_request_duration_seconds_count{kind="background",request="Plan",service="cake"} 1
                        """));
    }

    @Test
    void malformedSamplesAreSkippedAndNamesStayText() {
        Map<String, ExecutionTotals> parsed = ScrapedCosts.parse("""
                kingcobra_request_duration_seconds_sum{request="A"} NaN
                kingcobra_request_duration_seconds_sum{request="B"} -1
                kingcobra_request_duration_seconds_sum{request="C"} soon
                kingcobra_request_duration_seconds_sum{service="cake"} 1
                kingcobra_request_duration_seconds_count{request="\u001b[2J"} 1
                """);

        assertEquals(1, parsed.size());
        assertFalse(parsed.toString().contains("\u001b"), parsed::toString);
    }
}
