package org.kingcobra.bft.internal.execution.governance;

import java.time.Duration;
import java.time.temporal.ChronoUnit;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.TimeUnit;
import org.kingcobra.bft.status.ShareForecast;

/**
 * The sizes of one share during the last week, and the forecast that follows from them.
 *
 * <p><b>Problem.</b> No fixed window fits all stores. A short one takes a nightly burst for a trend, and a long one notices too late
 * that a store fills in minutes.
 *
 * <p><b>Rule.</b> The window is the shortest one in which the share has grown by a quarter of its free bytes, and otherwise the
 * whole week.
 *
 * <p>A fall by a quarter of the free bytes drops the earlier samples. Otherwise the growth that filled a share would raise a warning
 * for a week after its operator has made room.
 *
 * <p><b>Bound.</b> The gap between two samples is one sampling period, or at most a quarter of the newer one's age. So a week takes
 * fewer than 100 samples, and a window is at most a quarter and one period longer than exact data would make it.
 *
 * @param samples newest first
 */
record GrowthSamples(List<Sample> samples) {
    static final GrowthSamples NONE = new GrowthSamples(List.of());

    private static final long PERIOD_MICROS = 10_000_000;
    private static final long WEEK_MICROS = TimeUnit.MICROSECONDS.convert(ShareForecast.WEEK);
    private static final int GAPS_PER_AGE = 4;

    record Sample(long micros, long bytes) {}

    boolean isDue(long nowMicros) {
        return samples.isEmpty() || nowMicros - samples.getFirst().micros >= PERIOD_MICROS;
    }

    /** Adds a sample, and drops those that are no longer needed. */
    GrowthSamples plus(long nowMicros, long bytes, long capacityBytes) {
        List<Sample> kept = new ArrayList<>(List.of(new Sample(nowMicros, bytes)));
        for (int at = 0; at < samples.size(); at++) {
            if (samples.get(at).bytes - bytes > Math.max(0, capacityBytes - bytes) / ShareForecast.WINDOWS_AHEAD) {
                break;
            }
            long newerMicros = kept.getLast().micros;
            long ageMicros = nowMicros - newerMicros;
            boolean isNeeded =
                    at == samples.size() - 1 || newerMicros - samples.get(at + 1).micros > ageMicros / GAPS_PER_AGE;
            if (isNeeded && ageMicros < WEEK_MICROS) {
                kept.add(samples.get(at));
            }
        }
        return new GrowthSamples(List.copyOf(kept));
    }

    ShareForecast forecast(String share, long nowMicros, long bytes, long capacityBytes) {
        ShareForecast forecast = new ShareForecast(share, bytes, capacityBytes, 0, Duration.ZERO);
        for (Sample then : samples) {
            Duration window = Duration.of(Math.max(PERIOD_MICROS, nowMicros - then.micros), ChronoUnit.MICROS);
            forecast = new ShareForecast(share, bytes, capacityBytes, bytes - then.bytes, window);
            if (forecast.growsFast()) {
                break;
            }
        }
        return forecast;
    }
}
