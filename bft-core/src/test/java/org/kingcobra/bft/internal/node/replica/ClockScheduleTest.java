package org.kingcobra.bft.internal.node.replica;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.kingcobra.bft.internal.execution.AgreedTime;
import org.kingcobra.bft.internal.node.replica.ClockSchedule.StateTime;
import org.kingcobra.bft.model.GroupSize;

class ClockScheduleTest {
    private static final long NOON = 1_000_000;
    private static final StateTime IDLE = new StateTime(1, NOON, Long.MAX_VALUE, 1, false);

    private final ClockSchedule schedule = new ClockSchedule(100, 0);

    @Test
    void anIdleReplicaReportsEveryTenPeriodsAndABusyOneEveryPeriod() {
        assertFalse(schedule.isDue(900, NOON + 900, IDLE, false));
        assertTrue(schedule.isDue(1_000, NOON + 1_000, IDLE, false));
        assertTrue(schedule.isDue(100, NOON + 100, IDLE, true));
    }

    @Test
    void aTimerCountsAsWorkOnceItIsDue() {
        StateTime state = new StateTime(1, NOON, NOON + 300, 1, false);
        assertFalse(schedule.isDue(200, NOON + 200, state, false));
        assertTrue(schedule.isDue(300, NOON + 300, state, false));
    }

    @Test
    void aClockThatHasJumpedIsReportedOnce() {
        assertTrue(schedule.isDue(100, 2 * NOON, IDLE, false));
        schedule.reported(100, 2 * NOON);
        assertFalse(schedule.isDue(200, 2 * NOON + 100, IDLE, false));
    }

    /** It reports agreed time in place of its clock, and a faulty leader could otherwise have each of its steps confirmed. */
    @Test
    void aWithheldReadingConfirmsNoTime() {
        long agreed = 1_000_000_000;
        long year = 365L * 24 * 3_600_000_000L;
        ClockVerdict verdict =
                ClockVerdict.of(agreed + year, new StateTime(1, agreed, Long.MAX_VALUE, 0, false), 0, 0, 0);

        AgreedTime time = AgreedTime.none(new GroupSize(1)).after(0, verdict.reportedMicros(), 10, verdict.ageMicros());

        assertEquals(agreed, time.nowMicros());
        assertEquals(AgreedTime.NONE, time.clocks().get(0).confirmedMicros());
    }

    /** Four replicas look at their clocks every 50 ms, each at another moment. The last one's clock is off. */
    @ParameterizedTest
    @CsvSource({"0, -1", "0, 0", "0, 1", "0, 2", "0, 3", "700, -1", "-700, -1", "3600000, 3", "-3600000, 0"})
    void aRestingGroupKeepsItsTimeFreshWithFewerThan76000ReadingsADay(long offsetMillis, int crashing) {
        List<ClockSchedule> schedules =
                Stream.generate(() -> new ClockSchedule(200_000, 0)).limit(4).toList();
        AgreedTime time = AgreedTime.none(new GroupSize(4));
        long hour = 3_600_000_000L;
        int readings = 0;
        for (long now = 0; now < 2 * hour; now += 12_500) {
            int replica = (int) (now / 12_500 % 4);
            long epoch = 24 * hour + now + (replica == 3 ? 1_000 * offsetMillis : 0);
            if (replica == crashing && now > hour + hour / 2) {
                continue;
            }
            if (schedules
                    .get(replica)
                    .isDue(now, epoch, new StateTime(1, time.nowMicros(), Long.MAX_VALUE, 1, false), false)) {
                schedules.get(replica).reported(now, epoch);
                time = time.after(replica, epoch, 10, epoch - time.nowMicros());
                readings += now >= hour ? 1 : 0;
            }
            assertTrue(now < hour || 24 * hour + now - time.nowMicros() < 3_000_000, "a leader may propose");
        }
        assertTrue(24 * readings < 76_000, readings + " readings in an hour");
    }

    /** Without turns, the groups would order 35 and 50 readings a second. The first f replicas crash after a minute. */
    @ParameterizedTest
    @CsvSource({"7, 1000000", "10, 1200000"})
    void aLargeBusyGroupKeepsItsTimeFreshWithTwelveReadingsASecond(int replicas, long ageMicrosMax) {
        GroupSize size = new GroupSize(replicas);
        List<ClockSchedule> schedules = Stream.generate(() -> new ClockSchedule(200_000, 0))
                .limit(replicas)
                .toList();
        AgreedTime time = AgreedTime.none(size);
        long minute = 60_000_000;
        int readings = 0;
        for (int look = 0; look < 600 * replicas; look++) {
            long now = 200_000L * look / replicas;
            int replica = look % replicas;
            StateTime state = new StateTime(1, time.nowMicros(), Long.MAX_VALUE, size.f(), false);
            if ((now < minute || replica >= size.f()) && schedules.get(replica).isDue(now, minute + now, state, true)) {
                schedules.get(replica).reported(now, minute + now);
                time = time.after(replica, minute + now, 10, minute + now - time.nowMicros());
                readings += now < minute ? 1 : 0;
            }
            assertTrue(look < replicas || minute + now - time.nowMicros() <= ageMicrosMax, "the age at " + now);
        }
        assertTrue(readings <= 12 * 60, readings + " readings in a minute");
    }
}
