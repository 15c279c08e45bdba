package org.kingcobra.bft.internal.execution.governance;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.util.ArrayList;
import java.util.List;
import java.util.function.LongUnaryOperator;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.kingcobra.bft.status.ShareForecast;

/** The bounds of docs/how-to/size-a-group.md. Times are in seconds. */
class GrowthSamplesTest {
    private static final long CAPACITY = 1_000_000_000;
    private static final long HOUR = 3_600;
    private static final long DAY = 24 * HOUR;

    private GrowthSamples samples = GrowthSamples.NONE;
    private long now;

    /** Samples a share for a time, and returns each forecast. The size is a function of the time since this call. */
    private List<ShareForecast> run(long seconds, long step, LongUnaryOperator bytes) {
        List<ShareForecast> forecasts = new ArrayList<>();
        for (long elapsed = step; elapsed <= seconds; elapsed += step) {
            now += step;
            long size = bytes.applyAsLong(elapsed);
            samples = samples.plus(now * 1_000_000, size, CAPACITY);
            assertTrue(samples.samples().size() < 100);
            forecasts.add(samples.forecast("acme", now * 1_000_000, size, CAPACITY));
        }
        return forecasts;
    }

    @Test
    void aStoreThatFillsInAYearHasItsDateFromTheFirstDayAndWarns28DaysAhead() {
        List<ShareForecast> hourly = run(365 * DAY, HOUR, time -> CAPACITY * time / (365 * DAY));
        for (int hour = 2; hour <= hourly.size(); hour++) {
            double left = 365 - hour / 24.0;
            ShareForecast forecast = hourly.get(hour - 1);
            assertEquals(left, forecast.daysUntilFull().orElseThrow(), 0.01);
            assertTrue(forecast.needsRoom() == left < 28 || Math.abs(left - 28) < 0.01, forecast::toString);
        }
    }

    @ParameterizedTest
    @CsvSource({"0, 600, 10", "70, 600, 10", "40, 86400, 60", "90, 864000, 600"})
    void aSuddenGrowthWarnsWithFourFifthsOfTheTimeLeft(long percent, long seconds, long step) {
        long start = CAPACITY / 100 * percent;
        run(9 * DAY, HOUR, time -> start);
        run(2 * HOUR, 10, time -> start);
        List<ShareForecast> filling = run(seconds, step, time -> start + (CAPACITY - start) * time / seconds);
        for (int at = filling.size() / 5; at < filling.size(); at++) {
            ShareForecast forecast = filling.get(at);
            long left = seconds - (at + 1) * step;
            double said = forecast.daysUntilFull().orElseThrow() * DAY;
            assertTrue(forecast.needsRoom() && said >= left - 1 && said <= 1.25 * left + 4 * step, forecast::toString);
        }
    }

    @Test
    void nightlyBurstsInASteadyStateRaiseNoWarning() {
        // Each night adds 4 % at once, which expires during the day. The share is then 80 % full.
        LongUnaryOperator sawtooth = time -> CAPACITY / 100 * 80 - CAPACITY / 25 * (time % DAY) / DAY;
        assertFalse(run(20 * DAY, 600, sawtooth).stream().anyMatch(ShareForecast::needsRoom));
    }

    @Test
    void nightlyBurstsThatAccumulateAreForecastByTheirAverage() {
        List<ShareForecast> hourly = run(60 * DAY, HOUR, time -> CAPACITY / 100 * (time / DAY));
        assertFalse(hourly.stream().anyMatch(ShareForecast::needsRoom));
        for (ShareForecast forecast : hourly.subList(7 * 24, hourly.size())) {
            long left = 100 - forecast.percent();
            assertEquals((double) left, forecast.daysUntilFull().orElseThrow(), left / 6.0);
        }
    }

    @Test
    void aFullShareWarnsWithoutGrowthUntilItHasRoom() {
        assertTrue(run(20 * DAY, HOUR, time -> CAPACITY - 100).stream().allMatch(ShareForecast::needsRoom));
        ShareForecast freed = run(10, 10, time -> CAPACITY / 2).get(0);
        assertTrue(!freed.needsRoom() && freed.daysUntilFull().isEmpty());
    }

    @Test
    void theGrowthBeforeALargeRemovalIsForgotten() {
        run(300, 10, time -> CAPACITY * time / 300);
        List<ShareForecast> steady = run(DAY, 10, time -> CAPACITY / 4);
        assertFalse(steady.stream().anyMatch(ShareForecast::needsRoom));
        assertTrue(
                run(60, 10, time -> CAPACITY / 4 + CAPACITY / 300 * time).get(5).needsRoom());
    }

    @Test
    void aShareWithoutRoomForAWriteIsFull() {
        assertEquals(
                0, run(10, 10, time -> CAPACITY - 700).get(0).daysUntilFull().orElse(-1));
    }

    @Test
    void aWeekOfSamplesStaysSmall() {
        run(8 * DAY, 10, time -> 0);
        assertTrue(now - samples.samples().get(samples.samples().size() - 1).micros() / 1_000_000 >= 7 * DAY);
    }
}
