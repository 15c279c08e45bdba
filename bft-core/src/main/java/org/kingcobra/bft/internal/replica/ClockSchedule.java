package org.kingcobra.bft.internal.replica;

import com.google.common.math.LongMath;
import org.kingcobra.bft.internal.execution.BatchExecutor;

/** When a replica reports its clock (rule 12). The shell asks once a period. */
public final class ClockSchedule {
    /** An idle group reads its clocks this many periods apart. */
    public static final int IDLE_PERIODS = 10;

    /** After this many periods without a client's command the group rests. Each replica still reports once in that time. */
    private static final int REST_PERIODS = 300;

    /** At rest only the f+1 replicas with the latest readings report, this many periods apart. */
    private static final int CARRY_PERIODS = 12;

    /** The others step in when agreed time is older than this. A leader proposes commands up to an age of 15 periods. */
    private static final int STEP_IN_PERIODS = 14;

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

    private final long periodMicros;
    private long servedAtMicros;
    private long reportedAtMicros;
    private long reportedEpochMicros = Long.MIN_VALUE;

    /** @param nowMicros by a monotonic clock */
    public ClockSchedule(long periodMicros, long nowMicros) {
        this.periodMicros = periodMicros;
        this.servedAtMicros = nowMicros;
        this.reportedAtMicros = nowMicros;
    }

    /**
     * A reading is due after a client's command, once a timer is due, and after the idle periods. It is also due if the
     * wall clock alone has passed those periods, as after a restart or a suspended machine. A resting group orders only
     * the readings that keep agreed time fresh, because a history keeps each one for ever.
     */
    public boolean isDue(long nowMicros, long epochMicros, StateTime state, boolean hasServedClient) {
        long knownMicros = Math.max(state.agreedMicros(), reportedEpochMicros);
        servedAtMicros = hasServedClient ? nowMicros : servedAtMicros;
        boolean isResting = nowMicros - servedAtMicros >= REST_PERIODS * periodMicros;
        int restPeriods = reportedEpochMicros >= state.agreedMicros() ? CARRY_PERIODS : REST_PERIODS;
        return hasServedClient
                || epochMicros >= state.nextDueMicros()
                || nowMicros - reportedAtMicros >= (isResting ? restPeriods : IDLE_PERIODS) * periodMicros
                || LongMath.saturatedSubtract(epochMicros, knownMicros)
                        > (isResting ? STEP_IN_PERIODS : IDLE_PERIODS) * periodMicros;
    }

    public void reported(long nowMicros, long epochMicros) {
        reportedAtMicros = nowMicros;
        reportedEpochMicros = epochMicros;
    }
}
