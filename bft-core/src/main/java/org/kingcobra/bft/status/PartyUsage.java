package org.kingcobra.bft.status;

import java.util.List;

/**
 * How much of the group's resources one party uses (docs/explanation/parties.md).
 *
 * @param clients its clients, revoked ones included
 * @param storedBytes its permits, and its entries, timers and request ids in all services
 * @param shareBytes its share of the storage. Settlements and timers can take the stored bytes beyond it
 * @param orderedBytes all ordered envelopes that its keys and replicas have signed, since the bootstrap or the last
 *     recovery
 * @param disputableBytes the part of those that a rival's leader could have caused: repeats, and envelopes of revoked keys
 */
public record PartyUsage(
        String party,
        long clients,
        long storedBytes,
        long shareBytes,
        long orderedBytes,
        long disputableBytes,
        boolean isSuspended) {
    /** The parties of the group, in the order of their names, and the forecasts for all shares. */
    public record Listing(List<PartyUsage> parties, List<ShareForecast> shares) {}
}
