package org.kingcobra.bft.internal.replica;

import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import org.junit.jupiter.api.Test;
import org.kingcobra.bft.internal.replica.ClockSchedule.StateTime;

class ClockScheduleTest {
    private static final long NOON = 1_000_000;
    private static final StateTime IDLE = new StateTime(1, NOON, Long.MAX_VALUE);

    private final ClockSchedule schedule = new ClockSchedule(100, 0);

    @Test
    void anIdleReplicaReportsEveryTenPeriodsAndABusyOneEveryPeriod() {
        assertFalse(schedule.isDue(900, NOON + 900, IDLE, false));
        assertTrue(schedule.isDue(1_000, NOON + 1_000, IDLE, false));
        assertTrue(schedule.isDue(100, NOON + 100, IDLE, true));
    }

    @Test
    void aTimerCountsAsWorkOnceItIsDue() {
        StateTime state = new StateTime(1, NOON, NOON + 300);
        assertFalse(schedule.isDue(200, NOON + 200, state, false));
        assertTrue(schedule.isDue(300, NOON + 300, state, false));
    }

    @Test
    void aClockThatHasJumpedIsReportedOnce() {
        assertTrue(schedule.isDue(100, 2 * NOON, IDLE, false));
        schedule.reported(100, 2 * NOON);
        assertFalse(schedule.isDue(200, 2 * NOON + 100, IDLE, false));
    }
}
