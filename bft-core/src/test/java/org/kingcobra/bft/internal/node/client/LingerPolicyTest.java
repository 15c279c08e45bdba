package org.kingcobra.bft.internal.node.client;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import org.junit.jupiter.api.Test;

class LingerPolicyTest {
    private final LingerPolicy lingerPolicy = new LingerPolicy();

    @Test
    void aLoneCallerNeverWaits() {
        for (long now = 0; now < 10_000; now += 1_000) {
            lingerPolicy.onCall();
            assertTrue(lingerPolicy.holdUntilMicros(0, now) <= now);
            lingerPolicy.onSent(now);
            lingerPolicy.onAnswer(1, 999, now + 999);
        }
    }

    @Test
    void callersThatWereAnsweredTogetherLeaveTogether() {
        lingerPolicy.onAnswer(8, 4_000, 100_000);
        for (int caller = 1; caller < 8; caller++) {
            lingerPolicy.onCall();
            assertEquals(101_000, lingerPolicy.holdUntilMicros(0, 100_000));
        }
        lingerPolicy.onCall();
        assertTrue(lingerPolicy.holdUntilMicros(0, 100_000) <= 100_000);
    }

    @Test
    void oneEnvelopeInFlightHoldsTheNextOnlyWhileTheClientIsBusy() {
        lingerPolicy.onAnswer(8, 4_000, 0);
        lingerPolicy.onSent(190_000);
        assertEquals(240_000, lingerPolicy.holdUntilMicros(1, 199_999));
        assertTrue(lingerPolicy.holdUntilMicros(3, 200_000) <= 200_000);
        assertEquals(240_000, lingerPolicy.holdUntilMicros(4, 200_000));
    }

    @Test
    void aStreamOfAnswersHoldsNoOperationBeyondFiftyMilliseconds() {
        for (long now = 0; now <= 50_000; now += 5_000) {
            lingerPolicy.onAnswer(8, 80_000, now);
            assertEquals(Math.min(now + 10_000, 50_000), lingerPolicy.holdUntilMicros(0, now));
        }
    }
}
