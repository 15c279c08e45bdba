package org.kingcobra.bft.internal.replica;

import com.google.common.math.LongMath;
import org.kingcobra.bft.internal.execution.BatchExecutor;

/** When a replica reports its clock (rule 12). The shell asks once a period. */
public final class ClockSchedule {
    /** An idle group reads its clocks this many periods apart. */
    public static final int IDLE_PERIODS = 10;

    /**
     * The times of a state, in microseconds since the epoch.
     *
     * @param sequence its last batch
     * @param agreedMicros 0 until the group has agreed on a time
     * @param nextDueMicros the earliest timer or deadline of its services; {@link Long#MAX_VALUE} if there is none
     */
    public record StateTime(long sequence, long agreedMicros, long nextDueMicros) {
        public static final StateTime NONE = new StateTime(0, 0, Long.MAX_VALUE);

        public static StateTime of(BatchExecutor executor) {
            return new StateTime(executor.sequence(), executor.agreedTimeMicros(), executor.nextDueMicros());
        }
    }

    private final long idleMicros;
    private long reportedAtMicros;
    private long reportedEpochMicros = Long.MIN_VALUE;

    /** @param nowMicros by a monotonic clock */
    public ClockSchedule(long periodMicros, long nowMicros) {
        this.idleMicros = IDLE_PERIODS * periodMicros;
        this.reportedAtMicros = nowMicros;
    }

    /**
     * A reading is due after a client's command, once a timer is due, and after the idle periods. It is also due if the
     * wall clock alone has passed those periods, as after a restart or a suspended machine.
     */
    public boolean isDue(long nowMicros, long epochMicros, StateTime state, boolean hasServedClient) {
        long knownMicros = Math.max(state.agreedMicros(), reportedEpochMicros);
        return hasServedClient
                || epochMicros >= state.nextDueMicros()
                || nowMicros - reportedAtMicros >= idleMicros
                || LongMath.saturatedSubtract(epochMicros, knownMicros) > idleMicros;
    }

    public void reported(long nowMicros, long epochMicros) {
        reportedAtMicros = nowMicros;
        reportedEpochMicros = epochMicros;
    }
}
