package org.kingcobra.bft.internal.order;

import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import org.kingcobra.bft.model.Digest;

/** The pending envelopes that peers have forwarded, and how much of the pool each peer uses. */
final class Forwards {
    /** What a peer may forward however slow the group is. */
    private static final long PEER_BYTES_MIN = PendingPool.BYTES_MAX / 16;

    private record Forwarded(int peer, long weight) {}

    private final Map<Digest, Forwarded> byDigest = new LinkedHashMap<>();
    private final Set<Digest> notBrought = new LinkedHashSet<>();
    private final TreeMap<Integer, Long> weights = new TreeMap<>();

    /** A correct peer forwards only what it awaits, which is a fraction of the backlog. */
    boolean hasRoom(int peer, Backlog backlog) {
        return weights.getOrDefault(peer, 0L) < Math.max(PEER_BYTES_MIN, backlog.bytesMax());
    }

    void add(Digest envelope, int peer, long weight) {
        byDigest.put(envelope, new Forwarded(peer, weight));
        notBrought.add(envelope);
        weights.merge(peer, weight, Long::sum);
    }

    void remove(Digest envelope) {
        Forwarded gone = byDigest.remove(envelope);
        if (gone != null) {
            notBrought.remove(envelope);
            weights.merge(gone.peer(), -gone.weight(), Long::sum);
        }
    }

    /** Its client has sent it too, and counts on it now. The peer's use of the pool stays. */
    void brought(Digest envelope) {
        notBrought.remove(envelope);
    }

    Optional<Digest> oldestNotBrought() {
        return notBrought.isEmpty()
                ? Optional.empty()
                : Optional.of(notBrought.iterator().next());
    }
}
