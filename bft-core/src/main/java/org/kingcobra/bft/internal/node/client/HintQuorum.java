package org.kingcobra.bft.internal.node.client;

import java.util.Map;
import java.util.TreeMap;
import org.kingcobra.bft.internal.node.client.ReplicaNotice.EventHint;
import org.kingcobra.bft.membership.Configuration;

/**
 * Decides which hints about one topic are worth a read. When f+1 voters have reported a later batch than the last one that
 * caused a read: read again.
 *
 * <p>So f voters can neither cause a read nor prevent one, and a batch causes at most one. This class is thread-safe.
 */
public final class HintQuorum {
    private final Map<Integer, Long> sequences = new TreeMap<>();
    private long confirmed;

    /** Adds a replica's hint, and returns whether the topic has grown. */
    public synchronized boolean add(int replica, EventHint hint, Configuration newest) {
        if (!newest.votes(replica)) {
            return false;
        }
        sequences.merge(replica, hint.sequence(), Math::max);
        long before = confirmed;
        confirmed = Math.max(before, newest.vouchedFor(voter -> sequences.getOrDefault(voter, 0L)));
        return confirmed > before;
    }
}
