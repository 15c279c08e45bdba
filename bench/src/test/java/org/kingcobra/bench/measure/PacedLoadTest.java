package org.kingcobra.bench.measure;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.util.concurrent.BlockingQueue;
import java.util.concurrent.LinkedBlockingQueue;
import org.junit.jupiter.api.Test;
import org.kingcobra.bench.load.internal.LoadFailedException;

class PacedLoadTest {
    private final BlockingQueue<Pipeline.Receipt> sent = new LinkedBlockingQueue<>();

    @Test
    void aLapEndsAfterAnswersAndAFailedRequestFailsTheLoad() throws InterruptedException {
        PacedLoad load = PacedLoad.start(
                new Pipeline.Shape(2, 1),
                (client, receipt) -> {
                    receipt.answered();
                    sent.add(receipt);
                },
                1_000);
        Pipeline.Receipt first = sent.take();
        assertTrue(load.lapPauseMillis() >= 0);
        first.failed("refused");
        assertEquals(
                "refused", assertThrows(LoadFailedException.class, load::close).getMessage());
    }
}
