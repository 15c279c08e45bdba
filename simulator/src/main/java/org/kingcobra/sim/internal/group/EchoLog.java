package org.kingcobra.sim.internal.group;

import com.google.common.collect.EvictingQueue;
import java.util.Collections;
import java.util.Map;
import java.util.TreeMap;

/**
 * The ages of the ECHOs that one replica has received. By them {@code no-needless-leader-change} and {@code full-terms}
 * judge a turn that was passed over.
 */
public final class EchoLog {
    private static final int KEPT = 8;
    private static final int FAR_FACTOR = 3;
    private static final int MARGINS_PER_TIMEOUT = 32;

    private final Map<Integer, EvictingQueue<Long>> latest = new TreeMap<>();
    private final Map<Integer, EvictingQueue<Long>> fsyncLatencies = new TreeMap<>();
    private long leastMicros = Long.MAX_VALUE;

    void received(int peer, long ageMicros) {
        if (ageMicros >= 0) {
            latest.computeIfAbsent(peer, _ -> EvictingQueue.create(KEPT)).add(ageMicros);
            leastMicros = Math.min(leastMicros, ageMicros);
        }
    }

    void reported(int peer, long syncMicros) {
        fsyncLatencies.computeIfAbsent(peer, _ -> EvictingQueue.create(KEPT)).add(syncMicros);
    }

    /** Whether the peer itself has recently reported a sync time beyond the margin. */
    public boolean mayHaveSlowDisk(int peer, long leaderTimeoutMicros) {
        EvictingQueue<Long> micros = fsyncLatencies.get(peer);
        return micros != null && Collections.max(micros) > leaderTimeoutMicros / MARGINS_PER_TIMEOUT;
    }

    /** Whether a recent ECHO of the peer was much slower than the fastest of all. No quorum is nearer than that one. */
    public boolean maySeemFar(int peer, long leaderTimeoutMicros) {
        EvictingQueue<Long> ages = latest.get(peer);
        return ages != null
                && (Collections.max(ages) - leaderTimeoutMicros / MARGINS_PER_TIMEOUT) / FAR_FACTOR >= leastMicros;
    }
}
