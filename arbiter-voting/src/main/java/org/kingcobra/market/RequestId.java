package org.kingcobra.market;

import org.apiguardian.api.API;
import org.kingcobra.bft.model.ClientId;

/**
 * Identifies a request permanently, by its buyer and one of the buyer's message ids. Buyers sign their requests, so no
 * client can use another's id.
 *
 * @param buyer the key that has signed the request
 * @param message unique among the buyer's requests
 */
@API(status = API.Status.STABLE)
public record RequestId(ClientId buyer, MessageId message) implements Comparable<RequestId> {
    @Override
    public int compareTo(RequestId other) {
        int byBuyer = buyer.compareTo(other.buyer);
        return byBuyer != 0 ? byBuyer : message.compareTo(other.message);
    }

    @Override
    public String toString() {
        return "request " + message + " of " + buyer;
    }
}
