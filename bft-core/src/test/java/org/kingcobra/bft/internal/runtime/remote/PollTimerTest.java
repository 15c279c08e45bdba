package org.kingcobra.bft.internal.runtime.remote;

import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import com.google.common.base.Ticker;
import java.time.Duration;
import org.junit.jupiter.api.Test;

class PollTimerTest {
    private static final Duration STEP = Duration.ofMillis(20);
    private static final Duration TIMEOUT = Duration.ofSeconds(5);

    private long nowNanos;
    private final PollTimer timer = new PollTimer(new Ticker() {
        @Override
        public long read() {
            return nowNanos;
        }
    });

    private void sleep(int steps, Duration each) {
        nowNanos += steps * each.toNanos();
        timer.slept(STEP.multipliedBy(steps));
    }

    @Test
    void aFastProcessBelievesAFailureAtOnceAndEndsOnTime() {
        sleep(1, Duration.ofMillis(500));
        assertFalse(timer.mayHaveCausedFailures());
        sleep(249, STEP);
        assertTrue(timer.hasWaited(TIMEOUT));
    }

    @Test
    void aPauseOfThePollingProcessBlamesNoReplica() {
        sleep(1, Duration.ofSeconds(12));
        assertFalse(timer.hasWaited(TIMEOUT));
        assertTrue(timer.mayHaveCausedFailures());
        sleep(600, STEP);
        assertFalse(timer.mayHaveCausedFailures());
    }
}
