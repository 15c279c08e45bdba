package org.kingcobra.bft.internal.execution;

import org.kingcobra.bft.internal.codec.Codec;
import org.kingcobra.bft.internal.storage.state.ReplicatedMap;
import org.kingcobra.bft.internal.storage.state.StateSpace;
import org.kingcobra.bft.internal.util.wire.ClockReading;
import org.kingcobra.bft.membership.Configuration;

/**
 * How many timers and expiries one clock reading runs at most, as replicated state (docs/internals/protocol.md, "The pace of due
 * work"). Steps do not count a handler's computation, so the voters state what they have {@linkplain DueWorkMeter measured}.
 */
final class DueWorkPace {
    /** The latest number of each replica that has asked for a limit, by its id. */
    private final ReplicatedMap<Long, Long> wanted;

    DueWorkPace(StateSpace space) {
        wanted = space.map("due-work-pace", Codec.LONG, Codec.LONG);
    }

    void onReading(long voter, ClockReading reading) {
        long runsMax = reading.getDueRunsMax();
        if (runsMax > 0 && runsMax != of(voter)) {
            wanted.put(voter, runsMax);
        } else if (runsMax <= 0 && wanted.get(voter).isPresent()) {
            wanted.remove(voter);
        }
    }

    private long of(long voter) {
        return wanted.get(voter).orElse(Long.MAX_VALUE);
    }

    /** The (f+1)-th largest of the voters' numbers, which lies between those of two correct voters. */
    long runsMax(Configuration current) {
        long[] ascending =
                current.voters().stream().mapToLong(this::of).sorted().toArray();
        return ascending[ascending.length - 1 - current.size().f()];
    }
}
