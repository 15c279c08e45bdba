package org.kingcobra.bft.internal.execution;

import static com.google.common.base.Preconditions.checkArgument;

import com.google.common.collect.ImmutableList;
import com.google.common.math.LongMath;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.concurrent.TimeUnit;
import java.util.function.ToLongFunction;
import org.kingcobra.bft.membership.Configuration;
import org.kingcobra.bft.model.GroupSize;

/**
 * The group's clock as a replicated value (docs/internals/protocol.md, rule 12). It holds each voter's latest reading, and the
 * time that at least one correct replica has reached. That time never goes back, and f replicas cannot push it ahead of
 * every correct clock. A new reading replaces its replica's previous one, even if it is earlier, so a corrected clock
 * counts again.
 *
 * <p>It also sums the outages, in which nobody could send a command (docs/how-to/use-timers.md). A step of agreed time is an
 * outage in two cases:
 *
 * <ul>
 *   <li>It is longer than the gap between the readings of a running group.
 *   <li>Fewer than f+1 voters have recently confirmed agreed time. After an outage, f faulty replicas and one correct reading
 *       can lead agreed time to the present in small steps. No correct voter confirms those steps.
 * </ul>
 *
 * <p>A reading confirms only the agreed time that its signer had seen, and only if that time was fresh by the signer's
 * clock. A faulty leader therefore gains nothing by keeping readings from before or during an outage for later.
 *
 * @param clocks by voter, in the order of replica ids
 * @param nowMicros microseconds since the epoch; 0 until f+1 replicas have reported their clocks
 * @param outageMicros the part of that time in which the group did not run
 */
public record AgreedTime(List<VoterClock> clocks, long nowMicros, long outageMicros) {
    public static final long NONE = Long.MIN_VALUE;

    /** The gap of a manual clock, whose steps all count as running time. */
    public static final int NO_OUTAGES = 0;

    /** No step of at most this length is an outage. An idle group's steps take under 3 s by default. */
    static final int GAP_SECONDS_MIN = 10;

    /** A longer clock period stretches the gap. */
    static final int PERIODS_PER_GAP = 50;

    /** Each replica of a resting group reports once in six gaps. */
    private static final int GAPS_PER_CONFIRMATION = 8;

    /**
     * A voter's latest reading.
     *
     * @param micros {@link #NONE} before the first reading
     * @param gapSeconds the longest step that the voter expects of a running group, or {@link #NO_OUTAGES}
     * @param confirmedMicros the latest agreed time that it has seen while its clock was at most one gap ahead
     */
    public record VoterClock(long micros, int gapSeconds, long confirmedMicros) {
        static final VoterClock UNREAD = new VoterClock(NONE, NO_OUTAGES, NONE);
    }

    public AgreedTime {
        clocks = ImmutableList.copyOf(clocks);
        checkArgument(
                outageMicros >= 0 && nowMicros >= outageMicros,
                "expected agreed time from 0 that includes its outages, got %s and %s",
                nowMicros,
                outageMicros);
    }

    public static AgreedTime none(GroupSize size) {
        return new AgreedTime(Collections.nCopies(size.n(), VoterClock.UNREAD), 0, 0);
    }

    /**
     * After one more reading: the maximum of the time so far and the (f+1)-th largest of the latest readings.
     *
     * @param ageMicros how far the signer's clock was ahead of the agreed time in its state; negative if it was behind
     */
    public AgreedTime after(int voter, long readingMicros, int gapSeconds, long ageMicros) {
        List<VoterClock> next = new ArrayList<>(clocks);
        next.set(voter, new VoterClock(readingMicros, gapSeconds, clocks.get(voter).confirmedMicros));
        long nextMicros = Math.max(nowMicros, reachedByOneCorrect(next, VoterClock::micros));
        long gapMicros =
                TimeUnit.SECONDS.toMicros(Math.max(GAP_SECONDS_MIN, reachedByOneCorrect(next, VoterClock::gapSeconds)));
        long seenMicros = Math.min(nextMicros, LongMath.saturatedSubtract(readingMicros, ageMicros));
        if (LongMath.saturatedSubtract(readingMicros, seenMicros) <= gapMicros
                && seenMicros > clocks.get(voter).confirmedMicros) {
            next.set(voter, new VoterClock(readingMicros, gapSeconds, seenMicros));
        }
        long stepMicros = nextMicros - nowMicros;
        boolean isManual = next.stream().allMatch(clock -> clock.micros < nextMicros || clock.gapSeconds == NO_OUTAGES);
        long confirmedMicros = reachedByOneCorrect(next, VoterClock::confirmedMicros);
        boolean isOutage = stepMicros > gapMicros || confirmedMicros < nextMicros - GAPS_PER_CONFIRMATION * gapMicros;
        return new AgreedTime(next, nextMicros, outageMicros + (isOutage && !isManual ? stepMicros : 0));
    }

    /** The (f+1)-th largest of the voters' values. */
    private static long reachedByOneCorrect(List<VoterClock> clocks, ToLongFunction<VoterClock> value) {
        long[] ascending = clocks.stream().mapToLong(value).sorted().toArray();
        return ascending[clocks.size() - 1 - new GroupSize(clocks.size()).f()];
    }

    /** A voter's latest reading. After f has shrunk it is {@link #NONE}, until the time has followed the readings. */
    long countedMicros(int voter) {
        return reachedByOneCorrect(clocks, VoterClock::micros) > nowMicros ? NONE : clocks.get(voter).micros;
    }

    /** On a new configuration: keep the time, and the readings of the keys that still vote. */
    AgreedTime reconfigured(Configuration from, Configuration to) {
        return withClocks(to.voters().stream()
                .map(replicaId -> to.sharesVoter(from, replicaId)
                        ? clocks.get(from.voters().indexOf(replicaId))
                        : VoterClock.UNREAD)
                .toList());
    }

    AgreedTime withClocks(List<VoterClock> others) {
        return new AgreedTime(others, nowMicros, outageMicros);
    }
}
