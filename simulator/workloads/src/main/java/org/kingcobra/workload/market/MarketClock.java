package org.kingcobra.workload.market;

import com.google.common.collect.ImmutableList;
import com.google.common.primitives.Longs;
import java.time.Duration;
import java.time.Instant;
import org.kingcobra.fusion.service.ChannelRules.CloseRule;
import org.kingcobra.sim.internal.session.Setting;

/**
 * The replicas' clocks. They begin in 2026. In some groups they run so fast that hours or days pass between two
 * readings. Those groups send the readings of real replicas, and half of them have outages.
 */
final class MarketClock {
    private static final long BEGINS_MICROS = 1_767_225_600_000_000L;
    private static final long RATE_WITH_OUTAGES = 600;
    private static final ImmutableList<Long> RATES = ImmutableList.of(1L, RATE_WITH_OUTAGES, 86_400L);

    /** The length of an outage and the time between two, in readings. */
    private static final int OUTAGE_READINGS = 60;

    private static final int READINGS_BEFORE_FIRST_OUTAGE = 8;

    private static final int ROUNDS_PER_READING = 4;
    private static final int PERIOD_MILLIS_MIN = 25;

    /** A grace of two readings is then the longest that a channel may have. */
    private static final long PERIOD_MILLIS_MAX = Duration.ofDays(7).toMillis() / (2 * ROUNDS_PER_READING);

    private final Setting setting;
    private final long rate;

    MarketClock(Setting setting) {
        this.setting = setting;
        byte generated = setting.genesis().groupId().bytes().byteAt(0);
        this.rate = RATES.get(Math.floorMod(generated, RATES.size()));
    }

    long epochMicros(long passedMicros) {
        long readings = rate * passedMicros / readingMicros();
        long outages = (readings + OUTAGE_READINGS - READINGS_BEFORE_FIRST_OUTAGE) / OUTAGE_READINGS;
        long outageMicros = rate == RATE_WITH_OUTAGES ? outages * OUTAGE_READINGS * readingMicros() : 0;
        return BEGINS_MICROS + rate * passedMicros + outageMicros;
    }

    /** Real readings may lengthen a delay by seconds, which is a whole run unless the clocks are fast. */
    boolean isManual() {
        return rate == 1;
    }

    long nowMicros() {
        return epochMicros(setting.passedMicros().getAsLong());
    }

    /** A few sensor rounds lie between two clock readings, and each waits for two more readings. */
    CloseRule rounds() {
        Duration period = Duration.ofMillis(Longs.constrainToRange(
                readingMicros() / 1_000 / ROUNDS_PER_READING, PERIOD_MILLIS_MIN, PERIOD_MILLIS_MAX));
        return new CloseRule(period, period.multipliedBy(2L * ROUNDS_PER_READING));
    }

    /** The round of one clock reading ago. Agreed time has usually reached it. */
    long round() {
        return rounds().roundAt(Instant.ofEpochMilli((nowMicros() - readingMicros()) / 1_000));
    }

    /** The time between two clock readings. */
    long readingMicros() {
        return rate * Math.max(1, setting.clockMicros());
    }

    /** The time of the given future clock reading. A deadline at this time expires at exactly that reading. */
    long readingAfter(int readings) {
        long sinceBeginning = nowMicros() - BEGINS_MICROS;
        return BEGINS_MICROS + (sinceBeginning / readingMicros() + readings) * readingMicros();
    }
}
