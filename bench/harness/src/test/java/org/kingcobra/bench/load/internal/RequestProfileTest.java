package org.kingcobra.bench.load.internal;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;

import java.util.List;
import java.util.Map;
import java.util.OptionalDouble;
import org.junit.jupiter.api.Test;
import org.kingcobra.bench.load.internal.Tally.Ending;

class RequestProfileTest {
    private static final long MILLI = 1_000_000;
    private static final long SECOND = 1_000 * MILLI;

    private final CallTally calls = new CallTally();

    private void call(String request, Ending ending, long millis) {
        calls.begin(request, 0).end(ending, "SOLD_OUT", millis * MILLI);
    }

    private RequestProfile ofCalls() {
        return RequestProfile.of(calls.close(SECOND), Map.of(), Map.of(), SECOND);
    }

    private static ExecutionTotals totals(long count, long millis, long steps, long bytes) {
        return new ExecutionTotals(count, millis * MILLI, count, steps, bytes);
    }

    @Test
    void quickRefusalsAndErrorsDoNotLowerTheLatency() {
        call("Buy", Ending.OK, 20);
        call("Buy", Ending.REFUSED, 1);
        call("Buy", Ending.REFUSED, 1);
        call("Buy", Ending.ERROR, 1);

        assertEquals(
                List.of(
                        "request  count  p50 ms  p99 ms  refused  failed  steps  stored B  exec us  exec %",
                        "Buy          4    20.0    20.0        2       1      -         -        -       -",
                        "Refusals of Buy: 2 SOLD_OUT."),
                RequestRow.table(ofCalls().rows()));
    }

    @Test
    void aTypeWithoutASuccessHasNoLatencyAndNoInvalidNumber() {
        call("Buy", Ending.REFUSED, 1);
        RequestProfile profile =
                RequestProfile.of(calls.close(0), Map.of("0", Map.of()), Map.of("0", Map.of()), /* elapsedNanos= */ 0);

        assertEquals(OptionalDouble.empty(), profile.rows().getFirst().p50Millis());
        assertFalse(profile.toString().contains("NaN"), profile::toString);
    }

    @Test
    void anUnansweredCallCountsOnceWithTheTimeThatItHasWaited() {
        CallTally.Pending late = calls.begin("Buy", 0);
        Map<String, CallTally.OfType> closed = calls.close(SECOND);
        late.end(Ending.OK, "", 2 * SECOND);
        calls.begin("Buy", 2 * SECOND).end(Ending.OK, "", 3 * SECOND);

        RequestRow row =
                RequestProfile.of(closed, Map.of(), Map.of(), SECOND).rows().getFirst();
        assertEquals(List.of(1L, 1L), List.of(row.calls(), row.failed()));
        assertEquals(1_000, row.p99Millis().orElseThrow(), 1);
    }

    @Test
    void aRareTypeIsNotHiddenByAFrequentOne() {
        for (int i = 0; i < 10_000; i++) {
            call("Look", Ending.OK, 1);
        }
        call("Buy", Ending.TIMEOUT, 500);

        RequestRow rare = ofCalls().rows().getFirst();
        assertEquals(List.of("Buy", 1L, 1L), List.of(rare.name(), rare.calls(), rare.failed()));
        assertEquals(500, rare.p50Millis().orElseThrow(), 1);
    }

    @Test
    void costsLeaveOutEarlierStepsAndCountEachCommandOnce() {
        Map<String, ExecutionTotals> warm = Map.of("Buy", totals(5, 900, 9_000, 9_000), "Open", totals(1, 1, 1, 1));
        ExecutionTotals buy = totals(15, 1_000, 12_000, 8_500);
        RequestProfile profile = RequestProfile.of(
                Map.of(),
                Map.of("0", warm, "1", warm),
                Map.of(
                        "0", Map.of("Buy", buy, "Open", totals(1, 1, 1, 1)),
                        "1", Map.of("Buy", buy, "Look", totals(2, 300, 80, 0))),
                SECOND);

        assertEquals(0.4, profile.busyShare().orElseThrow());
        assertEquals(
                List.of(
                        "request  count  p50 ms  p99 ms  refused  failed  steps  stored B  exec us  exec %",
                        "Look         2       -       -        -       -     40         0  150,000      75",
                        "Buy         10       -       -        -       -    300       -50   10,000      25"),
                RequestRow.table(profile.rows()));
    }

    @Test
    void aReplicaThatRestartsOrMissesAReadingGivesNoFalseFigure() {
        RequestProfile profile = RequestProfile.of(
                Map.of(),
                Map.of("restarted", Map.of("Buy", totals(100, 5_000, 0, 0))),
                Map.of(
                        "restarted", Map.of("Buy", totals(2, 100, 0, 0)),
                        "absent before", Map.of("Buy", totals(900, 90_000, 0, 0))),
                SECOND);

        assertEquals(0.1, profile.busyShare().orElseThrow());
        assertEquals(2, profile.rows().getFirst().executions());
    }
}
