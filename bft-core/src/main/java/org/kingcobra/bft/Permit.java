package org.kingcobra.bft;

import java.util.List;
import org.kingcobra.bft.model.ClientId;

/**
 * A client's key in the record of its party (docs/explanation/parties.md).
 *
 * @param hasConsented whether the key has signed its permit. Only then is it bound to the party for good
 * @param issuer the party's key that last permitted it
 * @param batch the batch in which the party last permitted it
 */
public record Permit(ClientId key, String party, State state, boolean hasConsented, ClientId issuer, long batch) {
    /** Whether the group serves the key. */
    public enum State {
        PERMITTED,
        /** Its party has revoked it, and may permit it again. */
        REVOKED,
        /** As {@link #REVOKED}, but outside its party's quota. */
        DROPPED,
        /** The authority has revoked it for good. */
        BANNED
    }

    /** One page of a party's permits, in the order of their keys. */
    public record Listing(List<Permit> permits) {}
}
