package org.kingcobra.sim.internal.check;

import java.util.function.LongSupplier;
import org.kingcobra.bft.internal.execution.BatchOutcome;
import org.kingcobra.bft.internal.order.OrderSettings;
import org.kingcobra.bft.internal.pool.EnvelopeWork;

/**
 * The start of a run, for as long as its links are timely and no replica is faulty. Only then is speed promised
 * ({@code full-terms}, {@code fair-shares}).
 *
 * @param untilMicros its end; 0 if the run has no such period
 * @param linkMicros a delay that a message exceeds only with a negligible probability
 * @param stepNanos the price of one step of metered work
 * @param transitMicros the most that a geography's distances and queues have added to a delay so far
 */
public record FaultFreePeriod(long untilMicros, long linkMicros, long stepNanos, LongSupplier transitMicros) {
    public static final FaultFreePeriod NONE = new FaultFreePeriod(0, 0, 0, () -> 0);

    /** PROPOSE, WRITE and ACCEPT. */
    private static final int PHASES = 3;

    /** The protocol promises that a batch works no longer (docs/internals/admission.md). A longer one excuses nothing. */
    private static final long BATCH_WORK_MICROS_MAX = 48_000;

    /** Frames, signatures, syncs and a preempted thread, for one batch. */
    private static final long BATCH_OVERHEAD_MICROS = 4_000;

    static long steps(BatchOutcome batch) {
        return batch.work().stream().mapToLong(EnvelopeWork::steps).sum();
    }

    /** The time from one batch to the next, if no batch has more than these steps. */
    long batchMicros(long steps) {
        return Math.min(BATCH_WORK_MICROS_MAX, steps * stepNanos / 1_000)
                + linkMicros
                + PHASES * transitMicros.getAsLong()
                + BATCH_OVERHEAD_MICROS;
    }

    /** Whether the timeouts leave a correct leader time for such batches: W + n of them for an envelope, and one for a PING. */
    boolean hasTimeFor(long steps, OrderSettings settings, int replicas) {
        long batchMicros = batchMicros(steps);
        return (settings.window() + replicas) * batchMicros <= settings.leaderTimeoutMicros() * 3 / 4
                && batchMicros + linkMicros <= settings.pingTimeoutMicros();
    }
}
