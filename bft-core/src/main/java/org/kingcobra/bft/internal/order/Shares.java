package org.kingcobra.bft.internal.order;

import java.util.Collection;
import java.util.Iterator;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import org.kingcobra.bft.model.ClientId;
import org.kingcobra.bft.model.Digest;

/** How much of the pool each client uses. The largest user is found without a scan of the pool. */
final class Shares {
    /** An envelope and the room that it takes. */
    record Part(Digest envelope, long weight) {}

    private static final class Share implements Comparable<Share> {
        final ClientId client;
        /** By order of arrival. */
        final TreeMap<Long, Part> parts = new TreeMap<>();

        long weight;

        Share(ClientId client) {
            this.client = client;
        }

        @Override
        public int compareTo(Share other) {
            return weight != other.weight ? Long.compare(other.weight, weight) : client.compareTo(other.client);
        }
    }

    private final Map<ClientId, Share> byClient = new LinkedHashMap<>();
    /** Largest first. A share that changes leaves it until room is short again. */
    private final TreeSet<Share> ranked = new TreeSet<>();

    private final Set<Share> unranked = new LinkedHashSet<>();

    void add(ClientId client, long arrival, Part part) {
        Share share = changing(client);
        share.parts.put(arrival, part);
        share.weight += part.weight();
    }

    void remove(ClientId client, long arrival) {
        Share share = changing(client);
        Part part = share.parts.remove(arrival);
        share.weight -= part == null ? 0 : part.weight();
        if (share.parts.isEmpty()) {
            byClient.remove(client);
            unranked.remove(share);
        }
    }

    private Share changing(ClientId client) {
        Share share = byClient.computeIfAbsent(client, Share::new);
        if (unranked.add(share)) {
            ranked.remove(share);
        }
        return share;
    }

    Collection<Part> of(ClientId client) {
        Share share = byClient.get(client);
        return share == null ? List.of() : share.parts.values();
    }

    /** The newest envelope of the largest user, if that uses more than this client would with the added weight. */
    Optional<Digest> toMakeRoomFor(ClientId client, long weight) {
        for (Iterator<Share> changed = unranked.iterator(); changed.hasNext(); changed.remove()) {
            ranked.add(changed.next());
        }
        Share own = byClient.get(client);
        if (ranked.isEmpty() || ranked.first().weight <= (own == null ? 0 : own.weight) + weight) {
            return Optional.empty();
        }
        return Optional.of(ranked.first().parts.lastEntry().getValue().envelope());
    }
}
