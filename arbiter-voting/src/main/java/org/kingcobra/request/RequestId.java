package org.kingcobra.request;

import org.kingcobra.bft.model.ClientId;

/** One service request, for ever: a buyer and one of their message ids. Nobody can take another's id, since buyers sign their own. */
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
