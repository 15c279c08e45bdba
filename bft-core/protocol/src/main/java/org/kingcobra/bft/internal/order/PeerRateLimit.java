package org.kingcobra.bft.internal.order;

import java.util.TreeMap;

/**
 * Limits how many responses a replica sends to each peer in one period. Without this limit, a faulty peer could cause a
 * denial of service by flooding the replica with requests.
 */
public final class PeerRateLimit {
    private static final class Usage {
        long sinceMicros;
        long amount;
        boolean wasReset;
    }

    private final long amountMax;
    private final long periodMicros;
    private final TreeMap<Integer, Usage> byPeer = new TreeMap<>();

    public PeerRateLimit(long amountMax, long periodMicros) {
        this.amountMax = amountMax;
        this.periodMicros = periodMicros;
    }

    /** Resets the peer's usage, at most once a period, because the peer may be able to trigger this call. */
    void forget(int peer) {
        Usage usage = byPeer.get(peer);
        if (usage != null && !usage.wasReset) {
            usage.wasReset = true;
            usage.amount = 0;
        }
    }

    /** Charges the amount and returns true, unless the peer has already reached its limit in this period. */
    public boolean take(int peer, long amount, long nowMicros) {
        Usage usage = byPeer.get(peer);
        if (usage == null || nowMicros - usage.sinceMicros >= periodMicros) {
            usage = new Usage();
            usage.sinceMicros = nowMicros;
            byPeer.put(peer, usage);
        }
        boolean isAllowed = usage.amount < amountMax;
        usage.amount += isAllowed ? amount : 0;
        return isAllowed;
    }
}
