package org.kingcobra.bench.compare;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.time.Duration;
import java.util.concurrent.atomic.AtomicLong;
import org.junit.jupiter.api.Test;
import org.kingcobra.bench.load.internal.LoadFailedException;
import org.kingcobra.bench.measure.ClosedLoop;

class LeaderTermLoadTest {
    @Test
    void aWindowSkipsTheRunningTermAndSpansWholeTerms() {
        AtomicLong operations = new AtomicLong(7);
        ClosedLoop loop = new ClosedLoop(1, client -> operations.incrementAndGet());
        LeaderTermLoad rotation = new LeaderTermLoad(loop, () -> operations.get() / 10, 4, Duration.ofHours(1));
        assertEquals(40, rotation.run(1).operations());
        assertEquals(50, operations.get());
    }

    @Test
    void aLeaderThatStaysEndsTheMeasurement() {
        LeaderTermLoad rotation = new LeaderTermLoad(new ClosedLoop(1, client -> {}), () -> 0, 4, Duration.ZERO);
        String message = String.valueOf(
                assertThrows(LoadFailedException.class, () -> rotation.run(1)).getMessage());
        assertTrue(message.contains("changes of the leader"), message);
    }
}
