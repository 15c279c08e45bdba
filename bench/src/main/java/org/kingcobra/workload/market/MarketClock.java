package org.kingcobra.workload.market;

import com.google.common.collect.ImmutableList;
import org.kingcobra.sim.workload.Setting;

/** What clocks show: they begin in 2026 and run so fast in some groups that hours or days pass from one reading to the next. */
final class MarketClock {
    private static final long BEGINS_MICROS = 1_767_225_600_000_000L;
    private static final ImmutableList<Long> RATES = ImmutableList.of(1L, 600L, 86_400L);

    private static final int ROUNDS_PER_READING = 4;

    private final Setting setting;
    private final long rate;

    MarketClock(Setting setting) {
        this.setting = setting;
        byte drawn = setting.genesis().groupId().bytes().byteAt(0);
        this.rate = RATES.get(Math.floorMod(drawn, RATES.size()));
    }

    long epochMicros(long passedMicros) {
        return BEGINS_MICROS + rate * passedMicros;
    }

    long nowMicros() {
        return epochMicros(setting.passedMicros().getAsLong());
    }

    /** Rounds of measuring are numbered by time; a few lie between two readings of the clocks. */
    long round() {
        return 1 + ROUNDS_PER_READING * (nowMicros() - BEGINS_MICROS) / readingMicros();
    }

    /** From one reading of the clocks to the next. */
    long readingMicros() {
        return rate * Math.max(1, setting.clockMicros());
    }

    /** When replicas will read their clocks for that time from now on: a deadline then ends at exactly that moment. */
    long readingAfter(int readings) {
        long sinceBeginning = nowMicros() - BEGINS_MICROS;
        return BEGINS_MICROS + (sinceBeginning / readingMicros() + readings) * readingMicros();
    }
}
