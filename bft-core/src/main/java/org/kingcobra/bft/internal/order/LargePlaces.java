package org.kingcobra.bft.internal.order;

import java.util.TreeMap;
import java.util.stream.Stream;
import org.kingcobra.bft.internal.order.PendingPool.Pending;

/**
 * Places in the pool beyond the backlog, for envelopes that small ones would always displace (rule 9). There is one for
 * the clients, and one for each peer. Each is given once in a period, so large envelopes cannot take over the group.
 */
final class LargePlaces {
    /** An envelope is large if fewer than so many of its size fit into the backlog. */
    private static final int PER_BACKLOG = 4;

    private final Backlog backlog;
    private final int me;
    private final long periodMicros;

    // Both by the replica that an envelope came to from its client.
    private final TreeMap<Integer, Pending> holders = new TreeMap<>();
    private final TreeMap<Integer, Long> freeFromMicros = new TreeMap<>();

    private long weights;

    LargePlaces(Backlog backlog, int me, long periodMicros) {
        this.backlog = backlog;
        this.me = me;
        this.periodMicros = periodMicros;
    }

    boolean hasPlace(int via, long weight, long nowMicros) {
        return weight > backlog.bytesMax() / PER_BACKLOG
                && !holders.containsKey(via)
                && freeFromMicros.getOrDefault(via, nowMicros) <= nowMicros;
    }

    /** A peer's place is free again sooner, so that it keeps up with that peer's place for clients. */
    void add(Pending large) {
        int via = large.origin.via();
        holders.put(via, large);
        freeFromMicros.put(via, large.arrivedMicros + (via == me ? periodMicros : periodMicros / 2));
        weights += large.weight;
    }

    void remove(Pending gone) {
        if (!holders.isEmpty() && holders.values().remove(gone)) {
            weights -= gone.weight;
        }
    }

    Stream<Pending> holders() {
        return holders.values().stream();
    }

    /** What the places hold together. */
    long weights() {
        return weights;
    }
}
