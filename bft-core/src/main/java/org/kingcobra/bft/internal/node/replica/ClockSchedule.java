package org.kingcobra.bft.internal.node.replica;

import com.google.common.math.LongMath;
import org.kingcobra.bft.internal.execution.GroupState;

/**
 * Decides when a replica submits a reading of its local clock for ordering. The group derives the agreed time that
 * services see from these readings. The replica's host consults the schedule once per clock period. See rule 12 in
 * {@code docs/internals/protocol.md}.
 */
public final class ClockSchedule {
    /** An idle group reads its clocks this many periods apart. */
    public static final int IDLE_PERIODS = 10;

    /** After this many periods without a client's command the group rests. Each replica still reports once in that time. */
    private static final int REST_PERIODS = 300;

    /** At rest only the f+1 replicas with the latest readings report, this many periods apart. */
    private static final int CARRY_PERIODS = 12;

    /** The others step in when agreed time is older than this. A leader proposes commands up to an age of 15 periods. */
    private static final int STEP_IN_PERIODS = 14;

    /** Under load the f+1 replicas with the latest readings report every f periods, but at least this often. */
    private static final int BUSY_PERIODS_MAX = 5;

    /**
     * The times of a state, in microseconds since the epoch.
     *
     * @param sequence its last batch
     * @param agreedMicros 0 until the group has agreed on a time
     * @param nextDueMicros the earliest timer or deadline of its services; {@link Long#MAX_VALUE} if there is none
     * @param faultyMax the f of its group
     * @param hasReplacedKeys whether any client has a key that is not its id
     */
    public record StateTime(
            long sequence, long agreedMicros, long nextDueMicros, int faultyMax, boolean hasReplacedKeys) {
        public static final StateTime NONE = new StateTime(0, 0, Long.MAX_VALUE, 0, /* hasReplacedKeys= */ false);

        public static StateTime of(GroupState state) {
            return new StateTime(
                    state.sequence(),
                    state.agreedTimeMicros(),
                    state.nextDueMicros(),
                    state.configuration().size().f(),
                    state.hasReplacedKeys());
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
     * A reading is due in turn after a client's command, once a timer is due, and after the idle periods. It is also due if the
     * wall clock alone has passed those periods, as after a restart or a suspended machine. A resting group orders only
     * the readings that keep agreed time fresh, because a history keeps each one for ever.
     */
    public boolean isDue(long nowMicros, long epochMicros, StateTime state, boolean hasServedClient) {
        long knownMicros = Math.max(state.agreedMicros(), reportedEpochMicros);
        servedAtMicros = hasServedClient ? nowMicros : servedAtMicros;
        boolean isResting = nowMicros - servedAtMicros >= REST_PERIODS * periodMicros;
        int restPeriods = reportedEpochMicros >= state.agreedMicros() ? CARRY_PERIODS : REST_PERIODS;
        return (hasServedClient && isTurnUnderLoad(nowMicros, epochMicros, state))
                || epochMicros >= state.nextDueMicros()
                || nowMicros - reportedAtMicros >= (isResting ? restPeriods : IDLE_PERIODS) * periodMicros
                || LongMath.saturatedSubtract(epochMicros, knownMicros)
                        > (isResting ? STEP_IN_PERIODS : IDLE_PERIODS) * periodMicros;
    }

    /**
     * Each reading is verified and voted on by all, so readings of all n replicas in each period would crowd out a large group's clients.
     * f+1 readings move agreed time. The others step in when it is two periods late.
     */
    private boolean isTurnUnderLoad(long nowMicros, long epochMicros, StateTime state) {
        long periods = Math.min(state.faultyMax(), BUSY_PERIODS_MAX);
        return periods <= 1
                || (reportedEpochMicros >= state.agreedMicros()
                        ? nowMicros - reportedAtMicros >= periods * periodMicros
                        : LongMath.saturatedSubtract(epochMicros, state.agreedMicros()) > (periods + 2) * periodMicros);
    }

    public void reported(long nowMicros, long epochMicros) {
        reportedAtMicros = nowMicros;
        reportedEpochMicros = epochMicros;
    }
}
