package org.kingcobra.bft.internal.order;

import java.util.LinkedHashMap;
import java.util.Map;
import java.util.TreeMap;
import java.util.stream.Stream;
import org.kingcobra.bft.model.Digest;

/** The pending envelopes that peers have forwarded, and how much of the pool each peer uses. */
final class Forwards {
    /** What a peer may forward however slow the group is. */
    private static final long PEER_BYTES_MIN = PendingPool.BYTES_MAX / 16;

    private record Forwarded(int peer, long weight) {}

    private final Map<Digest, Forwarded> byDigest = new LinkedHashMap<>();
    private final TreeMap<Integer, Long> weights = new TreeMap<>();

    /** A correct peer forwards only what it awaits, which is a fraction of the backlog. */
    boolean hasRoom(int peer, Backlog backlog) {
        return weights.getOrDefault(peer, 0L) < Math.max(PEER_BYTES_MIN, backlog.bytesMax());
    }

    void add(Digest envelope, int peer, long weight) {
        byDigest.put(envelope, new Forwarded(peer, weight));
        weights.merge(peer, weight, Long::sum);
    }

    void remove(Digest envelope) {
        Forwarded gone = byDigest.remove(envelope);
        if (gone != null) {
            weights.merge(gone.peer(), -gone.weight(), Long::sum);
        }
    }

    Stream<Digest> oldestFirst() {
        return byDigest.keySet().stream();
    }
}
