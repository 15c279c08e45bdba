package org.kingcobra.bft;

import java.util.List;

/**
 * How much of the group's resources one party uses (docs/reference/shares.md).
 *
 * @param keys its client keys, revoked ones included
 * @param storedBytes its entries, timers and request ids in all services
 * @param orderedBytes the bytes of its envelopes that still count against the daily budget of its clients, or of its own key if those are more
 */
public record PartyUsage(
        String party, long keys, long keysMax, long storedBytes, long orderedBytes, long orderedBytesPerDay) {
    /** The parties of the group, in the order of their names. */
    public record Listing(List<PartyUsage> parties) {}
}
