package org.kingcobra.bft.internal.node.client;

import java.time.DateTimeException;
import java.time.Instant;
import java.util.OptionalLong;
import org.kingcobra.bft.CoreStatus;
import org.kingcobra.bft.Reply;
import org.kingcobra.bft.internal.util.EpochMicros;

/**
 * Decides whether a client repeats a query about a time that the group has not reached. Agreed time lags the clock by seconds, so a
 * job that closes the books at midnight would otherwise always be refused.
 */
public final class TimeWait {
    private static final long PAUSE_MICROS_MIN = 100_000;
    private static final long PAUSE_MICROS_MAX = 1_000_000;
    /** The last try has this much of the timeout, so that its caller gets the refusal and not a timeout. */
    private static final long LAST_TRY_MICROS = 1_000_000;

    /** A portal's signatures would expire during a longer wait. */
    private static final long AHEAD_MICROS_MAX = 60_000_000;

    private TimeWait() {}

    /**
     * The pause before the next try; empty if the reply is final, or its time cannot come within the timeout and a minute.
     *
     * @param agreedMicros the latest agreed time that the client knows
     * @param leftMicros the rest of the call's timeout
     */
    public static OptionalLong pauseMicros(Reply reply, long agreedMicros, long leftMicros) {
        if (!reply.is(CoreStatus.TIME_NOT_REACHED)) {
            return OptionalLong.empty();
        }
        try {
            long aheadMicros = Math.max(0, EpochMicros.of(Instant.parse(reply.text()))) - agreedMicros;
            long pauseMicros = Math.clamp(aheadMicros, PAUSE_MICROS_MIN, PAUSE_MICROS_MAX);
            return Math.max(aheadMicros, pauseMicros) <= Math.min(AHEAD_MICROS_MAX, leftMicros - LAST_TRY_MICROS)
                    ? OptionalLong.of(pauseMicros)
                    : OptionalLong.empty();
        } catch (DateTimeException e) {
            return OptionalLong.empty(); // A service has used the status without a time.
        }
    }
}
