package org.kingcobra.bench.load.internal;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;
import static org.kingcobra.bench.load.internal.VirtualLoad.paused;
import static org.kingcobra.bench.load.internal.VirtualLoad.serving;
import static org.kingcobra.bench.load.internal.VirtualLoad.taking;

import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.function.IntFunction;
import java.util.function.LongUnaryOperator;
import java.util.stream.DoubleStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;
import org.kingcobra.bench.load.internal.RateStep.Bottleneck;
import org.kingcobra.bench.load.internal.Tally.Ending;

class OpenLoopTest {
    private final VirtualLoad load = new VirtualLoad();

    private static void expectMillis(double expected, RateStep step, double percentile) {
        assertEquals(expected, step.tally().latency().getValueAtPercentile(percentile) / 1e6, expected / 100);
    }

    @ParameterizedTest
    @CsvSource({"0.5, 50", "10, 50", "1000, 50", "100, 2000"})
    void aConstantLatencyIsReportedInEveryPercentile(double rate, int millis) {
        RateStep step = load.run(rate, taking(millis));
        DoubleStream.of(0, 50, 100).forEach(percentile -> expectMillis(millis, step, percentile));
        assertEquals(rate, step.okPerSecond());
        assertEquals(Bottleneck.NONE, step.bottleneck());
    }

    @Test
    void aPauseOfAFifthOfTheRunDelaysAFifthOfTheRequests() {
        RateStep step = load.run(500, paused(4_000, 6_000));
        expectMillis(10, step, 79);
        expectMillis(1_010, step, 90);
        expectMillis(1_910, step, 99);
        expectMillis(2_010, step, 100);
        assertEquals(500, step.okPerSecond());
    }

    @Test
    void theWaitForASlotCountsAsLatencyAndNotAsLag() {
        load.concurrency = 1;
        RateStep step = load.run(50, paused(4_000, 6_000));
        expectMillis(1_010, step, 80); // The backlog takes two more seconds to clear.
        assertEquals(500, step.tally().count(Ending.OK));
        assertFalse(step.isGeneratorLate());
    }

    @Test
    void requestsThatAreOpenAtTheEndCountWithTheirWait() {
        load.concurrency = 100;
        load.stopMillis = 8_000;
        RateStep step = load.run(500, paused(4_000, 99_000));
        assertEquals(100, step.tally().count(Ending.UNFINISHED));
        assertEquals(1_900, step.tally().count(Ending.UNSTARTED));
        expectMillis(2_000, step, 75);
        expectMillis(4_000, step, 100);
        assertEquals(250, step.okPerSecond());
        assertEquals(Bottleneck.GROUP, step.bottleneck());
    }

    @Test
    void refusalsAndErrorsImproveNeitherLatencyNorThroughput() {
        List<Ending> endings = List.of(Ending.OK, Ending.REFUSED, Ending.TIMEOUT, Ending.ERROR);
        load.endingOfRequest = number -> endings.get((int) (number % 4));
        RateStep step = load.run(100, taking(10));
        endings.forEach(ending -> assertEquals(250, step.tally().count(ending)));
        assertEquals(500, step.tally().latency().getTotalCount());
        assertEquals(25, step.okPerSecond());
    }

    @Test
    void aSaturatedGroupIsTheLimitAlthoughAllSlotsAreFull() {
        RateStep step = load.run(4_000, serving(1_000));
        assertEquals(Bottleneck.GROUP, step.bottleneck());
        assertEquals(1_000, step.okPerSecond(), 5);
        assertEquals(40_000, step.tally().count());
    }

    @Test
    void tooFewSlotsForADistantGroupAreTheLimit() {
        load.concurrency = 50;
        assertEquals(Bottleneck.CONCURRENCY, load.run(1_000, taking(100)).bottleneck());
    }

    @Test
    void aGeneratorThatStallsOrUsesAllItsCoresIsTheLimit() {
        load.isGeneratorAwake = millis -> millis < 8_000 || millis > 11_000;
        assertEquals(Bottleneck.GENERATOR, load.run(100, taking(10)).bottleneck());
        load.isGeneratorAwake = millis -> true;
        load.cpuShare = 0.95;
        assertEquals(Bottleneck.GENERATOR, load.run(200, serving(100)).bottleneck());
    }

    @Test
    void aPauseOfTheGeneratorIsReportedAtASustainedRateToo() {
        load.isGeneratorAwake = millis -> millis / 1_000 != 4;
        RateStep step = load.run(100, taking(10));
        assertTrue(step.isSustained() && step.isGeneratorLate());
    }

    @Test
    void aPauseCountsInEachLapThatItTouches() {
        OpenLoop loop = new OpenLoop(new OpenLoop.Plan(1, Duration.ofSeconds(1), 1, Duration.ofSeconds(1)));
        OpenLoop.Arrival arrival = loop.poll(100).orElseThrow();
        assertEquals(200, loop.lap(300).pauseNanos());
        loop.finish(arrival, Ending.OK, 100, 600);
        assertEquals(500, loop.lap(700).pauseNanos());
        assertEquals(0, loop.lap(900).pauseNanos());
    }

    private List<RateStep> sweep(IntFunction<LongUnaryOperator> groupAtStep) {
        List<RateStep> steps = new ArrayList<>();
        for (var rate = RateSweep.next(steps); rate.isPresent(); rate = RateSweep.next(steps)) {
            steps.add(load.run(rate.getAsDouble(), groupAtStep.apply(steps.size())));
        }
        return steps;
    }

    @ParameterizedTest
    @ValueSource(ints = {7, 300, 1_100})
    void aSweepFindsTheCapacityDespiteOneDisturbedStep(int capacity) {
        double found = sweep(step -> step == 1 ? paused(0, 99_000) : serving(capacity)).stream()
                .filter(RateStep::isSustained)
                .mapToDouble(RateStep::okPerSecond)
                .max()
                .orElseThrow();
        assertEquals(capacity, found, 0.13 * capacity);
    }

    @Test
    void aSweepEndsIfNothingSucceeds() {
        load.endingOfRequest = number -> Ending.REFUSED;
        assertEquals(2, sweep(step -> taking(1)).size());
    }
}
