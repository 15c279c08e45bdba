package org.kingcobra.bft.internal.order;

import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import org.junit.jupiter.api.Test;

class TimeFreshnessTest {
    private static final long SECOND = 1_000_000;
    private static final long PERIOD = 200_000;
    private static final long NOON = 1_000_000_000 * SECOND;
    private static final long NONE = Long.MIN_VALUE;

    private long timeoutMicros = SECOND / 2;
    private final TimeFreshness freshness = new TimeFreshness(() -> timeoutMicros);

    private void look(long epochMicros, long atMicros) {
        freshness.onSample(new TimeFreshness.Sample(epochMicros, atMicros, PERIOD));
        freshness.at(atMicros);
    }

    @Test
    void aLeaderWaitsAfterThreeSecondsAndAVoterAfterFiveAlsoIfTheProcessWasPaused() {
        look(NOON, 0);
        freshness.onState(NOON, NOON);
        freshness.at(3 * SECOND);
        assertTrue(freshness.mayPropose());
        freshness.at(3 * SECOND + 1);
        assertFalse(freshness.mayPropose());
        freshness.at(5 * SECOND);
        assertTrue(freshness.mayVote());
        freshness.at(5 * SECOND + 1);
        assertFalse(freshness.mayVote());
    }

    @Test
    void theFirstSampleOfARunRevealsAnOldState() {
        freshness.onState(NOON, NOON);
        look(NOON + 6 * SECOND, 0);
        assertFalse(freshness.mayVote());
        freshness.onState(NOON + 2 * SECOND, NOON);
        assertTrue(freshness.mayVote());
    }

    @Test
    void aClockThatIsAnHourAheadNeedsOnlyItsOwnReading() {
        long own = NOON + 3_600 * SECOND;
        look(own, 0);
        freshness.onState(NOON, NONE);
        assertFalse(freshness.mayVote());
        freshness.onState(NOON, own);
        assertTrue(freshness.mayVote());
        assertFalse(freshness.mayPropose(), "the other readings may still be on their way");
        freshness.at(timeoutMicros / 2);
        assertTrue(freshness.mayPropose());
    }

    @Test
    void aClockThatStandsStillOrIsSetBackHoldsNothingUp() {
        look(NOON + 3_600 * SECOND, 0);
        freshness.onState(NOON, NOON);
        for (long at = PERIOD; at < 20 * SECOND; at += PERIOD) {
            look(NOON, at);
            assertTrue(freshness.mayPropose() && freshness.mayVote());
        }
    }

    @Test
    void aFastClockHasTheSameLimitInRealTime() {
        freshness.onState(NOON, NOON);
        for (long at = 0; at <= 6 * SECOND; at += PERIOD) {
            look(NOON + 1_000 * at, at);
            assertTrue(freshness.mayVote() == at <= 5 * SECOND, "at " + at);
        }
    }

    @Test
    void theLimitGrowsWithTheLeaderTimeout() {
        look(NOON, 0);
        freshness.onState(NOON, NOON);
        freshness.at(8 * SECOND);
        assertFalse(freshness.mayVote());
        timeoutMicros = 2 * SECOND;
        assertTrue(freshness.mayVote());
    }

    @Test
    void aManualClockHasNoLimit() {
        freshness.onSample(new TimeFreshness.Sample(NOON, 0, 0));
        freshness.at(3_600 * SECOND);
        assertTrue(freshness.mayPropose() && freshness.mayVote());
    }
}
