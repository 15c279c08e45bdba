package org.kingcobra.bft.internal.node.replica;

import com.google.common.math.LongMath;
import com.google.protobuf.ByteString;
import java.util.concurrent.TimeUnit;
import org.kingcobra.bft.GroupOptions.EngineSettings;
import org.kingcobra.bft.internal.execution.CoreCommands;
import org.kingcobra.bft.internal.node.replica.ClockSchedule.StateTime;

/**
 * Whether a replica may report a reading of its wall clock. Agreed time never goes back, so a reading that is far ahead of it is
 * withheld until the operator confirms the date. All times are in microseconds since the epoch.
 *
 * @param reportedMicros the time to report. In place of a withheld reading it is a known time, which also replaces an earlier wrong report
 * @param ageMicros how far the clock is ahead of agreed time, also if its reading is not reported
 */
public record ClockVerdict(Standing standing, long reportedMicros, long ageMicros) {
    private static final long JUMP_MICROS_MAX = TimeUnit.DAYS.toMicros(EngineSettings.CLOCK_JUMP_DAYS_MAX);
    private static final long BEHIND_MICROS_MAX = TimeUnit.MINUTES.toMicros(5);

    /** How a reading compares with agreed time. */
    public enum Standing {
        PLAUSIBLE,
        WITHHELD,
        /** The reading is reported, but the operator should check the clock. */
        BEHIND,
        /** The rest of the log may hold a later time. A report is due all the same, because it completes open sequences. */
        REPLAYING
    }

    /**
     * Judges a reading.
     *
     * @param loggedSequence one more than the highest sequence in the log at the start, or any sequence that was executed since
     * @param firstMicros the time to compare with until the group has agreed on one
     * @param confirmedMicros the date that the operator has confirmed, or 0
     */
    public static ClockVerdict of(
            long readingMicros, StateTime state, long loggedSequence, long firstMicros, long confirmedMicros) {
        long agreedMicros = state.agreedMicros();
        long ageMicros = LongMath.saturatedSubtract(readingMicros, agreedMicros);
        long knownMicros = agreedMicros > 0 ? agreedMicros : firstMicros;
        boolean hasJumped =
                LongMath.saturatedSubtract(readingMicros, Math.max(knownMicros, confirmedMicros)) > JUMP_MICROS_MAX;
        if ((hasJumped || agreedMicros == 0) && state.sequence() + 1 < loggedSequence) {
            return new ClockVerdict(Standing.REPLAYING, agreedMicros, ageMicros);
        } else if (hasJumped) {
            return new ClockVerdict(Standing.WITHHELD, knownMicros, ageMicros);
        }
        boolean isBehind = agreedMicros > 0 && readingMicros < agreedMicros - BEHIND_MICROS_MAX;
        return new ClockVerdict(isBehind ? Standing.BEHIND : Standing.PLAUSIBLE, readingMicros, ageMicros);
    }

    /** The command that reports this reading, for a clock that is read in this period; 0 for a manual clock. */
    public ByteString command(long periodMicros) {
        return CoreCommands.clockReading(reportedMicros, periodMicros, ageMicros);
    }
}
