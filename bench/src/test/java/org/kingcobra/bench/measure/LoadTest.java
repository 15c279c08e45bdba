package org.kingcobra.bench.measure;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.util.ArrayDeque;
import java.util.Deque;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.atomic.AtomicLong;
import org.junit.jupiter.api.Test;
import org.kingcobra.bench.load.internal.LoadFailedException;

class LoadTest {
    private static final long NANOS = TimeUnit.MILLISECONDS.toNanos(20);
    private static final CompletableFuture<Boolean> ANSWERED = CompletableFuture.completedFuture(true);

    @Test
    void aClosedLoopCountsEveryAnswerAndItsLatency() {
        AtomicLong asked = new AtomicLong();
        Window window = new ClosedLoop(3, client -> asked.incrementAndGet()).run(NANOS);
        assertEquals(asked.get(), window.operations());
        assertEquals(asked.get(), window.latencyNanos().getTotalCount());
    }

    /** Two threads that resize a histogram at once can leave it with a range that does not decode. */
    @Test
    void theHistogramOfALoadHoldsAnyLatencyWithoutResizing() {
        for (Load load :
                List.of(new ClosedLoop(2, client -> {}), new Pipeline(new Pipeline.Shape(2, 1), client -> ANSWERED))) {
            Window window = load.run(0);
            assertFalse(window.latencyNanos().isAutoResize());

            window.latencyNanos().recordValue(TimeUnit.DAYS.toNanos(365));
            assertEquals(window.latencyNanos(), Window.decode(window.encode()).latencyNanos());
        }
    }

    @Test
    void aClosedLoopWithoutAnAnswerFails() {
        ClosedLoop loop = new ClosedLoop(2, client -> {
            throw new LoadFailedException("no echo");
        });
        assertEquals(
                "no echo",
                assertThrows(LoadFailedException.class, () -> loop.run(NANOS)).getMessage());
    }

    @Test
    void aBugInTheLoadFailsTheMeasurement() {
        ClosedLoop loop = new ClosedLoop(1, client -> {
            throw new IllegalStateException("bug");
        });
        assertThrows(LoadFailedException.class, () -> loop.run(NANOS));
    }

    @Test
    void everyRequestOfAPipelineCountsAsOneOperation() {
        AtomicLong sent = new AtomicLong();
        Pipeline.Shape shape = new Pipeline.Shape(2, 4);
        Window window =
                new Pipeline(shape, client -> CompletableFuture.completedFuture(sent.incrementAndGet())).run(NANOS);
        assertEquals(sent.get(), window.operations());
        assertEquals(sent.get(), window.latencyNanos().getTotalCount());
    }

    @Test
    void aPipelineKeepsNoMoreUnansweredThanItsShapeAndWaitsForTheLast() {
        AtomicInteger most = new AtomicInteger();
        Deque<CompletableFuture<Boolean>> unanswered = new ArrayDeque<>();
        Window window = new Pipeline(new Pipeline.Shape(1, 4), client -> {
                    CompletableFuture<Boolean> answer = new CompletableFuture<>();
                    unanswered.add(answer);
                    most.accumulateAndGet(unanswered.size(), Math::max);
                    if (unanswered.size() == 4) {
                        unanswered.forEach(each -> each.complete(true));
                        unanswered.clear();
                    }
                    if (most.get() == 4 && unanswered.size() == 1) {
                        unanswered.remove().complete(true); // so that none is left open at the end
                    }
                    return answer;
                })
                .run(NANOS);
        assertEquals(4, most.get());
        assertTrue(window.operations() >= 4);
    }

    @Test
    void aPipelineFillsOnceAlthoughItsWindowIsOver() {
        Pipeline pipeline = new Pipeline(new Pipeline.Shape(2, 4), client -> ANSWERED);
        assertEquals(8, pipeline.run(0).operations());
    }

    @Test
    void aRefusedRequestFailsThePipeline() {
        Pipeline pipeline = new Pipeline(
                new Pipeline.Shape(1, 2),
                client -> ANSWERED.thenRun(() -> {
                    throw new IllegalStateException("status 5");
                }));
        assertEquals(
                "an operation failed: java.lang.IllegalStateException: status 5",
                assertThrows(LoadFailedException.class, () -> pipeline.run(NANOS))
                        .getMessage());
    }
}
