package org.kingcobra.mac;

import java.time.Instant;
import org.kingcobra.bft.model.ClientId;
import org.kingcobra.bft.service.Invocation;

/** The key that has locked a coin, the batch in which it did so, and the deadline. */
record Reservation(ClientId key, long batch, Instant end) {
    /** Whether the key still signs for the coin. A client's own rotation must not cancel its promises. */
    boolean binds(ClientId payer, Invocation call) {
        return call.keyOf(payer).equals(key) || call.hasSamePermitSince(payer, batch);
    }
}
