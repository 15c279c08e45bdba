package org.kingcobra.cli.console;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.time.Duration;
import java.time.Instant;
import java.util.ArrayDeque;
import java.util.Optional;
import java.util.Queue;
import java.util.concurrent.CompletionException;
import org.junit.jupiter.api.Test;
import org.kingcobra.console.Finding;

/** The pace of reads and the marking of stale values, with a clock and an executor that the test drives. */
class OnDemandValueTest {
    private final Queue<Runnable> reads = new ArrayDeque<>();
    private Instant now = Instant.EPOCH;
    private int count;
    private boolean isDown;

    private final OnDemandValue<Integer> value = new OnDemandValue<>(
            () -> {
                if (isDown) {
                    throw new CompletionException(new IllegalStateException("down"));
                }
                return ++count;
            },
            new OnDemandValue.Pacing(Duration.ofSeconds(2), Duration.ofSeconds(15)),
            () -> now,
            reads::add);

    /** Lets time pass, asks as three viewers, and returns the number of reads that wait. */
    private int askAfter(int seconds) {
        now = now.plusSeconds(seconds);
        for (int viewer = 0; viewer < 3; viewer++) {
            var _ = value.refresh();
        }
        return reads.size();
    }

    @Test
    void viewersShareOneReadAndASlowReadLengthensThePause() {
        assertEquals(1, askAfter(0));
        reads.remove().run();
        assertEquals(0, askAfter(1));
        assertEquals(1, askAfter(1));
        assertEquals(1, askAfter(4));
        reads.remove().run();
        assertEquals(0, askAfter(3));
        assertEquals(1, askAfter(1));
    }

    @Test
    void aFailedOrOverdueReadKeepsTheLastValueAsStale() {
        askAfter(0);
        reads.remove().run();
        assertEquals(new OnDemandValue.Latest<>(Optional.of(1), Optional.empty()), value.latest());
        askAfter(16);
        assertTrue(value.latest().problem().isPresent());
        isDown = true;
        reads.remove().run();
        assertEquals(
                new OnDemandValue.Latest<>(
                        Optional.of(1), Optional.of(Finding.ofFailure(new IllegalStateException("down")))),
                value.latest());
        isDown = false;
        askAfter(2);
        reads.remove().run();
        assertEquals(new OnDemandValue.Latest<>(Optional.of(2), Optional.empty()), value.latest());
    }
}
