package org.kingcobra.market;

import static org.kingcobra.bft.model.Invariants.check;

import org.kingcobra.bft.RefusedException;
import org.kingcobra.bft.model.ClientId;
import org.kingcobra.bft.service.Definition;
import org.kingcobra.bft.service.ServiceMap;

/** Enforces a per-client limit on the number of stored entries of one kind. */
final class Quotas {
    private final ServiceMap<ClientId, Integer> counts;
    private final int limit;

    Quotas(Definition service, String name, int limit) {
        this.counts = service.map(name, ClientId.class, Integer.class);
        this.limit = limit;
    }

    int usedBy(ClientId client) {
        return counts.getOrDefault(client, 0);
    }

    /** Counts one more, or refuses as {@link MarketStatus#QUOTA_EXHAUSTED}. */
    void take(ClientId client) {
        take(client, 1);
    }

    void take(ClientId client, int count) {
        int used = usedBy(client);
        RefusedException.unless(count <= limit - used, MarketStatus.QUOTA_EXHAUSTED);
        counts.put(client, used + count);
    }

    void giveBack(ClientId client) {
        giveBack(client, 1);
    }

    void giveBack(ClientId client, int count) {
        int left = usedBy(client) - count;
        check(left >= 0, "%s gives back more than it took", client);
        if (left == 0) {
            counts.remove(client);
        } else {
            counts.put(client, left);
        }
    }
}
