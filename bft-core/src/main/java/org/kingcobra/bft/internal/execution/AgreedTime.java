package org.kingcobra.bft.internal.execution;

import static com.google.common.base.Preconditions.checkArgument;

import com.google.common.collect.ImmutableList;
import java.util.ArrayList;
import java.util.Collections;
import java.util.Comparator;
import java.util.List;
import org.kingcobra.bft.membership.Configuration;
import org.kingcobra.bft.model.GroupSize;

/**
 * The group's clock as a replicated value (docs/explanation/protocol.md, rule 12). It holds each voter's latest reading, and the
 * time that at least one correct replica has reached. That time never goes back, and f replicas cannot push it ahead of
 * every correct clock. A new reading replaces its replica's previous one, even if it is earlier, so a corrected clock
 * counts again.
 *
 * @param latestMicros by voter, in the order of replica ids; {@link #NONE} before the first reading
 * @param nowMicros microseconds since the epoch; 0 until f+1 replicas have reported their clocks
 */
public record AgreedTime(List<Long> latestMicros, long nowMicros) {
    public static final long NONE = Long.MIN_VALUE;

    public AgreedTime {
        latestMicros = ImmutableList.copyOf(latestMicros);
        checkArgument(nowMicros >= 0, "expected agreed time from 0, got %s", nowMicros);
    }

    public static AgreedTime none(GroupSize size) {
        return new AgreedTime(Collections.nCopies(size.n(), NONE), 0);
    }

    /** After one more reading: the maximum of the time so far and the (f+1)-th largest of the latest readings. */
    public AgreedTime after(int replica, long readingMicros) {
        List<Long> readings = new ArrayList<>(latestMicros);
        readings.set(replica, readingMicros);
        return new AgreedTime(readings, Math.max(nowMicros, reachedByOneCorrect(readings)));
    }

    private static long reachedByOneCorrect(List<Long> readings) {
        List<Long> descending = new ArrayList<>(readings);
        descending.sort(Comparator.reverseOrder());
        return descending.get(new GroupSize(readings.size()).f());
    }

    /** A voter's latest reading. After f has shrunk it is {@link #NONE}, until the time has followed the readings. */
    long countedMicros(int voter) {
        return reachedByOneCorrect(latestMicros) > nowMicros ? NONE : latestMicros.get(voter);
    }

    /** On a new configuration: keep the time, and the readings of the keys that still vote. */
    AgreedTime reconfigured(Configuration from, Configuration to) {
        return new AgreedTime(
                to.voters().stream()
                        .map(replicaId -> to.sharesVoter(from, replicaId)
                                ? latestMicros.get(from.voters().indexOf(replicaId))
                                : Long.valueOf(NONE))
                        .toList(),
                nowMicros);
    }
}
