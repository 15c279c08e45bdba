package org.kingcobra.bft.internal.storage.state;

import java.util.Optional;
import org.kingcobra.bft.model.ClientId;

/**
 * A client that holds stored bytes, with the limits that apply to it (docs/explanation/parties.md).
 *
 * @param party the account for which its bytes count too; empty if it has no party
 * @param partyName appears in refusals; empty if it has no party, and in a group of one owner
 * @param share its party's part of each resource, or its own if it has no party. It is empty where keys cost nothing
 * @param allowanceBytes its own limit; {@link #NO_ALLOWANCE} if only the share binds it
 * @param isWaived whether the parties have agreed that its bytes no longer count for its party
 */
public record Holder(
        ClientId client,
        Optional<ClientId> party,
        String partyName,
        Optional<Share> share,
        long allowanceBytes,
        boolean isWaived) {

    public static final long NO_ALLOWANCE = Long.MAX_VALUE;

    /** Of a small resource, a client with an allowance gets at most this part of its party's share. */
    private static final int SMALL_RESOURCE_PARTS = 16;

    /** A fixed fraction of a resource. */
    public record Share(long numerator, long denominator) {
        /** The share of a single owner. */
        public static final Share WHOLE = new Share(1, 1);

        /** The fraction of a resource, rounded down. */
        public long of(long whole) {
            return whole / denominator * numerator + whole % denominator * numerator / denominator;
        }
    }

    /** A key that a group serves without a permit. */
    public static Holder unlisted(ClientId key) {
        return new Holder(key, Optional.empty(), "", Optional.empty(), NO_ALLOWANCE, /* isWaived= */ false);
    }

    public boolean hasAllowance() {
        return allowanceBytes != NO_ALLOWANCE;
    }

    /** The account that the share limits. */
    public ClientId sharer() {
        return party.orElse(client);
    }

    /**
     * This client's limit in a resource that a service has sized, such as places. It is the same fraction of its party's part as
     * the allowance is of the party's storage, or more if that would be useless.
     *
     * @param useful the limit is not below this amount, unless the party's part is small
     * @param storageBytes the group's storage limit
     */
    public long partOf(long whole, long useful, long storageBytes) {
        if (!hasAllowance()) {
            return Long.MAX_VALUE;
        }
        Share ofParty = share.orElse(Share.WHOLE);
        long part = ofParty.of(whole);
        long clients = Math.max(1, ofParty.of(storageBytes) / allowanceBytes);
        return Math.max(1, Math.max(part / clients, Math.min(useful, part / SMALL_RESOURCE_PARTS)));
    }
}
