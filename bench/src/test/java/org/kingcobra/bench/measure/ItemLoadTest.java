package org.kingcobra.bench.measure;

import static org.junit.jupiter.api.Assertions.assertEquals;

import java.util.concurrent.atomic.AtomicLong;
import org.junit.jupiter.api.Test;

class ItemLoadTest {
    /** The consumer finishes one item each time that it is asked. */
    @Test
    void aWindowLastsUntilItsLastItemIsConsumed() {
        AtomicLong enqueued = new AtomicLong();
        AtomicLong consumed = new AtomicLong();
        ItemLoad load = new ItemLoad(
                5,
                producer -> enqueued.incrementAndGet(),
                () -> consumed.updateAndGet(count -> Math.min(count + 1, enqueued.get())));
        for (int window = 1; window <= 2; window++) {
            assertEquals(5, load.run(0).operations());
            assertEquals(5L * window, consumed.get());
        }
    }
}
