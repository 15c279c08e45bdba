package org.kingcobra.bench.load;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletionException;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.function.Executable;
import org.kingcobra.bench.load.internal.StepDiagnosis;
import org.kingcobra.bench.load.internal.Tally.Ending;
import org.kingcobra.bench.load.internal.VirtualLoad;
import org.kingcobra.bft.CoreStatus;
import org.kingcobra.bft.NotSentException;
import org.kingcobra.bft.RefusedException;

class LoadGeneratorTest {
    private enum Refusal {
        OUT_OF_STOCK
    }

    private final AtomicInteger calls = new AtomicInteger();
    private final LoadGenerator refused = LoadGenerator.of(() -> {
                calls.incrementAndGet();
                throw new RefusedException(Refusal.OUT_OF_STOCK);
            })
            .withWarmup(Duration.ZERO)
            .withDuration(Duration.ofMillis(50));

    @Test
    void aServiceThatRefusesEverythingHasNoThroughputAndNoLatency() {
        LoadResult result = refused.run(200);
        assertEquals(10, calls.get());
        assertEquals(Map.of("OUT_OF_STOCK", 10L), result.failures());
        assertEquals(0, result.okPerSecond());
        assertThrows(IllegalStateException.class, () -> result.latency(99));
        assertFalse(result.toString().contains("p99"), result::toString);
    }

    @Test
    void aSweepEndsAfterTwoStepsWithoutSuccess() {
        List<LoadResult> steps = refused.sweep();
        assertEquals(2, steps.size());
        assertEquals(100, steps.getFirst().offeredPerSecond());
    }

    @Test
    void anInterruptEndsTheMeasurementAndIsKept() {
        Thread.currentThread().interrupt();
        assertThrows(
                IllegalStateException.class,
                () -> refused.withWarmup(Duration.ofHours(1)).run(1));
        assertTrue(Thread.interrupted());
    }

    @Test
    void aResultShowsSaturationAndUnansweredOperations() {
        LoadResult light =
                new LoadResult(StepDiagnosis.of(new VirtualLoad().run(100, VirtualLoad.serving(200))), List.of());
        assertEquals("100.0 offered/s, 100.0 ok/s, p50 15.0 ms, p99 15.0 ms", light.toString());
        assertEquals(15, light.latency(99).toMillis());
        assertThrows(IllegalArgumentException.class, () -> light.latency(0.99));

        LoadResult stuck =
                new LoadResult(StepDiagnosis.of(new VirtualLoad().run(200, VirtualLoad.taking(60_000))), List.of());
        assertTrue(stuck.isSaturated());
        assertEquals(Map.of("unfinished", 1_024L, "unstarted", 976L), stuck.failures());
    }

    @Test
    void invalidSettingsAreRejected() {
        Stream.<Executable>of(
                        () -> refused.run(0),
                        () -> refused.run(Double.NaN),
                        () -> refused.run(1_000_001),
                        () -> refused.withWarmup(Duration.ofSeconds(-1)),
                        () -> refused.withDuration(Duration.ZERO),
                        () -> refused.withTimeout(Duration.ZERO),
                        () -> refused.withConcurrency(0))
                .forEach(call -> assertThrows(IllegalArgumentException.class, call));
    }

    @Test
    void refusalsTimeoutsAndErrorsAreToldApartInsideWrappers() {
        Failures failures = new Failures();
        List<Ending> endings = new ArrayList<>();
        Stream.of(
                        new RefusedException(Refusal.OUT_OF_STOCK),
                        NotSentException.ofQuery("late"),
                        new RefusedException(CoreStatus.SERVICE_FAILED),
                        new AssertionError())
                .forEach(thrown -> failures.run(
                        () -> {
                            throw new CompletionException(thrown);
                        },
                        endings::add));
        assertEquals(List.of(Ending.REFUSED, Ending.TIMEOUT, Ending.ERROR, Ending.ERROR), endings);
        assertEquals(
                new Failures.Cause("refused", "OUT_OF_STOCK", 1, ""),
                failures.causes().getFirst());
    }
}
