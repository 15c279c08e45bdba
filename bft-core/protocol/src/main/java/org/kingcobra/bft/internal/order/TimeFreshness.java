package org.kingcobra.bft.internal.order;

import com.google.common.math.LongMath;
import java.util.ArrayList;
import java.util.List;
import java.util.function.LongSupplier;

/**
 * Prevents a client's command from executing with a stale timestamp.
 *
 * <p>Services see <i>agreed time</i>, which is derived from clock readings that the replicas submit for ordering. A
 * faulty leader could hold that time back by withholding the readings. A replica therefore votes for a command only if
 * agreed time, or its own latest ordered reading, is recent. Recent means at most one <i>age limit</i> behind the
 * replica's local clock.
 *
 * <p>A quorum contains f+1 correct voters, so agreed time is then within the age limit of some correct clock. No
 * replica compares its clock with a peer's, so clock skew delays no command. See rule 12 in
 * {@code docs/internals/protocol.md}. {@code docs/internals/agreed-time.md} derives the bound.
 */
public final class TimeFreshness {
    /** The age limit, in periods of the clock readings. */
    private static final int AGE_PERIODS = 25;

    /** On a slow network the age limit grows with the leader timeout. Otherwise no reading might arrive in time. */
    private static final int AGE_LEADER_TIMEOUTS = 4;

    /**
     * One look at the replica's wall clock.
     *
     * @param atMicros when it was taken, by a monotonic clock that also runs while the process is paused
     * @param periodMicros how often a busy replica reports its clock; 0 for a manual clock, to which no limit applies
     */
    public record Sample(long epochMicros, long atMicros, long periodMicros) {}

    private final LongSupplier leaderTimeoutMicros;

    /** Oldest first. At most one is older than the age limit. */
    private final List<Sample> samples = new ArrayList<>();

    private long periodMicros;
    private long nowMicros;
    private long agreedMicros;
    private long ownMicros = Long.MIN_VALUE;

    /** When a reading of this replica last replaced one that was too old to propose. */
    private long renewedMicros;

    /** @param leaderTimeoutMicros supplies the current leader timeout, with its doublings */
    public TimeFreshness(LongSupplier leaderTimeoutMicros) {
        this.leaderTimeoutMicros = leaderTimeoutMicros;
    }

    /** The rule applies from the first sample on. So a shell gives one before any client can reach the replica. */
    public void onSample(Sample sample) {
        if (sample.periodMicros() > 0) {
            periodMicros = sample.periodMicros();
            samples.add(sample);
            while (samples.size() > 1 && samples.get(1).atMicros() <= sample.atMicros() - ageLimitMicros()) {
                samples.removeFirst();
            }
        }
    }

    /** Time has passed, by the monotonic clock of the samples. */
    public void at(long atMicros) {
        nowMicros = atMicros;
    }

    /** The executed state has this agreed time, and this latest reading of the replica itself. */
    public void onState(long agreedEpochMicros, long ownEpochMicros) {
        if (ownEpochMicros != ownMicros && !isFresh(ownMicros, proposalLimitMicros())) {
            renewedMicros = nowMicros;
        }
        agreedMicros = agreedEpochMicros;
        ownMicros = ownEpochMicros;
    }

    /** Whether the replica may vote for a client's command, or answer a read. */
    public boolean mayVote() {
        return isFresh(Math.max(agreedMicros, ownMicros), ageLimitMicros());
    }

    /**
     * Whether a leader may propose a client's command. Its limit is tighter, so that the followers still vote. If only its
     * own reading is fresh, its clock may be ahead. It then gives the other readings half a leader timeout to arrive.
     */
    public boolean mayPropose() {
        long limitMicros = proposalLimitMicros();
        return isFresh(agreedMicros, limitMicros)
                || (isFresh(ownMicros, limitMicros)
                        && nowMicros - renewedMicros >= leaderTimeoutMicros.getAsLong() / 2);
    }

    private long ageLimitMicros() {
        return Math.max(AGE_PERIODS * periodMicros, AGE_LEADER_TIMEOUTS * leaderTimeoutMicros.getAsLong());
    }

    private long proposalLimitMicros() {
        return ageLimitMicros() * 3 / 5;
    }

    /**
     * Whether a time has reached what the wall clock showed that long ago.
     * The last sample before that moment gives that value, or else the first one after.
     * A later sample that shows less counts instead, because the clock was then set back or runs slow.
     */
    private boolean isFresh(long epochMicros, long ageMicros) {
        long thenMicros = nowMicros - ageMicros;
        long shownMicros = Long.MIN_VALUE;
        for (int i = 0; i < samples.size(); i++) {
            Sample sample = samples.get(i);
            shownMicros = i == 0 || sample.atMicros() <= thenMicros
                    ? LongMath.saturatedAdd(sample.epochMicros(), thenMicros - sample.atMicros())
                    : Math.min(shownMicros, sample.epochMicros());
            if (sample.atMicros() > thenMicros && epochMicros >= shownMicros) {
                return true; // Later samples can only lower the value, and every read passes here.
            }
        }
        return epochMicros >= shownMicros;
    }
}
