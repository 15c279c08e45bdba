package org.kingcobra.bench.measure;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.util.concurrent.BlockingQueue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.atomic.AtomicInteger;
import org.junit.jupiter.api.Test;
import org.kingcobra.bench.load.internal.LoadFailedException;

class PacedLoadTest {
    private final BlockingQueue<CompletableFuture<Boolean>> sent = new LinkedBlockingQueue<>();
    private final AtomicInteger sends = new AtomicInteger();

    @Test
    void aLapEndsAfterAnswersAndAFailedRequestFailsTheLoad() throws InterruptedException {
        // With one request in flight, the second is sent only when the first has been answered.
        PacedLoad load = new PacedLoad(
                new Pipeline.Shape(1, 1),
                client -> {
                    CompletableFuture<Boolean> answer = new CompletableFuture<>();
                    sent.add(answer);
                    return sends.incrementAndGet() <= 2 ? answer : CompletableFuture.completedFuture(true);
                },
                1_000);
        sent.take().complete(true);
        CompletableFuture<Boolean> second = sent.take();
        assertTrue(load.lapPauseMillis() >= 0);
        second.completeExceptionally(new IllegalStateException("refused"));
        assertEquals(
                "an operation failed: java.lang.IllegalStateException: refused",
                assertThrows(LoadFailedException.class, load::close).getMessage());
    }
}
