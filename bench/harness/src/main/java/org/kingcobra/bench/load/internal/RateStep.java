package org.kingcobra.bench.load.internal;

import com.google.common.base.Ascii;
import java.util.concurrent.TimeUnit;
import org.HdrHistogram.Histogram;
import org.kingcobra.bench.load.internal.Tally.Ending;

/**
 * The result of an {@link OpenLoop} at one arrival rate.
 *
 * @param seconds the length of the window in which requests arrived
 * @param okInWindow the successes, without those that came from the backlog after the window
 * @param completedInWindow the same, with refusals and errors
 */
public record RateStep(
        double offeredPerSecond,
        double seconds,
        Tally tally,
        long okInWindow,
        long completedInWindow,
        Generator generator) {
    private static final double SUSTAINED_SHARE = 0.95;
    private static final double BUSY_CPU_SHARE = 0.85;
    private static final long HARMLESS_LAG_NANOS = TimeUnit.MILLISECONDS.toNanos(10);

    /**
     * The generator's measurements of itself.
     *
     * @param lag how late requests started although a slot was free, in nanoseconds
     * @param cpuShare the used share of all its cores, or NaN if that is unknown
     * @param lacksSlots whether most requests waited for a slot, although the calls had not slowed down
     */
    public record Generator(Histogram lag, double cpuShare, boolean lacksSlots) {}

    /** The limit that kept the throughput below the offered rate. */
    public enum Bottleneck {
        NONE,
        GROUP,
        SERVICE,
        HOST,
        GENERATOR,
        CONCURRENCY;

        @Override
        public String toString() {
            return Ascii.toLowerCase(name());
        }
    }

    public double okPerSecond() {
        return okInWindow / seconds;
    }

    public boolean isSustained() {
        return completedInWindow > 0 && completedInWindow >= Math.floor(SUSTAINED_SHARE * tally.count());
    }

    boolean isGeneratorBusy() {
        return generator.cpuShare() >= BUSY_CPU_SHARE;
    }

    /** The limit as far as the generator can tell. {@link StepDiagnosis#limit} refines it. */
    public Bottleneck bottleneck() {
        if (isSustained()) {
            return Bottleneck.NONE;
        } else if (isGeneratorBusy() || isGeneratorLate()) {
            return Bottleneck.GENERATOR;
        }
        return generator.lacksSlots() ? Bottleneck.CONCURRENCY : Bottleneck.GROUP;
    }

    /** Whether the generator's own lag exceeds half of the latency, at the 99th percentile. */
    public boolean isGeneratorLate() {
        Histogram latency = tally.latency();
        latency.add(tally.latency(Ending.REFUSED));
        return generator.lag().getValueAtPercentile(99)
                > Math.max(HARMLESS_LAG_NANOS, latency.getValueAtPercentile(99) / 2);
    }
}
